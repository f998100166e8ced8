import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId, GenerationStamp, InodeId } from '@rfs/base/ids';
import { BlockManagerHarness, testDatanodeUuid, testStorageId } from '../cluster.fixture.js';

/** The blocks whose copies are ordered in the next round, with the racks of the targets. */
function nextCopies(cluster: BlockManagerHarness): string[] {
  cluster.advance(3000);
  return [...cluster.heartbeats().values()]
    .flat()
    .flatMap((command) => (command.kind === 'transfer' ? command.items : []))
    .map(({ block, targets }) => `${block.id} to ${targets.map(({ datanode }) => datanode.rack.path).join()}`);
}

for (const [where, replication] of [
  ['a more urgent queue', 10],
  ['the same queue', 4],
] as const) {
  test(`thousands of blocks in ${where} that can never be repaired do not delay one that can`, () => {
    const cluster = new BlockManagerHarness().start(3).lead();
    for (let id = 2; id < 3000; id++) cluster.write(id, replication, 0, 1, 2);
    for (let round = 0; round < 3; round++) assert.deepEqual(nextCopies(cluster), []);
    cluster.write(1, 3, 0, 1);
    assert.deepEqual(nextCopies(cluster), ['1 to /r0']);
  });
}

test('blocks without a target are repaired when one appears', () => {
  const cluster = new BlockManagerHarness().start(2).lead();
  cluster.write(1, 3, 0, 1);
  assert.deepEqual(nextCopies(cluster), []);
  cluster.start(3);
  assert.deepEqual(nextCopies(cluster), ['1 to /r0']);
});

test('existing blocks are rechecked for placement when a second rack appears, and leave the queue when it disappears', () => {
  const cluster = new BlockManagerHarness().start(1).lead();
  const join = (i: number, rack: string): void => {
    cluster.blocks.topology.setTable(new Map([[`host${i}`, rack]]));
    cluster.register(i);
    cluster.heartbeat(i);
  };
  join(1, '/r0');
  cluster.write(1, 2, 0, 1);
  for (const i of [2, 3]) {
    assert.deepEqual(nextCopies(cluster), []);
    assert.equal(cluster.blocks.stats(cluster.nowMs).lowRedundancyBlocks, 0);
    join(i, '/r1');
    assert.deepEqual(nextCopies(cluster), ['1 to /r1']);
    cluster.blocks.expel(cluster.blocks.datanodes.get(testDatanodeUuid(i))!);
  }
});

test('old blocks are checked again when a datanode moves to another rack', () => {
  const cluster = new BlockManagerHarness().start(4, 2).lead();
  cluster.write(1, 2, 0, 1);
  assert.deepEqual(nextCopies(cluster), []);
  cluster.blocks.topology.setTable(new Map([['host1', '/r0']]));
  cluster.register(1);
  assert.deepEqual(nextCopies(cluster), ['1 to /r1']);
});

test('the check of diverging replicas is not starved by more undecided blocks than fit into one round', () => {
  const cluster = new BlockManagerHarness().start(2).lead();
  for (let id = 1; id <= 1001; id++) {
    cluster.write(id, 2, 0, 1);
    for (const i of [0, 1]) cluster.incremental(i, 'RECEIVED', { id, stamp: 1001, lengthBytes: 100, digest: i + 1 });
  }
  cluster.advance(3000);
  cluster.advance(3000);
  assert.equal(new Set([...cluster.verifies(0), ...cluster.verifies(0)]).size, 1001);
});

test('a block recovery does not starve other commands for the same datanode', () => {
  const cluster = new BlockManagerHarness().start(1).lead();
  const { events } = cluster.blocks;
  const [block, stamp] = [2 as BlockId, 1001 as GenerationStamp];
  const expected = [{ datanodeUuid: testDatanodeUuid(0), storageId: testStorageId(0) }];
  cluster.write(1, 1, 0);
  events.blockRemoved(1 as BlockId);
  events.blockAllocated(block, stamp, 1 as InodeId, 1, expected);
  events.blockRecoveryStarted(block, stamp, 0, 1002 as GenerationStamp, -1, expected, 0 as BlockId);
  assert.deepEqual(
    cluster.heartbeat(0).map(({ kind }) => kind),
    ['recover', 'invalidate'],
  );
});
