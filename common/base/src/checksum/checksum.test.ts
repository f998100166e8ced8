import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { AssertionFailure } from '../assert/index.js';
import { seededRandom } from '../system/index.js';
import * as portable from './chunks.js';
import * as usual from './index.js';
import { Blake3, blake3, combineCrcs, crc32c } from './index.js';
import { createNativeBlake3 } from './native.js';
import { tableDrivenCrc32c } from './table-crc.js';

/** CRC32C bit by bit, written directly from the definition. */
function naiveCrc32c(bytes: Uint8Array): number {
  let crc = 0xffffffff;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0x82f63b78 : crc >>> 1;
  }
  return (crc ^ 0xffffffff) >>> 0;
}

test('crc32c is the Castagnoli CRC of RFC 3720, also when computed piece by piece', async () => {
  assert.equal(crc32c(Buffer.from('123456789')), 0xe3069283);
  assert.equal(crc32c(new Uint8Array(32)), 0x8a9136aa);
  assert.equal(crc32c(Buffer.from('6789'), crc32c(Buffer.from('12345'))), 0xe3069283);
  await fc.assert(fc.property(fc.uint8Array({ maxLength: 300 }), (bytes) => crc32c(bytes) === naiveCrc32c(bytes)));
});

test('the CRC32C in JavaScript is the same, also when it is continued', async () => {
  const bytes = fc.uint8Array({ maxLength: 300, size: 'max' });
  await fc.assert(
    fc.property(
      bytes,
      bytes,
      (a, b) => tableDrivenCrc32c(b, tableDrivenCrc32c(a)) === naiveCrc32c(Uint8Array.from([...a, ...b])),
    ),
  );
});

test('the CRCs of two parts combine to the CRC of the whole', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 2000 }), fc.uint8Array({ maxLength: 2000 }), (a, b) => {
      assert.equal(combineCrcs(crc32c(a), crc32c(b), b.length), crc32c(b, crc32c(a)));
    }),
  );
});

const region = fc.record({
  bytesPerChecksum: fc.oneof(fc.constantFrom(1, 2, 3, 16, 512, 1024, 4096), fc.integer({ min: 1, max: 700 })),
  length: fc.oneof(fc.integer({ min: 0, max: 5000 }), fc.integer({ min: 0, max: 40_000 })),
  dataOffset: fc.integer({ min: 0, max: 9 }),
  checksumsOffset: fc.integer({ min: 0, max: 9 }),
  seed: fc.integer(),
});

for (const [where, { computeChunkCrcs, verifyChunkCrcs }] of [
  ['', usual],
  [' (without the native addon)', portable],
] as const) {
  test(`computed checksums match the definition and pass verification${where}`, async () => {
    await fc.assert(
      fc.property(region, ({ bytesPerChecksum, length, dataOffset, checksumsOffset, seed }) => {
        const data = seededRandom(seed).bytes(dataOffset + length + 3);
        const chunks = Math.ceil(length / bytesPerChecksum);
        const checksums = Buffer.alloc(checksumsOffset + 4 * chunks + 2, 0xee);
        assert.equal(
          computeChunkCrcs(data, dataOffset, length, bytesPerChecksum, checksums, checksumsOffset),
          4 * chunks,
        );
        for (let i = 0; i < chunks; i++) {
          const from = dataOffset + i * bytesPerChecksum;
          const chunk = data.subarray(from, Math.min(from + bytesPerChecksum, dataOffset + length));
          assert.equal(checksums.readUInt32BE(checksumsOffset + 4 * i), crc32c(chunk));
        }
        assert.ok(
          [...checksums.subarray(0, checksumsOffset), ...checksums.subarray(checksumsOffset + 4 * chunks)].every(
            (b) => b === 0xee,
          ),
        );
        assert.equal(verifyChunkCrcs(data, dataOffset, length, checksums, checksumsOffset, bytesPerChecksum), -1);
      }),
    );
  });

  test(`any change of data or checksums is found, at the first chunk that changed${where}`, async () => {
    await fc.assert(
      fc.property(
        region.filter(({ length }) => length > 0),
        fc.array(fc.tuple(fc.nat(), fc.integer({ min: 1, max: 255 }), fc.boolean()), { minLength: 1, maxLength: 4 }),
        ({ bytesPerChecksum, length, dataOffset, checksumsOffset, seed }, flips) => {
          const data = seededRandom(seed).bytes(dataOffset + length);
          const checksums = new Uint8Array(checksumsOffset + 4 * Math.ceil(length / bytesPerChecksum));
          computeChunkCrcs(data, dataOffset, length, bytesPerChecksum, checksums, checksumsOffset);
          for (const [place, mask, inSums] of flips) {
            if (inSums) checksums[checksumsOffset + (place % (checksums.length - checksumsOffset))]! ^= mask;
            else data[dataOffset + (place % length)]! ^= mask;
          }
          let expected = -1;
          const view = Buffer.from(checksums.buffer);
          for (let at = 0, i = 0; at < length && expected < 0; at += bytesPerChecksum, i++) {
            const chunk = data.subarray(dataOffset + at, dataOffset + Math.min(at + bytesPerChecksum, length));
            if (naiveCrc32c(chunk) !== view.readUInt32BE(checksumsOffset + 4 * i)) expected = i;
          }
          assert.equal(
            verifyChunkCrcs(data, dataOffset, length, checksums, checksumsOffset, bytesPerChecksum),
            expected,
          );
        },
      ),
    );
  });

  test(`a region outside its arrays is reported as a bug, and no other memory is read${where}`, () => {
    const checksums = new Uint8Array(8);
    assert.throws(() => verifyChunkCrcs(new Uint8Array(10), 5, 6, checksums, 0, 4), AssertionFailure);
    assert.throws(() => verifyChunkCrcs(new Uint8Array(10), 0, 10, checksums, 0, 4), AssertionFailure);
    assert.throws(() => computeChunkCrcs(new Uint8Array(10), 0, 10, 0, checksums, 0), AssertionFailure);
  });
}

test('blake3 of pieces equals blake3 of the whole, and the published value', () => {
  const abc = '6437b3ac38465133ffb63b75273a8db548c558465d79db03fd359c6cd5bd9d85';
  assert.equal(Buffer.from(blake3(Buffer.from('abc'))).toString('hex'), abc);
  const hash = new Blake3().update(Buffer.from('a'));
  assert.deepEqual(hash.digest(), blake3(Buffer.from('a')));
  assert.equal(Buffer.from(hash.update(Buffer.from('bc')).digest()).toString('hex'), abc);
});

test('blake3 of long data does not depend on its pieces, or on digests in between', async () => {
  const data = Uint8Array.from({ length: 2_000_000 }, (_, at) => at % 251);
  const length = fc.oneof(fc.constantFrom(0, 1, 64_512, 65_535, 65_536), fc.nat(200_000));
  await fc.assert(
    fc.property(fc.array(fc.tuple(length, fc.boolean()), { maxLength: 10 }), (steps) => {
      const [hash, plain] = [new Blake3(), createNativeBlake3()];
      let at = 0;
      for (const [bytes, shouldCompare] of [...steps, [0, true] as const]) {
        const piece = data.slice(at, at + bytes);
        at += bytes;
        hash.update(piece);
        plain.update(piece);
        piece.fill(0);
        if (shouldCompare) assert.deepEqual(Buffer.from(hash.digest()), plain.digestBuffer());
      }
    }),
  );
});
