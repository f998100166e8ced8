import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commandMessage } from '../../datanodes/commands.js';
import { ip, TestCluster, uuid } from '../cluster.fixture.js';
import type { Datanode } from '../datanodes/datanode.js';
import { TestGroup } from './group.fixture.js';

const NOTHING = { decoded: [], copied: [], deleted: [] };
const datanode = (cluster: TestCluster, i: number) => cluster.blocks.datanodes.get(uuid(i)) as Datanode;

function reconstructions(cluster: TestCluster) {
  cluster.advance(3000);
  return [...cluster.heartbeats().values()]
    .flat()
    .map((command) => commandMessage(command, 'BP', { wallMinusMonotonicMs: 0 }))
    .flatMap((message) => message.blkECReconstructionCmd?.blockECReconstructioninfo ?? []);
}

test('lost internal blocks are decoded on datanodes without an internal block, and only scheduled once', () => {
  const cluster = new TestCluster().start(5).lead();
  const group = new TestGroup(cluster).write();
  group.lose(1, 1);
  group.lose(3, 3);
  assert.equal(cluster.blocks.stats(cluster.nowMs).groups.highestPriorityLowRedundancyBlocks, 1);
  const { decoded } = group.orders();
  assert.deepEqual(
    [decoded.map(([blockIndex]) => blockIndex), decoded.map(([, i]) => i).sort()],
    [
      [1, 3],
      [1, 3],
    ],
  );
  assert.deepEqual(group.orders(), NOTHING);
  for (const [blockIndex, i] of decoded) group.receive(blockIndex, i);
  assert.deepEqual(group.orders(), NOTHING);
  assert.equal(cluster.blocks.stats(cluster.nowMs).pendingReconstructionBlocks, 0);
});

test('an internal block with two copies does not hide a lost one', () => {
  const cluster = new TestCluster().start(6).lead();
  const group = new TestGroup(cluster).write([0, 1, 2, 3]);
  group.receive(0, 4);
  assert.deepEqual(group.orders().decoded, [[4, 5]]);
});

test('the reconstruction command lists decommissioning datanodes as sources, and excludes internal blocks in maintenance', () => {
  const cluster = new TestCluster().start(5).lead();
  const group = new TestGroup(cluster).write();
  cluster.blocks.setMaintenance(datanode(cluster, 1), Number.POSITIVE_INFINITY, cluster.nowMs);
  cluster.settle();
  assert.deepEqual([datanode(cluster, 1).adminState, group.orders()], ['IN_MAINTENANCE', NOTHING]);
  cluster.blocks.setDecommissioning(datanode(cluster, 0), true, cluster.nowMs);
  group.lose(3, 3);
  const [info] = reconstructions(cluster);
  assert.deepEqual(
    info?.sourceDnInfos.datanodes.map(({ id }) => id.datanodeUuid),
    ['dn2', 'dn4', 'dn0'],
  );
  assert.deepEqual(
    [info.liveBlockIndices, info.excludeReconstructedIndices],
    [Uint8Array.of(2, 4, 0), Uint8Array.of(1)],
  );
  assert.deepEqual([info.block.blockId, info.block.numBytes], [group.id, group.lengthBytes]);
});

test('the block group with the least remaining redundancy is reconstructed first', () => {
  const cluster = new TestCluster({ maxReplicationStreams: 1 }).start(5).lead();
  const [safer, endangered] = [new TestGroup(cluster, 1).write(), new TestGroup(cluster, 2).write()];
  cluster.blocks.setDecommissioning(datanode(cluster, 1), true, cluster.nowMs);
  safer.receive(1, 2);
  safer.lose(0, 0);
  endangered.lose(0, 0);
  assert.deepEqual(
    reconstructions(cluster).map(({ block }) => block.blockId),
    [endangered.id],
  );
});

test('a decommissioning datanode copies its internal block, and is done when the copy is reported', () => {
  const cluster = new TestCluster().start(6).lead();
  const group = new TestGroup(cluster).write();
  cluster.blocks.setDecommissioning(datanode(cluster, 2), true, cluster.nowMs);
  assert.deepEqual(group.orders(), { ...NOTHING, copied: [[2, 5]] });
  assert.equal(datanode(cluster, 2).adminState, 'DECOMMISSION_INPROGRESS');
  group.receive(2, 5);
  cluster.advance(30_000);
  assert.deepEqual([datanode(cluster, 2).adminState, group.orders()], ['DECOMMISSIONED', NOTHING]);
  assert.equal(group.where(), '0@0 1@1 2@5 2@2 3@3 4@4');
});

test('maintenance waits until the group can be read without its datanodes', () => {
  const cluster = new TestCluster().start(6).lead();
  const group = new TestGroup(cluster).write();
  for (const i of [0, 1, 2]) cluster.blocks.setMaintenance(datanode(cluster, i), 1e9, cluster.nowMs);
  assert.deepEqual(group.orders(), { ...NOTHING, copied: [[0, 5]] });
  assert.equal(datanode(cluster, 2).adminState, 'ENTERING_MAINTENANCE');
  group.receive(0, 5);
  cluster.advance(30_000);
  assert.equal(datanode(cluster, 2).adminState, 'IN_MAINTENANCE');
});

