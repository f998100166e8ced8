import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId, GenerationStamp, InodeId } from '@rfs/base/ids';
import { BlockManagerHarness, testDatanodeUuid, testStorageId } from '../cluster.fixture.js';

const REF = { id: 1, stamp: 1001, lengthBytes: 100 };

/** Writes a complete block to the datanodes. Each replica has its own digest. */
function written(replication: number, digests: readonly (number | undefined)[], datanodes = digests.length + 1) {
  const cluster = new BlockManagerHarness({ redundancyIntervalMs: 0, pendingTimeoutMs: 60_000 })
    .start(datanodes)
    .lead();
  const expected = digests.map((_, i) => ({ datanodeUuid: testDatanodeUuid(i), storageId: testStorageId(i) }));
  const { events } = cluster.blocks;
  events.blockAllocated(1 as BlockId, 1001 as GenerationStamp, 1 as InodeId, replication, expected);
  for (const [i, digest] of digests.entries()) report(cluster, i, digest);
  events.blockCommitted(1 as BlockId, 1001 as GenerationStamp, 100);
  events.blockCompleted(1 as BlockId, 1001 as GenerationStamp, 100);
  cluster.advance(1);
  return cluster;
}

function report(cluster: BlockManagerHarness, i: number, digest: number | undefined, verified = false): void {
  cluster.incremental(i, 'RECEIVED', digest === undefined ? REF : { ...REF, digest }, '', verified);
}

function bad(cluster: BlockManagerHarness, i: number): void {
  const block = { id: 1 as BlockId, stamp: 1001 as GenerationStamp, lengthBytes: 100 };
  cluster.blocks.reportBadBlock(block, testDatanodeUuid(i), testStorageId(i));
}

const dispute = (cluster: BlockManagerHarness) => cluster.blocks.inspect(1 as BlockId)?.dispute;
const disputed = (cluster: BlockManagerHarness) => cluster.blocks.stats(cluster.nowMs).disputedBlocks;

test('replicas with equal digests, or without a digest, agree', () => {
  const cluster = written(3, [7, 7, undefined]);
  assert.equal(dispute(cluster), undefined);
  assert.equal(disputed(cluster), 0);
  assert.deepEqual([cluster.verifies(0), cluster.verifies(1), cluster.verifies(2)], [[], [], []]);
});

test('datanodes with differing replicas must check them once, and the damaged replica is replaced', () => {
  const cluster = written(3, [8, 7, 7]);
  assert.equal(dispute(cluster), 'checking');
  assert.deepEqual([cluster.verifies(0), cluster.verifies(1), cluster.verifies(2)], [[1], [1], [1]]);
  cluster.advance(1);
  assert.deepEqual([cluster.verifies(0), cluster.verifies(1), cluster.verifies(2)], [[], [], []]);
  report(cluster, 1, 7, true);
  assert.equal(dispute(cluster), 'checking');
  bad(cluster, 0);
  assert.equal(dispute(cluster), undefined);
  assert.equal(disputed(cluster), 0);
  cluster.advance(1);
  const copies = [...cluster.heartbeats().values()].flat().filter(({ kind }) => kind === 'transfer');
  assert.equal(copies.length, 1);
  report(cluster, 3, 7);
  assert.deepEqual(cluster.where(1), [1, 2, 3]);
  assert.equal(dispute(cluster), undefined);
  const deletions = cluster.heartbeat(0);
  assert.equal(deletions[0]?.kind, 'invalidate');
});

test('when all replicas match their checksums, not even a surplus one is deleted until the wrong one is known', () => {
  const cluster = written(2, [7, 8, 7]);
  for (const i of [0, 1, 2]) report(cluster, i, i === 1 ? 8 : 7, true);
  assert.equal(dispute(cluster), 'undecided');
  cluster.advance(10_000);
  assert.deepEqual([...cluster.heartbeats().values()].flat(), []);
  assert.deepEqual(cluster.where(1), [0, 1, 2]);
  bad(cluster, 1);
  cluster.advance(1);
  assert.equal(dispute(cluster), undefined);
  assert.deepEqual(cluster.where(1), [0, 2]);
});

