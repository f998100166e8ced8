import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { type Block, blockText } from '../block.js';
import { withFile } from '../compress-dedup/data-file.js';
import { readFormat, truncateReplica } from '../content/tail.js';
import { isOutOfSpace } from '../disk/shortage.js';
import { spaceOf } from '../disk/space.js';
import { OpenReplica, type ReplicaState } from '../open-replica.js';
import { refusal } from '../refusal.js';
import type { ReplicaStore } from '../replica-store.js';
import type { Volume } from '../volumes/volume.js';
import { bumpGenerationStamp, shorten } from './append-and-pipeline-recovery.js';
import { finalizeRecovered } from './finalize.js';
import { unshareData } from './hard-links.js';

/** The state of a replica before its recovery began (ReplicaRecoveryInfo). */
export interface RecoveryInfo {
  readonly blockId: BlockId;
  readonly generationStamp: GenerationStamp;
  readonly lengthBytes: number;
  readonly originalState: Exclude<ReplicaState, 'RUR'>;
}

/**
 * Stops the writer of a replica and reserves the replica for the recovery `recoveryId`. Returns null when there is no
 * replica (FsDatasetImpl.initReplicaRecoveryImpl).
 */
export function initReplicaRecovery(
  store: ReplicaStore,
  block: Block,
  recoveryId: number,
): Promise<RecoveryInfo | null> {
  return store.withoutWriter(block.blockId, async () => {
    const view = store.viewInPool(block);
    if (view === null) return null;
    const text = `block=${blockText(block)}, replica=${blockText({ ...block, generationStamp: view.generationStamp })}`;
    if (view.visibleBytes !== undefined && view.onDiskBytes < view.visibleBytes) {
      throw refusal('IOException', `getBytesOnDisk() < getVisibleLength(), ${text}`);
    }
    if (view.generationStamp < block.generationStamp) {
      throw refusal('IOException', `replica.getGenerationStamp() < block.getGenerationStamp(), ${text}`);
    }
    if (view.generationStamp >= recoveryId) {
      throw refusal(
        'IOException',
        `THIS IS NOT SUPPOSED TO HAPPEN: replica.getGenerationStamp() >= recoveryId = ${recoveryId}, ${text}`,
      );
    }
    const open = store.openReplica(block.blockId) ?? finalizedForRecovery(store, block.blockId);
    if (open.state === 'RUR' && open.recoveryId >= recoveryId) {
      throw refusal('RecoveryInProgressException', `rur.getRecoveryID() >= recoveryId = ${recoveryId}, ${text}`);
    }
    open.beginRecovery(view.state, recoveryId);
    store.keepOpen(open);
    return {
      blockId: open.blockId,
      generationStamp: open.generationStamp,
      lengthBytes: open.onDiskBytes,
      // A replica with all acknowledged data is as good as if this datanode had never stopped.
      originalState: open.recoveredFrom === 'RWR' && open.hasAllAcked ? 'RBW' : open.recoveredFrom,
    };
  });
}

/**
 * Ends a recovery: the replica gets the stamp of the recovery and the agreed length, and is finalized
 * (FsDatasetImpl.updateReplicaUnderRecovery).
 * @param newBlockId if it differs from the block's id, the truncated content is stored under this id and the old block
 * is unchanged (copy-on-truncate, for a block in a snapshot)
 * @returns the volume with the replica
 */
