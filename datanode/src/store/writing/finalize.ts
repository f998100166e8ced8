import { subdirOf } from '../disk/layout.js';
import type { OpenReplica } from '../open-replica.js';
import type { ReplicaStore, ReplicaView } from '../replica-store.js';
import { moveIn, replaceReplica } from './moving.js';

/**
 * Finalizes a replica that has no writer any more. Call it only while no other operation on the block runs.
 * @param digest the digest of the whole content; null when it must be computed later from the disk (DigestQueue)
 */
export async function finalizeReplica(
  store: ReplicaStore,
  replica: OpenReplica,
  digest: Uint8Array | null,
  deleteHint = '',
): Promise<void> {
  const { volume, blockId, generationStamp } = replica;
  const to = store.pathsAt(volume, blockId, generationStamp);
  if (replica.directory !== null) await volume.finalizedDirectory(blockId);
  if (replica.state === 'TEMPORARY') await replaceReplica(store, replica, to, () => store.settle(replica));
  else {
    if (replica.directory !== null) await moveIn(store.files, await replica.paths(), to);
    store.settle(replica);
  }
  await announce(store, store.view(blockId)!, digest, deleteHint);
}

/**
 * Stores the digest of a replica that was finalized without one, and reports it to the namenodes. Call it only while no
 * other operation on the block runs.
 */
export async function recordDigest(store: ReplicaStore, view: ReplicaView, digest: Uint8Array): Promise<void> {
  const { blockId, generationStamp, lengthBytes, volume } = view;
  await catalogue(store, view, digest);
  store.events.digestComputed({ poolId: store.poolId, blockId, generationStamp, lengthBytes }, volume, digest);
}

/** Stores the digest of a finalized replica, and reports both to the namenodes. */
export async function announce(
  store: ReplicaStore,
  view: ReplicaView,
  digest: Uint8Array | null,
  deleteHint: string,
): Promise<void> {
  const { blockId, generationStamp, lengthBytes, volume } = view;
  if (digest !== null) await catalogue(store, view, digest);
  store.events.received({ poolId: store.poolId, blockId, generationStamp, lengthBytes }, volume, digest, deleteHint);
}

/**
 * Stores the record in the catalog. The replica is complete without it. A full disk may have no room for the record;
 * then the scan computes the digest again.
 */
async function catalogue(store: ReplicaStore, view: ReplicaView, digest: Uint8Array): Promise<void> {
  const { blockId, generationStamp, lengthBytes, volume } = view;
  try {
    await volume.catalog.append(subdirOf(blockId), { blockId, generationStamp, lengthBytes, digest });
  } catch (error) {
    store.diskError(volume, error as Error);
  }
}
