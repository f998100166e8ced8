import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedDisk } from '@rfs/base/disk';
import type { BlockId, GenerationStamp, InodeId } from '@rfs/base/ids';
import { TestBlockGroup } from '../blocks/block-group.fixture.js';
import { BlockManagerHarness } from '../blocks/cluster.fixture.js';
import { sendHashedBlockReport, TestHashedBlockReport, testReplicasOf } from '../blocks/reports/hashes.fixture.js';
import { encodeBlockMap, loadBlockMap } from './block-map-file.js';

const CONFIG = { bucketRangeBits: 1, safeModeThreshold: 1 };
const STAMP = 1001 as GenerationStamp;

/** The file of a map with blocks 2 to 5 on datanodes 0 and 1, after a free slot. */
function saved(more: (cluster: BlockManagerHarness) => void = () => {}): Buffer {
  const cluster = new BlockManagerHarness(CONFIG).start(5).lead();
  for (const id of [1, 2, 3, 4, 5]) cluster.write(id, 2, 0, 1);
  more(cluster);
  cluster.blocks.events.blockRemoved(1 as BlockId);
  return Buffer.concat(Array.from(encodeBlockMap(cluster.blocks, 'state'), (chunks) => Buffer.concat(chunks)));
}

function load(bytes: Buffer, binding = 'state', config = {}) {
  const cluster = new BlockManagerHarness({ ...CONFIG, ...config });
  const disk = new SimulatedDisk({ schedule: (complete) => complete() });
  disk.open('/map').write([bytes], 0, assert.ifError);
  return { cluster, refusal: loadBlockMap(disk, '/map', cluster.blocks, binding) };
}

function restarted(bytes = saved()): BlockManagerHarness {
  const { cluster, refusal } = load(bytes);
  assert.equal(refusal, undefined);
  cluster.blocks.endRebuild(STAMP);
  cluster.blocks.setLeader(true, cluster.nowMs);
  cluster.start(5).settle();
  return cluster;
}

test('a location from the saved block map counts only when its storage has confirmed it', () => {
  const cluster = restarted();
  assert.deepEqual([cluster.blocks.blockCount, cluster.where(2)], [4, []]);
  assert.deepEqual(sendHashedBlockReport(cluster, 0, testReplicasOf(2, 3, 5)), [5]);
  assert.deepEqual([cluster.where(3), cluster.where(4), cluster.blocks.safeMode.on], [[0], [], true]);
  assert.deepEqual(sendHashedBlockReport(cluster, 1, testReplicasOf(2, 3, 4, 5)), []);
  assert.deepEqual([cluster.where(3), cluster.where(4), cluster.blocks.safeMode.on], [[0, 1], [1], false]);
  assert.deepEqual(sendHashedBlockReport(cluster, 0, testReplicasOf(2, 3, 5)), []);
});

test('a complete list, as from an Apache datanode, replaces the saved locations', () => {
  const cluster = restarted();
  cluster.fullReport(0, testReplicasOf(2));
  cluster.settle();
  assert.deepEqual([cluster.where(2), cluster.where(3)], [[0], []]);
});

test('a replica with a future generation stamp is detected although other report buckets match the saved block map', () => {
  const cluster = restarted();
  assert.deepEqual(
    sendHashedBlockReport(cluster, 0, [...testReplicasOf(2, 3, 4, 5), { id: 9, stamp: 2000, lengthBytes: 1 }]),
    [9],
  );
  assert.equal(cluster.blocks.safeMode.needsForceExit, true);
});

test('a saved location confirms neither a newer version of its block, nor the next block in its slot', () => {
  const cluster = restarted();
  const { events } = cluster.blocks;
  const report = new TestHashedBlockReport(cluster, 0, testReplicasOf(2, 3, 4, 5));
  events.blockRemoved(2 as BlockId);
  cluster.write(66, 1, 2);
  events.blockReopened(3 as BlockId, 1002 as GenerationStamp, 100, []);
  events.blockCompleted(3 as BlockId, 1002 as GenerationStamp, 100);
  cluster.received(3, 1002, 100, 2);
  report.finish();
  cluster.incremental(0, 'DELETED', testReplicasOf(4)[0]!);
  cluster.settle();
  assert.deepEqual(
    [66, 3, 4, 5].map((id) => cluster.where(id)),
    [[2], [2], [], [0]],
  );
});

test('the block map file includes block groups, and omits the blocks of open files, which are loaded from the store', () => {
  const cluster = restarted(
    saved((before) => {
      new TestBlockGroup(before).write();
      before.blocks.events.blockAllocated(8 as BlockId, STAMP, 77 as InodeId, 1, []);
    }),
  );
  const group = new TestBlockGroup(cluster);
  for (const i of [2, 3, 4]) assert.deepEqual(sendHashedBlockReport(cluster, i, [group.blockIndex(i)]), []);
  assert.equal(group.where(), '2@2 3@3 4@4');
  assert.deepEqual([cluster.blocks.blockCount, cluster.blocks.savedMap.takeOpenFiles()], [5, [77]]);
});

test('locations from the saved block map expire', () => {
  const cluster = restarted();
  const report = new TestHashedBlockReport(cluster, 0, testReplicasOf(2, 3));
  cluster.advance(3_600_000);
  assert.equal(report.finish()?.code, 'INVALID_REPORT_LEASE');
  assert.deepEqual(sendHashedBlockReport(cluster, 0, testReplicasOf(2, 3)), [2, 3]);
});

test('a file that is outdated, damaged or incomplete leaves the map empty', () => {
  const bytes = saved();
  const assertRefused = ({ cluster: { blocks }, refusal }: ReturnType<typeof load>): void =>
    assert.deepEqual([typeof refusal, blocks.blockCount, blocks.savedMap.takeOpenFiles()], ['string', 0, undefined]);
  assertRefused(load(bytes, 'another state'));
  for (const at of [0, 5, 10, 25, 40, 100, bytes.length - 9, bytes.length - 1]) {
    assertRefused(load(bytes.subarray(0, at)));
    assertRefused(load(Buffer.from(bytes).fill(bytes[at]! ^ 1, at, at + 1)));
  }
});

test('the safe mode is not extended once all storages from before the stop have reported', () => {
  const safeModes = (bytes: Buffer, alwaysExtendsSafeMode: boolean): boolean[] => {
    const { cluster } = load(bytes, 'state', { safeModeExtensionMs: 30_000, alwaysExtendsSafeMode });
    cluster.blocks.endRebuild(STAMP);
    cluster.blocks.setLeader(true, cluster.nowMs);
    return [0, 1].map((i) => {
      sendHashedBlockReport(cluster.start(i + 1), i, testReplicasOf(2, 3, 4, 5));
      sendHashedBlockReport(cluster, 0, testReplicasOf(2, 3, 4, 5));
      return cluster.blocks.safeMode.on;
    });
  };
  const savedEarly = saved(({ blocks }) => blocks.safeMode.reenter());
  assert.deepEqual(safeModes(saved(), false), [true, false]);
  assert.deepEqual(safeModes(saved(), true), [true, true]);
  assert.deepEqual(safeModes(savedEarly, false), [true, true]);
});
