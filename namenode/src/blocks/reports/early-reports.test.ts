import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId, GenerationStamp, InodeId } from '@rfs/base/ids';
import { BlockManagerHarness, testDatanodeUuid, testStorageId } from '../cluster.fixture.js';
import { BlockState } from '../types.js';

const B = 7 as BlockId;
const GS = 1001 as GenerationStamp;
const NEWER = 1002 as GenerationStamp;

const refs = (...datanodes: number[]) =>
  datanodes.map((i) => ({ datanodeUuid: testDatanodeUuid(i), storageId: testStorageId(i) }));

test('a node that wrongly thinks it leads keeps reports about blocks of the next leader', () => {
  const cluster = new BlockManagerHarness().start(2).lead();
  cluster.received(B, GS, 100, 0);
  cluster.fullReport(1, [{ id: B, stamp: GS, lengthBytes: 100 }]);
  cluster.settle();
  cluster.blocks.setLeader(false, cluster.nowMs);
  cluster.blocks.events.blockAllocated(B, GS, 1 as InodeId, 2, refs(0, 1));
  cluster.blocks.events.blockCompleted(B, GS, 100);
  assert.deepEqual(cluster.where(B), [0, 1]);
});

test('a node that wrongly thinks it leads also keeps such blocks of the first report of a datanode', () => {
  const cluster = new BlockManagerHarness().start(1).lead();
  cluster.register(1);
  cluster.heartbeat(1);
  cluster.fullReport(1, [{ id: B, stamp: GS, lengthBytes: 100 }]);
  cluster.settle();
  cluster.blocks.setLeader(false, cluster.nowMs);
  cluster.blocks.events.blockAllocated(B, GS, 1 as InodeId, 1, refs(1));
  cluster.blocks.events.blockCompleted(B, GS, 100);
  assert.deepEqual(cluster.where(B), [1]);
});

test('a follower processes a report with the state of the block at that time, however much log arrives', () => {
  const cluster = new BlockManagerHarness().start(2);
  cluster.blocks.endRebuild(1000 as GenerationStamp);
  cluster.received(B, GS, 100, 0, 1);
  cluster.received(B, NEWER, 150, 0, 1);
  cluster.blocks.events.blockAllocated(B, GS, 1 as InodeId, 2, refs(0, 1));
  cluster.blocks.events.blockCompleted(B, GS, 100);
  assert.equal(cluster.blocks.isMinimallyReplicated(B, GS, 100), true);
  cluster.blocks.events.blockReopened(B, GS, 100, refs(0, 1));
  cluster.blocks.events.blockReopened(B, NEWER, 100, refs(0, 1));
  cluster.blocks.events.blockCompleted(B, NEWER, 150);
  assert.deepEqual(
    cluster.blocks.inspect(B)?.replicas.map(({ good }) => good),
    [true, true],
  );
});

test('a follower keeps reports about future blocks, sends no commands and deletes nothing', () => {
  const cluster = new BlockManagerHarness().start(3);
  cluster.blocks.endRebuild(1000 as GenerationStamp);
  cluster.settle();
  cluster.received(B, GS, 100, 0, 1);
  cluster.received(8, GS, 100, 0);
  cluster.incremental(1, 'DELETED', { id: B, stamp: GS, lengthBytes: 0 });
  assert.equal(cluster.blocks.stats(cluster.nowMs).queuedMessages, 4);
  cluster.blocks.events.blockAllocated(B, GS, 1 as InodeId, 2, refs(0, 1));
  cluster.blocks.events.blockCompleted(B, GS, 100);
  assert.deepEqual(cluster.where(B), [0]);
  cluster.blocks.events.blockRemoved(8 as BlockId);
  assert.equal(cluster.blocks.stats(cluster.nowMs).queuedMessages, 0);
  cluster.advance(3000);
  assert.deepEqual([...cluster.heartbeats().values()].flat(), []);
});

