import assert from 'node:assert/strict';
import fs from 'node:fs';
import { dirname } from 'node:path';
import { test } from 'node:test';
import type { BlockId } from '@rfs/base/ids';
import { realFileSystem } from '../store/disk/node-files.fixture.js';
import { checksumsOf, invalidateReplica, restoreReplicasFromTrash } from '../store/index.js';
import { createTestReplica, makeTestBlock, seededBytes, TEST_CHECKSUM_FORMAT } from '../store/store.fixture.js';
import { ReplicaReconciler } from './reconcile.js';
import { HOUR_MS, noopLogger, ScannerFixture } from './scanner.fixture.js';

const DIRECTORIES_ONLY = { periodMs: -1, directoryIntervalMs: 6 * HOUR_MS };

/** Runs one complete comparison. */
async function compare(node: ScannerFixture): Promise<void> {
  node.scan(DIRECTORIES_ONLY);
  node.scanners.start();
  const isPaused = () => node.clock.nextDueMs() !== undefined;
  await node.until(isPaused);
  node.clock.advance(DIRECTORIES_ONLY.directoryIntervalMs);
  await node.until(isPaused);
  await node.scanners.stop();
}

test('replicas whose files are missing are removed from memory and reported as deleted', async () => {
  const node = await ScannerFixture.open(2);
  await node.add([1, 2, 3, 300, 70_000]);
  const gone = [2, 300].map((id) => ({ id, ...node.paths(id) }));
  for (const { data } of gone) fs.unlinkSync(data);
  await compare(node);
  for (const { id, meta } of gone) {
    assert.equal(node.store.view(id as BlockId), null);
    assert.ok(node.fixture.events.includes(`deleted ${id}`));
    assert.ok(!fs.existsSync(meta));
  }
  assert.equal(node.store.finalizedCount, 3);
  assert.equal(node.scanners.counters.missing, 2);
  await node.end();
});

test('a replica whose file a reader misses is reported as deleted, unless the volume is missing', async () => {
  const node = await ScannerFixture.open(1);
  await node.add([1, 2, 3]);
  const volume = node.store.volumes[0]!;
  node.scan(DIRECTORIES_ONLY);
  fs.unlinkSync(node.paths(2).data);
  for (const id of [1, 2]) node.scanners.filesMissing(id as BlockId, volume);
  while (!node.fixture.events.includes('deleted 2')) await node.turns(1);
  assert.deepEqual([node.store.finalizedCount, node.bad], [2, []]);
  fs.renameSync(volume.directories.pool, `${volume.directories.pool}-unmounted`);
  node.scanners.filesMissing(3 as BlockId, volume);
  while (volume.failure === null) await node.turns(1);
  assert.ok(!node.fixture.events.includes('deleted 3'));
  await node.end();
});

test('a replica that is only on disk is added and reported; checksums without data are removed', async () => {
  const node = await ScannerFixture.open(1);
  await node.add([1]);
  const { data, meta } = node.paths(1);
  const directory = dirname(data);
  const used = node.store.volumes[0]!.usedBytes;
  fs.copyFileSync(data, `${directory}/blk_7`);
  fs.copyFileSync(meta, `${directory}/blk_7_1005.meta`);
  fs.copyFileSync(meta, `${directory}/blk_8_1005.meta`);
  await compare(node);
  const view = node.store.view(7 as BlockId)!;
  assert.deepEqual([view.state, view.lengthBytes, view.generationStamp], ['FINALIZED', 3000, 1005]);
  assert.ok(node.fixture.events.includes('received 7_1005 3000'));
  assert.equal(node.store.volumes[0]!.usedBytes, 2 * used);
  assert.ok(!fs.existsSync(`${directory}/blk_8_1005.meta`));
  assert.deepEqual(node.bad, []);
  await node.end();
});

