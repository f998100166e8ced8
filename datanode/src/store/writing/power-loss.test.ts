import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import type { BlockId } from '@rfs/base/ids';
import { checksumsOf } from '../content/chunk-checksums.js';
import { type CrashImage, PowerLossSimulator, restoreCrashImage } from '../disk/power-loss.fixture.js';
import type { ReplicaStore } from '../replica-store.js';
import {
  asGenerationStamp,
  createTestReplica,
  makeTestBlock,
  ReplicaStoreFixture,
  readTestReplicaContent,
  seededBytes,
  storeTestReplica,
  TEST_CHECKSUM_FORMAT,
  TEST_REPLICA_OPTIONS,
  TestReplicaWriter,
} from '../store.fixture.js';
import { openReplicaForAppend, recoverClose, recoverRbw } from './append-and-pipeline-recovery.js';
import { initReplicaRecovery, updateReplicaUnderRecovery } from './block-recovery.js';
import { createTemporary } from './create-replica.js';
import { finalizeIfComplete } from './finalize.js';

const ID = 5 as BlockId;
const DATA = seededBytes(3000);
/** The bytes that are durable before each change. They end inside a chunk. */
const SYNCED = 700;

/** What the datanode has acknowledged or reported after a change, so that the namenode may have made it durable. */
interface Promised {
  readonly stamp: number;
  /** Set for a finalized replica. */
  readonly lengthBytes?: number;
}

interface Change extends Promised {
  readonly before: (store: ReplicaStore) => Promise<TestReplicaWriter>;
  readonly change: (store: ReplicaStore, writer: TestReplicaWriter) => Promise<unknown>;
  /** The bytes that no power loss during the change may take; SYNCED by default. */
  readonly keptBytes?: number;
}

async function write(writer: TestReplicaWriter, to: number): Promise<TestReplicaWriter> {
  const from = writer.writer.lengthBytes;
  await writer.write(
    DATA.subarray(from, to),
    checksumsOf(TEST_CHECKSUM_FORMAT, DATA.subarray(from - (from % 512), to)),
  );
  return writer;
}

async function hsynced(store: ReplicaStore): Promise<TestReplicaWriter> {
  const writer = await write(await createTestReplica(store, makeTestBlock(ID)), SYNCED);
  writer.writer.sync();
  await writer.writer.drained();
  return writer;
}

async function finalized(store: ReplicaStore): Promise<TestReplicaWriter> {
  await storeTestReplica(store, makeTestBlock(ID), DATA.subarray(0, SYNCED));
  return new TestReplicaWriter(store.files);
}

async function appending(store: ReplicaStore, writer: TestReplicaWriter, to: number): Promise<TestReplicaWriter> {
  await openReplicaForAppend(store, makeTestBlock(ID), asGenerationStamp(1002), SYNCED, writer);
  return write(writer, to);
}

async function copying(store: ReplicaStore, stamp = 1002): Promise<TestReplicaWriter> {
  const writer = new TestReplicaWriter(store.files);
  await createTemporary(store, makeTestBlock(ID, stamp), TEST_REPLICA_OPTIONS, writer);
  return write(writer, 1300);
}

async function recover(store: ReplicaStore, lengthBytes: number, recoveryId = 2000): Promise<void> {
  const info = await initReplicaRecovery(store, makeTestBlock(ID), recoveryId);
  await updateReplicaUnderRecovery(
    store,
    { ...makeTestBlock(ID), ...info },
    asGenerationStamp(recoveryId),
    ID,
    lengthBytes,
  );
}

const CHANGES: Readonly<Record<string, Change>> = {
  'more data in the synced chunk': { before: hsynced, change: (_, writer) => write(writer, 900), stamp: 1001 },
  'more chunks': { before: hsynced, change: (_, writer) => write(writer, 3000), stamp: 1001 },
  'a close after more data': {
    before: hsynced,
    change: async (_, writer) => (await write(writer, 1300)).finish(),
    stamp: 1001,
    lengthBytes: 1300,
  },
  'an append': { before: finalized, change: (store, writer) => appending(store, writer, 701), stamp: 1002 },
  'an append and its close': {
    before: finalized,
    change: async (store, writer) => (await appending(store, writer, 1300)).finish(),
    stamp: 1002,
    lengthBytes: 1300,
  },
  'a pipeline recovery': {
    before: (store) => hsynced(store).then((writer) => write(writer, 900)),
    change: (store, { replica }) => {
      replica.progress.reset(900, 800);
      return recoverRbw(
        store,
        makeTestBlock(ID),
        asGenerationStamp(1002),
        800,
        900,
        new TestReplicaWriter(store.files),
      );
    },
    stamp: 1002,
  },
  'the recovery of a close': {
    before: hsynced,
    change: (store, writer) =>
      write(writer, 1300).then(() => recoverClose(store, makeTestBlock(ID), asGenerationStamp(1002), 1300)),
    stamp: 1002,
    lengthBytes: 1300,
  },
  'a copy over an abandoned replica with the same stamp': {
    before: async (store) => {
      await (await hsynced(store)).stop();
      return copying(store, 1001);
    },
    change: (_, writer) => writer.finish(),
    stamp: 1001,
    lengthBytes: 1300,
  },
  'a lease recovery': {
    before: hsynced,
    change: (store, writer) => write(writer, 3000).then(() => recover(store, 1300)),
    stamp: 2000,
    lengthBytes: 1300,
  },
  'a truncate': {
    before: finalized,
    change: (store) => recover(store, 600),
    keptBytes: 600,
    stamp: 2000,
    lengthBytes: 600,
  },
  'a first copy': {
    before: async (store) => new TestReplicaWriter(store.files),
    change: async (store) => (await copying(store)).finish(),
    keptBytes: 0,
    stamp: 1002,
    lengthBytes: 1300,
  },
  'a copy that replaces a replica': {
    before: finalized,
    change: async (store) => (await copying(store)).finish(),
    stamp: 1002,
    lengthBytes: 1300,
  },
  'a copy that joins a pipeline': {
    before: finalized,
    change: async (store) => {
      const writer = await copying(store);
      await writer.finish('joined');
    },
    stamp: 1002,
  },
};