test('a new report of a replica replaces the postponed report of that replica', () => {
  const cluster = new BlockManagerHarness().start(2);
  cluster.blocks.endRebuild(1000 as GenerationStamp);
  cluster.received(B, GS, 100, 0, 1);
  cluster.blocks.events.blockAllocated(B, GS, 1 as InodeId, 2, refs(0, 1));
  cluster.blocks.events.blockReopened(B, NEWER, 100, refs(0, 1));
  cluster.received(B, GS, 100, 0);
  cluster.received(B, NEWER, 150, 0, 1);
  cluster.blocks.events.blockCompleted(B, NEWER, 150);
  cluster.received(B, NEWER, 150, 0);
  cluster.received(B, 1003, 170, 1);
  cluster.incremental(1, 'DELETED', { id: B, stamp: 1003, lengthBytes: 0 });
  cluster.blocks.setLeader(true, cluster.nowMs);
  cluster.settle();
  assert.deepEqual(cluster.where(B), [0]);
  assert.equal(cluster.blocks.stats(cluster.nowMs).queuedMessages, 0);
});

test('a new leader does not judge a replica by a report from before its append', () => {
  const cluster = new BlockManagerHarness().start(1);
  cluster.blocks.endRebuild(1000 as GenerationStamp);
  cluster.blocks.events.blockAllocated(B, GS, 1 as InodeId, 1, refs(0));
  cluster.blocks.events.blockReopened(B, NEWER, 100, refs(0));
  cluster.blocks.events.blockCompleted(B, NEWER, 150);
  cluster.received(B, GS, 100, 0);
  assert.equal(cluster.blocks.stats(cluster.nowMs).queuedMessages, 1);
  cluster.received(B, NEWER, 150, 0);
  assert.equal(cluster.blocks.stats(cluster.nowMs).queuedMessages, 0);
  cluster.blocks.setLeader(true, cluster.nowMs);
  cluster.settle();
  assert.equal(cluster.blocks.liveReplicas(B), 1);
});

test('duplicate block reports that are ahead of the log are queued only once', () => {
  const cluster = new BlockManagerHarness().start(1).lead();
  for (let times = 0; times < 3; times++) {
    cluster.fullReport(0, [{ id: B, stamp: GS, lengthBytes: 100 }]);
    cluster.settle();
  }
  assert.equal(cluster.blocks.stats(cluster.nowMs).queuedMessages, 1);
});

test('a replica stays known when its storage reuses the index of a lost storage that was written to before', () => {
  const cluster = new BlockManagerHarness().start(2);
  cluster.blocks.endRebuild(1000 as GenerationStamp);
  cluster.blocks.events.blockAllocated(B, GS, 1 as InodeId, 2, refs(0, 1));
  for (const i of [0, 1]) cluster.incremental(i, 'RECEIVING', { id: B, stamp: GS, lengthBytes: 0 });
  cluster.blocks.expel(cluster.blocks.datanodes.get(testDatanodeUuid(0))!);
  cluster.settle();
  cluster.register(2);
  cluster.heartbeat(2);
  cluster.received(B, NEWER, 100, 1, 2);
  cluster.blocks.events.blockReopened(B, NEWER, 0, refs(1, 2));
  cluster.received(B, NEWER, 100, 1, 2);
  cluster.blocks.events.blockCompleted(B, NEWER, 100);
  assert.deepEqual(cluster.where(B), [1, 2]);
});

test('a full report that arrives during the rebuild is newer than the reports before it', () => {
  const cluster = new BlockManagerHarness().start(1);
  cluster.fullReport(0, []);
  cluster.incremental(0, 'RECEIVING', { id: B, stamp: GS, lengthBytes: 0 });
  // The datanode was restarted after it had finalized the replica.
  cluster.register(0);
  cluster.fullReport(0, [{ id: B, stamp: GS, lengthBytes: 100 }]);
  cluster.blocks.restore(B, 1 as InodeId, GS, 0, 1, BlockState.UNDER_CONSTRUCTION, refs(0));
  cluster.blocks.events.blockCompleted(B, GS, 100);
  cluster.blocks.endRebuild(GS);
  cluster.settle();
  assert.equal(cluster.blocks.liveReplicas(B), 1);
});
