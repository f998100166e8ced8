import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { CertificateAuthority } from '@rfs/base/certificates';
import { clientOptions, loadConfig } from '@rfs/base/config';
import { systemClock } from '@rfs/base/system';
import {
  DELEGATION_TOKEN_KIND,
  type DelegationTokenIdentifier,
  encodeDelegationTokenIdentifier,
  writeTokenFile,
} from '../tokens/index.js';
import { Credentials } from './credentials.js';

const configOf = (properties: Record<string, string>) =>
  loadConfig(clientOptions, { properties, system: { 'user.name': 'tester' } });

function tokenOf(owner: string, more: Partial<DelegationTokenIdentifier> = {}) {
  const numbers = { issueDateMs: 1, maxDateMs: 2, sequenceNumber: 1, masterKeyId: 1 };
  const identifier = encodeDelegationTokenIdentifier({ owner, renewer: '', realUser: '', ...numbers, ...more });
  return { identifier, password: new Uint8Array(20), kind: DELEGATION_TOKEN_KIND, service: '' };
}

test("a token's owner name is never shortened, and auth_to_local rules apply only to the principal in an Apache token", () => {
  const rules = { 'hadoop.security.auth_to_local': 'RULE:[1:$1@$0](.*@OWN)s/@.*//' };
  const userOf = (properties: Record<string, string>, owner: string, more = {}) =>
    new Credentials(configOf(properties), { onlyToken: tokenOf(owner, more) }).user;
  for (const properties of [{}, rules]) {
    for (const owner of ['root@guest.example', 'root@OWN', 'root/x']) {
      assert.deepEqual([userOf(properties, owner), userOf(properties, owner, { groups: [] })], [owner, owner]);
    }
  }
  const ofApache = (owner: string) => userOf(rules, owner, { ownerIsPrincipal: true });
  assert.deepEqual([ofApache('root@OWN'), ofApache('root@OTHER')], ['root', 'root@OTHER']);
});

test("a command that is given a token does not use the cluster's certificate", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-credentials-'));
  t.after(() => rmSync(directory, { recursive: true }));
  await (await CertificateAuthority.open(join(directory, 'ca'), systemClock)).issue(directory, ['localhost']);
  writeTokenFile(join(directory, 'token'), [tokenOf('ann')]);
  const member = { 'rfs.tls.directory': directory };
  assert.notEqual(Credentials.ofClient(configOf(member)).certificate, undefined);
  const { certificate, user } = Credentials.ofClient(
    configOf({ ...member, 'hadoop.token.files': join(directory, 'token') }),
  );
  assert.deepEqual([certificate, user], [undefined, 'ann']);
});
