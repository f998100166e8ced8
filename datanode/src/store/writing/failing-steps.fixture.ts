import assert from 'node:assert/strict';
import fs from 'node:fs';
import type { BlockId } from '@rfs/base/ids';
import { checksumsOf, findBadChunk } from '../content/chunk-checksums.js';
import { readBytes } from '../content/integrity.js';
import { FailingFiles, type Fault } from '../disk/failing-files.fixture.js';
import { META_HEADER_BYTES } from '../disk/meta-header.js';
import type { ReplicaStore } from '../replica-store.js';
import {
  block,
  bytes,
  content,
  create,
  Fixture,
  FORMAT,
  openForRead,
  stamp,
  stored,
  TARGET,
  Writer,
} from '../store.fixture.js';
import { moveToVolume } from '../volumes/move-volume.js';
import { append, recoverAppend, recoverClose, recoverRbw } from './append-and-pipeline-recovery.js';
import { initReplicaRecovery, updateReplicaUnderRecovery } from './block-recovery.js';
import { convertTemporaryToRbw, createTemporary } from './creating.js';
import { createRepair, finalizeRepair } from './repairing.js';

export const ID = 5 as BlockId;
const DATA = bytes(3000);

/** An operation on a replica whose first `ackedBytes` were acknowledged. Its content is always a part of DATA. */
interface Change {
  readonly ackedBytes: number;
  readonly volumes?: number;
  /** Prepares the replica for the operation. */
  readonly before: (store: ReplicaStore) => Promise<Writer | undefined>;
  readonly change: (store: ReplicaStore, writer: Writer | undefined) => Promise<unknown>;
}

const finalized = (lengthBytes: number) => async (store: ReplicaStore) => {
  await stored(store, block(ID), DATA.subarray(0, lengthBytes));
  return undefined;
};

const written = (lengthBytes: number, ackedBytes: number) => async (store: ReplicaStore) => {
  const writer = await create(store, block(ID));
  await write(writer, 0, lengthBytes);
  writer.replica.progress.reset(lengthBytes, ackedBytes);
  return writer;
};

async function write(writer: Writer, from: number, to: number): Promise<void> {
  const failed = new Promise((_, reject) => {
    writer.failed = reject;
  });
  await Promise.race([
    failed,
    writer.write(DATA.subarray(from, to), checksumsOf(FORMAT, DATA.subarray(from - (from % 512), to))),
  ]);
}

/** Receives a copy of the first `lengthBytes` bytes that is newer than the replica here. */
async function copy(store: ReplicaStore, lengthBytes: number): Promise<Writer> {
  const writer = new Writer();
  await createTemporary(store, block(ID, 1002), TARGET, writer);
  await write(writer, 0, lengthBytes);
  return writer;
}

async function recover(store: ReplicaStore, recoveryId: number, lengthBytes: number, newId = ID): Promise<void> {
  const info = await initReplicaRecovery(store, block(ID), recoveryId);
  await updateReplicaUnderRecovery(store, { ...block(ID), ...info }, stamp(recoveryId), newId, lengthBytes);
}

/** Starts an append on a disk that becomes full between the two renames. */
export async function halfMoved(store: ReplicaStore): Promise<undefined> {
  await finalized(1300)(store);
  const { rename } = store.files;
  const full = new FailingFiles();
  full.failAt(1, true, 'ENOSPC');
  store.files.rename = full.files.rename;
  await assert.rejects(append(store, block(ID), stamp(1002), 1300, new Writer()), /could not be undone: ENOSPC/);
  store.files.rename = rename;
  return undefined;
}

