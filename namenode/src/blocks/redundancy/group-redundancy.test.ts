import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toDatanodeCommandProto } from '../../datanodes/commands.js';
import { TestBlockGroup } from '../block-group.fixture.js';
import { BlockManagerHarness, testDatanodeIp, testDatanodeUuid } from '../cluster.fixture.js';
import type { Datanode } from '../datanodes/datanode.js';

const NOTHING = { decoded: [], copied: [], deleted: [] };
const datanode = (cluster: BlockManagerHarness, i: number) =>
  cluster.blocks.datanodes.get(testDatanodeUuid(i)) as Datanode;

function reconstructions(cluster: BlockManagerHarness) {
  cluster.advance(3000);
  return [...cluster.heartbeats().values()]
    .flat()
    .map((command) => toDatanodeCommandProto(command, 'BP', { wallMinusMonotonicMs: 0 }))
    .flatMap((message) => message.blkECReconstructionCmd?.blockECReconstructioninfo ?? []);
}

test('lost internal blocks are decoded on datanodes without an internal block, and only scheduled once', () => {
  const cluster = new BlockManagerHarness().start(5).lead();
  const group = new TestBlockGroup(cluster).write();
  group.lose(1, 1);
  group.lose(3, 3);
  assert.equal(cluster.blocks.stats(cluster.nowMs).groups.highestPriorityLowRedundancyBlocks, 1);
  const { decoded } = group.collectCommands();
  assert.deepEqual(
    [decoded.map(([blockIndex]) => blockIndex), decoded.map(([, i]) => i).sort()],
    [
      [1, 3],
      [1, 3],
    ],
  );
  assert.deepEqual(group.collectCommands(), NOTHING);
  for (const [blockIndex, i] of decoded) group.receive(blockIndex, i);
  assert.deepEqual(group.collectCommands(), NOTHING);
  assert.equal(cluster.blocks.stats(cluster.nowMs).pendingReconstructionBlocks, 0);
});

test('an internal block with two copies does not hide a lost one', () => {
  const cluster = new BlockManagerHarness().start(6).lead();
  const group = new TestBlockGroup(cluster).write([0, 1, 2, 3]);
  group.receive(0, 4);
  assert.deepEqual(group.collectCommands().decoded, [[4, 5]]);
});

test('the reconstruction command lists decommissioning datanodes as sources, and excludes internal blocks in maintenance', () => {
  const cluster = new BlockManagerHarness().start(5).lead();
  const group = new TestBlockGroup(cluster).write();
  cluster.blocks.setMaintenance(datanode(cluster, 1), Number.POSITIVE_INFINITY, cluster.nowMs);
  cluster.settle();
  assert.deepEqual([datanode(cluster, 1).adminState, group.collectCommands()], ['IN_MAINTENANCE', NOTHING]);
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
  const cluster = new BlockManagerHarness({ maxReplicationStreams: 1 }).start(5).lead();
  const [safer, endangered] = [new TestBlockGroup(cluster, 1).write(), new TestBlockGroup(cluster, 2).write()];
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
  const cluster = new BlockManagerHarness().start(6).lead();
  const group = new TestBlockGroup(cluster).write();
  cluster.blocks.setDecommissioning(datanode(cluster, 2), true, cluster.nowMs);
  assert.deepEqual(group.collectCommands(), { ...NOTHING, copied: [[2, 5]] });
  assert.equal(datanode(cluster, 2).adminState, 'DECOMMISSION_INPROGRESS');
  group.receive(2, 5);
  cluster.advance(30_000);
  assert.deepEqual([datanode(cluster, 2).adminState, group.collectCommands()], ['DECOMMISSIONED', NOTHING]);
  assert.equal(group.where(), '0@0 1@1 2@5 2@2 3@3 4@4');
});

test('maintenance waits until the group can be read without its datanodes', () => {
  const cluster = new BlockManagerHarness().start(6).lead();
  const group = new TestBlockGroup(cluster).write();
  for (const i of [0, 1, 2]) cluster.blocks.setMaintenance(datanode(cluster, i), 1e9, cluster.nowMs);
  assert.deepEqual(group.collectCommands(), { ...NOTHING, copied: [[0, 5]] });
  assert.equal(datanode(cluster, 2).adminState, 'ENTERING_MAINTENANCE');
  group.receive(0, 5);
  cluster.advance(30_000);
  assert.equal(datanode(cluster, 2).adminState, 'IN_MAINTENANCE');
});

test('of two copies of an internal block the hinted one is deleted, but not if the other is gone by then', () => {
  const cluster = new BlockManagerHarness().start(7).lead();
  const group = new TestBlockGroup(cluster).write();
  group.receive(3, 5, testDatanodeUuid(3));
  assert.deepEqual(group.collectCommands(), { ...NOTHING, deleted: [[3, 3]] });
  group.lose(3, 3);
  group.receive(0, 6, testDatanodeUuid(0));
  group.lose(0, 6);
  assert.deepEqual(cluster.heartbeat(0), []);
  assert.equal(group.where(), '0@0 1@1 2@2 3@5 4@4');
});

