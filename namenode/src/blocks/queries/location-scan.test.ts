import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { BlockManagerHarness, testDatanodeUuid, testStorageId } from '../cluster.fixture.js';
import type { DatanodeStorageInfo } from '../datanodes/datanode.js';
import { REPLICA_STATES } from './location-scan.js';

test('the replicas of many blocks are found with their states, and each volume is described once', () => {
  const cluster = new BlockManagerHarness().start(4).lead();
  cluster.write(1, 2, 0, 1);
  cluster.write(2, 2, 1, 2);
  cluster.settle();
  const bad = { id: 2 as BlockId, stamp: 1001 as GenerationStamp, lengthBytes: 100 };
  cluster.blocks.reportBadBlock(bad, testDatanodeUuid(2), testStorageId(2));
  const known = new Map<number, DatanodeStorageInfo>();
  const locate = (...blocks: number[]) => {
    const scan = cluster.blocks.scanLocations(Float64Array.from(blocks), known);
    while (!scan.step(1));
    return scan.result;
  };
  const { starts, volumes, states, newVolumes } = locate(1, 99, 2);
  assert.deepEqual([...starts], [0, 2, 2, 4]);
  const found = [...volumes].map((volume, at) => [newVolumes.get(volume)?.storage, REPLICA_STATES[states[at] ?? 9]]);
  const sorted = found.map(String).sort();
  const expected = [
    [testStorageId(0), 'good'],
    [testStorageId(1), 'good'],
    [testStorageId(1), 'good'],
    [testStorageId(2), 'corrupt'],
  ];
  assert.deepEqual(sorted, expected.map(String));
  assert.equal(locate(1).newVolumes.size, 0);
});
