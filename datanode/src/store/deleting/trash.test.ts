import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import type { BlockId } from '@rfs/base/ids';
import { silentLogger } from '@rfs/base/log';
import type { VirtualClock } from '@rfs/base/system';
import { checksumsOf } from '../content/chunk-checksums.js';
import { FailingFileSystem } from '../disk/failing-file-system.fixture.js';
import { replicaDiskUsage } from '../disk/space.js';
import {
  asGenerationStamp,
  createTestReplica,
  makeTestBlock,
  ReplicaStoreFixture,
  readTestReplicaContent,
  seededBytes,
  storeTestReplica,
  TEST_CHECKSUM_FORMAT,
} from '../store.fixture.js';
import { invalidateReplica } from './deletion.js';
import { restoreReplicasFromTrash, restoreTrashForIncarnation } from './restore.js';
import { ReplicaTrashEmptier } from './trash-emptier.js';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const GIB = 1024 ** 3;
const DATA = seededBytes(700);

const trashOf = ({ store }: ReplicaStoreFixture) => store.volumes[0]!.trash;
const toTrash = ({ store }: ReplicaStoreFixture, id: number, at = 1001) =>
  invalidateReplica(store, id as BlockId, asGenerationStamp(at), true);

/** A store whose disk has `availableBytes()` free, with these blocks in its trash. */
async function withTrash(
  ids: readonly number[],
  availableBytes = (_: ReplicaStoreFixture) => 50 * GIB,
): Promise<ReplicaStoreFixture> {
  const fixture = await new ReplicaStoreFixture(1).start();
  for (const id of ids) await storeTestReplica(fixture.store, makeTestBlock(id), DATA);
  for (const id of ids) await toTrash(fixture, id);
  fixture.files.space = async () => {
    const free = availableBytes(fixture);
    return { totalBytes: 100 * GIB, freeBytes: free, availableBytes: free };
  };
  return fixture;
}

async function emptyAfter({ store }: ReplicaStoreFixture, ms: number): Promise<void> {
  (store.clock as VirtualClock).advance(ms);
  await new ReplicaTrashEmptier(store, DAY_MS, silentLogger).check();
}

test('finalized and unfinished replicas come back from the trash after a restart, and are reported', async () => {
  const fixture = await withTrash([1]);
  await (await createTestReplica(fixture.store, makeTestBlock(2))).write(DATA, checksumsOf(TEST_CHECKSUM_FORMAT, DATA));
  await toTrash(fixture, 2);
  await storeTestReplica(fixture.store, makeTestBlock(3), DATA);
  await invalidateReplica(fixture.store, 3 as BlockId, asGenerationStamp(1001));
  await fixture.crash();
  const { store } = fixture;
  assert.deepEqual(
    [store.finalizedCount, trashOf(fixture).replicas, trashOf(fixture).bytes],
    [0, 2, 2 * replicaDiskUsage(700)],
  );
  const names = fs.readdirSync(store.volumes[0]!.directories.trash, { recursive: true, encoding: 'utf8' });
  assert.deepEqual(
    names.flatMap((name) => /^\d+\/(.*)/.exec(name)?.[1] ?? []).sort(),
    ['1_1001.finalized', '1_1001.meta', '2_1001.meta', '2_1001.rbw'],
    'later releases must find these names',
  );
  assert.equal(await restoreReplicasFromTrash(store), 2);
  assert.deepEqual(fixture.events.slice(-2).sort(), ['mistaken 1_1001', 'mistaken 2_1001']);
  assert.deepEqual([store.view(1 as BlockId)?.state, store.view(2 as BlockId)?.state], ['FINALIZED', 'RWR']);
  for (const id of [1, 2]) assert.deepEqual(await readTestReplicaContent(store, id), DATA);
  assert.deepEqual([trashOf(fixture).bytes, store.volumes[0]!.usedBytes], [0, 2 * replicaDiskUsage(700)]);
  await fixture.end();
});

test('a replica from the trash replaces only a worse one, which goes to the trash', async () => {
  const fixture = await withTrash([1, 2]);
  await storeTestReplica(fixture.store, makeTestBlock(1, 1002), seededBytes(100));
  await storeTestReplica(fixture.store, makeTestBlock(2, 1000), seededBytes(100));
  assert.equal(await restoreReplicasFromTrash(fixture.store), 1);
  assert.deepEqual(
    [await readTestReplicaContent(fixture.store, 1), await readTestReplicaContent(fixture.store, 2)],
    [seededBytes(100), DATA],
  );
  assert.equal(trashOf(fixture).replicas, 2);
  await fixture.end();
});

test('a replica stays in the trash for a day, counted from the last start', async () => {
  const fixture = await withTrash([1]);
  await emptyAfter(fixture, 23 * HOUR_MS);
  await fixture.crash();
  await emptyAfter(fixture, 23 * HOUR_MS);
  await storeTestReplica(fixture.store, makeTestBlock(2), DATA);
  await toTrash(fixture, 2);
  assert.equal(trashOf(fixture).replicas, 2);
  await emptyAfter(fixture, 2 * HOUR_MS);
  assert.equal(trashOf(fixture).replicas, 1);
  await emptyAfter(fixture, DAY_MS);
  assert.deepEqual(fs.readdirSync(fixture.store.volumes[0]!.directories.trash), []);
  await fixture.end();
});

