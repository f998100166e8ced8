import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import * as fc from 'fast-check';
import { TestBlockGroup } from '../block-group.fixture.js';
import { BlockManagerHarness, type TestReplica, testDatanodeUuid, testStorageId } from '../cluster.fixture.js';
import { ReplicaState } from '../types.js';
import { sendHashedBlockReport, TestHashedBlockReport, testReplicasOf } from './hashes.fixture.js';

const IDS = [2, 3, 4, 5, 6];

/** Blocks 2 and 3 share a bucket, and so do 4 and 5. */
function filled(): BlockManagerHarness {
  const cluster = new BlockManagerHarness({ bucketRangeBits: 1 }).start(5).lead();
  for (const id of IDS) cluster.write(id, 2, 0, 1);
  return cluster;
}

function failOver(cluster: BlockManagerHarness): void {
  cluster.blocks.setLeader(false, cluster.nowMs);
  cluster.blocks.setLeader(true, cluster.nowMs);
  cluster.heartbeat(0);
}

test('a hashed block report lists only the buckets that differ, and replicas in other buckets survive all report epochs', () => {
  const cluster = filled();
  const group = new TestBlockGroup(cluster).write();
  for (let round = 0; round < 5; round++)
    assert.deepEqual(sendHashedBlockReport(cluster, 1, [...testReplicasOf(...IDS), group.blockIndex(1)]), []);
  assert.deepEqual(sendHashedBlockReport(cluster, 1, [...testReplicasOf(2, 3, 5, 6), group.blockIndex(1)]), [5]);
  assert.deepEqual(
    IDS.filter((id) => cluster.where(id).includes(1)),
    [2, 3, 5, 6],
  );
  assert.match(group.where(), /1@1/);
});

test('block report hashes from before a failover leave the storage stale', () => {
  const cluster = filled();
  const report = new TestHashedBlockReport(cluster, 0, testReplicasOf(2, 3));
  failOver(cluster);
  assert.equal(report.finish(), undefined);
  cluster.settle();
  assert.equal(cluster.wantsReport(0), true);
  assert.deepEqual(sendHashedBlockReport(cluster, 0, testReplicasOf(2, 3)), []);
  assert.equal(cluster.wantsReport(0), false);
});

test('a block report of only the differing buckets is refused after a registration or another report', () => {
  const cluster = filled();
  for (const interrupt of [() => cluster.register(0), () => cluster.fullReport(0, testReplicasOf(...IDS))]) {
    const report = new TestHashedBlockReport(cluster, 0, testReplicasOf(2, 3));
    interrupt();
    assert.equal(report.finish()?.code, 'INVALID_REPORT_LEASE');
  }
});

test('a report removes the replicas that a queued report has confirmed by their hashes', () => {
  const cluster = filled();
  new TestHashedBlockReport(cluster, 0, testReplicasOf(...IDS)).finish();
  assert.deepEqual(sendHashedBlockReport(cluster, 0, testReplicasOf(2, 3)), [2, 3]);
  assert.deepEqual(cluster.where(4), [1]);
});

const KINDS = [
  'report',
  'report',
  'change',
  'tell',
  'lose',
  'blame',
  'append',
  'close',
  'reduce',
  'remove',
  'role',
] as const;

test('block reports by bucket hashes have the same effect as complete replica lists', async () => {
  const step = fc.tuple(fc.constantFrom(...KINDS), fc.nat(2), fc.constantFrom(...IDS), fc.nat(5));
  await fc.assert(
    fc.property(fc.array(step, { minLength: 40, maxLength: 80 }), (steps) => {
      assert.deepEqual(run(steps, true), run(steps, false));
    }),
    { numRuns: 40 },
  );
});

/** Returns the commands and the state of all replicas after each step. */
function run(steps: readonly [(typeof KINDS)[number], number, number, number][], usesHashes: boolean): unknown[] {
  const cluster = filled();
  const { blocks } = cluster;
  const disks = [IDS, IDS, []].map((ids) => new Map(testReplicasOf(...ids).map((replica) => [replica.id, replica])));
  return steps.map(([kind, i, number, variant]) => {
    const disk = disks[i]!;
    const id = number as BlockId;
    const block = { id, stamp: (blocks.inspect(id)?.stamp ?? 1001) as GenerationStamp, lengthBytes: 100 };
    const next = (block.stamp + 1) as GenerationStamp;
    const replica: TestReplica = {
      ...block,
      ...[{ stamp: next }, { lengthBytes: 99 }, { state: ReplicaState.RBW }][variant],
    };
    const actions = {
      report: () =>
        usesHashes ? sendHashedBlockReport(cluster, i, [...disk.values()]) : cluster.fullReport(i, [...disk.values()]),
      change: () => disk.set(id, replica),
      tell: () => cluster.incremental(i, 'RECEIVED', replica),
      lose: () => disk.delete(id),
      blame: () => blocks.reportBadBlock(block, testDatanodeUuid(i), testStorageId(i)),
      append: () =>
        blocks.events.blockReopened(id, next, 100, [
          { datanodeUuid: testDatanodeUuid(i), storageId: testStorageId(i) },
        ]),
      close: () => blocks.events.blockCompleted(id, block.stamp, 100),
      reduce: () => blocks.events.replicationChanged(id, 1),
      remove: () => variant === 0 && blocks.events.blockRemoved(id),
      role: () => blocks.setLeader(variant > 2, cluster.nowMs),
    };
    actions[kind]();
    cluster.settle();
    const replicas = IDS.map((each) =>
      blocks
        .inspect(each as BlockId)
        ?.replicas.map(({ storage, good, reason }) => [storage.id, storage.contentsStale, good, reason]),
    );
    return [replicas, cluster.heartbeat(i).filter((command) => command.kind === 'invalidate')];
  });
}
