import { refusalError } from '@rfs/protocol/exceptions';
import type { Block } from '../block.js';
import { updateSpaceSavings } from '../compress-dedup/replace-data.js';
import type { JobThrottle } from '../jobs/job-throttle.js';
import { CorruptReplica } from '../jobs/verify.js';
import { readableReplicaView } from '../replica-location.js';
import type { LockedBlock, ReplicaStore } from '../replica-store.js';
import type { ReplicaView } from '../replica-view.js';
import { reportFinalizedReplica } from '../writing/finalize.js';
import { syncFile } from '../writing/fsync.js';
import { moveTemporaryFiles, requireHealthyVolume } from '../writing/move-replica-files.js';
import type { StorageType, Volume } from './volume.js';

/** Describes the move of a replica. */
export interface ReplicaVolumeMove {
  readonly storageType: StorageType;
  /** The storage id of the target volume, if one is specified. */
  readonly storageId: string | undefined;
  /** For the namenode: the uuid of the datanode whose replica should be deleted. */
  readonly deleteHint: string;
  readonly pace: JobThrottle;
  /** Called when the replica could not be read, or is damaged. */
  readonly unreadable: (view: ReplicaView, error: Error) => void;
}

interface Files {
  readonly data: string;
  readonly meta: string;
}

/**
 * Moves a finalized replica to another volume of this datanode (FsDatasetImpl.moveBlockAcrossStorage). During the copy,
 * clients can read the replica and even append to it. The copy is synced and read again, and replaces the replica only if
 * that has not changed since. A crash
 * between the renames and the removal of the old files leaves two replicas. The next start keeps one of them.
 */
export async function moveToVolume(store: ReplicaStore, block: Block, move: ReplicaVolumeMove): Promise<void> {
  const view = readableReplicaView(store, block);
  check(view, block.lengthBytes, move);
  const volume = store.chooseVolume(move.storageType, move.storageId, view.lengthBytes);
  if (volume === view.volume || store.moving.has(view.blockId)) throw alreadyThere(view, move);
  const staged = stagedFiles(volume, view);
  store.moving.add(view.blockId);
  volume.claimedBytes += view.lengthBytes;
  try {
    const digest = await copy(store, view, volume, staged, move);
    await copyChecksums(store, view, volume, staged);
    await verify(store, staged, view, digest);
    await store.serialized(view.blockId, (locked) =>
      completeVolumeMove(locked, view, volume, staged, { ...move, digest }),
    );
  } catch (error) {
    await Promise.all([store.files.remove(staged.data), store.files.remove(staged.meta)]);
    throw error;
  } finally {
    volume.claimedBytes -= view.lengthBytes;
    store.moving.delete(view.blockId);
  }
}

function check(view: ReplicaView, lengthBytes: number, move: ReplicaVolumeMove): void {
  if (view.state !== 'FINALIZED') {
    throw refusalError('ReplicaNotFoundException', `Cannot append to an unfinalized replica ${describe(view)}`);
  }
  if (view.lengthBytes !== lengthBytes) {
    throw refusalError(
      'IOException',
      `Corrupted replica ${describe(view)} with a length of ${view.lengthBytes} expected length is ${lengthBytes}`,
    );
  }
  // HDFS moves replicas only between storage types. rfs also accepts an explicit target volume of the same type.
  const { storageId } = move;
  const elsewhere = storageId !== undefined && storageId !== '' && storageId !== view.volume.storageId;
  if (view.volume.storageType === move.storageType && !elsewhere) throw alreadyThere(view, move);
}

/** Copies the data and syncs it. Returns the digest of the data. */
async function copy(
  store: ReplicaStore,
  view: ReplicaView,
  volume: Volume,
  staged: Files,
  move: ReplicaVolumeMove,
): Promise<Uint8Array> {
  const paths = store.pathsAt(view.volume, view.blockId, view.generationStamp);
  const blame = blaming(store, volume);
  const blameSource = (error: Error): never => {
    move.unreadable(view, error);
    throw error;
  };
  const verdict = await store
    .runJob('copyVerified', { paths, lengthBytes: view.lengthBytes, recorded: null, to: staged.data }, move.pace)
    .catch((error) => (error.isOfSource ? blameSource(error) : blame(error)));
  if (verdict.kind === 'damaged') return blameSource(new CorruptReplica(verdict.detail));
  await syncFile(store.files, staged.data).catch(blame);
  return verdict.digest;
}

