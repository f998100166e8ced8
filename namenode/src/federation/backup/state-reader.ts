import type { Failure } from '@rfs/base/failure';
import type { StoreSnapshot } from '@rfs/base/store';
import { failure } from '@rfs/protocol/exceptions';
import type { BackedUpState, BackupPageProto } from '../../generated/backup.js';
import { openStored, type StoredNamespace } from '../../namespace/index.js';
import { encodePage } from './rows.js';

/** What the rows of a nameservice say about themselves. */
export type StoredState = Omit<BackedUpState, 'lastMemberId'>;

/** Reads the store of this namenode for one backup, while more of the log is applied. */
export interface StateReader {
  /** From now on pages are read from a state that has all that is applied now. It is quicker when it is called again. */
  pin(done: (state: StoredState | Failure) => void): void;
  /** @param from the `next` of the page before; undefined for the first one */
  page(from: Uint8Array | undefined, done: (page: BackupPageProto | Failure) => void): void;
  close(): void;
}

const NO_STATE = failure('RetriableException', 'This namenode has no filesystem yet, or has just received a new state');

/** A reader that works in the thread of its caller. */
export class SnapshotReader implements StateReader {
  private readonly open: () => StoreSnapshot | undefined;
  private readonly pageBytes: number;
  private snapshot: StoreSnapshot | undefined;

  /** @param open returns undefined if the store is gone */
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
    name: tree.federation?.part.name,
    version: state.version,
    index: state.appliedIndex,
    term: state.appliedTerm,
    epoch: tree.federation?.epoch ?? 0,
    attributesVersion: tree.federation?.part.attributesVersion ?? 0,
    fileCount: tree.root()?.fileCount ?? 0,
  };
}