test('checksums without their data file go to the trash, unless the data is in rbw', async () => {
  const node = await ScannerFixture.open(1);
  await node.add([1, 2, 3, 4]);
  const { rbw, trash } = node.store.volumes[0]!.directories;
  const skipped = node.paths(4);
  for (const id of [1, 2]) fs.rmSync(node.paths(id).data);
  fs.renameSync(node.paths(1).meta, `${rbw}/blk_1_1001.meta`);
  await node.fixture.crash();
  fs.rmSync(node.paths(3).data);
  await node.store.serialized(4 as BlockId, async (locked) => locked.forget(node.store.view(locked.blockId)!));
  fs.renameSync(skipped.data, `${rbw}/blk_4`);
  await compare(node);
  assert.deepEqual(fs.readdirSync(`${trash}/1`).sort(), ['1_1001.meta', '2_1001.meta', '3_1001.meta']);
  assert.ok(fs.existsSync(skipped.meta));
  await node.end();
});

test('checksums in the trash are counted, and restored once their data file is back', async () => {
  const node = await ScannerFixture.open(1);
  await node.add([1, 2, 3]);
  const files = [1, 2, 3].map((id) => node.paths(id).data);
  const { trash } = node.store.volumes[0]!;
  const away = (file: string): string => `${file}.away`;
  for (const file of files) fs.renameSync(file, away(file));
  await compare(node);
  assert.deepEqual([trash.replicas, await restoreReplicasFromTrash(node.store)], [3, 0]);
  fs.renameSync(away(files[0]!), files[0]!);
  // A restart adopts this file without checksums.
  await node.fixture.crash();
  fs.renameSync(away(files[1]!), files[1]!);
  assert.equal(await restoreReplicasFromTrash(node.store), 2);
  const stamps = [1, 2, 3].map((id) => node.store.view(id as BlockId)?.generationStamp);
  assert.deepEqual([stamps, node.store.volumes[0]!.trash.replicas], [[1001, 1001, undefined], 1]);
  assert.ok(fs.existsSync(node.paths(1).meta));
  await node.end();
});

test('a wrong length or missing checksums are damage, and another generation stamp is accepted', async () => {
  const node = await ScannerFixture.open(1);
  await node.add([1, 2, 3, 4]);
  fs.appendFileSync(node.paths(1).data, 'more');
  fs.unlinkSync(node.paths(2).meta);
  fs.renameSync(node.paths(3).meta, node.paths(3).meta.replace('_1001', '_1009'));
  await compare(node);
  assert.deepEqual(node.bad.toSorted(), [1, 2]);
  assert.equal(node.store.view(1 as BlockId)?.lengthBytes, 3004);
  assert.equal(node.store.view(2 as BlockId)?.generationStamp, 1001);
  assert.equal(node.store.view(3 as BlockId)?.generationStamp, 1009);
  assert.ok(node.fixture.events.includes('received 3_1009 3000'));
  assert.equal(node.scanners.counters.mismatched, 3);
  await node.end();
});

test('when two volumes have a replica of the same block, the newer one is kept', async () => {
  const node = await ScannerFixture.open(2);
  await node.add([1, 2]);
  const [first, second] = node.store.volumes;
  for (const [id, stamp] of [
    [1, 1000],
    [2, 1002],
  ] as const) {
    const view = node.store.view(id as BlockId)!;
    const other = view.volume === first ? second! : first!;
    const to = node.store.pathsAt(other, view.blockId, stamp as typeof view.generationStamp);
    fs.mkdirSync(dirname(to.data), { recursive: true });
    fs.copyFileSync(node.paths(id).data, to.data);
    fs.copyFileSync(node.paths(id).meta, to.meta);
  }
  const older = node.store.view(2 as BlockId)!.volume;
  await compare(node);
  assert.equal(node.store.view(1 as BlockId)?.generationStamp, 1001);
  const view = node.store.view(2 as BlockId)!;
  assert.equal(view.generationStamp, 1002);
  assert.notEqual(view.volume, older);
  const left = node.store.volumes.flatMap(({ directories }) =>
    fs
      .readdirSync(directories.finalized, { recursive: true, encoding: 'utf8' })
      .filter((name) => /blk_\d+$/.test(name)),
  );
  assert.equal(left.length, 2);
  await node.end();
});

