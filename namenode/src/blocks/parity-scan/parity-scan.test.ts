import assert from 'node:assert/strict';
import { test } from 'node:test';
import { roundOverdueMs } from '@rfs/base/env';
import type { InodeId } from '@rfs/base/ids';
import { blockGroupId } from '@rfs/protocol/erasure-coding';
import { RS_3_2, TEST_GENERATION_STAMP, TestBlockGroup } from '../block-group.fixture.js';
import { BlockManagerHarness } from '../cluster.fixture.js';
import type { DatanodeCommand } from '../datanodes/commands.js';
import { BlockMap } from '../map/block-map.js';
import { BlockState } from '../types.js';
import { ParityScanBatch } from './parity-batch.js';

test('the parity of each whole group is checked once in a period, at the allowed speed', () => {
  // Five datanodes get through one small group in six seconds.
  const config = { parityScanBytesPerSecond: (1024 * 1024) / 30, parityScanPeriodMs: 60_000 };
  const cluster = new BlockManagerHarness(config).start(5).lead();
  const whole = [1, 2, 3].map((number) => new TestBlockGroup(cluster, number).write().id);
  new TestBlockGroup(cluster, 4).allocate([0, 1, 2, 3, 4]);
  new TestBlockGroup(cluster, 5).write([0, 1, 2, 3]);
  const rounds = Array.from({ length: 30 }, () => {
    cluster.advance(3000);
    const commands = [...cluster.heartbeats().values()].flat();
    const items = commands.flatMap((command) => (command.kind === 'reconstruct' ? command.items : []));
    return items.filter(({ targets }) => targets.length === 0);
  });
  const checked = (from: number, to: number) =>
    rounds
      .slice(from, to)
      .flat()
      .map(({ block }) => block.id);
  assert.equal(checked(0, 4).length, 1);
  assert.deepEqual([checked(0, 20).sort(), checked(20, 30).sort()], [whole, whole]);
  assert.ok(rounds.flat().every(({ sources }) => sources.length === 5));
});

test('a mismatch is shown until the group is repaired and checked again, also after its datanode has forgotten it', () => {
  const cluster = new BlockManagerHarness({ parityScanBytesPerSecond: 1e9, parityScanPeriodMs: 1e9 }).start(5).lead();
  const group = new TestBlockGroup(cluster).write();
  const checkers = (): number[] => {
    cluster.advance(3000);
    const isCheck = (command: DatanodeCommand) =>
      command.kind === 'reconstruct' && command.items.some(({ targets }) => targets.length === 0);
    return [...cluster.heartbeats()].flatMap(([i, commands]) => (commands.some(isCheck) ? [i] : []));
  };
  const shown = () => cluster.blocks.inspect(group.id)?.parityMismatch?.suspect;
  checkers();
  cluster.parity.set(3, { mismatches: [{ groupId: group.id, suspect: 1 }], consistent: [] });
  cluster.parity.set(4, { mismatches: [], consistent: [group.id] });
  assert.deepEqual([checkers(), shown()], [[], 1], 'an older result of another datanode does not count');
  cluster.parity.delete(3);
  group.lose(1, 1);
  assert.deepEqual([checkers(), shown()], [[], 1]);
  group.receive(1, 1);
  assert.deepEqual([checkers(), shown()], [[3], 1]);
  cluster.parity.set(3, { mismatches: [], consistent: [group.id] });
  assert.deepEqual([checkers(), shown()], [[], undefined]);
});

test('the parity scan pauses while its checks do not finish', () => {
  const cluster = new BlockManagerHarness({ parityScanBytesPerSecond: (1024 * 1024) / 15 }).start(5);
  for (let i = 0; i < 5; i++) cluster.register(i, { pulls: true });
  cluster.lead();
  for (let number = 1; number <= 20; number++) new TestBlockGroup(cluster, number).write();
  const countChecks = (): number => {
    for (let i = 0; i < 5; i++) cluster.repairsInProgress.set(i, new Set());
    for (let round = 0; round < 30; round++) {
      cluster.advance(3000);
      for (const [i, commands] of cluster.heartbeats()) {
        const items = commands.flatMap((command) => (command.kind === 'reconstruct' ? command.items : []));
        for (const { block } of items) cluster.repairsInProgress.get(i)!.add(block.id);
      }
    }
    return [...cluster.repairsInProgress.values()].reduce((sum, { size }) => sum + size, 0);
  };
  assert.deepEqual([countChecks(), countChecks()], [5, 5]);
});

/** A leader whose datanodes confirm their checks. Its rate would allow all checks at once. */
function leaderWith(groups: readonly number[]): BlockManagerHarness {
  const cluster = new BlockManagerHarness({ parityScanBytesPerSecond: 1e9, parityScanPeriodMs: 60_000 }).start(5);
  for (let i = 0; i < 5; i++) cluster.register(i, { pulls: true });
  cluster.lead();
  for (const number of groups) new TestBlockGroup(cluster, number).write();
  return cluster;
}

/** Runs one redundancy interval, and returns the checks that were sent. */
function nextChecks(cluster: BlockManagerHarness) {
  cluster.advance(3000);
  return [...cluster.heartbeats()].flatMap(([worker, commands]) =>
    commands
      .flatMap((each) => (each.kind === 'reconstruct' ? each.items : []))
      .map(({ block }) => ({ worker, ...block })),
  );
}

test('a round reaches every group, although datanodes are busy, leaders change and clients write faster', () => {
  const groups = Array.from({ length: 30 }, (_, at) => at + 1);
  const unchecked = new Set(groups.map(blockGroupId));
  let last: BlockManagerHarness | undefined;
  for (let terms = 0; terms === 0 || last?.blocks.parityScan.progress?.nextGroup !== undefined; terms++) {
    assert.ok(terms < 10);
    // Each namenode has the groups in other slots.
    const cluster = leaderWith(groups.reverse());
    cluster.blocks.parityScan.progress = last?.blocks.parityScan.progress;
    for (const { id } of [...nextChecks(cluster), ...nextChecks(cluster)]) unchecked.delete(id);
    // The next leader cancels these.
    nextChecks(cluster);
    for (let added = 0; added < 30; added++) groups.push(groups.length + 1);
    last = cluster;
  }
  assert.deepEqual([...unchecked], []);
});

test('a round is overdue while a check does not end', () => {
  const cluster = leaderWith([1]);
  const overdueAfter = (intervals: number): boolean => {
    for (let left = intervals; left > 0; left--) nextChecks(cluster);
    return roundOverdueMs(cluster.blocks.parityScan.round) > 0;
  };
  for (const { worker, id } of nextChecks(cluster)) cluster.repairsInProgress.set(worker, new Set([id]));
  assert.deepEqual([overdueAfter(39), overdueAfter(2)], [false, true]);
  cluster.repairsInProgress.clear();
  assert.equal(overdueAfter(2), false);
});

test('consecutive batches contain each group once, in order', () => {
  const map = new BlockMap();
  const groups = Array.from({ length: 100 }, (_, at) => at + 1);
  for (const group of groups)
    map.insert(blockGroupId((group * 37) % 101), 1 as InodeId, TEST_GENERATION_STAMP, 1, RS_3_2, BlockState.COMPLETE);
  const seen: number[] = [];
  for (let next: number | undefined = Number.MAX_SAFE_INTEGER; next !== undefined;) {
    const batch: ParityScanBatch = new ParityScanBatch(map, next, 7);
    while (!batch.isSelected) batch.select(9);
    seen.unshift(...batch.groups);
    next = batch.overflow;
  }
  assert.deepEqual(seen, groups);
});
