import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TestBlockGroup } from '../block-group.fixture.js';
import { BlockManagerHarness, testDatanodeUuid } from '../cluster.fixture.js';
import type { Datanode } from '../datanodes/datanode.js';
import { ReplicaState } from '../types.js';

function endangered({ blocks }: BlockManagerHarness, ...stopping: readonly number[]): number {
  const datanodes = new Set(stopping.map((i) => blocks.datanodes.get(testDatanodeUuid(i)) as Datanode));
  let count = 0;
  for (let slot = 0; slot >= 0;) slot = blocks.scanAtRisk(datanodes, slot, 1, () => count++);
  return count;
}

test('stopping datanodes endangers a block if they store its last replica', () => {
  const cluster = new BlockManagerHarness().start(3).lead();
  cluster.write(1, 2, 0, 1);
  cluster.write(2, 1, 2);
  assert.deepEqual([endangered(cluster, 0), endangered(cluster, 0, 1), endangered(cluster, 0, 1, 2)], [0, 1, 2]);
});

test('replicas do not count while their datanode stops, is silent, or has not reported since its restart', () => {
  const absences: ((cluster: BlockManagerHarness) => void)[] = [
    (cluster) => cluster.leave(1),
    (cluster) => cluster.advance(7000),
    (cluster) => cluster.register(1),
  ];
  for (const absence of absences) {
    const cluster = new BlockManagerHarness().start(2).lead();
    cluster.write(1, 2, 0, 1);
    absence(cluster);
    assert.equal(endangered(cluster, 0), 1, String(absence));
  }
});

test('a block group is endangered when too few internal blocks would remain to decode it', () => {
  const cluster = new BlockManagerHarness().start(5).lead();
  new TestBlockGroup(cluster).write();
  assert.deepEqual([endangered(cluster, 0, 4), endangered(cluster, 0, 1, 4)], [0, 1]);
});

test('the idle writer of a block group is endangered by the restart that would cost it one internal block too many', () => {
  const cluster = new BlockManagerHarness().start(5).lead();
  const group = new TestBlockGroup(cluster).allocate([0, 1, 2, 3, 4]);
  const counts = [0, 1, 2, 3].map((i) => {
    const count = endangered(cluster, i);
    cluster.fullReport(i, [{ ...group.blockIndex(i), state: ReplicaState.RWR }]);
    cluster.advance(1);
    return count;
  });
  assert.deepEqual(counts, [0, 0, 1, 0]);
});
