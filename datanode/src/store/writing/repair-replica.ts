import { refusalError } from '@rfs/protocol/exceptions';
import { type Block, formatBlock } from '../block.js';
import type { ChecksumFormat } from '../disk/meta-header.js';
import type { LockedBlock, ReplicaStore } from '../replica-store.js';
import type { ReplicaView } from '../replica-view.js';
import type { UnfinalizedReplica } from '../unfinalized-replica.js';
import { createReplicaWithFiles } from './create-replica.js';
import { reportFinalizedReplica } from './finalize.js';
import { syncReplica } from './fsync.js';
import { requireHealthyVolume } from './move-replica-files.js';
import { type ReplicaWriteClient, replicaAlreadyExistsError, type WritableReplica } from './open-for-write.js';

/**
 * Creates the copy that will replace a damaged replica with the same generation stamp. The copy is on the same volume,
 * because with two such replicas on different volumes, a restart after a crash could keep the damaged one.
 */
export function createRepairReplica(
  store: ReplicaStore,
  block: Block,
  format: ChecksumFormat,
  owner: ReplicaWriteClient,
): Promise<WritableReplica> {
  return store.serialized(block.blockId, async (locked) => {
    const { storageType, storageId } = damagedReplica(store, block).volume;
    if (store.copyOf(block.blockId) !== undefined) throw replicaAlreadyExistsError(block, 'TEMPORARY');
    return createReplicaWithFiles(locked, block, 'TEMPORARY', { storageType, storageId, format }, owner);
  });
}

/**
 * Renames the files of a complete copy over those of the damaged replica. A crash between the two renames leaves the
 * right data with the old checksums, so every chunk that was readable stays readable.
 */
export async function finalizeRepairReplica(
  locked: LockedBlock,
  copy: UnfinalizedReplica,
  digest: Uint8Array,
): Promise<void> {
  const { store } = locked;
  const { files } = store;
  const { blockId, generationStamp, volume } = copy;
  const block = { poolId: store.poolId, blockId, generationStamp, lengthBytes: copy.onDiskBytes };
  const old = damagedReplica(store, block);
  if (old.volume !== volume) {
    throw refusalError('IOException', `${old.volume.directory} has no room for a repair of ${formatBlock(block)}`);
  }
  const from = await copy.paths();
  const to = store.pathsAt(volume, blockId, generationStamp);
  if (await files.isSticky(to.data)) await files.setSticky(from.data);
  await syncReplica(files, from);
  requireHealthyVolume(volume);
  await files.rename(from.data, to.data);
  try {
    await files.rename(from.meta, to.meta);
  } finally {
    locked.forget(old);
    locked.keepFinalized(copy);
  }
  await volume.syncFinalized(blockId);
  await reportFinalizedReplica(locked, store.requireExact(block), digest, '');
}

function damagedReplica(store: ReplicaStore, block: Block): ReplicaView {
  const view = store.requireExact(block);
  if (view.state !== 'FINALIZED') throw replicaAlreadyExistsError(block, view.state);
  return view;
}
