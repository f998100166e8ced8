import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { CertificateAuthority } from '@rfs/base/certificates';
import { VirtualClock } from '@rfs/base/system';
import { clusterCertificate } from '@rfs/base/tls';
import { checkCertificate } from './certificate.js';

test('a certificate is advice in its last month, and an error before and after its time', async (t) => {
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
