import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { checksumsOf } from '../content/chunk-checksums.js';
import { ChecksumType, encodeMetaHeader } from '../disk/meta-header.js';
import { WriteBuffer } from './write-buffer.js';

const CHUNK = 8;
const FORMAT = { type: ChecksumType.CRC32C, bytesPerChecksum: CHUNK };
const CONTENT = Buffer.from(Array.from({ length: 2000 }, (_, at) => (at * 7) % 251));
const step = fc.record({ adds: fc.integer({ min: 1, max: 40 }), takes: fc.constantFrom('nothing', 'chunks', 'all') });

test('after each write, the checksums on disk are those of the data on disk', async () => {
  const check = (steps: { adds: number; takes: string }[]): void => {
    const buffer = new WriteBuffer(FORMAT, 0);
    buffer.addHeader();
    let data = Buffer.alloc(0);
    let meta = Buffer.alloc(0);
    for (const { adds, takes } of steps) {
      const from = buffer.endBytes;
      const end = from + adds;
      buffer.add(CONTENT.subarray(from, end), checksumsOf(FORMAT, CONTENT.subarray(from - (from % CHUNK), end)));
      const until = takes === 'all' ? end : end - (end % (2 * CHUNK));
      if (takes === 'nothing' || until <= buffer.startBytes) continue;
      const batch = buffer.take(until);
      data = Buffer.concat([data, ...batch.data]);
      meta = Buffer.concat([meta.subarray(0, batch.checksumsAt), ...batch.checksums]);
      assert.deepEqual(data, CONTENT.subarray(0, until));
      assert.deepEqual(meta, Buffer.concat([encodeMetaHeader(FORMAT), checksumsOf(FORMAT, data)]));
      assert.equal(buffer.isEmpty, until === end);
    }
  };
  await fc.assert(fc.property(fc.array(step, { maxLength: 40 }), check));
});