test('a datanode that does not respond is queried again, and a new leader asks again too', () => {
  const cluster = written(2, [7, 8]);
  assert.deepEqual([cluster.verifies(0), cluster.verifies(1)], [[1], [1]]);
  report(cluster, 1, 8, true);
  cluster.advance(59_000);
  assert.deepEqual([cluster.verifies(0), cluster.verifies(1)], [[], []]);
  cluster.advance(2000);
  assert.deepEqual([cluster.verifies(0), cluster.verifies(1)], [[1], []]);
  cluster.blocks.setLeader(false, cluster.nowMs);
  cluster.blocks.setLeader(true, cluster.nowMs);
  cluster.advance(1);
  assert.deepEqual([cluster.verifies(0), cluster.verifies(1)], [[1], []]);
});

test('replica digests that datanodes computed earlier are compared too', () => {
  const cluster = new BlockManagerHarness({ redundancyIntervalMs: 0 }).start(3).lead();
  cluster.write(1, 3, 0, 1, 2);
  for (const i of [0, 1]) assert.equal(cluster.digests(i, [{ ...REF, digest: 5 }]), undefined);
  assert.equal(dispute(cluster), undefined);
  cluster.digests(2, [
    { ...REF, id: 99, digest: 6 },
    { ...REF, stamp: 1000, digest: 6 },
  ]);
  assert.equal(dispute(cluster), undefined);
  cluster.digests(2, [{ ...REF, digest: 6 }]);
  assert.equal(dispute(cluster), 'checking');
  const cut = { storageId: testStorageId(0), count: 2, entries: new Uint8Array([2, 100]) };
  assert.ok(cluster.blocks.datanodeHandler.processDigests(testDatanodeUuid(0), [cut]));
});

test('when the replica with the reference digest is removed, the others are compared with each other', () => {
  const cluster = written(3, [1, 2, 2]);
  cluster.incremental(0, 'DELETED', REF);
  assert.equal(dispute(cluster), undefined);
  report(cluster, 3, 2);
  assert.equal(dispute(cluster), undefined);
  report(cluster, 2, 3);
  assert.equal(dispute(cluster), 'checking');
  report(cluster, 2, 2);
  assert.equal(dispute(cluster), undefined);
});

test('when a block gets new content, its old digests are dropped', () => {
  const cluster = written(2, [7, 8]);
  const expected = [0, 1].map((i) => ({ datanodeUuid: testDatanodeUuid(i), storageId: testStorageId(i) }));
  cluster.blocks.events.blockReopened(1 as BlockId, 1002 as GenerationStamp, 100, expected);
  assert.equal(disputed(cluster), 0);
  for (const i of [0, 1]) cluster.incremental(i, 'RECEIVED', { id: 1, stamp: 1002, lengthBytes: 150, digest: 9 });
  cluster.blocks.events.blockCommitted(1 as BlockId, 1002 as GenerationStamp, 150);
  cluster.blocks.events.blockCompleted(1 as BlockId, 1002 as GenerationStamp, 150);
  assert.equal(dispute(cluster), undefined);
  cluster.blocks.events.blockRemoved(1 as BlockId);
  assert.equal(disputed(cluster), 0);
});

test('a digest that is reported before the client reports the recovered pipeline is not lost', () => {
  const cluster = new BlockManagerHarness({ redundancyIntervalMs: 0 }).start(3).lead();
  const expected = [0, 1].map((i) => ({ datanodeUuid: testDatanodeUuid(i), storageId: testStorageId(i) }));
  const { events } = cluster.blocks;
  events.blockAllocated(1 as BlockId, 1001 as GenerationStamp, 1 as InodeId, 2, expected);
  report(cluster, 0, 7);
  report(cluster, 1, 8);
  cluster.incremental(0, 'RECEIVED', { ...REF, stamp: 1002, digest: 7 });
  events.blockReopened(1 as BlockId, 1002 as GenerationStamp, 100, expected);
  events.blockCommitted(1 as BlockId, 1002 as GenerationStamp, 100);
  events.blockCompleted(1 as BlockId, 1002 as GenerationStamp, 100);
  assert.equal(dispute(cluster), undefined, 'the other datanode had reported the old stamp');
  cluster.incremental(1, 'RECEIVED', { ...REF, stamp: 1002, digest: 8 });
  assert.equal(dispute(cluster), 'checking');
});
