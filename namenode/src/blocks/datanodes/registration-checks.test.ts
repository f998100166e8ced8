import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { BlockManagerHarness, testDatanodeUuid, testStorageId } from '../cluster.fixture.js';
import type { BlockManagerComponents } from '../components.js';

const CLONE = { ipAddr: '10.9.9.9' };

function refusalOf(result: unknown): string {
  return isFailure(result) ? result.message : 'accepted';
}

test('a cloned datanode is refused while the original runs; a datanode that has changed its address is accepted', () => {
  const cluster = new BlockManagerHarness().start(2).lead();
  cluster.write(1, 2, 0, 1);
  for (let beat = 0; beat < 5; beat++) {
    cluster.advance(3000);
    assert.match(refusalOf(cluster.register(0, CLONE)), /10\.0\.0\.0:9866 has the same datanode uuid dn0/);
    assert.deepEqual([cluster.heartbeat(0), cluster.heartbeat(1)], [[], []]);
  }
  cluster.leave(1);
  assert.equal(refusalOf(cluster.register(1, { xferPort: 1 })), 'accepted');
  cluster.advance(6000);
  assert.equal(refusalOf(cluster.register(0, CLONE)), 'accepted');
  assert.deepEqual(cluster.where(1), [0, 1]);
});

test('a duplicate storage id counts only once, whether one datanode or two report it', () => {
  const cluster = new BlockManagerHarness().start(3).lead();
  cluster.write(1, 1, 0);
  cluster.moreStorages.set(1, [testStorageId(0)]);
  cluster.moreStorages.set(2, [testStorageId(2)]);
  assert.match(refusalOf(cluster.beat(1).refusal), /10\.0\.0\.0:9866 has the same storage id DS-0/);
  assert.match(refusalOf(cluster.beat(2).refusal), /Two data directories have the storage id DS-2/);
  assert.equal(cluster.blocks.datanodes.liveCount, 1);

  cluster.advance(6000);
  cluster.register(1);
  assert.equal(cluster.beat(1).refusal, undefined, 'the disk has moved');
  cluster.settle();
  assert.deepEqual(cluster.where(1), []);
});

test('storages beyond the limits are refused, and the other datanodes continue', () => {
  const cluster = new BlockManagerHarness();
  const disks = (i: number, count: number) => Array.from({ length: count - 1 }, (_, disk) => `DS-${i}-${disk}`);
  for (let i = 0; i < 257; i++) cluster.moreStorages.set(i, disks(i, 255));
  cluster.start(257);
  assert.equal(cluster.blocks.datanodes.liveCount, 257);
  const { table } = (cluster.blocks as unknown as { parts: BlockManagerComponents }).parts.map;
  while (table.available > 1) table.allocate();
  cluster.register(258);
  cluster.beat(258);
  cluster.write(1, 4, 0, 256, 258);
  assert.deepEqual(cluster.where(1), [0, 256, 258], 'the highest storage number is usable');
  cluster.register(257);
  assert.match(refusalOf(cluster.beat(257).refusal), /1048575 storages/);
  cluster.moreStorages.set(0, disks(0, 1025));
  assert.match(refusalOf(cluster.beat(0).refusal), /at most 1024 storages/);
  cluster.register(257);
  assert.equal(cluster.beat(257).refusal, undefined);
});

test('a report that was queued before a disk failed does not bring the disk back', () => {
  const cluster = new BlockManagerHarness().start(1).lead();
  cluster.write(1, 1);
  const storage = { id: 'DS-failed', type: 1, health: 'NORMAL' } as const;
  const block = { id: 1, stamp: 1001, lengthBytes: 100 } as never;
  const entry = { block, status: 'RECEIVED', deleteHint: '', fingerprint: undefined, verified: false } as const;
  const report = () =>
    cluster.blocks.datanodeHandler.incrementalReport(testDatanodeUuid(0), storage, [entry], cluster.nowMs);
  report();
  assert.deepEqual(cluster.where(1), [0]);
  cluster.failedVolumes = 1;
  cluster.heartbeat(0);
  report();
  cluster.settle();
  assert.deepEqual([cluster.where(1), cluster.wantsReport(0), cluster.blocks.missingBlocks], [[], false, 1]);
});
