import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId } from '@rfs/base/ids';
import { type GenerationStamp, type InodeId, LAST_RESERVED_BLOCK_ID } from '@rfs/base/ids';
import { blockGroupId } from '@rfs/protocol/erasure-coding';
import { HOT_STORAGE_POLICY } from '../../namespace/index.js';
import { RS_3_2, TEST_GENERATION_STAMP, TestBlockGroup } from '../block-group.fixture.js';
import { BlockManagerHarness, testDatanodeUuid, testStorageId } from '../cluster.fixture.js';
import { BlockMap } from '../map/block-map.js';
import { BlockState } from '../types.js';

const NEXT_STAMP = 1002 as GenerationStamp;
const FAILED = { datanodeUuid: '', storageId: '' };
const at = (i: number) => ({ datanodeUuid: testDatanodeUuid(i), storageId: testStorageId(i) });

test('a block group is minimally replicated once it has enough distinct internal blocks to be read', () => {
  const cluster = new BlockManagerHarness().start(6).lead();
  const group = new TestBlockGroup(cluster).allocate([4, 3, 2, 1, 0]);
  const hasMinimum = () => cluster.blocks.isMinimallyReplicated(group.id, TEST_GENERATION_STAMP, group.lengthBytes);
  assert.equal(group.where(), '0@4 1@3 2@2 3@1 4@0');
  group.receive(0, 4);
  group.receive(0, 5);
  group.receive(4, 0);
  cluster.incremental(3, 'RECEIVED', { ...group.blockIndex(1), lengthBytes: group.blockIndex(0).lengthBytes });
  assert.equal(hasMinimum(), false);
  group.receive(2, 2);
  assert.equal(hasMinimum(), true);
  cluster.blocks.events.blockCompleted(group.id, TEST_GENERATION_STAMP, group.lengthBytes);
  assert.equal(cluster.blocks.liveReplicas(group.id), 3);
  assert.match(group.where(), /^0@[45] 2@2 4@0$/);
});

test('a group shorter than a stripe needs no replicas of its empty internal blocks', () => {
  const cluster = new BlockManagerHarness().start(6).lead();
  const group = new TestBlockGroup(cluster, 1, 10).write();
  assert.equal(group.where(), '0@0 3@3 4@4');
  assert.deepEqual(group.collectCommands(), { decoded: [], copied: [], deleted: [] });
  group.receive(1, 1);
  assert.deepEqual(group.collectCommands().deleted, [[1, 1]]);
});

test('an internal block with an index beyond the policy is never read, and is deleted', () => {
  const cluster = new BlockManagerHarness().start(6).lead();
  const group = new TestBlockGroup(cluster).write();
  group.receive(7, 5);
  assert.equal(group.where(), '0@0 1@1 2@2 3@3 4@4');
  assert.deepEqual(group.collectCommands().deleted, [[7, 5]]);
});

test('two internal blocks on one storage are two replicas, in incremental and in full reports', () => {
  const cluster = new BlockManagerHarness().start(5).lead();
  const group = new TestBlockGroup(cluster).write([0, 1, 2, 3]);
  group.receive(4, 0);
  assert.equal(group.where(), '0@0 1@1 2@2 3@3 4@0');
  cluster.fullReport(0, [group.blockIndex(4)]);
  cluster.settle();
  assert.equal(group.where(), '1@1 2@2 3@3 4@0');
  group.receive(0, 0);
  cluster.fullReport(0, []);
  cluster.settle();
  assert.equal(group.where(), '1@1 2@2 3@3');
});

test('reports of internal blocks wait until the log has their group', () => {
  const cluster = new BlockManagerHarness().start(5).lead();
  const group = new TestBlockGroup(cluster, 9);
  for (const blockIndex of [0, 2, 4]) group.receive(blockIndex, 1);
  assert.equal(cluster.blocks.highestPending.id, LAST_RESERVED_BLOCK_ID + 9);
  group.allocate([]);
  assert.equal(group.where(), '0@1 2@1 4@1');
});

test('an internal block that failed during the write is not listed, and its old replica is deleted later', () => {
  const cluster = new BlockManagerHarness().start(5).lead();
  const group = new TestBlockGroup(cluster).allocate([0, 1, 2, 3, 4]);
  const { events } = cluster.blocks;
  group.receive(1, 1);
  events.blockReopened(group.id, NEXT_STAMP, 0, [at(0), FAILED, at(2), at(3), at(4)]);
  assert.equal(group.where(), '0@0 2@2 3@3 4@4');
  assert.deepEqual(cluster.blocks.expectedLocations(group.id).gone, []);
  for (const i of [0, 2, 3, 4]) cluster.incremental(i, 'RECEIVED', { ...group.blockIndex(i), stamp: NEXT_STAMP });
  events.blockCompleted(group.id, NEXT_STAMP, group.lengthBytes);
  assert.deepEqual(group.collectCommands().deleted, [[1, 1]]);
  group.lose(1, 1);
  assert.deepEqual(group.collectCommands().decoded, [[1, 1]]);
});

test('the recovery of a group names the internal block of each location', () => {
  const cluster = new BlockManagerHarness().start(5).lead();
  const group = new TestBlockGroup(cluster).allocate([0, 1, 2, 3, 4]);
  const expected = [at(4), FAILED, at(2), at(1), at(0)];
  cluster.blocks.events.blockRecoveryStarted(group.id, TEST_GENERATION_STAMP, 0, NEXT_STAMP, -1, expected, 0 as never);
  const items = [...cluster.heartbeats().values()].flat().flatMap((one) => (one.kind === 'recover' ? one.items : []));
  assert.deepEqual(
    items.map(({ locations, group }) => [locations.map(({ id }) => id), group]),
    [[['DS-4', 'DS-2', 'DS-1', 'DS-0'], { policy: RS_3_2, blockIndices: [0, 2, 3, 4] }]],
  );
});

