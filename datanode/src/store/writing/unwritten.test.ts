import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { sumsOf } from '../content/chunk-sums.js';
import { ChecksumType, encodeMetaHeader } from '../disk/meta-header.js';
import { Unwritten } from './unwritten.js';

const CHUNK = 8;
const FORMAT = { type: ChecksumType.CRC32C, bytesPerChecksum: CHUNK };
const CONTENT = Buffer.from(Array.from({ length: 2000 }, (_, at) => (at * 7) % 251));
const step = fc.record({ adds: fc.integer({ min: 1, max: 40 }), takes: fc.constantFrom('nothing', 'chunks', 'all') });

test('after each write, the checksums on disk are those of the data on disk', () => {
  const check = (steps: { adds: number; takes: string }[]): void => {
    const unwritten = new Unwritten(FORMAT, 0);
    unwritten.addHeader();
    let data = Buffer.alloc(0);
    let meta = Buffer.alloc(0);
    for (const { adds, takes } of steps) {
      const from = unwritten.endBytes;
      const end = from + adds;
      unwritten.add(CONTENT.subarray(from, end), sumsOf(FORMAT, CONTENT.subarray(from - (from % CHUNK), end)));
      const until = takes === 'all' ? end : end - (end % (2 * CHUNK));
      if (takes === 'nothing' || until <= unwritten.startBytes) continue;
      const batch = unwritten.take(until);
      data = Buffer.concat([data, ...batch.data]);
      meta = Buffer.concat([meta.subarray(0, batch.sumsAt), ...batch.sums]);
      assert.deepEqual(data, CONTENT.subarray(0, until));
      assert.deepEqual(meta, Buffer.concat([encodeMetaHeader(FORMAT), sumsOf(FORMAT, data)]));
      assert.equal(unwritten.isEmpty, until === end);
    }
  };
  fc.assert(fc.property(fc.array(step, { maxLength: 40 }), check));
});