test('a file that cannot be read does not abort the directory scan', async () => {
  const node = await ScannerFixture.open(1);
  await node.add([1, 300]);
  const { data } = node.paths(1);
  fs.rmSync(data);
  fs.symlinkSync(data, data);
  fs.rmSync(node.paths(300).data);
  await compare(node);
  assert.deepEqual([node.store.view(300 as BlockId), node.store.volumes[0]!.failure], [null, null]);
  await node.end();
});

test('replicas that are being written are ignored', async () => {
  const node = await ScannerFixture.open(1);
  await node.add([1]);
  const data = seededBytes(1000);
  const writer = await createTestReplica(node.store, makeTestBlock(2));
  await writer.write(data, checksumsOf(TEST_CHECKSUM_FORMAT, data));
  await compare(node);
  assert.deepEqual(node.fixture.events, ['receiving 1', 'received 1_1001 3000', 'receiving 2']);
  await writer.finish();
  await node.end();
});

test('when a whole volume is missing, it has failed, and its replicas are not reported as deleted', async () => {
  const node = await ScannerFixture.open(2);
  await node.add([1, 2]);
  const volume = node.store.volumes[0]!;
  fs.renameSync(volume.directories.pool, `${volume.directories.pool}-unmounted`);
  await compare(node);
  assert.ok(node.fixture.events.includes('failed 0'));
  assert.ok(!node.fixture.events.some((what) => what.startsWith('deleted')));
  assert.equal(node.store.finalizedCount, 1);
  await node.end();
});

test('restarts do not postpone the first round', async () => {
  const node = await ScannerFixture.open(1);
  const dueTimesMs: number[] = [];
  for (let runs = 0; runs < 2; runs++) {
    node.scan(DIRECTORIES_ONLY).start();
    await node.until(() => node.clock.nextDueMs() !== undefined);
    dueTimesMs.push(node.clock.nextDueMs()!);
    await node.scanners.stop();
    node.clock.advance(10_000);
  }
  assert.ok(Math.abs(dueTimesMs[0]! - dueTimesMs[1]!) < 1000);
  await node.end();
});

for (const isUnverified of [false, true]) {
  test(`a round continues after each restart, ${isUnverified ? 'with' : 'without'} a saved replica map`, async () => {
    const node = await ScannerFixture.open(1);
    const inLastDirectory = 0x1f1f00;
    await node.add([inLastDirectory]);
    fs.rmSync(node.paths(inLastDirectory).data);
    const { finalized } = node.store.volumes[0]!.directories;
    for (let parent = 0; parent < 32; parent++) fs.mkdirSync(`${finalized}/subdir${parent}`, { recursive: true });
    let listsLeft = 0;
    node.fixture.files.list = (directory) => {
      if (--listsLeft === 0) void node.scanners.stop();
      return realFileSystem.list(directory);
    };
    const overdue: boolean[] = [];
    for (let runs = 0; runs < 4; runs++) {
      listsLeft = 300;
      node.scan(DIRECTORIES_ONLY).start();
      await node.until(() => listsLeft <= 0);
      await node.scanners.stop();
      overdue.push(node.scanners.overdueMs.directory > 0);
      node.store.volumes[0]!.isUnverified = isUnverified;
      node.clock.advance(7 * HOUR_MS);
    }
    assert.deepEqual([node.store.finalizedCount, overdue.slice(0, 3)], [0, [false, false, true]]);
    await node.end();
  });
}

/** Verifies the saved maps. All regular scans are switched off. */
async function verify(node: ScannerFixture): Promise<void> {
  node.scan({ periodMs: -1 }).start();
  await node.until(() => node.fixture.events.includes('verified the volumes'));
  assert.equal(node.store.hasUnverifiedVolumes, false);
}

