import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cacheFindings } from './caching.js';

function findingOf(bytesCached: number, bytesOverlimit: number) {
  const stats = { bytesNeeded: 2048, bytesCached, bytesOverlimit, filesNeeded: 2, filesCached: 0 };
  return cacheFindings([{ info: { poolName: 'p' }, stats }], 0)[0];
}

test('a pool that lacks cached bytes gets advice about its limit, or about the memory of the datanodes', () => {
  assert.equal(findingOf(2048, 0)?.level, 'fine');
  assert.match(findingOf(1024, 1024)?.next ?? '', /-modifyPool p -limit/);
  assert.match(findingOf(0, 0)?.next ?? '', /can lock 0 B in total \(dfs.datanode.max.locked.memory\)/);
});