async function startOn(image: CrashImage, check: (store: ReplicaStore) => Promise<void>): Promise<void> {
  // Syncs take most of the time, and nothing here needs them.
  const node = new ReplicaStoreFixture(1, { ...new PowerLossSimulator().files, bootId: async () => 'a later boot' });
  restoreCrashImage(image, node.root);
  await node.start();
  await check(node.store).finally(() => node.end());
}

/** Asserts that each image has the replica as it was promised. */
async function assertPromised(images: readonly CrashImage[], promised: Promised, keptBytes: number): Promise<void> {
  assert.ok(images.length > 0);
  for (const image of images) {
    await startOn(image, async (store) => {
      const kept = await readTestReplicaContent(store, ID);
      assert.deepEqual(kept, DATA.subarray(0, promised.lengthBytes ?? Math.max(keptBytes, kept.length)));
      assert.equal(store.view(ID)?.generationStamp, promised.stamp);
      assert.equal(store.view(ID)?.state, promised.lengthBytes === undefined ? 'RWR' : 'FINALIZED');
    });
  }
}

for (const [name, { before, change, keptBytes = SYNCED, ...promised }] of Object.entries(CHANGES)) {
  test(`${name}: a power loss loses no synced byte, and nothing that the namenode may have recorded`, async () => {
    const disk = new PowerLossSimulator();
    const node = await new ReplicaStoreFixture(1, disk.files).start();
    const writer = await before(node.store);
    disk.begin(node.root);
    await change(node.store, writer);
    const [during, after] = [disk.take(), disk.end()];
    await node.end();
    for (const image of keptBytes === 0 ? [] : during) {
      await startOn(image, async (store) => {
        await recover(store, keptBytes, 3000);
        assert.deepEqual(await readTestReplicaContent(store, ID), DATA.subarray(0, keptBytes));
      });
    }
    await assertPromised(after, promised, keptBytes);
  });
}

for (const name of ['a close after more data', 'a pipeline recovery', 'a lease recovery', 'a first copy']) {
  test(`${name}: after a kill before the sync of a directory, the next start makes the names durable`, async () => {
    const { before, change, keptBytes = SYNCED, ...promised } = CHANGES[name]!;
    const disk = new PowerLossSimulator();
    const node = await new ReplicaStoreFixture(1, disk.files).start();
    const writer = await before(node.store);
    disk.begin(node.root);
    node.files.syncDirectory = async () => undefined;
    await change(node.store, writer);
    node.files.syncDirectory = disk.files.syncDirectory;
    await node.crash();
    disk.take();
    const images = disk.end();
    await node.end();
    await assertPromised(images, promised, keptBytes);
  });
}

test('a replica that a power loss has left in rbw is finalized only with the stamp and length of its block', async () => {
  const node = await new ReplicaStoreFixture(1).start();
  await (await hsynced(node.store)).stop();
  node.files.bootId = async () => 'a later boot';
  const { store } = await node.crash();
  await finalizeIfComplete(store, makeTestBlock(ID, 1002, SYNCED));
  await finalizeIfComplete(store, makeTestBlock(ID, 1001, SYNCED + 1));
  assert.equal(store.view(ID)?.state, 'RWR');
  await finalizeIfComplete(store, makeTestBlock(ID, 1001, SYNCED));
  assert.equal(store.view(ID)?.state, 'FINALIZED');
  assert.deepEqual(await readTestReplicaContent(store, ID), DATA.subarray(0, SYNCED));
  await node.end();
});

test('a checksum that is torn between two sectors keeps the synced bytes, and does not hide damage', async () => {
  // The checksum of this chunk has the bytes 511 to 514 of the meta file.
  const chunkAt = 126 * 512;
  const data = seededBytes(chunkAt + 300);
  const sumOf = (length: number) => checksumsOf(TEST_CHECKSUM_FORMAT, data.subarray(chunkAt, chunkAt + length));
  for (const { first, second, isDamaged, keptBytes } of [
    { first: 100, second: 300, isDamaged: false, keptBytes: 300 },
    { first: 300, second: 100, isDamaged: false, keptBytes: 100 },
    { first: 300, second: 100, isDamaged: true, keptBytes: 0 },
  ]) {
    const node = await new ReplicaStoreFixture(1).start();
    const writer = await createTestReplica(node.store, makeTestBlock(ID));
    await writer.write(data, checksumsOf(TEST_CHECKSUM_FORMAT, data));
    await writer.stop();
    const paths = await writer.replica.paths();
    fs.truncateSync(paths.meta, 511);
    fs.appendFileSync(paths.meta, Buffer.concat([sumOf(first).subarray(0, 1), sumOf(second).subarray(1)]));
    if (isDamaged) fs.writeFileSync(paths.data, Buffer.from(data).fill(0, chunkAt, chunkAt + 10));
    node.files.bootId = async () => 'a later boot';
    const { store } = await node.crash();
    assert.ok((await readTestReplicaContent(store, ID)).equals(data.subarray(0, chunkAt + keptBytes)));
    await node.end();
  }
});
