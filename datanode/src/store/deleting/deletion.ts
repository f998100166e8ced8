import { assert } from '@rfs/base/assert';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import type { ReplicaPaths } from '../disk/layout.js';
import { isOutOfSpace } from '../disk/resource-exhaustion.js';
import type { LockedBlock, ReplicaStore } from '../replica-store.js';
import type { ReplicaView } from '../replica-view.js';
import { halfMovedReplicaPaths, replicaPaths, UnfinalizedReplica } from '../unfinalized-replica.js';
import type { Volume } from '../volumes/volume.js';
import type { ReplicaNameFields } from './trash.js';

/** A replica in `finalized` or `rbw` of a volume, whether the store has it in memory or not. */
export interface StoredReplica extends ReplicaNameFields {
  readonly volume: Volume;
  readonly isHalfMoved?: boolean;
}

/** Describes where the files of a replica are. Pass the `UnfinalizedReplica` if there is one. */
export function toStoredReplica(replica: ReplicaView | UnfinalizedReplica): StoredReplica {
  const { blockId, generationStamp, volume } = replica;
  const open = replica instanceof UnfinalizedReplica ? replica : undefined;
  const isFinalized = (open?.contentState ?? replica.state) === 'FINALIZED';
  return { blockId, generationStamp, volume, isFinalized, isHalfMoved: open?.isHalfMoved === true };
}

/** Returns the paths of a stored replica's files. */
export function storedReplicaPaths({
  volume,
  blockId,
  generationStamp,
  isFinalized,
  isHalfMoved,
}: StoredReplica): ReplicaPaths {
  if (isHalfMoved) return halfMovedReplicaPaths(volume, blockId, generationStamp);
  return replicaPaths(isFinalized ? volume.finalizedPath(blockId) : volume.directories.rbw, blockId, generationStamp);
}

/**
 * Deletes a replica on a namenode's command, and reports the deletion. Returns false when no replica has this
 * generation stamp (FsDatasetImpl.invalidate).
 * @param toTrash true when the namenode does not know the block
 */
export async function invalidateReplica(
  store: ReplicaStore,
  blockId: BlockId,
  generationStamp: GenerationStamp,
  toTrash = false,
): Promise<boolean> {
  if (store.view(blockId)?.generationStamp !== generationStamp) return false;
  return store.withoutWriter(
    blockId,
    async (locked) => {
      const view = store.view(blockId);
      if (view?.generationStamp !== generationStamp) return false;
      await deleteReplica(locked, view, toTrash);
      return true;
    },
    { deletes: toTrash ? undefined : generationStamp },
  );
}

/** Deletes a replica, and reports the deletion. */
export async function deleteReplica(locked: LockedBlock, view: ReplicaView, toTrash: boolean): Promise<void> {
  const { store } = locked;
  const { blockId, generationStamp, volume } = view;
  const replica = toStoredReplica(store.openReplica(blockId) ?? view);
  locked.forget(view);
  try {
    await (toTrash || volume.keepsDeleted
      ? moveToTrash(locked, replica)
      : store.removeFiles(storedReplicaPaths(replica), store.backgroundFiles));
  } catch (error) {
    store.diskError(volume, error as Error);
  }
  store.events.deleted(blockId, generationStamp, volume);
}

/**
 * Moves a duplicate replica to the trash instead of deleting it, because the kept replica has not been verified. Does
 * nothing unless the kept replica exists and is a different file. The store must not have `duplicate` in memory.
 */
export async function trashDuplicateReplica(
  locked: LockedBlock,
  duplicate: StoredReplica,
  kept: StoredReplica,
): Promise<void> {
  const { store } = locked;
  assert(duplicate.blockId === kept.blockId, `block ${duplicate.blockId} is no duplicate of ${kept.blockId}`);
  assert(
    duplicate.volume === kept.volume || duplicate.volume.storageId !== kept.volume.storageId,
    `two volumes have the storage id ${kept.volume.storageId}`,
  );
  const { data } = storedReplicaPaths(duplicate);
  try {
    const keptId = await store.files.fileId(storedReplicaPaths(kept).data);
    if (keptId === null || kept.volume.failure !== null || keptId === (await store.files.fileId(data))) return;
    await moveToTrash(locked, duplicate);
  } catch (error) {
    store.events.fileSkipped(data, error as Error);
    store.diskError(duplicate.volume, error as Error);
  }
}

/** Moves the files of a replica that is not in memory to the trash. If the disk is too full even for that, removes them. */
export async function moveToTrash({ store }: LockedBlock, replica: StoredReplica): Promise<void> {
  const paths = storedReplicaPaths(replica);
  try {
    await replica.volume.trash.put(replica, paths, store.clock.monotonicMs());
  } catch (error) {
    if (!isOutOfSpace(error)) throw error;
    await store.removeFiles(paths);
  }
}
