import type { Block } from './block.js';
import type { LockedBlock, ReplicaStore } from './replica-store.js';
import type { ReplicaView } from './replica-view.js';

/**
 * Marks a finalized replica so that the balancer does not move it. As in HDFS, this is the sticky bit of the data file
 * (LocalReplica).
 */
export function pinReplica({ store }: LockedBlock, { volume, blockId, generationStamp }: Place): Promise<void> {
  return store.files.setSticky(store.pathsAt(volume, blockId, generationStamp).data);
}

/** True when this datanode has the finalized replica and it must not be moved. */
export async function isPinned(store: ReplicaStore, block: Block): Promise<boolean> {
  const view = store.viewInPool(block);
  if (view?.state !== 'FINALIZED') return false;
  return store.files.isSticky(store.pathsAt(view.volume, view.blockId, view.generationStamp).data);
}

/** True when the replica shares its data file. It counts as pinned then, because it would need more space elsewhere. */
export function hasSharedDataFile(store: ReplicaStore, block: Block): boolean {
  return store.viewInPool(block)?.volume.savings.isShared(block.blockId) === true;
}

type Place = Pick<ReplicaView, 'volume' | 'blockId' | 'generationStamp'>;
