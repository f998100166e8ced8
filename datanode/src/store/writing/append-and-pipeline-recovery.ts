import { FailureError } from '@rfs/base/failure';
import { type GenerationStamp, idToText } from '@rfs/base/ids';
import { type Block, blockText } from '../block.js';
import { truncateToVerified } from '../content/integrity.js';
import { type ReadyTail, truncateReplica } from '../content/tail.js';
import { subdirOf } from '../disk/layout.js';
import { OpenReplica } from '../open-replica.js';
import { refusal } from '../refusal.js';
import { closeFiles } from '../replica-files.js';
import type { ReplicaStore, ReplicaView } from '../replica-store.js';
import { announce, finalizeRecovered } from './finalize.js';
import { breakHardLinks, unshareData } from './hard-links.js';
import { completeMoveToRbw, moveToRbw } from './moving.js';
import { existing, handOver, type OpenForWrite, openWritable, type ReplicaWriteClient } from './replica-user.js';
import { syncReplica } from './syncing.js';

/**
 * Opens a finalized replica for appending. It must have exactly the block's generation stamp and length
 * (FsDatasetImpl.append).
 */
export function append(
  store: ReplicaStore,
  block: Block,
  newStamp: GenerationStamp,
  expectedBytes: number,
  user: ReplicaWriteClient,
): Promise<OpenForWrite> {
  return store.serialized(block.blockId, async () => {
    if (newStamp < block.generationStamp) {
      throw refusal(
        'IOException',
        `The new generation stamp ${newStamp} should be greater than the replica ${blockText(block)}'s generation stamp`,
      );
    }
    const view = store.exact(block);
    if (view.state !== 'FINALIZED') {
      throw refusal('ReplicaNotFoundException', `Cannot append to an unfinalized replica ${blockText(block)}`);
    }
    checkLength(view, expectedBytes);
    return reopen(store, view, newStamp, block.lengthBytes, user);
  });
}

/** Continues an append whose pipeline failed during its set-up (FsDatasetImpl.recoverAppend). */
export function recoverAppend(
  store: ReplicaStore,
  block: Block,
  newStamp: GenerationStamp,
  expectedBytes: number,
  user: ReplicaWriteClient,
): Promise<OpenForWrite> {
  return store.withoutWriter(block.blockId, async () => {
    const view = recoverCheck(store, block, newStamp, expectedBytes);
    const open = store.openReplica(block.blockId);
    if (open === undefined) return reopen(store, view, newStamp, block.lengthBytes, user);
    const opened = await resume(store, open, newStamp, open.onDiskBytes, block.lengthBytes, user);
    store.events.receiving(open);
    return opened;
  });
}

/**
 * Continues a block whose pipeline failed while data was sent. The replica is truncated to the acknowledged data
 * (FsDatasetImpl.recoverRbw).
 */
export function recoverRbw(
  store: ReplicaStore,
  block: Block,
  newStamp: GenerationStamp,
  minBytes: number,
  maxBytes: number,
  user: ReplicaWriteClient,
): Promise<OpenForWrite> {
  return store.withoutWriter(block.blockId, async () => {
    const view = existing(store, block);
    const replica = store.openReplica(block.blockId);
    if (replica === undefined || replica.state !== 'RBW') {
      throw refusal('ReplicaNotFoundException', `Cannot recover a non-RBW replica ${describe(block, view)}`);
    }
    checkStampRange(block, view, newStamp);
    if (replica.ackedBytes < minBytes || replica.receivedBytes > maxBytes) {
      throw refusal(
        'ReplicaNotFoundException',
        `Unmatched length replica ${replica}: BytesAcked = ${replica.ackedBytes} BytesRcvd = ` +
          `${replica.receivedBytes} are not in the range of [${minBytes}, ${maxBytes}].`,
      );
    }
    if (replica.onDiskBytes < replica.ackedBytes) {
      throw refusal('ReplicaNotFoundException', `Found fewer bytesOnDisk than bytesAcked for replica ${replica}`);
    }
    const opened = await resume(store, replica, newStamp, replica.ackedBytes, block.lengthBytes, user);
    // A delayed report with the old stamp may arrive after the pipeline's update, and mark the replica as outdated.
    store.events.receiving(replica);
    return opened;
  });
}

/** Finalizes a replica whose pipeline failed while it was being closed (FsDatasetImpl.recoverClose). */
export function recoverClose(
  store: ReplicaStore,
  block: Block,
  newStamp: GenerationStamp,
  expectedBytes: number,
): Promise<ReplicaView> {
  return store.withoutWriter(block.blockId, async () => {
    const view = recoverCheck(store, block, newStamp, expectedBytes);
    const open = store.openReplica(block.blockId);
    if (open !== undefined) {
      await shorten(store, open, expectedBytes);
      await bumpGenerationStamp(store, open, newStamp);
      await finalizeRecovered(store, open);
    } else {
      const digest = await view.volume.catalog.find(subdirOf(view.blockId), view.blockId, view.generationStamp);
      const paths = store.pathsAt(view.volume, view.blockId, view.generationStamp);
      await syncReplica(store.files, paths);
      await store.files.rename(paths.meta, store.pathsAt(view.volume, view.blockId, newStamp).meta);
      store.restamp(view, newStamp);
      await view.volume.syncFinalized(view.blockId);
      await announce(store, { ...view, generationStamp: newStamp }, digest, '');
    }
    return existing(store, block);
  });
}

