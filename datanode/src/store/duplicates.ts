import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import type { DataFileInfo } from './compress-dedup/data-file.js';
import { toStoredReplica, trashDuplicateReplica } from './deleting/deletion.js';
import { replicaDiskUsage } from './disk/space.js';
import type { LockedBlock } from './replica-store.js';
import type { UnfinalizedReplica } from './unfinalized-replica.js';
import type { Volume } from './volumes/volume.js';

/** A finalized replica that a scan has found. */
export interface FinalizedReplica {
  readonly blockId: BlockId;
  readonly generationStamp: GenerationStamp;
  readonly lengthBytes: number;
  readonly volume: Volume;
  readonly file: DataFileInfo | undefined;
}

/**
 * Keeps the better of a finalized replica that a scan has found and the replica in memory, on the same or another volume.
 * The result does not depend on the scan order. Duplicates arise when a volume returns after its replicas were replaced,
 * or when a crash leaves files that were about to be removed.
 */
export async function mergeFinalized(locked: LockedBlock, found: FinalizedReplica): Promise<void> {
  const { store } = locked;
  const { blockId, generationStamp, lengthBytes, volume } = found;
  const other = store.view(blockId);
  const stored = { ...found, isFinalized: true };
  if (other !== null && !isNewer(found, other)) return trashDuplicateReplica(locked, stored, toStoredReplica(other));
  const replaced = other && toStoredReplica(store.openReplica(blockId) ?? other);
  if (other !== null) locked.forget(other);
  locked.adopt(volume, generationStamp, lengthBytes, found.file);
  if (replaced !== null) await trashDuplicateReplica(locked, replaced, stored);
}

/** Like {@link mergeFinalized}, for a replica in `rbw`. The finalized replicas must be merged first. */
export async function mergeUnfinished(locked: LockedBlock, replica: UnfinalizedReplica): Promise<void> {
  const { store } = locked;
  const other = store.view(replica.blockId);
  const found = { generationStamp: replica.generationStamp, lengthBytes: replica.onDiskBytes };
  if (other === null) {
    locked.keepOpen(replica);
    return;
  }
  const isFinalized = other.state === 'FINALIZED';
  if (isFinalized ? found.generationStamp <= other.generationStamp : !isNewer(found, other)) {
    replica.volume.plainBytes -= replicaDiskUsage(found.lengthBytes);
    await trashDuplicateReplica(locked, toStoredReplica(replica), toStoredReplica(other));
    return;
  }
  // An append continues with all data that was finalized before. If the replica has less, it was damaged.
  if (isFinalized && found.lengthBytes < other.lengthBytes) return;
  const replaced = toStoredReplica(store.openReplica(other.blockId) ?? other);
  locked.forget(other);
  locked.keepOpen(replica);
  // The finalized replica stays on disk until the append is complete.
  if (!isFinalized) await trashDuplicateReplica(locked, replaced, toStoredReplica(replica));
}

type Version = Pick<FinalizedReplica, 'generationStamp' | 'lengthBytes'>;

/** Compares the generation stamps, then the lengths. */
function isNewer(one: Version, other: Version): boolean {
  return (one.generationStamp - other.generationStamp || one.lengthBytes - other.lengthBytes) > 0;
}
