import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { DatanodeInfoProto } from '@rfs/protocol/messages';
import { BlockManagerHarness } from '../../blocks/cluster.fixture.js';
import { datanodeInfoMessage } from '../proto-conversion/datanodes.js';
import type { PlacementDeps } from './placement.js';
import { currentNewBlockExclusions, currentReplacementExclusions, expectsReturn } from './returning-datanodes.js';

const currentExclusions = (deps: PlacementDeps, excludes: readonly DatanodeInfoProto[]): DatanodeInfoProto[] =>
  currentReplacementExclusions(deps, excludes, [{ datanodeUuid: 'dn0' }], deps.clock.monotonicMs());

function start(datanodes: number) {
  const cluster = new BlockManagerHarness().start(datanodes).lead();
  const { blocks } = cluster;
  const wallMinusMonotonicMs = 1e12;
  const clock = { monotonicMs: () => cluster.nowMs, nowMs: () => cluster.nowMs + wallMinusMonotonicMs };
  const describe = (i: number) => datanodeInfoMessage(blocks.datanodes.get(`dn${i}`)!, { wallMinusMonotonicMs });
  const request = { excludes: [describe(0)], existings: [describe(1), describe(2)] };
  return { cluster, describe, request, deps: { blocks, clock } as PlacementDeps };
}

test('a restart ends the exclusion of a datanode, but not that for a later failure or one without a time', () => {
  const { cluster, deps, describe } = start(3);
  const before = describe(0);
  cluster.advance(3000);
  cluster.heartbeat(0);
  assert.deepEqual(currentExclusions(deps, [before]), [before]);
  cluster.register(0);
  const others = [describe(0), { id: before.id }];
  assert.deepEqual(currentExclusions(deps, [before, ...others]), others);
});

test('a writer waits for a datanode that has announced its shutdown, for a limited time', () => {
  const { cluster, deps, request } = start(3);
  const arrivedMs = cluster.nowMs;
  assert.equal(expectsReturn(deps, request, arrivedMs), false);
  cluster.leave(0);
  cluster.advance(38_000);
  assert.equal(expectsReturn(deps, request, arrivedMs), true);
  cluster.advance(2000);
  assert.equal(expectsReturn(deps, request, cluster.nowMs), false);
  cluster.leave(0);
  assert.equal(expectsReturn(deps, request, arrivedMs), false);
});

test('an append waits for a restarting datanode that was never in its pipeline, but not for one that still is', () => {
  const { cluster, deps, request } = start(3);
  const append = { ...request, excludes: [] };
  cluster.leave(1);
  assert.equal(expectsReturn(deps, append, cluster.nowMs), false);
  cluster.leave(0);
  assert.equal(expectsReturn(deps, append, cluster.nowMs), true);
});

test('a writer waits for a silent datanode only if it may have been dropped early, and then gets it back', () => {
  for (const count of [3, 4]) {
    const { cluster, deps, request } = start(count);
    cluster.silence(6000, 0);
    assert.deepEqual(cluster.blocks.datanodes.silent, [{ datanodeUuid: 'dn0', alternatives: count - 1 }]);
    assert.equal(expectsReturn(deps, request, cluster.nowMs), count > 3);
    assert.equal(currentExclusions(deps, request.excludes).length, 1);
    cluster.heartbeat(0);
    assert.deepEqual(currentExclusions(deps, request.excludes), []);
  }
});

test('for a new block, an exclusion also holds while the datanode is silent again, and ten minutes after its return', () => {
  const { cluster, deps, request } = start(3);
  const isExcluded = () => currentNewBlockExclusions(deps, request.excludes).length > 0;
  assert.equal(isExcluded(), true);
  cluster.silence(6000, 0);
  cluster.heartbeat(0);
  assert.equal(isExcluded(), false);
  cluster.silence(6000, 0);
  assert.equal(isExcluded(), true);
  for (let i = 0; i < 200; i++) cluster.silence(3000);
  assert.equal(isExcluded(), false);
  for (let i = 0; i < 2; i++) cluster.silence(3000);
  assert.equal(isExcluded(), true);
});

test('a datanode that has returned is not its own replacement if it is silent again, or has failed long after its return', () => {
  const { cluster, deps, request } = start(3);
  const isExcluded = () => currentExclusions(deps, request.excludes).length > 0;
  cluster.silence(6000, 0);
  cluster.heartbeat(0);
  assert.equal(isExcluded(), false);
  cluster.silence(6000, 0);
  assert.equal(isExcluded(), true);
  for (let i = 0; i < 20; i++) cluster.silence(3000);
  assert.equal(isExcluded(), true);
  assert.deepEqual(
    currentReplacementExclusions(deps, request.excludes, [], cluster.nowMs),
    [],
    'it left an earlier pipeline',
  );
});
