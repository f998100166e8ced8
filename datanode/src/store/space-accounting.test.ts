import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import { blake3 } from '@rfs/base/checksum';
import type { BlockId } from '@rfs/base/ids';
import { seededRandom } from '@rfs/base/system';
import { checksumsOf } from './content/chunk-checksums.js';
import { truncateReplica } from './content/last-chunk.js';
import { invalidateReplica } from './deleting/deletion.js';
import { subdirOf } from './disk/layout.js';
import { realFileSystem } from './disk/node-files.fixture.js';
import { PREALLOCATION_BYTES } from './disk/system-calls.js';
import {
  asGenerationStamp,
  createTestReplica,
  makeTestBlock,
  ReplicaStoreFixture,
  seededBytes,
  storeTestReplica,
  TEST_CHECKSUM_FORMAT,
  TestReplicaWriter,
} from './store.fixture.js';
import type { StorageType, Volume } from './volumes/volume.js';
import { AvailableSpacePolicy, RoundRobinPolicy } from './volumes/volume-choice.js';
import { recoverRbw } from './writing/append-and-pipeline-recovery.js';

const PAGE = 4096;

test('space is reserved for a replica only while it is being written', async () => {
  const fixture = await new ReplicaStoreFixture(1).start();
  const [volume] = fixture.store.volumes;
  const of = makeTestBlock(1, 1001, 1 << 20);
  const writer = await createTestReplica(fixture.store, of);
  const data = seededBytes(5120);
  await writer.write(data, checksumsOf(TEST_CHECKSUM_FORMAT, data));
  assert.equal(volume?.claimedBytes, (1 << 20) - 5120);
  await writer.stop();
  assert.equal(volume?.claimedBytes, 0);
  const next = new TestReplicaWriter();
  await recoverRbw(fixture.store, of, asGenerationStamp(1002), 5120, 5120, next);
  assert.equal(volume?.claimedBytes, (1 << 20) - 5120);
  await next.finish();
  assert.equal(volume?.claimedBytes, 0);
  await fixture.end();
});

test('a replica counts in whole pages for its data and its checksums, also after a restart', async () => {
  const fixture = await new ReplicaStoreFixture(1).start();
  await storeTestReplica(fixture.store, makeTestBlock(1), seededBytes(100));
  await storeTestReplica(fixture.store, makeTestBlock(2), seededBytes(PAGE + 1));
  const used = () => fixture.store.volumes[0]?.usedBytes;
  assert.equal(used(), 2 * PAGE + 3 * PAGE);
  await fixture.store.close();
  await fixture.start();
  assert.equal(used(), 2 * PAGE + 3 * PAGE);
  await invalidateReplica(fixture.store, 2 as BlockId, asGenerationStamp(1001));
  assert.equal(used(), 2 * PAGE);
  await fixture.end();
});

test('recovery gives back the space that a writer had reserved behind its replica before a crash', async () => {
  const fixture = await new ReplicaStoreFixture(1).start();
  const data = seededBytes(PREALLOCATION_BYTES + PAGE);
  const writer = await createTestReplica(fixture.store, makeTestBlock(1));
  await writer.write(data, checksumsOf(TEST_CHECKSUM_FORMAT, data));
  const paths = await writer.replica.paths();
  await fixture.crash();
  await truncateReplica(fixture.files, paths, data.length);
  assert.ok(fs.statSync(paths.data).blocks * 512 < 1.5 * PREALLOCATION_BYTES);
  await fixture.end();
});

test('a full disk still serves its replicas and can finalize open ones', async () => {
  const fixture = new ReplicaStoreFixture(1);
  const full = () => Promise.reject(Object.assign(new Error('no room'), { code: 'ENOSPC' }));
  await fixture.start();
  await storeTestReplica(fixture.store, makeTestBlock(1), seededBytes(100));
  const writer = await createTestReplica(fixture.store, makeTestBlock(2 << 8));
  const data = seededBytes(600);
  await writer.write(data, checksumsOf(TEST_CHECKSUM_FORMAT, data));
  fixture.files.replace = full;
  await writer.finish();
  assert.equal(fixture.store.view(makeTestBlock(2 << 8).blockId)?.state, 'FINALIZED');
  await fixture.store.close();
  fixture.files.bootId = () => Promise.resolve('another boot');
  await fixture.start();
  assert.deepEqual([fixture.store.finalizedCount, fixture.store.volumes[0]?.failure], [2, null]);

  fixture.files.replace = realFileSystem.replace;
  await storeTestReplica(fixture.store, makeTestBlock((2 << 8) + 1), data);
  const { catalog } = fixture.store.volumes[0]!;
  const found = await catalog.find(
    subdirOf(makeTestBlock(2 << 8).blockId),
    makeTestBlock((2 << 8) + 1).blockId,
    asGenerationStamp(1001),
  );
  assert.deepEqual(found, Buffer.from(blake3(data)));
  await fixture.end();
});

const volume = (name: string, storageType: StorageType, availableBytes: number) =>
  ({ directory: name, storageType, availableBytes }) as Volume;

test('new replicas go to the volumes of each type one after another, without those that are full', () => {
  const choice = new RoundRobinPolicy();
  const disks = [volume('a', 'DISK', 100), volume('b', 'DISK', 10), volume('c', 'DISK', 100)];
  const flash = [volume('d', 'SSD', 100), volume('e', 'SSD', 100)];
  const taken: string[] = [];
  for (let i = 0; i < 4; i++) taken.push(choice.choose(disks, 50).directory, choice.choose(flash, 50).directory);
  assert.deepEqual(taken, ['a', 'd', 'c', 'e', 'a', 'd', 'c', 'e']);
  assert.throws(() => choice.choose(disks, 100), /Out of space/);
});

test('with AvailableSpacePolicy, volumes with more free space get more replicas as long as they have more', () => {
  const choice = new AvailableSpacePolicy(seededRandom(1), { balancedWithinBytes: 100, preference: 0.75 });
  const count = (volumes: Volume[]) => {
    let emptier = 0;
    for (let i = 0; i < 1000; i++) if (choice.choose(volumes, 10).directory === 'empty') emptier++;
    return emptier;
  };
  const share = count([volume('full', 'DISK', 1000), volume('empty', 'DISK', 2000)]);
  assert.ok(share > 700 && share < 800, `${share} of 1000`);
  assert.equal(count([volume('full', 'DISK', 1000), volume('empty', 'DISK', 1050)]), 500);
});
