import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { Agent } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { CertificateAuthority } from '@rfs/base/certificates';
import { acceptedConnections } from '@rfs/base/connections';
import { silentLogger } from '@rfs/base/log';
import { systemClock, VirtualClock } from '@rfs/base/system';
import { clusterCertificate, trustedCertificatesOf } from '@rfs/base/tls';
import { openSecureTestServer } from './server.fixture.js';

const ME = '/api/v1/me?user.name=ann';

/** A new CA, and a certificate of it in `member`. */
async function newCluster(t: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-https-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const member = join(directory, 'member');
  await (await CertificateAuthority.open(directory, systemClock)).issue(member, ['127.0.0.1']);
  return { directory, member, watcher: clusterCertificate(member) };
}

async function open(t: TestContext) {
  const cluster = await newCluster(t);
  const https = { host: '127.0.0.1', port: 0, certificate: cluster.watcher, cluster: cluster.watcher };
  return { ...cluster, ...(await openSecureTestServer(t, {}, { https })) };
}

test('only a certificate of the cluster is trusted, also in a resumed session', async (t) => {
  const { request, watcher } = await open(t);
  const { ca } = watcher.options;
  const untrusted = { ...(await newCluster(t)).watcher.options, ca };
  for (const [options, status] of [
    [watcher.options, 200],
    [untrusted, 401],
    [{ ca }, 401],
  ] as const) {
    // An agent keeps the session of its first connection for the second.
    const agent = new Agent(options);
    for (const _ of [1, 2]) assert.equal((await request(ME, {}, { agent })).status, status);
  }
  const { user, authMethod } = (await request(ME, {}, watcher.options)).body;
  assert.deepEqual([user, authMethod], ['ann', 'CERTIFICATE']);
});

test('a new certificate and a new CA are used without a restart', async (t) => {
  const { request, watcher, member } = await open(t);
  const old = watcher.options;
  const clock = new VirtualClock();
  watcher.start(clock, silentLogger);
  await (await CertificateAuthority.open((await newCluster(t)).directory, systemClock)).issue(member, ['127.0.0.1']);
  await new Promise<void>((changed) => {
    watcher.onChange(changed);
    clock.advance(2000);
  });
  assert.equal((await request(ME, {}, watcher.options)).status, 200);
  assert.equal((await request(ME, {}, { ...old, ca: watcher.options.ca })).status, 401);
});

test('a trust store may be JKS or PEM', async (t) => {
  const { directory } = await newCluster(t);
  const [jks, pem] = ['truststore.jks', 'ca.crt'].map((name) =>
    trustedCertificatesOf(readFileSync(join(directory, name))),
  );
  assert.deepEqual(
    jks?.map((each) => each.trim()),
    pem,
  );
  assert.throws(() => trustedCertificatesOf(Buffer.from('0\x03abc')), /export its certificates as PEM/);
});

test('an HTTPS connection counts as anonymous after its handshake too, until a request has a login', async (t) => {
  const { request, watcher } = await open(t);
  const { anonymous } = acceptedConnections;
  const [added, removed] = [t.mock.method(anonymous, 'add'), t.mock.method(anonymous, 'remove')];
  const counted = () =>
    added.mock.calls.filter((add) => !removed.mock.calls.some((remove) => remove.arguments[0] === add.arguments[0]));
  for (const [options, status] of [
    [{ ca: watcher.options.ca }, 401],
    [watcher.options, 200],
  ] as const) {
    const agent = new Agent({ ...options, keepAlive: true });
    t.after(() => agent.destroy());
    assert.deepEqual([(await request(ME, {}, { agent })).status, counted().length], [status, 1]);
  }
});
