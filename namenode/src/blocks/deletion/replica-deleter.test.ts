import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AssertionFailure } from '@rfs/base/assert';
import type { BlockId, GenerationStamp, InodeId } from '@rfs/base/ids';
import { BlockManagerHarness, testDatanodeUuid, testStorageId } from '../cluster.fixture.js';

const BLOCK = { id: 1 as BlockId, stamp: 1001 as GenerationStamp, lengthBytes: 100 };

function deleters(cluster: BlockManagerHarness): number[] {
  return [...cluster.heartbeats()]
    .filter(([, issued]) => issued.some(({ kind }) => kind === 'invalidate'))
    .map(([i]) => i);
}

test('a placement policy that chooses too many replicas stops the namenode before any is deleted', () => {
  const cluster = new BlockManagerHarness().start(3).lead();
  cluster.blocks.placement.chooseToDelete = ({ candidates }) => [...candidates];
  assert.throws(() => cluster.write(1, 2, 0, 1, 2), AssertionFailure);
});

test('a deletion command is withdrawn if the remaining replicas turn out to differ before it is sent', () => {
  const cluster = new BlockManagerHarness().start(3).lead();
  cluster.write(1, 2, 0, 1, 2);
  const kept = cluster.blocks.inspect(BLOCK.id)!.replicas.filter(({ good }) => good);
  assert.equal(kept.length, 2);
  for (const [at, { storage }] of kept.entries()) {
    cluster.incremental(Number(storage.id.slice(3)), 'RECEIVED', { ...BLOCK, digest: at + 1 });
  }
  assert.deepEqual(deleters(cluster), []);
});

test('a corrupt replica is deleted when the good one is on a datanode that is being decommissioned', () => {
  const cluster = new BlockManagerHarness().start(2).lead();
  cluster.write(1, 2, 0, 1);
  cluster.blocks.setDecommissioning(cluster.blocks.datanodes.get(testDatanodeUuid(0))!, true, cluster.nowMs);
  cluster.blocks.events.replicationChanged(BLOCK.id, 1);
  cluster.blocks.reportBadBlock(BLOCK, testDatanodeUuid(1), testStorageId(1));
  assert.deepEqual(deleters(cluster), [1]);
});

test('replica deletions are postponed until the startup delay ends, and none is lost', () => {
  const cluster = new BlockManagerHarness({ deletesFromMs: new BlockManagerHarness().nowMs + 20_000 }).start(3).lead();
  cluster.write(1, 2, 0, 1, 2);
  assert.deepEqual(deleters(cluster), []);
  cluster.nowMs += 20_000;
  assert.equal(deleters(cluster).length, 1);
});

test('the partial replica of a datanode that has left a pipeline is deleted once the block is complete', () => {
  const cluster = new BlockManagerHarness().start(3).lead();
  const { events } = cluster.blocks;
  const pipeline = [0, 1, 2].map((i) => ({ datanodeUuid: testDatanodeUuid(i), storageId: testStorageId(i) }));
  const stamp = 1002 as GenerationStamp;
  events.blockAllocated(BLOCK.id, BLOCK.stamp, 1 as InodeId, 3, pipeline);
  for (const i of [0, 1, 2]) cluster.incremental(i, 'RECEIVING', BLOCK);
  events.blockReopened(BLOCK.id, stamp, 0, pipeline.slice(0, 2));
  cluster.received(BLOCK.id, stamp, 100, 0, 1);
  events.blockCommitted(BLOCK.id, stamp, 100);
  assert.deepEqual(deleters(cluster), []);
  events.blockCompleted(BLOCK.id, stamp, 100);
  assert.deepEqual(deleters(cluster), [2]);
});

test('a datanode that returns with replicas of deleted files is asked for a second report after a minute', () => {
  const cluster = new BlockManagerHarness().start(2).lead();
  const deleted = { ...BLOCK, stamp: 1000 };
  const observe = () => ({ deleters: deleters(cluster), reportRequests: [0, 1].filter((i) => cluster.wantsReport(i)) });
  for (const i of [0, 1]) {
    cluster.register(i);
    cluster.heartbeat(i);
    cluster.fullReport(i, i === 0 ? [deleted] : []);
  }
  cluster.settle();
  assert.deepEqual(observe(), { deleters: [], reportRequests: [] });
  cluster.silence(60_000);
  assert.deepEqual(observe(), { deleters: [], reportRequests: [0] });
  cluster.fullReport(0, [deleted]);
  cluster.settle();
  cluster.advance(60_000);
  assert.deepEqual(observe(), { deleters: [0], reportRequests: [] });
});

/** Whether the replica goes to the trash if it is first reported after `remove`, and after this node has become the leader. */
function trashesLateReplica(remove: (cluster: BlockManagerHarness) => void): boolean[] {
  const cluster = new BlockManagerHarness().start(1);
  cluster.blocks.endRebuild(1000 as GenerationStamp);
  cluster.blocks.events.blockAllocated(BLOCK.id, BLOCK.stamp, 1 as InodeId, 1, []);
  remove(cluster);
  cluster.lead().incremental(0, 'RECEIVING', BLOCK);
  return cluster.heartbeat(0).flatMap((command) => (command.kind === 'invalidate' ? [command.toTrash] : []));
}

test('a replica that is reported after its block was removed bypasses the trash, also after a failover', () => {
  for (const wasLeader of [true, false]) {
    const trashed = trashesLateReplica((cluster) =>
      (wasLeader ? cluster.lead() : cluster).blocks.events.blockRemoved(BLOCK.id),
    );
    assert.deepEqual(trashed, [false]);
  }
});

test('a replica that is reported after fsck removed its block goes to the trash', () => {
  const trashed = trashesLateReplica(({ blocks }) => {
    blocks.trashOnRemoval(BLOCK.id);
    blocks.events.blockRemoved(BLOCK.id);
  });
  assert.deepEqual(trashed, [true]);
});