test('of two copies of an internal block the hinted one is deleted, but not if the other is gone by then', () => {
  const cluster = new TestCluster().start(7).lead();
  const group = new TestGroup(cluster).write();
  group.receive(3, 5, uuid(3));
  assert.deepEqual(group.orders(), { ...NOTHING, deleted: [[3, 3]] });
  group.lose(3, 3);
  group.receive(0, 6, uuid(0));
  group.lose(0, 6);
  assert.deepEqual(cluster.heartbeat(0), []);
  assert.equal(group.where(), '0@0 1@1 2@2 3@5 4@4');
});

test('a copy of an internal block that a former leader may have deleted does not make another copy excess', () => {
  const cluster = new TestCluster().start(6).lead();
  const group = new TestGroup(cluster).write();
  cluster.blocks.setLeader(false, cluster.nowMs);
  group.receive(0, 5);
  cluster.blocks.setLeader(true, cluster.nowMs);
  cluster.heartbeats();
  cluster.fullReport(0, [group.blockIndex(0)]);
  assert.deepEqual(group.orders(), NOTHING);
  cluster.fullReport(5, [group.blockIndex(0)]);
  assert.equal(group.orders().deleted.length, 1);
});

test('a damaged internal block is deleted after it is replaced', () => {
  const cluster = new TestCluster().start(6).lead();
  const group = new TestGroup(cluster).write();
  group.spoil(2, 2);
  assert.deepEqual(group.orders(), { ...NOTHING, decoded: [[2, 5]] });
  group.receive(2, 5);
  assert.deepEqual(group.orders(), { ...NOTHING, deleted: [[2, 2]] });
});

test('without a free datanode, a damaged internal block is deleted to make room, unless the group has none to spare', () => {
  for (const spoiled of [[2], [2, 4]]) {
    const cluster = new TestCluster({ pendingTimeoutMs: 1000 }).start(5).lead();
    const group = new TestGroup(cluster).write();
    for (const blockIndex of spoiled) group.spoil(blockIndex, blockIndex);
    const deleted = [1, 2, 3].flatMap(() => group.orders().deleted);
    assert.deepEqual(deleted[0], spoiled.length === 1 ? [2, 2] : undefined);
  }
});

test('an internal block moves to an unused rack, and away from a datanode that has two', () => {
  const racks = new TestCluster().start(12, 3).lead();
  const crowded = new TestGroup(racks).write([0, 3, 6, 1, 4]);
  const [[blockIndex, target] = [-1, -1]] = crowded.orders().copied;
  assert.deepEqual([blockIndex < 3, target % 3], [true, 2]);
  crowded.receive(blockIndex, target);
  assert.deepEqual(crowded.orders(), { ...NOTHING, deleted: [[blockIndex, blockIndex * 3]] });

  const doubled = new TestGroup(new TestCluster().start(5).lead()).write([0, 0, 2, 3, 4]);
  assert.deepEqual(doubled.orders().copied, [[0, 1]]);
  doubled.receive(0, 1);
  assert.deepEqual(doubled.orders(), { ...NOTHING, deleted: [[0, 0]] });
});

const rackDependent = (cluster: TestCluster) => cluster.blocks.stats(cluster.nowMs).rackDependentGroups;

test('an internal block leaves a rack that holds more than the group can lose, although every rack is used', () => {
  const cluster = new TestCluster().start(12, 3).lead();
  const group = new TestGroup(cluster).write([0, 3, 6, 1, 2]);
  assert.equal(rackDependent(cluster), 1);
  const [[blockIndex, target] = [-1, 0]] = group.orders().copied;
  assert.deepEqual([blockIndex < 3, target % 3 > 0], [true, true]);
  group.receive(blockIndex, target);
  assert.deepEqual(group.orders(), { ...NOTHING, deleted: [[blockIndex, blockIndex * 3]] });
  assert.equal(rackDependent(cluster), 0);
});

test('a block group that cannot survive a rack loss is counted, and is rebalanced when a rack gains a datanode', () => {
  const cluster = new TestCluster();
  const racks = [0, 0, 0, 1, 2, 2];
  cluster.blocks.topology.setTable(new Map(racks.map((rack, i) => [ip(i), `/r${rack}`])));
  const join = (i: number) => {
    cluster.register(i);
    cluster.heartbeat(i);
  };
  for (const i of [0, 1, 2, 3, 4]) join(i);
  const group = new TestGroup(cluster.lead()).write();
  assert.deepEqual([group.orders(), rackDependent(cluster)], [NOTHING, 1]);
  join(5);
  const copied = [group.orders(), group.orders()].flatMap((orders) => orders.copied);
  assert.deepEqual(copied, [[0, 5]]);
});

test('a move that puts too many internal blocks on a rack is undone', () => {
  const group = new TestGroup(new TestCluster().start(12, 3).lead()).write([0, 3, 1, 4, 2]);
  group.receive(2, 6, uuid(1));
  assert.deepEqual(group.orders(), { ...NOTHING, deleted: [[2, 6]] });
});
