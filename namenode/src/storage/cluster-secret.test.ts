import assert from 'node:assert/strict';
import { chmodSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { loadConfig, namenodeOptions, securityOptions } from '@rfs/base/config';
import type { ClusterSecret } from '@rfs/protocol/rpc';
import {
  checkClusterSecret,
  checkNoSecurityDowngrade,
  clusterSecretPath,
  openClusterSecret,
} from './cluster-secret.js';

function scratch(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-secret-'));
  t.after(() => rmSync(directory, { recursive: true }));
  return directory;
}

const config = (properties = {}) => loadConfig(namenodeOptions, { properties, system: { 'user.name': 'rfs' } });
const nonces = [new Uint8Array(32), new Uint8Array(32)] as const;
const knowSame = (a: ClusterSecret, b: ClusterSecret) => a.isProof(b.prove('client', ...nonces), 'client', ...nonces);

test('the node that creates a cluster creates its secret, readable only by its user, and reads it again later', (t) => {
  const directory = scratch(t);
  const made = openClusterSecret(config(), directory, true);
  const path = clusterSecretPath(config(), directory);
  assert.equal(statSync(path).mode & 0o777, 0o600);
  assert.ok(knowSame(openClusterSecret(config(), directory, true), made));
  assert.ok(!knowSame(openClusterSecret(config(), scratch(t), true), made));
});

test('other nodes are told where to copy the secret to, and start with the copy', (t) => {
  const directory = scratch(t);
  const path = clusterSecretPath(config(), directory);
  assert.throws(
    () => openClusterSecret(config(), directory, false),
    new RegExp(`does not know the secret[^]*scp MEMBER:${path}`),
  );
  writeFileSync(path, 'half of it\n');
  assert.throws(() => openClusterSecret(config(), directory, false), /incomplete/);
  writeFileSync(path, `${'s'.repeat(40)}\n`);
  chmodSync(path, 0o644);
  openClusterSecret(config(), directory, false);
  assert.equal(statSync(path).mode & 0o777, 0o600, 'other users cannot read it');
});

test('the path of the cluster secret file is configurable', (t) => {
  const path = join(scratch(t), 'shared');
  const elsewhere = config({ 'rfs.cluster.secret-file': path });
  assert.ok(knowSame(openClusterSecret(elsewhere, scratch(t), true), openClusterSecret(elsewhere, scratch(t), false)));
});

test('a node that has run in secure mode starts in insecure mode only with an explicit override', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-closed-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const start = (value: string): void =>
    checkNoSecurityDowngrade(
      loadConfig(securityOptions, { properties: { 'hadoop.security.authentication': value } }),
      directory,
    );
  for (const value of ['simple', 'token', 'kerberos']) start(value);
  assert.throws(() => start('simple'), /belongs to a secure cluster.*delete .*closed/);
  rmSync(join(directory, 'closed'));
  start('simple');
});

test('a damaged secret is refused, and a rotated one is accepted', (t) => {
  const directory = scratch(t);
  const check = (text: string, known?: number[]): number[] => {
    writeFileSync(clusterSecretPath(config(), directory), text);
    return checkClusterSecret(config(), directory, known);
  };
  const old = '0123456789abcdef'.repeat(4);
  const known = check(`${old}\n`);
  for (const text of [old, 'fedcba9876543210'.repeat(4)]) check(text, known);
  for (const text of [old.replace('0', '1'), `${old}J`, old.slice(0, 40), '\0'.repeat(65)])
    assert.throws(() => check(text, known), /cluster-secret is damaged/);
});
