import assert from 'node:assert/strict';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { blake3 } from '@rfs/base/checksum';
import { FailureError } from '@rfs/base/failure';
import type { BlockId } from '@rfs/base/ids';
import { seededRandom } from '@rfs/base/system';
import { checksumsOf } from './content/chunk-checksums.js';
import { invalidateReplica } from './deleting/deletion.js';
import { subdirOf } from './disk/layout.js';
import { realFileSystem } from './disk/node-files.fixture.js';
import {
  asGenerationStamp,
  createTestReplica,
  makeTestBlock,
  ReplicaStoreFixture,
  readTestReplicaContent,
  seededBytes,
  storeTestReplica,
  TEST_CHECKSUM_FORMAT,
  TEST_NAMESPACE,
  TEST_REPLICA_OPTIONS,
  TestReplicaWriter,
} from './store.fixture.js';
import { StorageDirectories } from './volumes/storage-directories.js';
import {
  openReplicaForAppend,
  recoverAppend,
  recoverClose,
  recoverRbw,
} from './writing/append-and-pipeline-recovery.js';
import { initReplicaRecovery, updateReplicaUnderRecovery } from './writing/block-recovery.js';
import { createTemporary } from './writing/create-replica.js';

function refuses(code: string) {
  return (error: unknown) => error instanceof FailureError && error.failure.code === code;
}

test('a replica goes from rbw to finalized, and is still there with its digest after a restart', async () => {
  const fixture = await new ReplicaStoreFixture().start();
  const data = seededBytes(100_001);
  const writer = await createTestReplica(fixture.store, makeTestBlock(5));
  await writer.write(data.subarray(0, 65_536), checksumsOf(TEST_CHECKSUM_FORMAT, data.subarray(0, 65_536)));
  assert.equal(fixture.store.view(5 as BlockId)?.visibleBytes, 65_536);
  await writer.write(data.subarray(65_536), checksumsOf(TEST_CHECKSUM_FORMAT, data.subarray(65_536)));
  await writer.finish();
  assert.deepEqual(fixture.events, ['receiving 5', 'received 5_1001 100001']);
  const uuid = fixture.store.volumes[0]!.storageId;
  await fixture.store.close();

  await fixture.start();
  assert.equal(fixture.store.volumes[0]!.storageId, uuid);
  const view = fixture.store.view(5 as BlockId)!;
  assert.deepEqual([view.state, view.lengthBytes, view.generationStamp], ['FINALIZED', 100_001, 1001]);
  assert.deepEqual(await readTestReplicaContent(fixture.store, 5), data);
  const digest = await view.volume.catalog.find(subdirOf(view.blockId), view.blockId, view.generationStamp);
  assert.deepEqual(digest, Buffer.from(blake3(data)));
  await assert.rejects(createTestReplica(fixture.store, makeTestBlock(5)), refuses('ReplicaAlreadyExistsException'));
  await fixture.end();
});

test('after a flush within a chunk, the next packet begins at the start of that chunk', async () => {
  const fixture = await new ReplicaStoreFixture().start();
  const data = seededBytes(3000);
  const writer = await createTestReplica(fixture.store, makeTestBlock(6));
  for (const [written, end] of [
    [0, 100],
    [100, 700],
    [700, 701],
    [701, 3000],
  ] as const) {
    const chunkStart = written - (written % 512);
    writer.write(data.subarray(written, end), checksumsOf(TEST_CHECKSUM_FORMAT, data.subarray(chunkStart, end)));
  }
  await writer.finish();
  assert.deepEqual(await readTestReplicaContent(fixture.store, 6), data);
  await fixture.end();
});

test('after a crash the acknowledged data is left, and data without matching checksums is cut off', async () => {
  const fixture = await new ReplicaStoreFixture().start();
  const data = seededBytes(5000);
  const whole = await createTestReplica(fixture.store, makeTestBlock(7));
  await whole.write(data, checksumsOf(TEST_CHECKSUM_FORMAT, data));
  const torn = await createTestReplica(fixture.store, makeTestBlock(8));
  await torn.write(data.subarray(0, 700), checksumsOf(TEST_CHECKSUM_FORMAT, data.subarray(0, 700)));
  // This is the state after a crash between writing the data and writing its checksums.
  fs.appendFileSync((await torn.replica.paths()).data, data.subarray(700, 4000));
  await fixture.crash();
  for (const [id, length] of [
    [7, 5000],
    [8, 700],
  ] as const) {
    const view = fixture.store.view(id as BlockId)!;
    assert.deepEqual([view.state, view.lengthBytes, view.visibleBytes], ['RWR', length, length]);
    assert.deepEqual(await readTestReplicaContent(fixture.store, id), data.subarray(0, length));
  }
  await fixture.end();
});

