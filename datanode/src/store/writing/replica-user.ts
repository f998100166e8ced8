import { type Block, blockText } from '../block.js';
import type { ReadyTail } from '../content/tail.js';
import type { BlockFile, FileSystem } from '../disk/files.js';
import type { ReplicaPaths } from '../disk/layout.js';
import { openBoth } from '../disk/steps.js';
import type { OpenReplica, ReplicaOwner } from '../open-replica.js';
import { refusal } from '../refusal.js';
import type { ReplicaStore, ReplicaView } from '../replica-store.js';

/** The future writer of a replica. It is stopped when another operation needs the replica. */
export interface ReplicaWriteClient extends ReplicaOwner {
  /**
   * Transfers the replica and its open files to the writer, which may be stopped from now on. Called while no other
   * operation on the block runs.
   */
  opened(opened: OpenForWrite): void;
}

/** The files of a replica, open for more data at their end. */
export interface WritableFiles extends ReadyTail {
  readonly data: BlockFile;
  readonly meta: BlockFile;
  /** True if the files are empty, so the meta file still needs its header. */
  readonly isNew: boolean;
}

/** A replica that was opened for writing. */
export interface OpenForWrite {
  readonly replica: OpenReplica;
  readonly files: WritableFiles;
}

/**
 * Opens a replica's files for writing, the meta file first. A scan would treat a data file without a meta file as an
 * interrupted move and complete the move.
 */
export async function openWritable(
  files: FileSystem,
  paths: ReplicaPaths,
  mode: 'create' | 'update',
  tail: ReadyTail,
): Promise<WritableFiles> {
  const [meta, data] = await openBoth(files, paths.meta, paths.data, mode);
  return { format: tail.format, crc: tail.crc, meta, data, isNew: mode === 'create' };
}

/**
 * Assigns the replica to its writer. This is the last step of opening a replica, after all steps that can fail.
 * @param expectedBytes the approximate final length of the replica
 */
export function handOver(
  replica: OpenReplica,
  files: WritableFiles,
  user: ReplicaWriteClient,
  expectedBytes: number,
): OpenForWrite {
  const opened = { replica, files };
  replica.take(user, expectedBytes);
  user.opened(opened);
  return opened;
}

/** The replica of the block. Throws ReplicaNotFoundException when there is none. */
export function existing(store: ReplicaStore, block: Block): ReplicaView {
  const view = store.viewInPool(block);
  if (view !== null) return view;
  throw refusal('ReplicaNotFoundException', `Replica does not exist ${blockText(block)}`);
}

export function alreadyExists(block: Block, state: ReplicaView['state']): Error {
  return refusal(
    'ReplicaAlreadyExistsException',
    `Block ${blockText(block)} already exists in state ${state} and thus cannot be created.`,
  );
}
