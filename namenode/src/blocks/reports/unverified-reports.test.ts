import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TestBlockGroup } from '../block-group.fixture.js';
import { BlockManagerHarness, type TestReplica, testDatanodeUuid, testStorageId } from '../cluster.fixture.js';

const REPLICA = { id: 1, stamp: 1001, lengthBytes: 100 };

/** The datanode registers again, and reports a saved replica map. */
function restart(cluster: BlockManagerHarness, i: number, replicas: readonly TestReplica[]): void {
  cluster.register(i);
  cluster.heartbeat(i);
  cluster.unverified.add(i);
  cluster.fullReport(i, replicas);
  cluster.settle();
}

function verify(cluster: BlockManagerHarness, i: number, replicas: readonly TestReplica[]): void {
  cluster.unverified.delete(i);
  cluster.fullReport(i, replicas);
  cluster.settle();
}

/** The datanodes that are told to delete a replica after the next round of checks. */
function deleting(cluster: BlockManagerHarness): number[] {
  cluster.advance(3000);
  return [...cluster.heartbeats()].filter(([, all]) => all.some(({ kind }) => kind === 'invalidate')).map(([i]) => i);
}

test('an unverified replica is read, but proves that another one is excess only after its verification', () => {
  for (const exists of [true, false]) {
    const cluster = new BlockManagerHarness().start(2).lead();
    cluster.write(1, 1, 0);
    restart(cluster, 0, [REPLICA]);
    cluster.incremental(1, 'RECEIVED', REPLICA);
    assert.deepEqual([cluster.where(1), deleting(cluster)], [[0, 1], []]);
    verify(cluster, 0, exists ? [REPLICA] : []);
    assert.equal(deleting(cluster).length, exists ? 1 : 0);
  }
});

test('a registration withdraws the deletions that rely on the datanode, even if an earlier report is still queued', () => {
  const cluster = new BlockManagerHarness().start(2).lead();
  cluster.write(1, 1, 0);
  cluster.incremental(1, 'RECEIVED', REPLICA);
  const [kept] = cluster.where(1) as [number];
  cluster.fullReport(kept, [REPLICA]);
  cluster.register(kept);
  assert.deepEqual([deleting(cluster), cluster.where(1)], [[], [0, 1]]);
});

test('an unverified storage is not asked for reports, also by a new leader, and is no evidence for fsck', () => {
  const cluster = new BlockManagerHarness().start(1).lead();
  const { blocks } = cluster;
  restart(cluster, 0, []);
  for (const isLeader of [false, true]) blocks.setLeader(isLeader, cluster.nowMs);
  assert.deepEqual([cluster.wantsReport(0), blocks.evidence.stateOf(testStorageId(0))], [false, 'unverified']);
  verify(cluster, 0, []);
  assert.equal(blocks.evidence.stateOf(testStorageId(0)), 'reported');
});

test('decommissioning and maintenance wait for the verification of the other replicas, and of their own', () => {
  for (const [unverified, isMaintenance] of [
    [0, false],
    [1, false],
    [0, true],
    [1, true],
  ] as const) {
    const cluster = new BlockManagerHarness({ decommissionIntervalMs: 1000 }).start(2).lead();
    const { blocks } = cluster;
    const leaving = blocks.datanodes.get(testDatanodeUuid(0))!;
    cluster.write(1, 1, 0);
    restart(cluster, unverified, unverified === 0 ? [REPLICA] : []);
    if (isMaintenance) blocks.setMaintenance(leaving, Number.POSITIVE_INFINITY, cluster.nowMs);
    else blocks.setDecommissioning(leaving, true, cluster.nowMs);
    cluster.incremental(1, 'RECEIVED', REPLICA);
    cluster.advance(1000);
    assert.equal(leaving.adminState, isMaintenance ? 'ENTERING_MAINTENANCE' : 'DECOMMISSION_INPROGRESS');
    verify(cluster, unverified, [REPLICA]);
    cluster.advance(1000);
    assert.equal(leaving.adminState, isMaintenance ? 'IN_MAINTENANCE' : 'DECOMMISSIONED');
  }
});

test('no datanode may stop while a block group may depend on it, however many others are unverified', () => {
  const cluster = new BlockManagerHarness().start(5).lead();
  const { blocks } = cluster;
  const group = new TestBlockGroup(cluster).write();
  const atRisk = [1, 2, 3, 4].map((i) => {
    restart(cluster, i, [group.blockIndex(i)]);
    let count = 0;
    blocks.scanAtRisk(new Set([blocks.datanodes.get(testDatanodeUuid(0))!]), 0, 100, () => count++);
    return count;
  });
  assert.deepEqual(atRisk, [0, 1, 1, 1]);
});
