import assert from 'node:assert/strict';
import { once } from 'node:events';
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { rootCertificates } from 'node:tls';
import { httpsOptions, loadConfig } from '../config/index.js';
import type { Clock } from '../env/index.js';
import { Metrics } from '../metrics/index.js';
import { systemClock, VirtualClock } from '../system/index.js';
import {
  clusterCertificate,
  HttpConnections,
  monitorCertificateExpiry,
  requireValidClusterCertificate,
} from '../tls/index.js';
import { CertificateAuthority } from './authority.js';

const DAY_MS = 86_400_000;

function setUp(t: TestContext, clock: Clock) {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-renewal-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const issue = async (ca: string, days?: number): Promise<number> =>
    Number(await (await CertificateAuthority.open(join(directory, ca), clock)).issue(directory, ['127.0.0.1'], days));
  const trust = (...cas: string[]): void =>
    writeFileSync(join(directory, 'ca.crt'), cas.map((ca) => readFileSync(join(directory, ca, 'ca.crt'))).join(''));
  return { directory, issue, trust };
}

test('the expiry is a metric, and a daily warning from 30 days before it until the renewal', async (t) => {
  const [clock, metrics, warn] = [new VirtualClock(), new Metrics(), t.mock.fn()];
  const { directory, issue } = setUp(t, clock);
  await issue('ca', 41);
  const certificates = { cluster: clusterCertificate(directory, clock) };
  monitorCertificateExpiry(metrics, { certificates, clock, log: { warn } }, { add: () => undefined });
  const warningsAfter = async (days: number): Promise<number> => {
    for (let day = 0; day < days; day++) {
      await setImmediate();
      clock.advance(DAY_MS);
    }
    await setImmediate();
    return warn.mock.callCount();
  };
  assert.deepEqual([await warningsAfter(10), await warningsAfter(2)], [0, 2]);
  const expiryMs = await issue('ca');
  assert.equal(await warningsAfter(100), 2);
  assert.match(await metrics.text(), new RegExp(`_seconds{certificate="cluster"} ${expiryMs / 1000}$`, 'm'));
});

test('a trust store expires with its next private CA', async (t) => {
  const [clock, metrics] = [new VirtualClock(), new Metrics()];
  const { directory, issue, trust } = setUp(t, clock);
  await issue('old');
  clock.advance(3650 * DAY_MS);
  const [path, expiryMs] = [join(directory, 'ca.crt'), clock.nowMs() + 2 * DAY_MS];
  trust('old');
  appendFileSync(path, rootCertificates.join('\n'));
  const fields = await new Promise((resolve) => {
    const log = { warn: (_message: string, facts: unknown) => resolve(facts) };
    monitorCertificateExpiry(metrics, { clock, log }, { add: () => undefined }, { truststore: { path } });
  });
  assert.deepEqual(fields, { files: path, expiry: new Date(expiryMs).toISOString() });
  assert.match(await metrics.text(), new RegExp(`_seconds{certificate="truststore"} ${expiryMs / 1000}$`, 'm'));
});

test('a certificate expires with its own CA, but not with another trusted one', async (t) => {
  const clock = new VirtualClock();
  const { directory, issue, trust } = setUp(t, clock);
  await issue('old');
  clock.advance(3650 * DAY_MS);
  const [oldMs, certificate] = [clock.nowMs() + 2 * DAY_MS, clusterCertificate(directory, clock)];
  assert.deepEqual([await issue('old'), certificate.expiryMs], [oldMs, oldMs]);
  assert.throws(() => requireValidClusterCertificate(directory, oldMs), /is from a CA that expired/);
  const newMs = await issue('new');
  trust('old', 'new');
  assert.equal(certificate.expiryMs, newMs);
});

test('files that peers would refuse do not replace a working certificate', async (t) => {
  const { directory, issue, trust } = setUp(t, systemClock);
  await issue('other');
  await issue('ours');
  const certificate = clusterCertificate(directory);
  const { options } = certificate;
  const assertKept = (problem: RegExp): void => {
    assert.equal(certificate.options, options);
    assert.match(certificate.problem ?? '', problem);
  };
  writeFileSync(join(directory, 'ca.crt'), String(options.ca).slice(0, 200));
  assertKept(/tls.crt is not from the CA/);
  trust('other');
  assertKept(/tls.crt is not from the CA/);
  await issue('ours', 0.5);
  assertKept(/tls.crt expired on/);
  assert.deepEqual([await issue('other', 9), undefined], [certificate.expiryMs, certificate.problem]);
});

test('a replaced certificate is loaded when its validity begins', async (t) => {
  const [clock, issuerClock] = [new VirtualClock(), new VirtualClock()];
  const { directory, issue } = setUp(t, issuerClock);
  await issue('ours');
  const certificate = clusterCertificate(directory, clock);
  const old = certificate.context;
  issuerClock.advance(3 * DAY_MS);
  await issue('ours');
  assert.equal(certificate.context, old);
  assert.match(certificate.problem ?? '', /tls.crt is not valid before/);
  clock.advance(2 * DAY_MS);
  assert.notEqual(certificate.context, old);
  assert.equal(certificate.problem, undefined);
});

test('HTTPS clients use a replaced trust store, unless it is damaged', async (t) => {
  const { directory, issue, trust } = setUp(t, systemClock);
  await issue('other');
  await issue('ours');
  const server = createServer(clusterCertificate(directory).options, (_request, response) => response.end());
  t.after(() => server.close().closeAllConnections());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const file = join(directory, 'ca.crt');
  const http = new HttpConnections(loadConfig(httpsOptions, { properties: { [httpsOptions.truststore.key]: file } }));
  const request = () => http.fetch(new URL(`https://127.0.0.1:${(server.address() as AddressInfo).port}`), {});
  trust('other');
  await assert.rejects(request());
  trust('ours');
  await request();
  writeFileSync(file, 'half');
  await request();
  trust('other');
  await assert.rejects(request());
});