/** Gives an open replica a newer generation stamp, in memory and in the name of its meta file. */
export async function bumpGenerationStamp(
  store: ReplicaStore,
  replica: OpenReplica,
  newStamp: GenerationStamp,
): Promise<void> {
  if (replica.generationStamp === newStamp) return;
  const [from, to] = await Promise.all([replica.paths(), replica.paths(newStamp)]);
  await store.files.rename(from.meta, to.meta);
  replica.restamp(newStamp);
}

/**
 * Truncates an open replica on disk and in memory. If that fails halfway, the replica has the length that matches its
 * checksums. If that length cannot be determined, it has `lengthBytes`, and the next recovery truncates the files.
 */
export async function shorten(store: ReplicaStore, replica: OpenReplica, lengthBytes: number): Promise<ReadyTail> {
  if (replica.isHalfMoved) await completeMoveToRbw(store, replica);
  const paths = await replica.paths();
  await breakHardLinks(store.files, replica, paths);
  try {
    const tail = await truncateReplica(store.files, paths, lengthBytes);
    replica.cut(lengthBytes);
    return tail;
  } catch (error) {
    // A refusal is thrown before anything has changed.
    if (error instanceof FailureError) throw error;
    let keptBytes = lengthBytes;
    try {
      keptBytes = (await truncateToVerified(store.files, paths, 'last chunk')).lengthBytes;
    } finally {
      replica.cut(keptBytes, Math.min(replica.ackedBytes, keptBytes));
    }
    throw error;
  }
}

/**
 * Moves a finalized replica to `rbw` with a new generation stamp. The steps that can fail come first, so the replica is
 * unchanged if they do. If the move itself fails, the replica may stay open for a recovery.
 */
async function reopen(
  store: ReplicaStore,
  view: ReplicaView,
  newStamp: GenerationStamp,
  estimatedBytes: number,
  user: ReplicaWriteClient,
): Promise<OpenForWrite> {
  const { files } = store;
  const replica = new OpenReplica(view.blockId, view.generationStamp, view.volume, 'RBW');
  replica.setLength(view.lengthBytes);
  const from = store.pathsAt(view.volume, view.blockId, view.generationStamp);
  if (view.volume.savings.isCompressedOrShared(view.blockId)) await unshareData(store, replica, from.data);
  await breakHardLinks(files, replica, from);
  const tail = await truncateReplica(files, from, view.lengthBytes);
  // A recovery of the append needs the length that the namenode has recorded.
  await syncReplica(files, from);
  const writable = await openWritable(files, from, 'update', tail);
  try {
    await moveToRbw(store, replica, newStamp);
  } catch (error) {
    await closeFiles(writable);
    store.diskError(view.volume, error as Error);
    throw error;
  }
  store.events.receiving(replica);
  return handOver(replica, writable, user, estimatedBytes);
}

async function resume(
  store: ReplicaStore,
  replica: OpenReplica,
  newStamp: GenerationStamp,
  lengthBytes: number,
  estimatedBytes: number,
  user: ReplicaWriteClient,
): Promise<OpenForWrite> {
  const tail = await shorten(store, replica, lengthBytes);
  const writable = await openWritable(store.files, await replica.paths(), 'update', tail);
  try {
    await bumpGenerationStamp(store, replica, newStamp);
    await replica.volume.syncRbw();
  } catch (error) {
    await closeFiles(writable);
    throw error;
  }
  return handOver(replica, writable, user, estimatedBytes);
}

/** The checks of FsDatasetImpl.recoverCheck. */
function recoverCheck(
  store: ReplicaStore,
  block: Block,
  newStamp: GenerationStamp,
  expectedBytes: number,
): ReplicaView {
  const view = existing(store, block);
  if (view.state !== 'FINALIZED' && view.state !== 'RBW') {
    throw refusal(
      'ReplicaNotFoundException',
      `Cannot recover append/close to a replica that's not FINALIZED and not RBW ${describe(block, view)}`,
    );
  }
  checkStampRange(block, view, newStamp);
  const open = store.openReplica(block.blockId);
  if (open !== undefined && (open.receivedBytes !== open.onDiskBytes || open.receivedBytes !== open.ackedBytes)) {
    throw refusal(
      'ReplicaAlreadyExistsException',
      `RBW replica ${open}bytesRcvd(${open.receivedBytes}), bytesOnDisk(${open.onDiskBytes}), and ` +
        `bytesAcked(${open.ackedBytes}) are not the same.`,
    );
  }
  checkLength(view, expectedBytes);
  return view;
}

function checkStampRange(block: Block, view: ReplicaView, newStamp: GenerationStamp): void {
  if (view.generationStamp >= block.generationStamp && view.generationStamp <= newStamp) return;
  throw refusal(
    'ReplicaNotFoundException',
    `Cannot append to a replica with unexpected generation stamp ${view.generationStamp}. ` +
      `Expected GS range is [${block.generationStamp}, ${newStamp}].`,
  );
}

function checkLength(view: ReplicaView, expectedBytes: number): void {
  if (view.lengthBytes === expectedBytes) return;
  throw refusal(
    'IOException',
    `Corrupted replica blk_${idToText(view.blockId)}_${view.generationStamp} with a length of ${view.lengthBytes} ` +
      `expected length is ${expectedBytes}`,
  );
}

function describe(block: Block, view: ReplicaView): string {
  return `${blockText({ ...block, generationStamp: view.generationStamp })}, ${view.state}`;
}
