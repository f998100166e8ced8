import type { Failure } from '@rfs/base/failure';
import type { LogIndex, Term } from '@rfs/base/ids';
import type { PeerId, RaftSnapshotMeta } from '../raft/index.js';

/** The last log entry that is contained in a state. */
export interface StateLogPosition {
  readonly index: LogIndex;
  readonly term: Term;
}

/**
 * The store under the namespace, as the code for snapshots uses it. A snapshot of the store is a directory with one
 * file.
 */
export interface RaftSnapshotStore {
  /** Name of the file in a snapshot's directory. */
  readonly fileName: string;
  /**
   * Makes a consistent copy of the current state in `directory`, which must not exist. The state may change during the
   * snapshot. Fails without writing if the copy does not fit on the disk.
   */
  copy(directory: string, done: (error: Error | null) => void): void;
  /** Why a snapshot of this size does not fit on the disk; undefined if it fits. */
  checkRoom(bytes: number): string | undefined;
  /** Verifies all rows of the snapshot in `directory`, which an engine of the same kind has made, and returns its index. */
  inspect(directory: string, done: (result: StateLogPosition | Error) => void): void;
  /**
   * Replaces the current state, for all its readers, by the snapshot in `directory`. From now on the directory belongs
   * to the engine.
   */
  adopt(directory: string, done: (error: Error | null) => void): void;
  /** Removes a directory and its content if it exists. Its name can be used again at once. */
  discard(directory: string): void;
}

/** A snapshot that a member keeps for other members for a while. */
export interface RaftSnapshotOffer {
  /** Identifies this snapshot. */
  readonly id: number;
  readonly mark: RaftSnapshotMeta;
  readonly lengthBytes: number;
  /** BLAKE3 of the whole file. */
  readonly digest: Uint8Array;
}

/** Why a snapshot could not be made or stored. */
export interface StateTransferObstacle {
  /** The member that could not make it; undefined if the fault is the receiver's. */
  readonly source: PeerId | undefined;
  readonly reason: string;
}

/** A chunk of a snapshot. */
export interface RaftSnapshotChunk {
  readonly data: Uint8Array;
  /** CRC32C of `data`. */
  readonly checksum: number;
}

/** Access to the snapshots of other members. Calls may fail at any time, and may be repeated. */
export interface RaftSnapshotTransport {
  /** Asks for a snapshot that contains at least the entry `index`. IOException if the member could not make one. */
  offer(from: PeerId, index: LogIndex, done: (result: RaftSnapshotOffer | Failure) => void): void;
  /** Reads bytes of the snapshot `id` from `offset` on. FileNotFoundException when the snapshot no longer exists. */
  read(from: PeerId, id: number, offset: number, done: (result: RaftSnapshotChunk | Failure) => void): void;
  close(): void;
}

/**
 * The largest size of a chunk. Reading and hashing it takes only some milliseconds, and it is large enough to make the
 * time of round trips unimportant.
 */
export const MAX_RAFT_SNAPSHOT_CHUNK_BYTES = 4 << 20;
