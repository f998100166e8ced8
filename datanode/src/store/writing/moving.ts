import type { BlockFile, FileSystem } from '../disk/files.js';
import type { ReplicaPaths } from '../disk/layout.js';
import { closing, inOrder } from '../disk/steps.js';
import { type OpenReplica, replicaPaths } from '../open-replica.js';
import { refusal } from '../refusal.js';
import type { ReplicaStore } from '../replica-store.js';
import type { Volume } from '../volumes/volume.js';
import { alreadyExists } from './replica-user.js';
import { syncReplica } from './syncing.js';

/**
 * Moves a replica into `finalized` or `rbw`. The meta file is moved first. After a crash in between, the startup scan
 * finds the data file without a meta file and completes the move. If one rename fails, the other is undone.
 * @param unclosed open files of the replica, which are closed first
 */
export async function moveIn(
  files: FileSystem,
  from: ReplicaPaths,
  to: ReplicaPaths,
  unclosed: readonly BlockFile[] = [],
): Promise<void> {
  await inOrder(files, [
    ...closing(unclosed),
    { kind: 'rename', from: from.meta, to: to.meta },
    { kind: 'rename', from: from.data, to: to.data },
  ]);
}

/**
 * Moves a finalized replica to `rbw`. The data file is moved first, so that a crash leaves the state that
 * {@link moveIn} describes.
 */
export async function moveOut(files: FileSystem, from: ReplicaPaths, to: ReplicaPaths): Promise<void> {
  await inOrder(files, [
    { kind: 'rename', from: from.data, to: to.data },
    { kind: 'rename', from: from.meta, to: to.meta },
  ]);
}

/**
 * Makes a complete copy durable at its final location, and then removes the existing replica of the block, which must
 * be older. The namenode may delete the source of the copy as soon as the copy is reported. If a crash happens before
 * the copy's data is renamed, the old replica is unchanged, but there are also checksums that do not match it. Call it
 * only while no other operation on the block runs.
 * @param state the new state of the copy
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

/** Throws if the volume has failed. A replica on a failed volume must not cause another replica to be deleted. */
export function checkWorks({ directory, failure }: Volume): void {
  if (failure !== null) throw refusal('IOException', `The volume ${directory} has failed: ${failure.message}`);
}
