import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import { type ChecksumAlgorithm, checksumOfParts, EtagAndChecksumHasher } from './index.js';

async function checksum(algorithm: ChecksumAlgorithm, bytes: Uint8Array): Promise<string> {
  const digester = await EtagAndChecksumHasher.start(algorithm);
  digester.update(bytes);
  return digester.digest().checksum!.value;
}

test('the CRCs have their published check values', async () => {
  const values = { CRC32: 'cbf43926', CRC32C: 'e3069283', CRC64NVME: 'ae8b14860a799888' };
  for (const [algorithm, hex] of Object.entries(values)) {
    assert.equal(
      Buffer.from(await checksum(algorithm as ChecksumAlgorithm, Buffer.from('123456789')), 'base64').toString('hex'),
      hex,
    );
  }
});

test('the CRC of a full object follows from those of its parts', async () => {
  const random = seededRandom(1);
  const pieces = [70_001, 0, 70_001, 1, 4096].map((length) => random.bytes(length));
  const whole = Uint8Array.from(pieces.flatMap((piece) => [...piece]));
  for (const algorithm of ['CRC32', 'CRC32C', 'CRC64NVME'] as const) {
    const parts = await Promise.all(
      pieces.map(async (piece) => ({ value: await checksum(algorithm, piece), lengthBytes: piece.length })),
    );
    assert.equal((await checksumOfParts(algorithm, 'FULL_OBJECT', parts)).value, await checksum(algorithm, whole));
  }
});