/** The operations that change a replica, by name. */
export const CHANGES: Readonly<Record<string, Change>> = {
  finalizing: {
    ackedBytes: 1300,
    before: written(1300, 1300),
    change: (store, writer) => writer!.finish(store),
  },
  'an append': {
    ackedBytes: 1300,
    before: finalized(1300),
    change: async (store) => {
      const writer = new Writer();
      await append(store, block(ID), stamp(1002), 1300, writer);
      await write(writer, 1300, 3000);
      await writer.finish(store);
    },
  },
  'an append to a half-moved replica': {
    ackedBytes: 1300,
    before: halfMoved,
    change: (store) => recoverAppend(store, block(ID), stamp(1003), 1300, new Writer()),
  },
  'an append that is set up again': {
    ackedBytes: 1300,
    before: finalized(1300),
    change: (store) => recoverAppend(store, block(ID), stamp(1002), 1300, new Writer()),
  },
  'the recovery of a pipeline': {
    ackedBytes: 1300,
    before: written(3000, 1300),
    change: (store) => recoverRbw(store, block(ID), stamp(1002), 1300, 3000, new Writer()),
  },
  'the recovery of a close': {
    ackedBytes: 1300,
    before: written(1300, 1300),
    change: (store) => recoverClose(store, block(ID), stamp(1002), 1300),
  },
  'the recovery of a block': {
    ackedBytes: 1300,
    before: written(3000, 1300),
    change: (store) => recover(store, 1002, 1300),
  },
  'the recovery of a close that has finalized the replica': {
    ackedBytes: 1300,
    before: finalized(1300),
    change: (store) => recoverClose(store, block(ID), stamp(1002), 1300),
  },
  'a truncate': { ackedBytes: 1300, before: finalized(3000), change: (store) => recover(store, 1002, 1300) },
  'a truncate without space for a copy': {
    ackedBytes: 1300,
    before: (store) => {
      store.files.copy = () => Promise.reject(Object.assign(new Error('full'), { code: 'ENOSPC' }));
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
      const writer = new Writer();
      await createRepair(store, block(ID), FORMAT, writer);
      await write(writer, 0, 1300);
      await writer.stop();
      await store.serialized(ID, () => finalizeRepair(store, writer.replica, writer.writer.digest()!));
    },
  },
  'a move to another volume': {
    ackedBytes: 1300,
    volumes: 2,
    before: finalized(1300),
    change: (store) => {
      const { storageType, storageId } = store.volumes[1]!;
      const move = { storageType, storageId, deleteHint: '', pace: {}, unreadable: () => undefined };
      return moveToVolume(store, block(ID, 1001, 1300), move);
    },
  },
  'a copy that replaces a finalized replica': {
    ackedBytes: 700,
    before: finalized(700),
    change: async (store) => (await copy(store, 1300)).finish(store),
  },
  'a copy that replaces an unfinished replica': {
    ackedBytes: 700,
    before: written(900, 700),
    change: async (store) => {
      const writer = await copy(store, 1300);
      await writer.stop();
      await convertTemporaryToRbw(store, writer.replica);
    },
  },
};

/** Reads and verifies the chunks with the acknowledged bytes, as the sender of a block does. */
async function assertReadable(store: ReplicaStore, ackedBytes: number): Promise<void> {
  const replica = await openForRead(store, block(ID), 0, true);
  const endBytes = Math.min(replica.steadyBytes, Math.ceil(ackedBytes / 512) * 512);
  const wholeChunks = Math.floor(endBytes / 512);
  const whole = await readBytes(replica.data, wholeChunks * 512, 0);
  assert.equal(findBadChunk(FORMAT, whole, await readBytes(replica.meta!, wholeChunks * 4, META_HEADER_BYTES)), -1);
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
  assert.deepEqual(await content(store, ID), DATA.subarray(0, ackedBytes));
  assert.equal(store.view(ID)?.state, 'FINALIZED');
}

/** Starts a second datanode on a copy of the files, as after a kill. */
async function assertSurvivesRestart({ root, store }: Fixture, ackedBytes: number, isFull: boolean): Promise<void> {
  const disk = new FailingFiles();
  const restarted = new Fixture(store.volumes.length, disk.files);
  fs.cpSync(root, restarted.root, { recursive: true });
  if (isFull) disk.failAt(0, true, 'ENOSPC');
  await restarted.start();
  await assertReadable(restarted.store, ackedBytes);
  const kept = await content(restarted.store, ID);
  assert.deepEqual(kept, DATA.subarray(0, kept.length));
  disk.mend();
  await assertRecoverable(restarted.store, ackedBytes);
  await restarted.end();
}

/** Lets the disk operation with the number `step` fail. Returns false if the change has fewer operations. */
async function failStep(
  { ackedBytes, volumes = 1, before, change }: Change,
  step: number,
  fault: Fault,
  forGood: boolean,
): Promise<boolean> {
  const disk = new FailingFiles();
  const fixture = await new Fixture(volumes, disk.files).start();
  const { store } = fixture;
  // Digests are computed in the background, which would make the order of the operations random.
  await fixture.taker.stop();
  const writer = await before(store);
  disk.failAt(step, forGood, fault);
  await change(store, writer).catch((error) => assert.match(error.message, /injected/));
  const hasFailed = disk.mend();
  await store.checks.idle();
  await assertReadable(store, ackedBytes);
  // After a single failure, the files also have exactly the length in memory, unless a write was cut short.
  if (!forGood && store.view(ID)?.lengthBytes === store.view(ID)?.onDiskBytes) await content(store, ID);
  await assertSurvivesRestart(fixture, ackedBytes, forGood && fault === 'ENOSPC');
  await assertRecoverable(store, ackedBytes);
  await fixture.end();
  return hasFailed;
}

/**
 * Repeats the change, and lets each of its disk operations fail in turn. Asserts that the acknowledged bytes can be read and
 * recovered, both with and without a restart.
 */
export async function failEachStep(change: Change, fault: Fault, forGood: boolean): Promise<void> {
  for (let step = 0, hasFailed = true; hasFailed; step++) {
    hasFailed = await failStep(change, step, fault, forGood).catch((cause) => {
      throw new Error(`after step ${step}: ${cause.message}`, { cause });
    });
  }
}