test('a copy of an internal block that a former leader may have deleted does not make another copy excess', () => {
  const cluster = new BlockManagerHarness().start(6).lead();
  const group = new TestBlockGroup(cluster).write();
  cluster.blocks.setLeader(false, cluster.nowMs);
  group.receive(0, 5);
  cluster.blocks.setLeader(true, cluster.nowMs);
  cluster.heartbeats();
  cluster.fullReport(0, [group.blockIndex(0)]);
  assert.deepEqual(group.collectCommands(), NOTHING);
  cluster.fullReport(5, [group.blockIndex(0)]);
  assert.equal(group.collectCommands().deleted.length, 1);
});

test('a damaged internal block is deleted after it is replaced', () => {
  const cluster = new BlockManagerHarness().start(6).lead();
  const group = new TestBlockGroup(cluster).write();
  group.spoil(2, 2);
  assert.deepEqual(group.collectCommands(), { ...NOTHING, decoded: [[2, 5]] });
  group.receive(2, 5);
  assert.deepEqual(group.collectCommands(), { ...NOTHING, deleted: [[2, 2]] });
});

test('without a free datanode, a damaged internal block is deleted to make room, unless the group has none to spare', () => {
  for (const corrupted of [[2], [2, 4]]) {
    const cluster = new BlockManagerHarness({ pendingTimeoutMs: 1000 }).start(5).lead();
    const group = new TestBlockGroup(cluster).write();
    for (const blockIndex of corrupted) group.spoil(blockIndex, blockIndex);
    const deleted = [1, 2, 3].flatMap(() => group.collectCommands().deleted);
    assert.deepEqual(deleted[0], corrupted.length === 1 ? [2, 2] : undefined);
  }
});

test('an internal block moves to an unused rack, and away from a datanode that has two', () => {
  const racks = new BlockManagerHarness().start(12, 3).lead();
  const crowded = new TestBlockGroup(racks).write([0, 3, 6, 1, 4]);
  const [[blockIndex, target] = [-1, -1]] = crowded.collectCommands().copied;
  assert.deepEqual([blockIndex < 3, target % 3], [true, 2]);
  crowded.receive(blockIndex, target);
  assert.deepEqual(crowded.collectCommands(), { ...NOTHING, deleted: [[blockIndex, blockIndex * 3]] });

  const doubled = new TestBlockGroup(new BlockManagerHarness().start(5).lead()).write([0, 0, 2, 3, 4]);
  assert.deepEqual(doubled.collectCommands().copied, [[0, 1]]);
  doubled.receive(0, 1);
  assert.deepEqual(doubled.collectCommands(), { ...NOTHING, deleted: [[0, 0]] });
});

const rackDependent = (cluster: BlockManagerHarness) => cluster.blocks.stats(cluster.nowMs).rackDependentGroups;

test('an internal block leaves a rack that holds more than the group can lose, although every rack is used', () => {
  const cluster = new BlockManagerHarness().start(12, 3).lead();
  const group = new TestBlockGroup(cluster).write([0, 3, 6, 1, 2]);
  assert.equal(rackDependent(cluster), 1);
  const [[blockIndex, target] = [-1, 0]] = group.collectCommands().copied;
  assert.deepEqual([blockIndex < 3, target % 3 > 0], [true, true]);
  group.receive(blockIndex, target);
  assert.deepEqual(group.collectCommands(), { ...NOTHING, deleted: [[blockIndex, blockIndex * 3]] });
  assert.equal(rackDependent(cluster), 0);
});

test('a block group that cannot survive a rack loss is counted, and is rebalanced when a rack gains a datanode', () => {
  const cluster = new BlockManagerHarness();
  const racks = [0, 0, 0, 1, 2, 2];
  cluster.blocks.topology.setTable(new Map(racks.map((rack, i) => [testDatanodeIp(i), `/r${rack}`])));
  const join = (i: number) => {
    cluster.register(i);
    cluster.heartbeat(i);
  };
  for (const i of [0, 1, 2, 3, 4]) join(i);
  const group = new TestBlockGroup(cluster.lead()).write();
  assert.deepEqual([group.collectCommands(), rackDependent(cluster)], [NOTHING, 1]);
  join(5);
  const copied = [group.collectCommands(), group.collectCommands()].flatMap((orders) => orders.copied);
  assert.deepEqual(copied, [[0, 5]]);
});

test('a move that puts too many internal blocks on a rack is undone', () => {
  const group = new TestBlockGroup(new BlockManagerHarness().start(12, 3).lead()).write([0, 3, 1, 4, 2]);
  group.receive(2, 6, testDatanodeUuid(1));
  assert.deepEqual(group.collectCommands(), { ...NOTHING, deleted: [[2, 6]] });
});

test('an internal block that its decommissioning datanode fails to copy is decoded, and copied if that fails too', () => {
  const cluster = new BlockManagerHarness({ pendingTimeoutMs: 1000 }).start(6).lead();
  const group = new TestBlockGroup(cluster).write();
  cluster.blocks.setDecommissioning(cluster.blocks.datanodes.get('dn1')!, true, cluster.nowMs);
  const rounds = Array.from({ length: 3 }, () => group.collectCommands());
  assert.deepEqual(
    rounds.map(({ copied, decoded }) => `${copied}|${decoded}`),
    ['1,5|', '|1,5', '1,5|'],
  );
});
