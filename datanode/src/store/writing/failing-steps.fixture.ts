import assert from 'node:assert/strict';
import fs from 'node:fs';
import type { BlockId } from '@rfs/base/ids';
import { checksumsOf, findBadChunk } from '../content/chunk-checksums.js';
import { readFileRange } from '../content/integrity.js';
import { FailingFileSystem, type InjectedDiskFault } from '../disk/failing-file-system.fixture.js';
import { META_HEADER_BYTES } from '../disk/meta-header.js';
import type { ReplicaStore } from '../replica-store.js';
import {
  asGenerationStamp,
  createTestReplica,
  makeTestBlock,
  openTestReplicaForRead,
  ReplicaStoreFixture,
  readTestReplicaContent,
  seededBytes,
  storeTestReplica,
  TEST_CHECKSUM_FORMAT,
  TEST_REPLICA_OPTIONS,
  TestReplicaWriter,
} from '../store.fixture.js';
import { moveToVolume } from '../volumes/move-to-volume.js';
import { openReplicaForAppend, recoverAppend, recoverClose, recoverRbw } from './append-and-pipeline-recovery.js';
import { initReplicaRecovery, updateReplicaUnderRecovery } from './block-recovery.js';
import { createTemporary } from './create-replica.js';
import { createRepairReplica } from './repair-replica.js';

export const TEST_BLOCK_ID = 5 as BlockId;
const DATA = seededBytes(3000);

/** An operation on a replica whose first `ackedBytes` were acknowledged. Its content is always a part of DATA. */
interface Change {
  readonly ackedBytes: number;
  readonly volumes?: number;
  /** Prepares the replica for the operation. */
  readonly before: (store: ReplicaStore) => Promise<TestReplicaWriter | undefined>;
  readonly change: (store: ReplicaStore, writer: TestReplicaWriter | undefined) => Promise<unknown>;
}

const finalized = (lengthBytes: number) => async (store: ReplicaStore) => {
  await storeTestReplica(store, makeTestBlock(TEST_BLOCK_ID), DATA.subarray(0, lengthBytes));
  return undefined;
};

const written = (lengthBytes: number, ackedBytes: number) => async (store: ReplicaStore) => {
  const writer = await createTestReplica(store, makeTestBlock(TEST_BLOCK_ID));
  await write(writer, 0, lengthBytes);
  writer.replica.progress.reset(lengthBytes, ackedBytes);
  return writer;
};

async function write(writer: TestReplicaWriter, from: number, to: number): Promise<void> {
  const failed = new Promise((_, reject) => {
    writer.failed = reject;
  });
  await Promise.race([
    failed,
    writer.write(DATA.subarray(from, to), checksumsOf(TEST_CHECKSUM_FORMAT, DATA.subarray(from - (from % 512), to))),
  ]);
}

/** Receives a copy of the first `lengthBytes` bytes that is newer than the replica here. */
async function copy(store: ReplicaStore, lengthBytes: number): Promise<TestReplicaWriter> {
  const writer = new TestReplicaWriter();
  await createTemporary(store, makeTestBlock(TEST_BLOCK_ID, 1002), TEST_REPLICA_OPTIONS, writer);
  await write(writer, 0, lengthBytes);
  return writer;
}

async function recover(
  store: ReplicaStore,
  recoveryId: number,
  lengthBytes: number,
  newId = TEST_BLOCK_ID,
): Promise<void> {
  const info = await initReplicaRecovery(store, makeTestBlock(TEST_BLOCK_ID), recoveryId);
  await updateReplicaUnderRecovery(
    store,
    { ...makeTestBlock(TEST_BLOCK_ID), ...info },
    asGenerationStamp(recoveryId),
    newId,
    lengthBytes,
  );
}

/** Starts an append on a disk that becomes full between the two renames. */
export async function createHalfMovedReplica(store: ReplicaStore): Promise<undefined> {
  await finalized(1300)(store);
  const { rename } = store.files;
  const full = new FailingFileSystem();
  full.failAt(1, true, 'ENOSPC');
  store.files.rename = full.files.rename;
  await assert.rejects(
    openReplicaForAppend(store, makeTestBlock(TEST_BLOCK_ID), asGenerationStamp(1002), 1300, new TestReplicaWriter()),
    /could not be undone: ENOSPC/,
  );
  store.files.rename = rename;
  return undefined;
}

