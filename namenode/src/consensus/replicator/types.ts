import type { Failure } from '@rfs/base/failure';
import type { LogIndex, Term } from '@rfs/base/ids';
import type { StoreCorruption } from '@rfs/base/store';
import type { CommittedEntries, CommittedRange, Journal } from '../journal/index.js';
import type { LogEntry, PeerId, RaftSnapshotMeta } from '../raft/index.js';

/** The subset of the journal that an applier may query at startup. */
export type StartupJournalView = Pick<
  Journal,
  'owner' | 'firstIndex' | 'lastIndex' | 'term' | 'memberships' | 'loss' | 'damage'
>;

/** The state machine behind the log. */
export interface LogApplier {
  /** Index of the last entry whose effects are in the state, also after a restart. */
  readonly appliedIndex: LogIndex;
  /** The term of that entry, if the state is on the same machine as the journal and must never be ahead of it. */
  readonly appliedTerm?: Term;
  /** Set if the namenodes share one store. */
  readonly shared?: SharedState;
  /** Set, at the latest by `opened`, if no entry can be applied until the state has been replaced. */
  readonly unusable?: StoreCorruption | undefined;
  /** True if so much applied data is waiting to be flushed to disk that the next batches should wait. */
  readonly congested: boolean;
  /** The disk of the state is full, and no more applied data may wait in memory. */
  readonly isDiskFull?: boolean;
  /**
   * Called when the journal is open and everything up to `committed` is known to be committed. For an applier without a
   * state of its own, which starts at that entry at the latest. It may throw StartRefused.
   */
  opened?(committed: LogIndex, journal: StartupJournalView): void;
  /**
   * Applies committed entries of all kinds, in order and without gaps, as one transaction. The result of entry i is
   * stored in `results[i]`. If this method throws, the node stops, but StoreCorruption stops only the applying. The
   * method may return after any entry, and then shortens `results`. If it applies no entry, `congested` must be true.
   */
  applyBatch(entries: readonly LogEntry[], results: unknown[]): void;
}

/** A state in a store that other namenodes advance too. */
export interface SharedState {
  /** The term of the last entry in this member's view of the store. */
  readonly appliedTerm: Term;
  /** The last entry that the store is known to have durably. */
  readonly storedIndex: LogIndex;
  /** Continues after the entry `index`, which the store must have. Calls `done` when the state has at least that entry. */
  skipTo(index: LogIndex, done: () => void): void;
}

/** Requests the beginning of a range from another member. Calls `done` once, with an unverified response. */
export type CommittedEntryFetcher = (
  from: PeerId,
  range: CommittedRange,
  done: (response: CommittedEntries | Failure) => void,
) => void;

/** Receives the result of a proposal, exactly once. */
export interface ProposalSink<Result = unknown> {
  /**
   * The entry was applied at `index`. `result` is the state machine's result, which may itself be a refusal. This is a
   * property because the compiler would let a method accept only some of the possible results.
   */
  readonly applied: (result: Result | Failure, index: LogIndex) => void;
  /**
   * The proposal is not known to be applied: it was refused at once, or leadership or the journal was lost while it
   * waited. It may still be applied, so a caller that repeats it relies on the retry cache.
   */
  refused(failure: Failure): void;
}

/** Is notified, exactly once, when a linearizable read may be served. */
export interface LinearizableReadSink {
  /** Everything that was committed when the read was requested is applied. `index` is the applied index now. */
  readable(index: LogIndex): void;
  refused(failure: Failure): void;
}

/** Calls `action` after the current event-loop iteration: setImmediate in production, a queue in tests. */
export type Defer = (action: () => void) => void;

/** Receives measurements as they happen, for histograms and counters. */
export interface ReplicationObserver {
  /** One write of the journal is durable. */
  journalWrote(entryCount: number, bytes: number, durationMs: number): void;
  /** The apply loop has applied one batch. */
  appliedBatch(entryCount: number, durationMs: number): void;
  /** A proposal was refused because too many are waiting. */
  proposalRefused(): void;
}

/** The requirements for a state that this member wants to fetch. */
export interface RaftSnapshotRequirement {
  /**
   * The lowest index that can be used: entries that this member has and has acknowledged must not be lost. It may rise
   * over time.
   */
  readonly minIndex: LogIndex;
  /**
   * Called when the state of `got` has arrived and was checked, before the next start would use it. True: from now on
   * nothing is applied until the transfer is `done`. False: the state can no longer be used.
   */
  accept(got: RaftSnapshotMeta): boolean;
}

/** Fetches and installs a snapshot when the log entries that lead to it no longer exist. */
export interface StateTransfer {
  /**
   * Fetches a snapshot from the member `from` and calls `done` once. The result is the fetched snapshot if it was
   * accepted and is durable, so that the next start would use it. It is null if the next start would still use the old
   * state. It is an error if it is unknown which one the next start would use; then the node must stop. The transfer
   * continues after lost connections for a while.
   */
  fetch(requirement: RaftSnapshotRequirement, from: PeerId, done: (got: RaftSnapshotMeta | null | Error) => void): void;
  /**
   * Replaces the applier's state by the fetched one. The journal was already reset to it, and nothing is applied
   * before `done`. After an error the node cannot continue.
   */
  install(done: (error: Error | null) => void): void;
  /** Aborts the transfer. No callbacks are called afterwards. */
  close(): void;
}
