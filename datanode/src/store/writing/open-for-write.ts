import { refusalError } from '@rfs/protocol/exceptions';
import { type Block, formatBlock } from '../block.js';
import type { AppendChecksumState } from '../content/last-chunk.js';
import { openFilePair } from '../disk/file-operations.js';
import type { BlockFile, FileSystem } from '../disk/file-system.js';
import type { ReplicaPaths } from '../disk/layout.js';
import type { LockedBlock, ReplicaStore } from '../replica-store.js';
import type { ReplicaView } from '../replica-view.js';
import { type ReplicaOwner, UnfinalizedReplica } from '../unfinalized-replica.js';

/** A caller that opens a replica for writing, and so becomes its owner. */
export interface ReplicaWriteClient extends ReplicaOwner {
  /** Lends the replica and its open files to the writer, which may be stopped from now on, and must call `endWrite`. */
  opened(opened: WritableReplica): void;
}

/** The files of a replica, open for more data at their end. */
export interface WritableReplicaFiles extends AppendChecksumState {
  readonly data: BlockFile;
  readonly meta: BlockFile;
  /** True if the files are empty, so the meta file still needs its header. */
  readonly isNew: boolean;
}

/** A replica that was opened for writing. */
export interface WritableReplica {
  readonly store: ReplicaStore;
  readonly replica: UnfinalizedReplica;
  readonly files: WritableReplicaFiles;
}

/**
 * Opens a replica's files for writing, the meta file first. A scan would treat a data file without a meta file as an
 * interrupted move and complete the move.
 */
export async function openWritableFiles(
  files: FileSystem,
  paths: ReplicaPaths,
  mode: 'create' | 'update',
  tail: AppendChecksumState,
): Promise<WritableReplicaFiles> {
  const [meta, data] = await openFilePair(files, paths.meta, paths.data, mode);
  return { format: tail.format, crc: tail.crc, meta, data, isNew: mode === 'create' };
}

/**
 * Assigns the replica to its writer. This is the last step of opening a replica, after all steps that can fail.
 * @param expectedBytes the approximate final length of the replica
 */
export function assignReplicaWriter(
  { store }: LockedBlock,
  replica: UnfinalizedReplica,
  files: WritableReplicaFiles,
  owner: ReplicaWriteClient,
  expectedBytes: number,
): WritableReplica {
  const opened = { store, replica, files };
  replica.take(owner, [files.data, files.meta], expectedBytes);
  owner.opened(opened);
  return opened;
}

/** Creates the object for a finalized replica that is about to be appended to or recovered. */
export function replicaToReopen({ blockId, generationStamp, volume, lengthBytes }: ReplicaView): UnfinalizedReplica {
  const replica = new UnfinalizedReplica(blockId, generationStamp, volume, 'FINALIZED');
  replica.setLength(lengthBytes);
  return replica;
}

/** The replica of the block. Throws ReplicaNotFoundException when there is none. */
export function requireReplica(store: ReplicaStore, block: Block): ReplicaView {
  const view = store.viewInPool(block);
  if (view !== null) return view;
  throw refusalError('ReplicaNotFoundException', `Replica does not exist ${formatBlock(block)}`);
}

export function replicaAlreadyExistsError(block: Block, state: ReplicaView['state']): Error {
  return refusalError(
    'ReplicaAlreadyExistsException',
    `Block ${formatBlock(block)} already exists in state ${state} and thus cannot be created.`,
  );
}
