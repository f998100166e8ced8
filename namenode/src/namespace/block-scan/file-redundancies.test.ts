import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FileRedundancies } from './file-redundancies.js';

test('files with large gaps between their inode ids need little memory', () => {
  const ids = Array.from({ length: 200_000 }, (_, at) => 2 ** 52 - at * 1_000_003);
  const bytesBefore = process.memoryUsage().arrayBuffers;
  const redundancies = new FileRedundancies();
  for (const id of ids) redundancies.set(id, 1 + (id % 5));
  assert.ok(process.memoryUsage().arrayBuffers - bytesBefore < 100 * ids.length);
  assert.ok(ids.every((id) => redundancies.get(id) === 1 + (id % 5) && redundancies.get(id - 1) === 0));
});
