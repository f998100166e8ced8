import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { GenerationStamp } from '@rfs/base/ids';
import { BlockManagerHarness } from './cluster.fixture.js';
import { ReplicaState } from './types.js';

const GS = 1001 as GenerationStamp;

test('a follower that knows where all blocks are leaves the startup safe mode at once, so that it can lead', () => {
  const cluster = new BlockManagerHarness({ safeModeExtensionMs: 30_000 }).start(1);
  for (const id of [1, 2]) cluster.restore(id, 1);
  cluster.blocks.endRebuild(GS);
  cluster.settle();
  assert.equal(cluster.blocks.safeMode.on, true);
  cluster.fullReport(
    0,
    [1, 2].map((id) => ({ id, stamp: 1001, lengthBytes: 100 })),
  );
  cluster.settle();
  assert.equal(cluster.blocks.safeMode.on, false);
});

test('a leader skips the extension only if it has taken over from another namenode', () => {
  for (const hasFollowed of [true, false]) {
    const cluster = new BlockManagerHarness({ safeModeExtensionMs: 30_000 }).start(1);
    cluster.restore(1, 1);
    cluster.blocks.endRebuild(GS);
    cluster.blocks.safeMode.hasFollowed = hasFollowed;
    cluster.blocks.setLeader(true, cluster.nowMs);
    cluster.fullReport(0, [{ id: 1, stamp: 1001, lengthBytes: 100 }]);
    cluster.settle();
    assert.equal(cluster.blocks.safeMode.on, !hasFollowed);
  }
});

for (const [what, change, endsSafeMode] of [
  ['has a newer stamp', { stamp: 1002 }, true],
  ['is longer', { lengthBytes: 101 }, true],
  ['is open again', { state: ReplicaState.RBW }, true],
  ['is older', { stamp: 1000 }, false],
  ['is shorter', { lengthBytes: 99 }, false],
] as const) {
  test(`the only replica of a block ${what}, and the startup safe mode ${endsSafeMode ? 'ends' : 'stays'}`, () => {
    for (const isLeader of [true, false]) {
      const cluster = new BlockManagerHarness({ safeModeExtensionMs: 0, safeModeThreshold: 1 }).start(1);
      cluster.restore(1, 1);
      cluster.blocks.endRebuild(1002 as GenerationStamp);
      cluster.blocks.setLeader(isLeader, cluster.nowMs);
      cluster.fullReport(0, [{ id: 1, stamp: 1001, lengthBytes: 100, ...change }]);
      cluster.settle();
      assert.equal(cluster.blocks.safeMode.on, !endsSafeMode);
    }
  });
}

test('a follower waits for the reports of all live datanodes, and schedules no copies of known replicas when it leads', () => {
  const cluster = new BlockManagerHarness({ safeModeExtensionMs: 30_000 }).start(4);
  const replicas = [1, 2, 3].map((id) => ({ id, stamp: 1001, lengthBytes: 100 }));
  for (const { id } of replicas) cluster.restore(id, 3);
  cluster.blocks.endRebuild(GS);
  for (const i of [0, 1, 2, 3]) {
    assert.equal(cluster.blocks.safeMode.on, true);
    cluster.fullReport(i, i < 3 ? replicas : []);
    cluster.settle();
  }
  assert.equal(cluster.blocks.safeMode.on, false);
  cluster.blocks.setLeader(true, cluster.nowMs);
  cluster.advance(3000);
  assert.deepEqual([...cluster.heartbeats().values()].flat(), []);
});