/** Copies the checksums to `staged.meta` on `volume` and syncs them. A pinned replica stays pinned. */
export async function copyChecksums(
  store: ReplicaStore,
  view: ReplicaView,
  volume: Volume,
  staged: Files,
): Promise<void> {
  const { files } = store;
  const from = store.pathsAt(view.volume, view.blockId, view.generationStamp);
  const checksums = await files.readAll(from.meta);
  if (checksums === null)
    throw refusalError('ReplicaNotFoundException', `Replica ${describe(view)} has no checksums any more`);
  await files.replace(staged.meta, checksums).catch(blaming(store, volume));
  if (await files.isSticky(from.data)) await files.setSticky(staged.data).catch(blaming(store, volume));
}

/** Returns the error handler for the target volume. Errors in reading the source must not be passed to it. */
function blaming(store: ReplicaStore, volume: Volume): (error: Error) => never {
  return (error) => {
    store.diskError(volume, error);
    throw error;
  };
}

/** Throws unless the copied data matches both the copied checksums and the digest of the source. */
async function verify(store: ReplicaStore, paths: Files, view: ReplicaView, recorded: Uint8Array): Promise<void> {
  const { kind } = await store.runJob('verify', { paths, lengthBytes: view.lengthBytes, recorded });
  if (kind === 'good') return;
  throw refusalError('IOException', `The copy ${paths.data} of ${describe(view)} does not match its checksums`);
}

/** The information that is reported to the namenodes about a moved replica. */
interface MoveReport {
  readonly digest: Uint8Array;
  readonly deleteHint: string;
}

/**
 * Completes the move of a replica whose data is at `staged.data` on `volume`, synced and verified. Throws
 * ReplicaNotFoundException when the replica no longer matches `before`.
 */
export async function completeVolumeMove(
  locked: LockedBlock,
  before: ReplicaView,
  volume: Volume,
  staged: Files,
  { digest, deleteHint }: MoveReport,
): Promise<void> {
  const { store } = locked;
  const { blockId, generationStamp } = before;
  store.checkUnchanged(before);
  const from = store.pathsAt(before.volume, blockId, generationStamp);
  const to = store.pathsAt(volume, blockId, generationStamp);
  if ((await store.files.fileId(from.data)) === (await store.files.fileId(to.data))) {
    throw refusalError('IOException', `${from.data} and ${to.data} are the same file`);
  }
  // The meta file is moved first, because alone it is not a replica. After a crash, the directory scanner removes it.
  await volume.intoFinalized(blockId, () => moveTemporaryFiles(store.files, staged, to));
  await volume.syncFinalized(blockId);
  requireHealthyVolume(before.volume);
  requireHealthyVolume(volume);
  locked.forget(before);
  locked.adopt(volume, generationStamp, before.lengthBytes);
  await reportFinalizedReplica(locked, { ...before, volume }, digest, deleteHint);
  await updateSpaceSavings(locked, { ...before, volume });
  await store.removeFiles(from);
}

/**
 * The staged files are in `tmp`, which is emptied at start. Their names differ from those of copies from other
 * datanodes.
 */
function stagedFiles(volume: Volume, { blockId }: ReplicaView): Files {
  const data = `${volume.directories.tmp}/moving_${blockId}`;
  return { data, meta: `${data}.meta` };
}

function alreadyThere(view: ReplicaView, move: ReplicaVolumeMove): Error {
  return refusalError(
    'ReplicaAlreadyExistsException',
    `Replica ${describe(view)} already exists on storage ${move.storageType}`,
  );
}

function describe({ blockId, generationStamp, volume }: ReplicaView): string {
  return `blk_${blockId}_${generationStamp} on ${volume.storageId}`;
}
