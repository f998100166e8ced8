import type { LockedBlock, ReplicaStore } from '../replica-store.js';
import type { ReplicaView } from '../replica-view.js';
import { inspectDataFile } from './data-file.js';

/**
 * Gives a finalized replica another data file with the same content, by one rename. Readers that have the old one open
 * finish with it. Throws ReplicaNotFoundException when the replica is no longer the one of `view`.
 * @param staged a file on the replica's volume that was synced, read back and verified
 */
export function replaceDataFile(store: ReplicaStore, view: ReplicaView, staged: string): Promise<void> {
  const { files } = store;
  const { volume, blockId, generationStamp } = view;
  const { data } = store.pathsAt(volume, blockId, generationStamp);
  return store.serialized(blockId, async (locked) => {
    store.checkUnchanged(view);
    if (await files.isSticky(data)) await files.setSticky(staged);
    await files.rename(staged, data);
    store.revokeFiles(blockId);
    await updateSpaceSavings(locked, view);
    await volume.syncFinalized(blockId);
  });
}

/** Updates the space savings for a finalized replica. */
export async function updateSpaceSavings({ store }: LockedBlock, view: ReplicaView): Promise<void> {
  const { volume, blockId, generationStamp, lengthBytes } = view;
  const file = await inspectDataFile(store.files, store.pathsAt(volume, blockId, generationStamp), lengthBytes);
  if (file !== null) volume.savings.set(blockId, file);
}