/** The operations that change a replica, by name. */
export const REPLICA_CHANGE_SCENARIOS: Readonly<Record<string, Change>> = {
  finalizing: {
    ackedBytes: 1300,
    before: written(1300, 1300),
    change: (_, writer) => writer!.finish(),
  },
  'an append': {
    ackedBytes: 1300,
    before: finalized(1300),
    change: async (store) => {
      const writer = new TestReplicaWriter();
      await openReplicaForAppend(store, makeTestBlock(TEST_BLOCK_ID), asGenerationStamp(1002), 1300, writer);
      await write(writer, 1300, 3000);
      await writer.finish();
    },
  },
  'an append to a half-moved replica': {
    ackedBytes: 1300,
    before: createHalfMovedReplica,
    change: (store) =>
      recoverAppend(store, makeTestBlock(TEST_BLOCK_ID), asGenerationStamp(1003), 1300, new TestReplicaWriter()),
  },
  'an append that is set up again': {
    ackedBytes: 1300,
    before: finalized(1300),
    change: (store) =>
      recoverAppend(store, makeTestBlock(TEST_BLOCK_ID), asGenerationStamp(1002), 1300, new TestReplicaWriter()),
  },
  'the recovery of a pipeline': {
    ackedBytes: 1300,
    before: written(3000, 1300),
    change: (store) =>
      recoverRbw(store, makeTestBlock(TEST_BLOCK_ID), asGenerationStamp(1002), 1300, 3000, new TestReplicaWriter()),
  },
  'the recovery of a close': {
    ackedBytes: 1300,
    before: written(1300, 1300),
    change: (store) => recoverClose(store, makeTestBlock(TEST_BLOCK_ID), asGenerationStamp(1002), 1300),
  },
  'the recovery of a block': {
    ackedBytes: 1300,
    before: written(3000, 1300),
    change: (store) => recover(store, 1002, 1300),
  },
  'the recovery of a close that has finalized the replica': {
    ackedBytes: 1300,
    before: finalized(1300),
    change: (store) => recoverClose(store, makeTestBlock(TEST_BLOCK_ID), asGenerationStamp(1002), 1300),
  },
  'a truncate': { ackedBytes: 1300, before: finalized(3000), change: (store) => recover(store, 1002, 1300) },
  'a truncate without space for a copy': {
    ackedBytes: 1300,
    before: (store) => {
      const { open } = store.files;
      const full = Object.assign(new Error('full'), { code: 'ENOSPC' });
      store.files.open = (path, mode) => (path.includes('/truncated_') ? Promise.reject(full) : open(path, mode));
      return finalized(3000)(store);
    },
    change: (store) => recover(store, 1002, 1300),
  },
  'a truncate of a block in a snapshot': {
    ackedBytes: 3000,
    before: finalized(3000),
    change: (store) => recover(store, 1002, 1300, 6 as BlockId),
  },
  'a repair': {
    ackedBytes: 1300,
    before: finalized(1300),
    change: async (store) => {
      const writer = new TestReplicaWriter();
      await createRepairReplica(store, makeTestBlock(TEST_BLOCK_ID), TEST_CHECKSUM_FORMAT, writer);
      await write(writer, 0, 1300);
      await writer.finish('repaired');
    },
  },
  'a move to another volume': {
    ackedBytes: 1300,
    volumes: 2,
    before: finalized(1300),
    change: (store) => {
      const { storageType, storageId } = store.volumes[1]!;
      const move = { storageType, storageId, deleteHint: '', pace: {}, unreadable: () => undefined };
      return moveToVolume(store, makeTestBlock(TEST_BLOCK_ID, 1001, 1300), move);
    },
  },
  'a copy that replaces a finalized replica': {
    ackedBytes: 700,
    before: finalized(700),
    change: async (store) => (await copy(store, 1300)).finish(),
  },
  'a copy that replaces an unfinished replica': {
    ackedBytes: 700,
    before: written(900, 700),
    change: async (store) => {
      const writer = await copy(store, 1300);
      await writer.finish('joined');
    },
  },
};

