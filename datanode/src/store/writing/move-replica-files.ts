import type { GenerationStamp } from '@rfs/base/ids';
import { refusalError } from '@rfs/protocol/exceptions';
import { RollbackFailed, runFileOperations } from '../disk/file-operations.js';
import { BACKGROUND_IO_CLIENT, type FileOperation, type FileSystem } from '../disk/file-system.js';
import type { ReplicaPaths } from '../disk/layout.js';
import type { LockedBlock, ReplicaStore } from '../replica-store.js';
import type { ReplicaView } from '../replica-view.js';
import { replicaPaths, type UnfinalizedReplica } from '../unfinalized-replica.js';
import type { Volume } from '../volumes/volume.js';
import { syncReplica } from './fsync.js';
import { replicaAlreadyExistsError } from './open-for-write.js';

/**
 * The steps that move a replica into `finalized` or `rbw`, the meta file first. After a crash in between, the startup scan
 * finds the data file without a meta file and completes the move. If one rename fails, the other is undone.
 */
function moveInSteps(from: ReplicaPaths, to: ReplicaPaths): FileOperation[] {
  return [
    { kind: 'rename', from: from.meta, to: to.meta },
    { kind: 'rename', from: from.data, to: to.data },
  ];
}

/** Moves the files of a copy from `tmp` to their place. A failure leaves an older replica there unchanged. */
export async function moveTemporaryFiles(files: FileSystem, from: ReplicaPaths, to: ReplicaPaths): Promise<void> {
  try {
    await runFileOperations(files, moveInSteps(from, to));
  } catch (error) {
    if (error instanceof RollbackFailed) await files.remove(to.meta);
    throw error;
  }
}

/** Closes the files of a replica, and moves them from `rbw` to `finalized`. After a failure, its paths are still valid. */
export async function moveToFinalized({ store }: LockedBlock, replica: UnfinalizedReplica): Promise<void> {
  const { volume, blockId, generationStamp } = replica;
  const [from, to] = [await replica.paths(), store.pathsAt(volume, blockId, generationStamp)];
  try {
    await volume.intoFinalized(blockId, () =>
      runFileOperations(store.files, [...replica.closeSteps(), ...moveInSteps(from, to)]),
    );
  } catch (error) {
    if (error instanceof RollbackFailed) replica.isHalfMoved = true;
    throw error;
  }
}

/**
 * Moves the files of a finalized replica to `rbw`, and registers `replica` as open. The data file is moved first, so that a
 * crash leaves the state that {@link moveInSteps} describes. After a failure, the replica is either still finalized, or open.
 * @param replica has the present generation stamp
 */
export async function moveToRbw(
  locked: LockedBlock,
  replica: UnfinalizedReplica,
  newStamp: GenerationStamp,
): Promise<void> {
  const { store } = locked;
  const { volume, blockId, generationStamp } = replica;
  const from = store.pathsAt(volume, blockId, generationStamp);
  const to = replicaPaths(volume.directories.rbw, blockId, newStamp);
  const register = (isHalfMoved: boolean): void => {
    requireHealthyVolume(volume);
    replica.reopen(isHalfMoved);
    locked.keepOpen(replica);
  };
  try {
    await runFileOperations(store.files, [
      { kind: 'rename', from: from.data, to: to.data },
      { kind: 'rename', from: from.meta, to: to.meta },
    ]);
  } catch (error) {
    if (error instanceof RollbackFailed) register(true);
    throw error;
  }
  if (newStamp !== generationStamp) replica.restamp(newStamp);
  register(false);
  await syncMove(replica);
}

/** Moves the meta file of a half-moved replica to `rbw`, so that the replica can be modified. */
export async function completeMoveToRbw({ store: { files } }: LockedBlock, replica: UnfinalizedReplica): Promise<void> {
  const { volume, blockId, generationStamp } = replica;
  await files.rename((await replica.paths()).meta, replicaPaths(volume.directories.rbw, blockId, generationStamp).meta);
  replica.isHalfMoved = false;
  await syncMove(replica);
}

async function syncMove({ volume, blockId }: UnfinalizedReplica): Promise<void> {
  await Promise.all([volume.syncRbw(), volume.syncFinalized(blockId)]);
}

