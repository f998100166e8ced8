import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ROW_SET_FIRST_ROW_OFFSET, RowKeyPrefixIndex } from './prefix-index.js';
import { hashByteRange } from './row-hash.js';

test('a range of one number looks only at the rows of that number, whether one or two bytes precede it', () => {
  for (const head of [[0x10], [0x21, 0x10]]) {
    const prefixOf = (number: number): Buffer => Buffer.from([...head, 0, 0, 0, 0, 0, 0, number >> 8, number & 0xff]);
    const keys: Buffer[] = [];
    const keyAt = (row: number): Buffer => keys[row - ROW_SET_FIRST_ROW_OFFSET] as Buffer;
    const set = {
      get end() {
        return ROW_SET_FIRST_ROW_OFFSET + keys.length;
      },
      after: (row: number) => row + 1,
      prefixHash: (row: number, prefixBytes: number) => hashByteRange(keyAt(row), 0, prefixBytes),
      tableOf: (row: number) => keyAt(row)[0] as number,
    };
    const index = new RowKeyPrefixIndex();
    for (const name of ['before clear', 'after clear']) {
      for (const number of [254, 255, 256]) {
        const key = Buffer.from([...prefixOf(number), ...Buffer.from(name)]);
        keys.push(key);
        assert.deepEqual(index.find(set, prefixOf(number), prefixOf(number + 1))?.map(keyAt), [key]);
      }
      keys.length = 0;
      index.clear();
    }
  }
});