/** Reads and verifies the chunks with the acknowledged bytes, as the sender of a block does. */
async function assertReadable(store: ReplicaStore, ackedBytes: number): Promise<void> {
  const replica = await openTestReplicaForRead(store, makeTestBlock(TEST_BLOCK_ID), 0, true);
  const endBytes = Math.min(replica.steadyBytes, Math.ceil(ackedBytes / 512) * 512);
  const wholeChunks = Math.floor(endBytes / 512);
  const whole = await readFileRange(replica.data, wholeChunks * 512, 0);
  assert.equal(
    findBadChunk(TEST_CHECKSUM_FORMAT, whole, await readFileRange(replica.meta!, wholeChunks * 4, META_HEADER_BYTES)),
    -1,
  );
  const last = endBytes > whole.length ? await replica.lastChunk(endBytes) : null;
  await replica.close();
  assert.deepEqual(
    Buffer.concat(last ? [whole, last.bytes] : [whole]),
    DATA.subarray(0, Math.max(ackedBytes, endBytes)),
  );
}

/** Asserts that a block recovery finalizes the replica with the acknowledged bytes. */
export async function assertRecoverable(store: ReplicaStore, ackedBytes: number): Promise<void> {
  await recover(store, 2000, ackedBytes);
  assert.deepEqual(await readTestReplicaContent(store, TEST_BLOCK_ID), DATA.subarray(0, ackedBytes));
  assert.equal(store.view(TEST_BLOCK_ID)?.state, 'FINALIZED');
}

/** Starts a second datanode on a copy of the files, as after a kill. */
async function assertSurvivesRestart(
  { root, store }: ReplicaStoreFixture,
  ackedBytes: number,
  isFull: boolean,
): Promise<void> {
  const disk = new FailingFileSystem();
  const restarted = new ReplicaStoreFixture(store.volumes.length, disk.files);
  fs.cpSync(root, restarted.root, { recursive: true });
  if (isFull) disk.failAt(0, true, 'ENOSPC');
  await restarted.start();
  await assertReadable(restarted.store, ackedBytes);
  const kept = await readTestReplicaContent(restarted.store, TEST_BLOCK_ID);
  assert.deepEqual(kept, DATA.subarray(0, kept.length));
  disk.mend();
  await assertRecoverable(restarted.store, ackedBytes);
  await restarted.end();
}

/** Lets the disk operation with the number `step` fail. Returns false if the change has fewer operations. */
async function failStep(
  { ackedBytes, volumes = 1, before, change }: Change,
  step: number,
  fault: InjectedDiskFault,
  forGood: boolean,
): Promise<boolean> {
  const disk = new FailingFileSystem();
  const fixture = await new ReplicaStoreFixture(volumes, disk.files).start();
  const { store } = fixture;
  // Digests are computed in the background, which would make the order of the operations random.
  await fixture.digestQueue.stop();
  const writer = await before(store);
  disk.failAt(step, forGood, fault);
  await change(store, writer).catch((error) => assert.match(error.message, /injected/));
  const hasFailed = disk.mend();
  await store.checks.idle();
  await assertReadable(store, ackedBytes);
  // After a single failure, the files also have exactly the length in memory, unless a write was cut short.
  if (!forGood && store.view(TEST_BLOCK_ID)?.lengthBytes === store.view(TEST_BLOCK_ID)?.onDiskBytes)
    await readTestReplicaContent(store, TEST_BLOCK_ID);
  await assertSurvivesRestart(fixture, ackedBytes, forGood && fault === 'ENOSPC');
  await assertRecoverable(store, ackedBytes);
  await fixture.end();
  return hasFailed;
}

/**
 * Repeats the change, and lets each of its disk operations fail in turn. Asserts that the acknowledged bytes can be read and
 * recovered, both with and without a restart.
 */
export async function failEachDiskOperation(change: Change, fault: InjectedDiskFault, forGood: boolean): Promise<void> {
  for (let step = 0, hasFailed = true; hasFailed; step++) {
    hasFailed = await failStep(change, step, fault, forGood).catch((cause) => {
      throw new Error(`after step ${step}: ${cause.message}`, { cause });
    });
  }
}
