import type { FileSystem } from '../disk/files.js';
import type { ReplicaPaths } from '../disk/layout.js';
import { type OpenReplica, replicaPaths } from '../open-replica.js';
import { refusal } from '../refusal.js';
import type { ReplicaStore } from '../replica-store.js';
import type { Volume } from '../volumes/volume.js';
import { alreadyExists } from './replica-user.js';
import { syncReplica } from './syncing.js';

/**
 * Moves a replica into `finalized` or `rbw`. The checksums are moved first. If a crash happens in between, the data is
 * left without checksums next to it, and a scan moves it to them. If the disk refuses one of the renames, the other one
 * is undone.
 */
export async function moveIn(files: FileSystem, from: ReplicaPaths, to: ReplicaPaths): Promise<void> {
  await inOrder(files, from.meta, to.meta, from.data, to.data);
}

/** Moves a finalized replica to `rbw`. The data is moved first, for the same reason. */
export async function moveOut(files: FileSystem, from: ReplicaPaths, to: ReplicaPaths): Promise<void> {
  await inOrder(files, from.data, to.data, from.meta, to.meta);
}

async function inOrder(
  files: FileSystem,
  first: string,
  firstTo: string,
  second: string,
  secondTo: string,
): Promise<void> {
  await files.rename(first, firstTo);
  try {
    await files.rename(second, secondTo);
  } catch (error) {
    await files.rename(firstTo, first);
    throw error;
  }
}

/**
 * Makes a complete copy durable in its place, and then removes the existing replica of the block, which must be older. The
 * namenode may delete the source of the copy as soon as the copy is reported. If a crash happens before the copy's data is
 * renamed, the old replica is unchanged, but there are also checksums that do not match it. Call it only while no other
 * operation on the block runs.
 * @param state what the copy becomes
 */
export async function installCopy(store: ReplicaStore, copy: OpenReplica, state: 'FINALIZED' | 'RBW'): Promise<void> {
  const { files } = store;
  const { blockId, generationStamp, volume } = copy;
  const old = store.view(blockId);
  const isWritten = (store.openReplica(blockId)?.owner ?? null) !== null;
  if (old !== null && (isWritten || old.generationStamp >= generationStamp)) {
    throw alreadyExists({ ...copy, poolId: store.poolId, lengthBytes: copy.onDiskBytes }, old.state);
  }
  const directory = state === 'RBW' ? volume.directories.rbw : await volume.finalizedDirectory(blockId);
  const [from, to] = [await copy.paths(), replicaPaths(directory, blockId, generationStamp)];
  const oldPaths = old && (await store.pathsOf(old));
  await syncReplica(files, from);
  checkWorks(volume);
  await moveIn(files, from, to);
  if (old !== null) store.forget(old);
  if (state === 'FINALIZED') store.settle(copy);
  else {
    copy.convertToRbw();
    store.keepOpen(copy);
  }
  await (state === 'RBW' ? volume.syncRbw() : volume.syncFinalized(blockId));
  if (old === null || oldPaths === null) return;
  if (old.volume !== volume) store.events.deleted(blockId, old.generationStamp, old.volume);
  try {
    if (oldPaths.data !== to.data) await files.remove(oldPaths.data);
    await files.remove(oldPaths.meta);
  } catch (error) {
    // The copy is complete anyway, and the next scan removes the old files.
    store.diskError(old.volume, error as Error);
  }
}

/** Throws when the volume has failed. A replica there is no reason to delete another one. */
export function checkWorks({ directory, failure }: Volume): void {
  if (failure !== null) throw refusal('IOException', `The volume ${directory} has failed: ${failure.message}`);
}