test('a replica whose file system has lost unsynced pages without a reboot is cut to its verified prefix', async () => {
  const fixture = await new ReplicaStoreFixture().start();
  const data = seededBytes(5000);
  const writer = await createTestReplica(fixture.store, makeTestBlock(7));
  await writer.write(data, checksumsOf(TEST_CHECKSUM_FORMAT, data));
  fs.writeFileSync((await writer.replica.paths()).data, Buffer.from(data).fill(0, 1024));
  await fixture.crash();
  assert.deepEqual(await readTestReplicaContent(fixture.store, 7), data.subarray(0, 1024));
  await fixture.end();
});

test('after a power loss it is unknown how much data was acknowledged, also at later starts', async () => {
  const fixture = await new ReplicaStoreFixture(1).start();
  const data = seededBytes(700);
  const visible = () => [7, 8].map((id) => fixture.store.view(id as BlockId)?.visibleBytes);
  await (await createTestReplica(fixture.store, makeTestBlock(7))).write(data, checksumsOf(TEST_CHECKSUM_FORMAT, data));
  await createTestReplica(fixture.store, makeTestBlock(8));
  await fixture.crash();
  assert.deepEqual(visible(), [700, 0]);
  fixture.files.bootId = () => Promise.resolve('another boot');
  for (let start = 0; start < 2; start++) {
    await fixture.crash();
    assert.deepEqual(visible(), [undefined, undefined]);
    const info = await initReplicaRecovery(fixture.store, makeTestBlock(7), 1002 + start);
    assert.deepEqual([info?.originalState, info?.lengthBytes], ['RWR', 700]);
  }
  await fixture.end();
});

test('a crash while a replica is moved loses no data', async () => {
  const fixture = await new ReplicaStoreFixture(1).start();
  const data = seededBytes(1000);
  await storeTestReplica(fixture.store, makeTestBlock(9), data);
  const view = fixture.store.view(9 as BlockId)!;
  const paths = fixture.store.pathsAt(view.volume, view.blockId, view.generationStamp);
  fs.renameSync(paths.data, `${view.volume.directories.rbw}/blk_9`);
  await fixture.crash();
  assert.equal(fixture.store.view(9 as BlockId)?.state, 'FINALIZED');
  assert.deepEqual(await readTestReplicaContent(fixture.store, 9), data);
  await fixture.end();
});

test('append continues within a chunk, and the digest is computed again', async () => {
  const fixture = await new ReplicaStoreFixture().start();
  const data = seededBytes(2000);
  await storeTestReplica(fixture.store, makeTestBlock(10), data.subarray(0, 700));
  await assert.rejects(
    openReplicaForAppend(fixture.store, makeTestBlock(10), asGenerationStamp(1002), 699, new TestReplicaWriter()),
    refuses('IOException'),
  );
  const writer = new TestReplicaWriter();
  await openReplicaForAppend(fixture.store, makeTestBlock(10), asGenerationStamp(1002), 700, writer);
  const rest = data.subarray(700, 1000);
  const crc = Buffer.alloc(4);
  crc.writeUInt32BE(writer.writer.sumAfter(rest));
  await writer.write(rest, crc);
  await writer.write(data.subarray(1000), checksumsOf(TEST_CHECKSUM_FORMAT, data.subarray(512)));
  await writer.finish();
  assert.deepEqual(await readTestReplicaContent(fixture.store, 10), data);
  await fixture.digestQueue.idle();
  const view = fixture.store.view(10 as BlockId)!;
  const digest = await view.volume.catalog.find(subdirOf(view.blockId), view.blockId, asGenerationStamp(1002));
  assert.deepEqual(digest, Buffer.from(blake3(data)));
  await fixture.end();
});