export function updateReplicaUnderRecovery(
  store: ReplicaStore,
  oldBlock: Block,
  recoveryId: GenerationStamp,
  newBlockId: BlockId,
  newBytes: number,
): Promise<Volume> {
  return store.serialized(oldBlock.blockId, async () => {
    const view = store.viewInPool(oldBlock);
    const replica = store.openReplica(oldBlock.blockId);
    if (view === null) throw refusal('ReplicaNotFoundException', `Replica not found for ${blockText(oldBlock)}`);
    if (replica === undefined || replica.state !== 'RUR') {
      throw refusal('IOException', `replica.getState() != RUR, replica=${blockText(oldBlock)}, ${view.state}`);
    }
    if (replica.onDiskBytes !== oldBlock.lengthBytes) {
      throw refusal(
        'IOException',
        'THIS IS NOT SUPPOSED TO HAPPEN: replica.getBytesOnDisk() != block.getNumBytes(), ' +
          `block=${blockText(oldBlock)} with ${oldBlock.lengthBytes} bytes, replica=${replica}`,
      );
    }
    if (replica.recoveryId !== recoveryId) {
      throw refusal('IOException', `rur.getRecoveryID() != recoveryId = ${recoveryId}, rur=${replica}`);
    }
    if (replica.onDiskBytes < newBytes) {
      throw refusal('IOException', `rur.getNumBytes() < newlength = ${newBytes}, rur=${replica}`);
    }
    if (newBlockId > 0 && newBlockId !== oldBlock.blockId) {
      if (newBytes < replica.onDiskBytes) await copyShortened(store, replica, newBlockId, recoveryId, newBytes);
    } else {
      await bumpGenerationStamp(store, replica, recoveryId);
      if (replica.recoveredFrom !== 'FINALIZED') await shorten(store, replica, newBytes);
      else if (newBytes < replica.onDiskBytes) await shortenFinalized(store, replica, newBytes);
    }
    await finalizeRecovered(store, replica);
    return replica.volume;
  });
}

/**
 * Truncates a finalized replica by copying the retained prefix. A compressed or shared file must not be modified. Pages
 * of a plain file may still be queued in readers' sockets, where an in-place truncation would partly zero them.
 */
async function shortenFinalized(store: ReplicaStore, replica: OpenReplica, lengthBytes: number): Promise<void> {
  try {
    await unshareData(store, replica, (await replica.paths()).data, await chunkEnd(store, replica, lengthBytes));
  } catch (error) {
    // On a full disk, truncate a plain file in place. A concurrent reader may then get a checksum error, as in HDFS.
    if (!isOutOfSpace(error) || replica.volume.savings.isCompressedOrShared(replica.blockId)) throw error;
  }
  await shorten(store, replica, lengthBytes);
}

/** The length needed to truncate to `lengthBytes`. It includes the whole last chunk, which must be verified. */
async function chunkEnd({ files }: ReplicaStore, replica: OpenReplica, lengthBytes: number): Promise<number> {
  const { meta } = await replica.paths();
  const { bytesPerChecksum } = await withFile(files, meta, 'read', (file) => readFormat(file, meta));
  return Math.min(replica.onDiskBytes, Math.ceil(lengthBytes / bytesPerChecksum) * bytesPerChecksum);
}

/** Creates an `OpenReplica` for a finalized replica, without moving its files. */
function finalizedForRecovery(store: ReplicaStore, blockId: BlockId): OpenReplica {
  const view = store.view(blockId)!;
  const replica = new OpenReplica(blockId, view.generationStamp, view.volume, 'RBW');
  replica.setLength(view.lengthBytes);
  return replica;
}

async function copyShortened(
  store: ReplicaStore,
  source: OpenReplica,
  newBlockId: BlockId,
  stamp: GenerationStamp,
  lengthBytes: number,
): Promise<void> {
  const copy = new OpenReplica(newBlockId, stamp, source.volume, 'RBW');
  const [from, to] = await Promise.all([source.paths(), copy.paths()]);
  try {
    await store.files.copy(from.meta, to.meta);
    const keptBytes = await chunkEnd(store, source, lengthBytes);
    await store.runJob('copyContent', { from: from.data, lengthBytes: source.onDiskBytes, to: to.data, keptBytes });
    await truncateReplica(store.files, to, lengthBytes);
  } catch (error) {
    await store.removeFiles(to);
    throw error;
  }
  copy.setLength(lengthBytes);
  copy.volume.plainBytes += spaceOf(lengthBytes);
  store.keepOpen(copy);
  await store.serialized(newBlockId, () => finalizeRecovered(store, copy));
}
