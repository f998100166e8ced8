import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import * as fc from 'fast-check';
import { ReadAhead } from './read-ahead.js';

const FILE = Buffer.from(seededRandom('file').bytes(1 << 20));

/** A reader of FILE that cannot read past `readableBytes`, and the lengths that it has requested. */
function readerOf(readableBytes = FILE.length) {
  const requests: number[] = [];
  async function read(position: number, into: Uint8Array): Promise<number> {
    requests.push(into.length);
    if (Math.min(FILE.length, position + into.length) > readableBytes) throw new Error('a missing block');
    return FILE.copy(into, 0, position);
  }
  return { requests, reader: new ReadAhead({ lengthBytes: FILE.length, read }) };
}

test('consecutive reads need few requests, and a read elsewhere requests only its bytes', async () => {
  const { reader, requests } = readerOf();
  for (let at = 0; at < FILE.length; at += 1024) await reader.read(at, Buffer.alloc(1024));
  await reader.read(5, Buffer.alloc(1024));
  assert.deepEqual(
    requests.map((bytes) => bytes / 1024),
    [64, 128, 256, 512, 64, 1],
  );
});

test('reads at the same time get the bytes of their positions', async () => {
  const step = fc.tuple(fc.option(fc.nat(FILE.length + 10), { freq: 2 }), fc.nat(200_000));
  await fc.assert(
    fc.property(fc.array(step), async (steps) => {
      const { reader } = readerOf();
      let next = 0;
      const reads = steps.map(async ([jump, length]) => {
        const [position, into] = [jump ?? next, Buffer.alloc(length)];
        next = position + length;
        assert.ok(
          into.subarray(0, await reader.read(position, into)).equals(FILE.subarray(position, position + length)),
        );
      });
      await Promise.all(reads);
    }),
  );
});

test('a read-ahead error beyond the requested bytes does not fail the read', async () => {
  const { reader } = readerOf(100);
  assert.equal(await reader.read(0, Buffer.alloc(100)), 100);
  await assert.rejects(reader.read(100, Buffer.alloc(1)), /a missing block/);
});
