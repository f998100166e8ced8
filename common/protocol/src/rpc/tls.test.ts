import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { connect } from 'node:tls';
import { CertificateAuthority } from '@rfs/base/certificates';
import { clientOptions, loadConfig } from '@rfs/base/config';
import { isFailure } from '@rfs/base/failure';
import { seededRandom, systemClock, VirtualClock } from '@rfs/base/system';
import { type CertificateWatcher, clusterCertificate, requireValidClusterCertificate } from '@rfs/base/tls';
import type { HdfsFailure } from '../exceptions/index.js';
import { Credentials, callAsync, ProtocolTable, protocols, RpcClient, RpcClientIdentity, RpcServer } from './index.js';

/** A port with the certificate "server" of the CA "ours". It answers with the caller, and how they were proven. */
async function cluster(t: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-tls-'));
  const issue = async (ca: string, member: string, days?: number): Promise<CertificateWatcher> => {
    const authority = await CertificateAuthority.open(join(directory, ca), systemClock);
    await authority.issue(join(directory, member), [member], days);
    return clusterCertificate(join(directory, member));
  };
  const certificate = await issue('ours', 'server');
  const table = new ProtocolTable().add(protocols.client, {
    getLinkTarget: (call) => call.reply({ targetPath: `${call.user} by ${call.authMethod}` }),
  });
  const clock = new VirtualClock();
  const server = await new Promise<RpcServer | Error>((resolve) =>
    RpcServer.listen({ host: '127.0.0.1', port: 0, table, clock, certificate, authToLocal: () => 'mapped' }, resolve),
  );
  assert.ok(server instanceof RpcServer);
  t.after(async () => {
    certificate.close();
    await new Promise<void>((done) => server.close(done));
    rmSync(directory, { recursive: true });
  });
  const request = async (own?: CertificateWatcher): Promise<string | undefined> => {
    const identity = new RpcClientIdentity(seededRandom(1));
    const options = { host: '127.0.0.1', port: server.port, user: 'ann@guest', protocol: protocols.client, identity };
    const client = await new Promise<RpcClient | HdfsFailure>((resolve) =>
      RpcClient.connect(
        {
          ...options,
          clock: systemClock,
          credentials: new Credentials(loadConfig(clientOptions, {}), { certificate: own }),
        },
        resolve,
      ),
    );
    if (isFailure(client))
      return /TLS has failed.*valid certificate of the CA/.test(client.message) ? 'distrusted' : 'refused';
    const response = await callAsync(client, protocols.client, 'getLinkTarget', { path: '/' });
    client.close();
    return isFailure(response) ? 'refused' : response.targetPath;
  };
  return { directory, issue, request, server, certificate, clock };
}

test('only a valid certificate of the cluster makes a caller a member', async (t) => {
  const { issue, request, directory } = await cluster(t);
  assert.equal(await request(await issue('ours', 'member')), 'ann@guest by CERTIFICATE');
  assert.equal(await request(), 'mapped by SIMPLE');
  assert.equal(await request(await issue('ours', 'expired', 0.5)), 'refused');
  const untrusted = await issue('theirs', 'stranger');
  assert.equal(await request(untrusted), 'distrusted');
  // This one believes the server, so it is the server that refuses.
  writeFileSync(join(directory, 'stranger', 'ca.crt'), (await issue('ours', 'member')).options.ca as Buffer);
  assert.equal(await request(clusterCertificate(join(directory, 'stranger'))), 'refused');
});

test('a process refuses its own certificate when it has expired, or is not from its CA', async (t) => {
  const { issue, directory } = await cluster(t);
  const open = (member: string) => () => requireValidClusterCertificate(join(directory, member), systemClock.nowMs());
  assert.doesNotThrow(open('server'));
  const { options } = await issue('ours', 'expired', 0.5);
  assert.throws(open('expired'), /tls.crt expired on .*rfs cert/);
  await issue('theirs', 'stranger');
  writeFileSync(join(directory, 'stranger', 'ca.crt'), options.ca as Buffer);
  assert.throws(open('stranger'), /tls.crt is not from the CA in .*ca.crt/);
});

test('a client presents its replaced certificate at its next connection, and keeps it while the files are not usable', async (t) => {
  const { issue, request, directory } = await cluster(t);
  const own = await issue('theirs', 'client');
  assert.equal(await request(own), 'distrusted');
  await issue('ours', 'client');
  assert.equal(await request(own), 'ann@guest by CERTIFICATE');
  rmSync(join(directory, 'client', 'tls.key'));
  assert.equal(await request(own), 'ann@guest by CERTIFICATE');
  assert.match(own.problem ?? '', /ENOENT.*tls.key/);
});

test('TLS without a certificate is closed, and leaves no connection behind', async (t) => {
  const { server } = await cluster(t);
  const socket = connect({ host: '127.0.0.1', port: server.port, rejectUnauthorized: false }).resume();
  socket.on('error', () => undefined);
  await new Promise((closed) => socket.once('close', closed));
  assert.equal(server.stats.calls, 0);
});

test('a renewed certificate is used without a restart, and a damaged one is not', async (t) => {
  const { issue, request, directory, certificate, clock } = await cluster(t);
  const log = new EventTarget();
  const logAt = (level: string) => () => log.dispatchEvent(new Event(level));
  certificate.start(clock, { info: logAt('info'), warn: logAt('warn') });
  const poll = async (level: string): Promise<void> => {
    const logged = once(log, level);
    clock.advance(2000);
    await logged;
    await new Promise(setImmediate);
  };
  writeFileSync(join(directory, 'server', 'tls.key'), 'half');
  await poll('warn');
  assert.equal(await request(await issue('ours', 'member')), 'ann@guest by CERTIFICATE');
  await issue('next', 'server');
  await poll('info');
  assert.deepEqual(
    [await request(await issue('ours', 'old')), await request(await issue('next', 'new'))],
    ['distrusted', 'ann@guest by CERTIFICATE'],
  );
});