test('pipeline recovery stops the writer and truncates the replica to the acknowledged data', async () => {
  const fixture = await new ReplicaStoreFixture().start();
  const data = seededBytes(3000);
  const first = await createTestReplica(fixture.store, makeTestBlock(11));
  await first.write(data.subarray(0, 1500), checksumsOf(TEST_CHECKSUM_FORMAT, data.subarray(0, 1500)));
  await first.write(data.subarray(1500), checksumsOf(TEST_CHECKSUM_FORMAT, data.subarray(1024)));
  first.replica.progress.reset(3000, 1300);
  const second = new TestReplicaWriter();
  await assert.rejects(
    recoverRbw(fixture.store, makeTestBlock(11), asGenerationStamp(1002), 1301, 3000, second),
    refuses('ReplicaNotFoundException'),
  );
  await recoverRbw(fixture.store, makeTestBlock(11), asGenerationStamp(1002), 1000, 3000, second);
  assert.equal(second.replica.onDiskBytes, 1300);
  assert.deepEqual(await readTestReplicaContent(fixture.store, 11), data.subarray(0, 1300));
  await second.write(data.subarray(1300), checksumsOf(TEST_CHECKSUM_FORMAT, data.subarray(1024)));
  await second.finish();
  assert.equal(fixture.store.view(11 as BlockId)?.generationStamp, 1002);
  assert.deepEqual(await readTestReplicaContent(fixture.store, 11), data);
  await fixture.end();
});

test('recoverAppend and recoverClose accept both finalized and unfinished replicas', async () => {
  const fixture = await new ReplicaStoreFixture().start();
  const data = seededBytes(900);
  for (const id of [12, 13]) await storeTestReplica(fixture.store, makeTestBlock(id), data);
  const writer = new TestReplicaWriter();
  await recoverAppend(fixture.store, makeTestBlock(12), asGenerationStamp(1002), 900, writer);
  await writer.write(
    data.subarray(0, 1),
    checksumsOf(TEST_CHECKSUM_FORMAT, Buffer.from([...data.subarray(512), data[0]!])),
  );
  await recoverClose(fixture.store, makeTestBlock(12, 1002), asGenerationStamp(1003), 901);
  await recoverClose(fixture.store, makeTestBlock(13), asGenerationStamp(1005), 900);
  assert.deepEqual(
    [await readTestReplicaContent(fixture.store, 12), await readTestReplicaContent(fixture.store, 13)].map(
      (one) => one.length,
    ),
    [901, 900],
  );
  const view = fixture.store.view(13 as BlockId)!;
  assert.deepEqual([view.state, view.generationStamp], ['FINALIZED', 1005]);
  const digest = await view.volume.catalog.find(subdirOf(view.blockId), view.blockId, asGenerationStamp(1005));
  assert.deepEqual(digest, Buffer.from(blake3(data)));
  await fixture.end();
});

test('a replica from before a restart takes part in a recovery as RWR, also without a reboot', async () => {
  const fixture = await new ReplicaStoreFixture().start();
  const data = seededBytes(2000);
  const writer = await createTestReplica(fixture.store, makeTestBlock(14));
  await writer.write(data, checksumsOf(TEST_CHECKSUM_FORMAT, data));
  await fixture.crash();
  assert.equal((await initReplicaRecovery(fixture.store, makeTestBlock(14), 1002))?.originalState, 'RWR');
  await fixture.end();
});

test('a finalized replica from before a restart counts as RWR, unless the namenode has its length', async () => {
  const fixture = await new ReplicaStoreFixture().start();
  const { store } = fixture;
  const stateOf = async (id: number, modifiedMs: number, recordedBytes: number) => {
    await storeTestReplica(store, makeTestBlock(id), seededBytes(700));
    fs.utimesSync((await store.pathsOf(store.view(id as BlockId)!)).data, new Date(modifiedMs), new Date(modifiedMs));
    return (await initReplicaRecovery(store, makeTestBlock(id, 1001, recordedBytes), 1002))?.originalState;
  };
  assert.equal(await stateOf(14, store.openedMs - 5000, 0), 'RWR');
  assert.equal(await stateOf(15, store.openedMs - 5000, 700), 'FINALIZED');
  assert.equal(await stateOf(16, store.openedMs + 5000, 0), 'FINALIZED');
  await fixture.end();
});

