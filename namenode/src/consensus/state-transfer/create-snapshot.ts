import { Blake3 } from '@rfs/base/checksum';
import type { Clock, Disk, DiskFile, Random } from '@rfs/base/env';
import type { LogIndex } from '@rfs/base/ids';
import { StoreCorruption } from '@rfs/base/store';
import type { Membership } from '../raft/index.js';
import {
  MAX_RAFT_SNAPSHOT_CHUNK_BYTES,
  type RaftSnapshotOffer,
  type RaftSnapshotStore,
  type StateLogPosition,
} from './contract.js';

export interface RaftSnapshotSourceOptions {
  readonly disk: Disk;
  /** The directory that contains the Raft snapshots. */
  readonly directory: string;
  readonly engine: RaftSnapshotStore;
  readonly clock: Clock;
  readonly random: Random;
  readonly defer: (action: () => void) => void;
  /** The membership in effect at an index of the log; undefined for a node without a group. */
  readonly membershipAt: (index: LogIndex) => Membership | undefined;
  /**
   * Tells the log to keep all entries above `index` until the returned function is called: the receiver of the snapshot
   * needs them to continue.
   */
  readonly pinAbove: (index: LogIndex) => () => void;
  /** False while this member's state must not spread to others. */
  readonly isTrusted: () => boolean;
  /** Called when a copy of this member's state has failed its verification. */
  readonly onDamage: (damage: StoreCorruption) => void;
}

/** A snapshot on this node's disk. The log keeps the entries that follow it. */
export interface LocalRaftSnapshot {
  readonly offer: RaftSnapshotOffer;
  readonly directory: string;
  readonly file: DiskFile;
  /** Allows the log to remove the entries after the snapshot. */
  readonly release: () => void;
  readonly madeMs: number;
}

/** Ids of snapshots are random and below 2^48, so that each snapshot has a different one. */
const ID_HIGH = 2 ** 16;

/**
 * Makes a snapshot of the current state. Stops when `isWanted` returns false. After an error no part of the snapshot is
 * left.
 */
export function createRaftSnapshot(
  options: RaftSnapshotSourceOptions,
  isWanted: () => boolean,
  done: (result: LocalRaftSnapshot | Error) => void,
): void {
  const { disk, directory, engine, random, clock, membershipAt, pinAbove } = options;
  const id = random.below(ID_HIGH) * 2 ** 32 + random.uint32();
  const path = `${directory}/copy-${id}`;
  // A large snapshot takes long, and its last entry is only known at the end. Until then the log keeps everything.
  const release = pinAbove(0 as LogIndex);
  const end = (result: LocalRaftSnapshot | Error): void => {
    release();
    if (result instanceof Error) engine.discard(path);
    if (result instanceof StoreCorruption) options.onDamage(result);
    done(result);
  };
  const take = (found: StateLogPosition | Error): void => {
    if (found instanceof Error) {
      end(found);
      return;
    }
    const { index, term } = found;
    const membership = membershipAt(index);
    if (membership === undefined) {
      end(new Error('this node does not belong to a group'));
      return;
    }
    const file = disk.open(`${path}/${engine.fileName}`);
    digestOf(file, options.defer, isWanted, (digest) => {
      if (digest instanceof Error) {
        file.close();
        end(digest);
        return;
      }
      const offer = { id, mark: { index, term, membership }, lengthBytes: file.size(), digest };
      end({ offer, directory: path, file, release: pinAbove(index), madeMs: clock.monotonicMs() });
    });
  };
  try {
    disk.makeDirectory(directory);
    engine.copy(path, (error) => {
      if (error === null) engine.inspect(path, take);
      else end(error);
    });
  } catch (error) {
    end(error as Error);
  }
}

/** Computes the BLAKE3 digest of a whole file. Reads one chunk in each event loop iteration. */
function digestOf(
  file: DiskFile,
  defer: (action: () => void) => void,
  isWanted: () => boolean,
  done: (digest: Uint8Array | Error) => void,
): void {
  const hasher = new Blake3();
  const chunk = Buffer.allocUnsafeSlow(MAX_RAFT_SNAPSHOT_CHUNK_BYTES);
  let at = 0;
  const step = (): void => {
    let length: number;
    try {
      length = file.readSync(chunk, at);
    } catch (error) {
      done(error as Error);
      return;
    }
    hasher.update(chunk.subarray(0, length));
    at += length;
    if (length < chunk.length) done(hasher.digest());
    else if (isWanted()) defer(step);
    else done(new Error('the copy is no longer needed'));
  };
  step();
}
