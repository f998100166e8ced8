import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import type { DataFileInfo } from './compress-dedup/data-file.js';
import { toStoredReplica, trashDuplicateReplica } from './deleting/deletion.js';
import { replicaDiskUsage } from './disk/space.js';
import type { ReplicaStore, ReplicaView } from './replica-store.js';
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
 * Keeps one replica of each block for which a scan has found several, on the same or different volumes. The result does
 * not depend on the scan order. Duplicates arise when a volume returns after its replicas were replaced, or when a
 * crash leaves files that were about to be removed. Called after all volumes were scanned, with all unfinished replicas
 * and all finalized replicas except the first of each block.
 */
export async function resolveDuplicateReplicas(
  store: ReplicaStore,
  finalized: readonly FinalizedReplica[],
  unfinished: readonly UnfinalizedReplica[],
): Promise<void> {
  for (const found of finalized) {
    const { blockId, generationStamp, lengthBytes, volume } = found;
    const other = store.view(blockId);
    const stored = { ...found, isFinalized: true };
    if (other !== null && !isNewer(found, other)) {
      await trashDuplicateReplica(store, stored, toStoredReplica(other));
      continue;
    }
    const replaced = other && toStoredReplica(store.openReplica(blockId) ?? other);
    if (other !== null) store.forget(other);
    store.adopt(volume, blockId, generationStamp, lengthBytes, found.file);
    if (replaced !== null) await trashDuplicateReplica(store, replaced, stored);
  }
  for (const replica of unfinished) await settleUnfinished(store, replica, store.view(replica.blockId));
}

async function settleUnfinished(
  store: ReplicaStore,
  replica: UnfinalizedReplica,
  other: ReplicaView | null,
): Promise<void> {
  const found = { generationStamp: replica.generationStamp, lengthBytes: replica.onDiskBytes };
  if (other === null) {
    store.keepOpen(replica);
    return;
  }
  const isFinalized = other.state === 'FINALIZED';
  if (isFinalized ? found.generationStamp <= other.generationStamp : !isNewer(found, other)) {
    replica.volume.plainBytes -= replicaDiskUsage(found.lengthBytes);
    await trashDuplicateReplica(store, toStoredReplica(replica), toStoredReplica(other));
    return;
  }
  // An append continues with all data that was finalized before. If the replica has less, it was damaged.
  if (isFinalized && found.lengthBytes < other.lengthBytes) return;
  const replaced = toStoredReplica(store.openReplica(other.blockId) ?? other);
  store.forget(other);
  store.keepOpen(replica);
  // The finalized replica stays on disk until the append is complete.
  if (!isFinalized) await trashDuplicateReplica(store, replaced, toStoredReplica(replica));
}

type Version = Pick<FinalizedReplica, 'generationStamp' | 'lengthBytes'>;

/** Compares the generation stamps, then the lengths. */
function isNewer(one: Version, other: Version): boolean {
  return (one.generationStamp - other.generationStamp || one.lengthBytes - other.lengthBytes) > 0;
}
