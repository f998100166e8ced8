import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { BlockManagerHarness, testDatanodeUuid, testStorageId } from '../cluster.fixture.js';
import { DEFAULT_BLOCK_MANAGER_CONFIG, heartbeatExpiryMs } from '../config.js';

/** The owners that are found in pages of `count` places, page by page. */
function pages(cluster: BlockManagerHarness, count: number, most = Number.POSITIVE_INFINITY): number[] {
  const reported: number[] = [];
  for (let place = 0; place >= 0;) {
    let left = most;
    place = cluster.blocks.scanMissing(place, count, (owner) => {
      reported.push(owner);
      return --left > 0;
    });
  }
  return reported;
}

function loseAll(cluster: BlockManagerHarness, id: number): void {
  const block = { id: id as BlockId, stamp: 1001 as GenerationStamp, lengthBytes: 100 };
  for (const i of [0, 1]) cluster.blocks.reportBadBlock(block, testDatanodeUuid(i), testStorageId(i));
}

test('files with missing blocks are found exactly once, whatever the page size is', () => {
  const cluster = new BlockManagerHarness().start(3).lead();
  for (let id = 1; id <= 9; id++) cluster.write(id, 2, 0, 1);
  assert.equal(cluster.blocks.isPopulatingQueues, true);
  assert.deepEqual(pages(cluster, 100), []);
  for (const id of [2, 3, 8]) loseAll(cluster, id);
  assert.equal(cluster.blocks.missingBlocks, 3);
  for (const count of [1, 4, 100]) {
    assert.equal(pages(cluster, count).length, 3);
    assert.equal(pages(cluster, count, 1).length, 3);
  }
});

test('a follower also knows which datanode had the last replica', () => {
  const cluster = new BlockManagerHarness().start(2).lead();
  cluster.write(7, 2, 0, 1);
  cluster.blocks.setLeader(false, cluster.nowMs);
  cluster.advance(heartbeatExpiryMs(DEFAULT_BLOCK_MANAGER_CONFIG) + 1);
  const incidents = cluster.blocks.inspect(7 as BlockId)?.incidents ?? [];
  assert.deepEqual(
    incidents.map(({ kind }) => kind),
    ['DIED'],
  );
});