test('block recovery truncates the replica to the agreed length and gives it the recovery stamp', async () => {
  const fixture = await new ReplicaStoreFixture().start();
  const data = seededBytes(2000);
  const writer = await createTestReplica(fixture.store, makeTestBlock(14));
  await writer.write(data, checksumsOf(TEST_CHECKSUM_FORMAT, data));
  const info = await initReplicaRecovery(fixture.store, makeTestBlock(14), 1002);
  assert.deepEqual([info?.originalState, info?.lengthBytes], ['RBW', 2000]);
  await assert.rejects(
    initReplicaRecovery(fixture.store, makeTestBlock(14), 1002),
    refuses('RecoveryInProgressException'),
  );
  await initReplicaRecovery(fixture.store, makeTestBlock(14), 1003);
  const update = (id: number, length: number) =>
    updateReplicaUnderRecovery(
      fixture.store,
      makeTestBlock(14, 1001, 2000),
      asGenerationStamp(id),
      0 as BlockId,
      length,
    );
  await assert.rejects(update(1002, 1000), refuses('IOException'));
  await assert.rejects(update(1003, 2001), refuses('IOException'));
  await update(1003, 1000);
  assert.deepEqual(await readTestReplicaContent(fixture.store, 14), data.subarray(0, 1000));
  assert.equal(fixture.store.view(14 as BlockId)?.generationStamp, 1003);
  assert.equal(await initReplicaRecovery(fixture.store, makeTestBlock(99), 1003), null);
  await fixture.end();
});

test('truncate copies a block that a snapshot needs', async () => {
  const fixture = await new ReplicaStoreFixture().start();
  const data = seededBytes(2000);
  await storeTestReplica(fixture.store, makeTestBlock(15), data);
  await initReplicaRecovery(fixture.store, makeTestBlock(15), 1002);
  await updateReplicaUnderRecovery(
    fixture.store,
    makeTestBlock(15, 1001, 2000),
    asGenerationStamp(1002),
    16 as BlockId,
    777,
  );
  assert.deepEqual(await readTestReplicaContent(fixture.store, 15), data);
  assert.deepEqual(await readTestReplicaContent(fixture.store, 16), data.subarray(0, 777));
  await fixture.end();
});

test('a copy replaces a replica only if its generation stamp is newer, and a deletion needs the right stamp', async () => {
  const fixture = await new ReplicaStoreFixture().start();
  await storeTestReplica(fixture.store, makeTestBlock(17), seededBytes(600));
  const writer = new TestReplicaWriter();
  await assert.rejects(
    async () => createTemporary(fixture.store, makeTestBlock(17), TEST_REPLICA_OPTIONS, writer),
    refuses('ReplicaAlreadyExistsException'),
  );
  await createTemporary(fixture.store, makeTestBlock(17, 1002), TEST_REPLICA_OPTIONS, writer);
  const data = seededBytes(800, 2);
  await writer.write(data, checksumsOf(TEST_CHECKSUM_FORMAT, data));
  await writer.finish();
  assert.deepEqual(await readTestReplicaContent(fixture.store, 17), data);
  assert.equal(await invalidateReplica(fixture.store, 17 as BlockId, asGenerationStamp(1001)), false);
  const { volume } = fixture.store.view(17 as BlockId)!;
  assert.equal(await invalidateReplica(fixture.store, 17 as BlockId, asGenerationStamp(1002)), true);
  assert.equal(fixture.store.view(17 as BlockId), null);
  assert.deepEqual(fs.readdirSync(volume.finalizedPath(17 as BlockId)), ['rfs-digests']);
  assert.equal(fixture.events.at(-1), 'deleted 17');
  for (const one of fixture.store.volumes) assert.deepEqual([one.usedBytes, one.claimedBytes], [0, 0]);
  await fixture.end();
});

test('a copy replaces an older replica from before a restart, unless a later recovery needs that one', async () => {
  let fixture = await new ReplicaStoreFixture().start();
  const begun = await createTestReplica(fixture.store, makeTestBlock(18));
  const data = seededBytes(500);
  await begun.write(data, checksumsOf(TEST_CHECKSUM_FORMAT, data));
  fixture = await fixture.crash();
  await initReplicaRecovery(fixture.store, makeTestBlock(18), 1005);
  await assert.rejects(
    async () => createTemporary(fixture.store, makeTestBlock(18, 1004), TEST_REPLICA_OPTIONS, new TestReplicaWriter()),
    refuses('ReplicaAlreadyExistsException'),
  );
  const writer = new TestReplicaWriter();
  await createTemporary(fixture.store, makeTestBlock(18, 1005), TEST_REPLICA_OPTIONS, writer);
  await writer.write(data, checksumsOf(TEST_CHECKSUM_FORMAT, data));
  await writer.finish();
  assert.equal(fixture.store.view(18 as BlockId)?.generationStamp, 1005);
  await fixture.end();
});

