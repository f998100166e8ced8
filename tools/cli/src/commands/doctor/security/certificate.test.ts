import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { createServer } from 'node:tls';
import { CertificateAuthority } from '@rfs/base/certificates';
import { VirtualClock } from '@rfs/base/system';
import { clusterCertificate } from '@rfs/base/tls';
import { checkCertificate, checkServerCertificates } from './certificate.js';

test('doctor warns in the last month of a certificate, and reports an error outside its validity period', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-doctor-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const clock = new VirtualClock();
  await (await CertificateAuthority.open(join(directory, 'ca'), clock)).issue(directory, ['node1'], 100);
  const after = (days: number) => checkCertificate(clusterCertificate(directory), clock.nowMs() + days * 86_400_000);
  assert.deepEqual(
    [-2, 0, 80, 100].map((days) =>
      after(days)
        .map(({ level }) => level)
        .join(),
    ),
    ['error,error', 'fine,fine', 'advice,fine', 'error,fine'],
  );
});

test("a daemon's certificate must match its host name, and be valid for another month", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-doctor-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const clock = new VirtualClock();
  await (await CertificateAuthority.open(join(directory, 'ca'), clock)).issue(directory, ['node1', '10.0.0.1'], 100);
  const server = createServer(clusterCertificate(directory).options, (socket) => socket.end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const at = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const check = async (name: string, days = 0) => {
    const found = await checkServerCertificates([{ ...at, name }], clock.nowMs() + days * 86_400_000);
    return found.map(({ level, text }) => `${level}: ${text}`).join();
  };
  for (const name of ['node1', '10.0.0.1']) assert.match(await check(name), /^fine/);
  assert.match(await check('node2'), /^error: .* is valid for DNS:node1.*but not for node2/);
  assert.match(await check('node1', 80), /^advice: .* expires/);
});