test('a verification finds what has changed while the datanode was stopped, as a scan would', async () => {
  const node = await ScannerFixture.open(2);
  const ids = [1, 2, 3, 4, 5, 6];
  await node.add(ids);
  await invalidateReplica(node.store, 6 as BlockId, makeTestBlock(6).generationStamp, true);
  await node.fixture.stop();
  fs.rmSync(node.paths(1).data);
  fs.rmSync(node.paths(2).meta);
  fs.truncateSync(node.paths(3).data, 512);
  for (const path of Object.values(node.paths(4))) fs.renameSync(path, path.replace('/data1/', '/data0/'));
  assert.deepEqual([await node.fixture.resume(), node.store.finalizedCount], [undefined, 5]);
  await verify(node);
  const state = () => [
    node.store.volumes.map(({ trash }) => trash.replicas),
    ids
      .map((id) => node.store.view(id as BlockId))
      .map((one) => one && [one.generationStamp, one.lengthBytes, one.volume.index]),
  ];
  const verified = state();
  assert.deepEqual(verified[1], [null, [0, 3000, 1], [1001, 512, 0], [1001, 3000, 0], [1001, 3000, 0], null]);
  await node.fixture.digestQueue.stop();
  await node.fixture.crash();
  assert.deepEqual(verified, state());
  await node.end();
});

test('a replica that was moved to another volume survives when both volumes are checked at the same time', async () => {
  const node = await ScannerFixture.open(2);
  await node.add([1]);
  const { blockId, generationStamp, volume: from } = node.store.view(1 as BlockId)!;
  const to = node.store.volumes.find((volume) => volume !== from)!;
  const [old, moved] = [node.paths(1), node.store.pathsAt(to, blockId, generationStamp)];
  fs.mkdirSync(dirname(moved.data), { recursive: true });
  for (const file of ['data', 'meta'] as const) fs.renameSync(old[file], moved[file]);
  const { counters } = node.scan(DIRECTORIES_ONLY);
  const ignore = () => undefined;
  const reconciler = new ReplicaReconciler({
    store: node.store,
    log: noopLogger,
    counters,
    reportBad: ignore,
    suspect: ignore,
  });
  await Promise.all([reconciler.check(from, blockId, null), reconciler.check(to, blockId, generationStamp)]);
  assert.deepEqual([node.store.view(blockId)?.volume, to.trash.replicas], [to, 0]);
  assert.ok(fs.existsSync(moved.data) && fs.existsSync(moved.meta));
  await node.end();
});

test('a verification starts again after a stall, and leaves out the replicas that it cannot check', async () => {
  const node = await ScannerFixture.open(1);
  await node.add([1, 300]);
  await node.fixture.stop();
  await node.fixture.resume();
  const [hidden, errors] = [node.paths(1), ['EBUSY', 'EIO']];
  node.fixture.files.list = async (directory) => {
    if (directory !== dirname(hidden.data)) return realFileSystem.list(directory);
    throw Object.assign(new Error('injected by the test'), { code: errors.shift() });
  };
  await verify(node);
  assert.deepEqual([errors, node.store.view(1 as BlockId), node.store.finalizedCount], [[], null, 1]);
  assert.ok(node.store.volumes[0]!.hasSkippedReplicas && fs.existsSync(hidden.data) && fs.existsSync(hidden.meta));
  await node.end();
});

test('the verification of a saved replica map does not wait for the share of background work', async () => {
  const node = await ScannerFixture.open(1);
  await node.add([1]);
  await node.fixture.stop();
  await node.fixture.resume();
  const starve = () => new Promise(() => undefined);
  Object.assign(node.store, { backgroundFiles: { ...node.store.files, list: starve, stats: starve } });
  assert.ok(node.store.hasUnverifiedVolumes);
  await verify(node);
  await node.end();
});

test('a stop does not wait until a verification has measured the whole trash', async (t) => {
  const node = await ScannerFixture.open(1);
  await node.add([1]);
  for (const batch of [1, 2, 3])
    fs.mkdirSync(`${node.store.volumes[0]!.directories.trash}/${batch}`, { recursive: true });
  await node.fixture.stop();
  await node.fixture.resume();
  let stopping: Promise<void> | undefined;
  const measure = t.mock.method(node.store.volumes[0]!.trash, 'measure', async () => {
    stopping ??= node.scanners.stop();
  });
  node.scan({ periodMs: -1 }).start();
  await node.until(() => stopping !== undefined);
  await stopping;
  assert.equal(measure.mock.callCount(), 1);
  await node.end();
});