test('directories of another cluster or datanode are refused, and so are directories in use', async () => {
  const fixture = await new ReplicaStoreFixture(1).start();
  const options = {
    files: realFileSystem,
    random: seededRandom(9),
    locations: [{ directory: join(fixture.root, 'data0'), storageType: 'DISK' as const }],
    reservation: () => ({ bytes: 0, percent: 0 }),
    permissions: 0o700,
    toleratedFailures: 0,
  };
  await assert.rejects(StorageDirectories.open(options), /Cannot lock storage/);
  await fixture.store.close();
  const directories = await StorageDirectories.open(options);
  await assert.rejects(
    directories.attach({ ...TEST_NAMESPACE, clusterId: 'CID-2' }, () => true),
    /Incompatible clusterIDs/,
  );
  await assert.rejects(
    directories.attach({ ...TEST_NAMESPACE, namespaceId: 8 }, () => true),
    /Incompatible namespaceIDs/,
  );
  await directories.release();
  await fixture.start();
  await fixture.end();
});

test('as many directories may be unusable as are tolerated, but at least one must work', async () => {
  const root = fs.mkdtempSync(join(tmpdir(), 'rfs-directories-'));
  fs.writeFileSync(join(root, 'file'), '');
  const at = (name: string) => ({ directory: join(root, name), storageType: 'DISK' as const });
  const open = (toleratedFailures: number, ...names: string[]) =>
    StorageDirectories.open({
      files: realFileSystem,
      random: seededRandom(9),
      locations: names.map(at),
      reservation: () => ({ bytes: 0, percent: 0 }),
      permissions: 0o700,
      toleratedFailures,
    });
  await assert.rejects(open(0, 'good', 'file/bad'), /Too many failed volumes/);
  await assert.rejects(open(1, 'file/bad'), /Too many failed volumes/);
  fs.chmodSync(join(root, 'good'), 0o755);
  const directories = await open(1, 'good', 'file/bad');
  assert.equal(
    fs.statSync(join(root, 'good')).mode & 0o777,
    0o700,
    'others cannot read it, although it existed before',
  );
  assert.deepEqual(
    directories.failed.map(({ location }) => location.directory),
    [join(root, 'file/bad')],
  );
  await directories.release();
  fs.rmSync(root, { recursive: true });
});

test('when a disk fails, its replicas are lost', async () => {
  const fixture = await new ReplicaStoreFixture(2).start();
  for (const id of [1, 2, 3, 4]) await storeTestReplica(fixture.store, makeTestBlock(id), seededBytes(100));
  const [volume] = fixture.store.volumes;
  fixture.store.diskError(volume!, Object.assign(new Error('read-only'), { code: 'EROFS' }));
  assert.equal(fixture.events.at(-1), 'failed 0');
  const left = [1, 2, 3, 4].filter((id) => fixture.store.view(id as BlockId) !== null);
  assert.equal(left.length, 2);
  for (const id of [5, 6]) {
    await storeTestReplica(fixture.store, makeTestBlock(id), seededBytes(100));
    assert.equal(fixture.store.view(id as BlockId)?.volume.index, 1);
  }
  await fixture.end();
});

test('an unknown file does not prevent a new replica', async () => {
  const fixture = await new ReplicaStoreFixture(1).start();
  const [volume] = fixture.store.volumes;
  fs.writeFileSync(join(volume!.directories.rbw, 'blk_30'), seededBytes(5000, 3));
  fs.writeFileSync(join(volume!.directories.rbw, 'blk_30_1001.meta'), seededBytes(5000, 4));
  await storeTestReplica(fixture.store, makeTestBlock(30), seededBytes(900));
  assert.deepEqual(await readTestReplicaContent(fixture.store, 30), seededBytes(900));
  await fixture.end();
});

test('a deleted directory below finalized is created again, with its catalog', async () => {
  const fixture = await new ReplicaStoreFixture(1).start();
  const { store } = fixture;
  const { directories, catalog } = store.volumes[0]!;
  await storeTestReplica(store, makeTestBlock(1), seededBytes(700));
  fs.rmSync(`${directories.finalized}/subdir0`, { recursive: true });
  await Promise.all([2, 3].map((id) => storeTestReplica(store, makeTestBlock(id), seededBytes(700))));
  assert.deepEqual(await readTestReplicaContent(store, 2), seededBytes(700));
  assert.equal((await catalog.load(0)).length, 2);
  await fixture.end();
});