/**
 * Makes a complete copy durable at its final location, and then removes the existing replica of the block, which it
 * must supersede. The namenode may delete the source of the copy as soon as the copy is reported. If a crash happens before
 * the copy's data is renamed, the old replica is unchanged, but there are also checksums that do not match it.
 * @param state the new state of the copy
 * @param staged the files of the copy, if they do not have the usual names
 */
export async function installReplicaCopy(
  locked: LockedBlock,
  copy: UnfinalizedReplica,
  state: 'FINALIZED' | 'RBW',
  staged?: ReplicaPaths,
): Promise<void> {
  const { store } = locked;
  const { files } = store;
  const { blockId, generationStamp, volume } = copy;
  locked.assertCovers(copy);
  const old = store.view(blockId);
  const isWritten = (store.openReplica(blockId)?.owner ?? null) !== null;
  if (old !== null && (isWritten || !isSupersededBy(store, old, generationStamp, copy.onDiskBytes, state))) {
    throw replicaAlreadyExistsError({ ...copy, poolId: store.poolId, lengthBytes: copy.onDiskBytes }, old.state);
  }
  const directory = state === 'RBW' ? volume.directories.rbw : volume.finalizedPath(blockId);
  const [from, to] = [staged ?? (await copy.paths()), replicaPaths(directory, blockId, generationStamp)];
  const oldPaths = old && (await store.pathsOf(old));
  // These syncs are most of a small copy's cost, so they yield to clients, unless a pipeline or a recovery waits.
  await syncReplica(files, from, state === 'FINALIZED' && staged === undefined ? BACKGROUND_IO_CLIENT : undefined);
  requireHealthyVolume(volume);
  const move = () => moveTemporaryFiles(files, from, to);
  if (oldPaths?.meta === to.meta) await extendInRbw(files, volume, from, to);
  else await (state === 'RBW' ? move() : volume.intoFinalized(blockId, move));
  if (old !== null) locked.forget(old);
  if (state === 'FINALIZED') locked.keepFinalized(copy);
  else {
    copy.convertToRbw();
    locked.keepOpen(copy);
  }
  await (state === 'RBW' ? volume.syncRbw() : volume.syncFinalized(blockId));
  if (old === null || oldPaths === null) return;
  if (old.volume !== volume) store.events.deleted(blockId, old.generationStamp, old.volume);
  try {
    if (oldPaths.data !== to.data) await files.remove(oldPaths.data);
    if (oldPaths.meta !== to.meta) await files.remove(oldPaths.meta);
  } catch (error) {
    // The copy is complete anyway, and the next scan removes the old files.
    store.diskError(old.volume, error as Error);
  }
}

/**
 * True if a complete copy with this stamp and length may replace the replica. No later recovery may need the replica, and it
 * must be older, or an unfinalized prefix of the copy that a power loss, a failed writer or a failed recovery has left.
 * @param state the new state of the copy
 */
export function isSupersededBy(
  store: ReplicaStore,
  old: ReplicaView,
  stamp: GenerationStamp,
  lengthBytes: number,
  state: 'FINALIZED' | 'RBW',
): boolean {
  const open = store.openReplica(old.blockId);
  if (open?.state === 'RUR' && open.recoveryId > stamp) return false;
  if (old.generationStamp !== stamp) return old.generationStamp < stamp;
  if (state === 'RBW') return old.state === 'RWR' && old.lengthBytes < lengthBytes;
  return open?.owner === null && open.contentState !== 'FINALIZED' && old.lengthBytes <= lengthBytes;
}

/** Renames a copy over its own prefix. The data is first, because the old checksums still match its beginning. */
async function extendInRbw(files: FileSystem, volume: Volume, from: ReplicaPaths, to: ReplicaPaths): Promise<void> {
  await files.rename(from.data, to.data);
  await volume.syncRbw();
  await files.rename(from.meta, to.meta);
}

/** Throws if the volume has failed. A replica on it must not be registered again, or cause another to be deleted. */
export function requireHealthyVolume({ directory, failure }: Volume): void {
  if (failure !== null) throw refusalError('IOException', `The volume ${directory} has failed: ${failure.message}`);
}