test('an rfs datanode is preferred to Apache datanodes as primary of a group recovery, even without an internal block', () => {
  for (const own of [3, 5]) {
    const cluster = new BlockManagerHarness();
    cluster.guarding.add(own);
    const group = new TestBlockGroup(cluster.start(6).lead()).allocate([0, 1, 2, 3, 4]);
    cluster.blocks.events.blockRecoveryStarted(
      group.id,
      TEST_GENERATION_STAMP,
      0,
      NEXT_STAMP,
      -1,
      [0, 1, 2, 3, 4].map(at),
      0 as never,
    );
    const recipients = [...cluster.heartbeats()].filter(([, commands]) =>
      commands.some(({ kind }) => kind === 'recover'),
    );
    assert.deepEqual(
      recipients.map(([i]) => i),
      [own],
    );
  }
});

test('safe mode counts a group once it can be decoded', () => {
  const cluster = new BlockManagerHarness().start(5);
  const group = new TestBlockGroup(cluster);
  cluster.blocks.restore(
    group.id,
    1 as InodeId,
    TEST_GENERATION_STAMP,
    group.lengthBytes,
    RS_3_2,
    BlockState.COMPLETE,
    [],
  );
  cluster.blocks.endRebuild(TEST_GENERATION_STAMP);
  const safeBlocks = [0, 0, 1, 4].map((blockIndex, i) => {
    cluster.fullReport(i, [group.blockIndex(blockIndex)]);
    cluster.settle();
    return cluster.blocks.stats(cluster.nowMs).safeBlocks;
  });
  assert.deepEqual(safeBlocks, [0, 0, 0, 1]);
});

test('an empty group, which any writer can make, does not keep the safe mode on', () => {
  const cluster = new BlockManagerHarness().start(5);
  cluster.blocks.restore(
    new TestBlockGroup(cluster).id,
    1 as InodeId,
    TEST_GENERATION_STAMP,
    0,
    RS_3_2,
    BlockState.COMPLETE,
    [],
  );
  cluster.blocks.endRebuild(TEST_GENERATION_STAMP);
  assert.equal(cluster.blocks.stats(cluster.nowMs).safeBlocks, 1);
});

test('internal blocks that were reported as damaged are only listed when the others are too few', () => {
  const cluster = new BlockManagerHarness().start(5).lead();
  const group = new TestBlockGroup(cluster).write();
  const corrupt = () => cluster.blocks.locations(group.id, undefined)?.corrupt;
  group.spoil(1, 1);
  group.spoil(3, 3);
  assert.deepEqual([group.where(), corrupt()], ['0@0 2@2 4@4', false]);
  group.spoil(4, 4);
  assert.deepEqual([group.where(), corrupt()], ['0@0 1@1 2@2 3@3 4@4', true]);
  assert.equal(cluster.blocks.stats(cluster.nowMs).groups.missingBlocks, 1);
  cluster.advance(3000);
  assert.deepEqual(cluster.beat(1).verify, [group.blockIndex(1)]);
  cluster.incremental(1, 'RECEIVED', group.blockIndex(1), '', true);
  assert.deepEqual([group.where(), corrupt()], ['0@0 1@1 2@2', false]);
});

test('all internal blocks of a removed group are deleted under their own ids', () => {
  const cluster = new BlockManagerHarness().start(5).lead();
  const group = new TestBlockGroup(cluster).write([4, 3, 2, 1, 0]);
  cluster.blocks.events.blockRemoved(group.id);
  assert.equal(cluster.blocks.stats(cluster.nowMs).groups.pendingDeletionBlocks, 5);
  assert.deepEqual(group.collectCommands().deleted.map(String), ['4,0', '3,1', '2,2', '1,3', '0,4']);
});

test('the internal blocks of a new group are spread evenly over the racks', () => {
  for (const [datanodes, racks, wanted] of [
    [12, 3, [3, 3, 3]],
    [20, 10, [1, 1, 1, 1, 1, 1, 1, 1, 1]],
    [9, 2, [4, 5]],
    [7, 1, [7]],
  ] as const) {
    const cluster = new BlockManagerHarness().start(datanodes, racks).lead();
    const request = { replicas: 9, striped: true, writer: undefined, chosen: [], excluded: [], favored: [] };
    const rest = {
      blockSizeBytes: 1024,
      policy: HOT_STORAGE_POLICY,
      blockId: 1 as BlockId,
      newBlock: true,
      avoidLocalNode: false,
      avoidLocalRack: false,
    };
    const used = cluster.blocks.chooseTargets({ ...request, ...rest }, cluster.nowMs).map(({ datanode }) => datanode);
    const perRack = [...new Set(used.map(({ rack }) => rack))].map((rack) => used.filter((one) => one.rack === rack));
    assert.deepEqual(perRack.map((all) => new Set(all).size).sort(), wanted);
  }
});

test('a block group of nine internal blocks takes less than 150 bytes', () => {
  const map = new BlockMap();
  for (let number = 1; number <= 65_536; number++) {
    const slot = map.insert(
      blockGroupId(number),
      1 as InodeId,
      TEST_GENERATION_STAMP,
      6144,
      RS_3_2,
      BlockState.COMPLETE,
    );
    for (let blockIndex = 0; blockIndex < 9; blockIndex++) map.addReplica(slot, blockIndex, 0, blockIndex);
  }
  assert.ok(map.byteLength() / map.size < 150);
});