test('the replica trash frees as much space as a full disk needs, but nothing for a disk that is only unresponsive', async () => {
  const fixture = await withTrash([1, 2, 3, 4], (one) => GIB + 2 * replicaDiskUsage(700) - trashOf(one).bytes);
  fixture.files.isResponsive = () => false;
  await emptyAfter(fixture, 0);
  assert.equal(trashOf(fixture).replicas, 4);
  fixture.files.isResponsive = () => true;
  await emptyAfter(fixture, 0);
  assert.equal(await restoreReplicasFromTrash(fixture.store), 2);
  await fixture.end();
});

test('a crash at any step of a move to the trash or back loses nothing', async () => {
  const disk = new FailingFileSystem();
  const fixture = await new ReplicaStoreFixture(1, disk.files).start();
  await storeTestReplica(fixture.store, makeTestBlock(1), DATA);
  for (let steps = 0, hasFailed = true; hasFailed; steps++) {
    disk.failAt(steps, true);
    await toTrash(fixture, 1);
    await restoreReplicasFromTrash(fixture.store).catch((error) => assert.equal(error.code, 'EMFILE'));
    hasFailed = disk.mend();
    await fixture.crash();
    await restoreReplicasFromTrash(fixture.store);
    assert.deepEqual(await readTestReplicaContent(fixture.store, 1), DATA, `after ${steps} steps`);
  }
  await fixture.end();
});

test('the trash is restored once for each incarnation of a namespace, across restarts', async () => {
  const fixture = await withTrash([1]);
  const replicasAfter = async (incarnationId: number): Promise<number> => {
    await fixture.crash();
    await restoreTrashForIncarnation(fixture.store, incarnationId, silentLogger);
    return fixture.store.finalizedCount;
  };
  assert.equal(await replicasAfter(7), 1);
  await toTrash(fixture, 1);
  assert.deepEqual([await replicasAfter(7), await replicasAfter(8)], [0, 1]);
  await fixture.end();
});

test('the restore for an incarnation is repeated if any step has failed, and fsck is told of the replicas left behind', async () => {
  const disk = new FailingFileSystem();
  const fixture = await new ReplicaStoreFixture(1, disk.files).start();
  await storeTestReplica(fixture.store, makeTestBlock(1), DATA);
  let incarnationId = 0;
  for (const fault of ['EMFILE', 'EIO'] as const) {
    for (let steps = 0, hasFailed = true; hasFailed; steps++) {
      await toTrash(fixture, 1);
      const restore = () => restoreTrashForIncarnation(fixture.store, incarnationId, silentLogger);
      incarnationId++;
      disk.failAt(steps, false, fault);
      const [{ status }] = await Promise.allSettled([restore()]);
      hasFailed = disk.mend();
      const { finalizedCount, volumes } = fixture.store;
      assert.ok(
        status === 'rejected' || finalizedCount === 1 || volumes[0]!.hasSkippedReplicas,
        `${fault} at ${steps}`,
      );
      await fixture.crash();
      await restore();
      assert.deepEqual(await readTestReplicaContent(fixture.store, 1), DATA, `${fault} at ${steps}`);
    }
  }
  await fixture.end();
});

test("a trial migration keeps all deleted replicas across restarts and on a full disk, and its end frees Apache's trash too", async () => {
  const fixture = await withTrash([], () => 0);
  const { apacheTrash, upgradeMarker, current } = fixture.store.volumes[0]!.directories;
  const follow = async (isFinalized: boolean): Promise<void> => {
    const emptier = new ReplicaTrashEmptier(fixture.store, DAY_MS, silentLogger);
    emptier.follow(isFinalized);
    await emptier.check();
  };
  fs.mkdirSync(`${apacheTrash}/finalized`, { recursive: true });
  for (const cache of ['dfsUsed', 'replicas']) fs.writeFileSync(`${current}/${cache}`, '');
  await storeTestReplica(fixture.store, makeTestBlock(1), DATA);
  await follow(false);
  await fixture.crash();
  assert.deepEqual(fs.readdirSync(current).sort(), ['VERSION', 'finalized', 'rbw']);
  await invalidateReplica(fixture.store, 1 as BlockId, asGenerationStamp(1001));
  await emptyAfter(fixture, 3 * DAY_MS);
  assert.equal(trashOf(fixture).replicas, 1);
  await follow(true);
  assert.deepEqual(
    [trashOf(fixture).replicas, fs.existsSync(apacheTrash), fs.existsSync(upgradeMarker)],
    [0, false, false],
  );
  await fixture.end();
});

test('a restore keeps the newest replica, in whatever order the trash has them', async () => {
  const fixture = await withTrash([]);
  const unfinished = DATA.subarray(0, 500);
  // The newest batch is restored first. The unfinalized replica is shorter than the oldest one, and longer than the next.
  for (const stamp of [1002, 1003, 1001]) {
    const block = makeTestBlock(1, stamp);
    if (stamp === 1003)
      await (await createTestReplica(fixture.store, block)).write(
        unfinished,
        checksumsOf(TEST_CHECKSUM_FORMAT, unfinished),
      );
    else await storeTestReplica(fixture.store, block, stamp === 1001 ? DATA : DATA.subarray(0, 300));
    await toTrash(fixture, 1, stamp);
    await emptyAfter(fixture, 2 * HOUR_MS);
  }
  assert.equal(trashOf(fixture).batches.length, 3);
  await restoreReplicasFromTrash(fixture.store);
  assert.equal(fixture.store.view(1 as BlockId)?.generationStamp, 1003);
  await fixture.end();
});
