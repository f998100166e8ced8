import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { BlockManagerHarness, testDatanodeIndexOf, testDatanodeUuid, testStorageId } from '../cluster.fixture.js';

const BLOCK = { id: 1 as BlockId, stamp: 1001 as GenerationStamp, lengthBytes: 100 };
const TIMEOUT_MS = 300_001;

/** The block has three replicas wanted, and is on `sources`. The datanodes in `apache` cannot pull. */
function clusterOf(
  count: number,
  sources: number[],
  apache: number[] = [],
  minPulledCopyBytes = 100,
): BlockManagerHarness {
  const cluster = new BlockManagerHarness({ redundancyIntervalMs: 0, minPulledCopyBytes }).start(count);
  for (let i = 0; i < count; i++) cluster.register(i, { pulls: !apache.includes(i) });
  cluster.lead().write(1, 3, ...sources);
  return cluster;
}

/** Runs a round, and returns the orders in the next heartbeats. */
function orders(cluster: BlockManagerHarness): string[] {
  cluster.advance(1);
  return [...cluster.heartbeats()].flatMap(([i, commands]) =>
    commands.flatMap((command) => {
      if (command.kind === 'transfer') return `copy to ${testDatanodeIndexOf(command.items[0]!.targets[0]!.datanode)}`;
      if (command.kind !== 'pull') return `${command.kind} at ${i}`;
      return `${i} pulls from ${command.items[0]!.sources.map(({ datanode }) => testDatanodeIndexOf(datanode)).sort()}`;
    }),
  );
}

const damage = (cluster: BlockManagerHarness, i: number) =>
  cluster.blocks.reportBadBlock(BLOCK, testDatanodeUuid(i), testStorageId(i));
const repaired = (cluster: BlockManagerHarness, i: number) => cluster.incremental(i, 'RECEIVED', BLOCK, '', true);

function fail(cluster: BlockManagerHarness, i: number): void {
  cluster.failedRepairs.push(BLOCK.id);
  cluster.heartbeat(i);
}

test('a damaged replica is repaired in place, and nothing is copied or deleted', () => {
  const cluster = clusterOf(4, [0, 1, 2]);
  damage(cluster, 1);
  assert.deepEqual(orders(cluster), ['1 pulls from 0,2']);
  repaired(cluster, 1);
  assert.deepEqual([orders(cluster), cluster.where(1)], [[], [0, 1, 2]]);
  assert.equal(cluster.blocks.stats(cluster.nowMs).pendingReconstructionBlocks, 0);
});

test('an outdated replica is kept for its repair, and deleted when that fails', () => {
  const cluster = clusterOf(3, [0, 1]);
  cluster.received(1, 1000, 50, 2);
  assert.deepEqual(orders(cluster), ['2 pulls from 0,1']);
  cluster.failedRepairs.push(BLOCK.id);
  assert.equal(cluster.heartbeat(2)[0]?.kind, 'invalidate');
  cluster.incremental(2, 'DELETED', { ...BLOCK, stamp: 1000 });
  assert.deepEqual(orders(cluster), ['copy to 2']);
});

for (const [how, happen] of Object.entries({
  fails: (cluster: BlockManagerHarness) => fail(cluster, 1),
  'is never heard of': (cluster: BlockManagerHarness) => {
    // This report of the damaged replica is not the end of its repair.
    cluster.fullReport(1, [BLOCK]);
    cluster.settle();
    cluster.nowMs += TIMEOUT_MS;
    cluster.heartbeats();
  },
})) {
  test(`when a repair ${how}, a plain copy replaces the replica`, () => {
    const cluster = clusterOf(4, [0, 1, 2]);
    damage(cluster, 1);
    orders(cluster);
    happen(cluster);
    assert.deepEqual(orders(cluster), ['copy to 3']);
    cluster.received(1, 1001, 100, 3);
    assert.deepEqual(orders(cluster), ['invalidate at 1']);
  });
}

test('when a repair fails on the only datanode of the other rack, the copy stays in the same rack', () => {
  const cluster = new BlockManagerHarness({ redundancyIntervalMs: 0 }).start(3, 2);
  for (const i of [0, 1, 2]) cluster.register(i, { pulls: true });
  cluster.lead().write(1, 2, 0, 1);
  damage(cluster, 1);
  assert.deepEqual(orders(cluster), ['1 pulls from 0']);
  fail(cluster, 1);
  assert.deepEqual(orders(cluster), ['copy to 2']);
});

test('a repair does not wait for a datanode that has gone silent', () => {
  const cluster = clusterOf(4, [0, 1, 2]);
  damage(cluster, 1);
  cluster.advance(1);
  cluster.nowMs += 9000;
  for (const i of [0, 2, 3]) cluster.heartbeat(i);
  assert.deepEqual(orders(cluster), ['3 pulls from 0,2']);
});

test('corrupt replicas of a block are repaired from each other, and a failed repair is retried later', () => {
  const cluster = clusterOf(2, [0, 1]);
  for (const i of [0, 1]) damage(cluster, i);
  const [first] = orders(cluster);
  assert.match(first!, /^0 pulls from 1$|^1 pulls from 0$/);
  fail(cluster, Number(first![0]));
  assert.deepEqual(orders(cluster), []);
  cluster.nowMs += TIMEOUT_MS;
  cluster.heartbeats();
  assert.match(orders(cluster).join(), /^\d pulls from \d$/);
});

test('a replica that is repaired while its deletion is on the way does not count', () => {
  const cluster = clusterOf(4, [0, 1, 2]);
  cluster.received(1, 1001, 50, 3);
  assert.deepEqual(orders(cluster), ['invalidate at 3']);
  repaired(cluster, 3);
  assert.deepEqual([orders(cluster), cluster.where(1)], [[], [0, 1, 2]]);
});

test('re-replication pulls from several sources only for a large block whose target and two sources are rfs datanodes', () => {
  assert.deepEqual(orders(clusterOf(3, [0, 1])), ['2 pulls from 0,1']);
  for (const cluster of [clusterOf(3, [0, 1], [2]), clusterOf(3, [0, 1], [0]), clusterOf(3, [0, 1], [], 101)]) {
    assert.deepEqual(orders(cluster), ['copy to 2']);
  }
  const cluster = clusterOf(4, [0, 1, 2], [1, 3]);
  damage(cluster, 1);
  assert.deepEqual(orders(cluster), ['copy to 3']);
});

test('a target that is already pulling a replica receives additional blocks by ordinary transfers', () => {
  const cluster = clusterOf(3, [0, 1]);
  cluster.write(2, 3, 0, 1);
  assert.deepEqual(orders(cluster), ['copy to 2', '2 pulls from 0,1']);
});
