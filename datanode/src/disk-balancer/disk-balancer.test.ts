import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import type { BlockId } from '@rfs/base/ids';
import { makeTestBlock, readTestReplicaContent, seededBytes, storeTestReplica } from '../store/store.fixture.js';
import { replicaDataPathOnNode } from '../transfer/client.fixture.js';
import { TransferTestDatanode } from '../transfer/node.fixture.js';
import { DiskBalancer } from './disk-balancer.js';
import { areVolumesUnbalanced, chooseBalancingTargetVolume, type VolumeUtilization } from './plan.js';

const load = (usedBytes: number, capacityBytes = 1000, more: Partial<VolumeUtilization> = {}): VolumeUtilization => ({
  ...{ storageType: 'DISK', failure: null, usedBytes, capacityBytes, availableBytes: capacityBytes - usedBytes },
  ...more,
});

test('the disk balancer fills only a healthy volume of the same type that is far below the mean usage, up to its share', () => {
  const target = (lengthBytes: number, ...volumes: VolumeUtilization[]) =>
    volumes.indexOf(chooseBalancingTargetVolume({ volume: volumes[0]!, lengthBytes }, volumes, 0.1)!);
  assert.equal(target(10, load(800), load(100), load(0)), 2);
  assert.equal(target(10, load(800), load(800, 8000)), -1, 'the large disk is near the mean');
  assert.equal(target(10, load(800), load(800), load(800), load(800, 4000)), 3);
  assert.equal(target(10, load(500), load(350)), -1);
  assert.equal(target(500, load(800), load(0)), -1, 'the replica would have to move back');
  assert.equal(target(10, load(800), load(0, 1000, { availableBytes: 5 })), -1);
  for (const other of [load(0, 1000, { storageType: 'SSD' }), load(0, 1000, { failure: new Error() }), load(0, 0)]) {
    assert.deepEqual([target(10, load(800), other), areVolumesUnbalanced([load(800), other], 0.1)], [-1, false]);
  }
});

/** A datanode with ten replicas on its first volume, and none on the second. */
async function lopsided(): Promise<TransferTestDatanode> {
  const node = await TransferTestDatanode.start('node', ['DISK', 'DISK']);
  const empty = node.store.volumes[1]!;
  empty.claimedBytes = Number.MAX_SAFE_INTEGER;
  for (let id = 1; id <= 10; id++) await storeTestReplica(node.store, makeTestBlock(id), seededBytes(20_000, id));
  empty.claimedBytes = 0;
  return node;
}

const SETTINGS = { enabled: true, bytesPerSecond: 1e9, threshold: 0 };

test('an empty volume gets half of the replicas, and then nothing moves any more', async () => {
  const node = await lopsided();
  const off = new DiskBalancer(node.pool, { ...SETTINGS, enabled: false });
  const balancer = new DiskBalancer(node.pool, SETTINGS);
  for (const each of [off, balancer, balancer]) await each.balance();
  assert.deepEqual([off.movedBytes, balancer.movedBytes, balancer.hasWork], [0, 100_000, false]);
  for (let id = 1; id <= 10; id++)
    assert.deepEqual(await readTestReplicaContent(node.store, id), seededBytes(20_000, id));
  await node.end();
});

test('damaged replicas are reported and stay, and errors of the target do not blame the source', async (t) => {
  const node = await lopsided();
  for (let id = 1; id <= 8; id++) fs.writeFileSync(replicaDataPathOnNode(node, id), seededBytes(20_000, 99));
  const balancer = new DiskBalancer(node.pool, SETTINGS);
  for (let round = 0; round < 3; round++) await balancer.balance();
  assert.deepEqual([balancer.movedBytes, new Set(node.bad).size], [40_000, 8]);
  await node.end();

  const other = await lopsided();
  t.after(() => other.end());
  const { backgroundFiles } = other.diskSets[1];
  const { open } = backgroundFiles;
  const readOnly = Object.assign(new Error('read-only'), { code: 'EROFS' });
  t.mock.method(backgroundFiles, 'open', (...[path, mode]: Parameters<typeof open>) =>
    mode === 'create' ? Promise.reject(readOnly) : open(path, mode),
  );
  await new DiskBalancer(other.pool, SETTINGS).balance();
  await other.store.serialized(1 as BlockId, () => Promise.resolve());
  const failures = other.store.volumes.map(({ failure }) => failure?.message);
  assert.deepEqual([failures, other.bad], [[undefined, 'read-only'], []]);
});
