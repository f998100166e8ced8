import type { Failure } from '@rfs/base/failure';
import type { StoreSnapshot } from '@rfs/base/store';
import { failure } from '@rfs/protocol/exceptions';
import type { BackedUpState, BackupPageProto } from '../../generated/backup.js';
import { openStored, type StoredNamespace } from '../../namespace/index.js';
import { encodePage } from './rows.js';

/** The metadata that a nameservice's store records about its own state. */
export type StoredState = Omit<BackedUpState, 'lastMemberId'>;

/** Reads the store of this namenode for one backup, while the log continues to be applied. */
export interface StateReader {
  /**
   * PinnedStates the currently applied state, from which all later pages are read. Repeated calls are faster than the first.
   */
  pin(done: (state: StoredState | Failure) => void): void;
  /** @param from the `next` key of the previous page; undefined for the first page */
  page(from: Uint8Array | undefined, done: (page: BackupPageProto | Failure) => void): void;
  close(): void;
}

const NO_STATE = failure(
  'RetriableException',
  'This namenode has no file system yet, or has just installed a snapshot',
);

/** A StateReader that runs in the caller's thread. */
export class SnapshotReader implements StateReader {
  private readonly open: () => StoreSnapshot | undefined;
  private readonly pageBytes: number;
  private snapshot: StoreSnapshot | undefined;

  /** @param open returns undefined if the store is no longer available */
  constructor(open: () => StoreSnapshot | undefined, pageBytes: number) {
    this.open = open;
    this.pageBytes = pageBytes;
  }

  pin(done: (state: StoredState | Failure) => void): void {
    this.close();
    this.snapshot = this.open();
    const stored = this.snapshot && openStored(this.snapshot);
    done(stored === undefined ? NO_STATE : stateOf(stored));
  }

  page(from: Uint8Array | undefined, done: (page: BackupPageProto | Failure) => void): void {
    done(this.snapshot === undefined ? NO_STATE : encodePage(this.snapshot, from, this.pageBytes));
  }

  close(): void {
    this.snapshot?.close();
    this.snapshot = undefined;
  }
}

function stateOf({ tree, state }: StoredNamespace): StoredState {
  return {
    name: tree.federation?.participation.name,
    version: state.version,
    index: state.appliedIndex,
    term: state.appliedTerm,
    epoch: tree.federation?.epoch ?? 0,
    attributesVersion: tree.federation?.participation.attributesVersion ?? 0,
    fileCount: tree.root()?.fileCount ?? 0,
  };
}
