import type { LogIndex, Term } from '@rfs/base/ids';

/**
 * The id of a member of the group, below 2^53. A member that lost its disk rejoins with a new id. 0 means no member.
 */
export type PeerId = number;

/** No member: no vote was given, or no leader is known. */
export const NO_PEER: PeerId = 0;

/** The purpose of a log entry. The journal and the network protocol use the same numbers. */
export const LogEntryKind = {
  /** A command of the state machine. */
  normal: 1,
  /**
   * The empty entry with which a leader starts its term. By committing it, the leader learns what is committed (thesis
   * 6.4).
   */
  noop: 2,
  /** A {@link Membership}. It takes effect as soon as it is in a member's log (thesis 4.1). */
  membership: 3,
  /** The identity of this cluster. It is the first entry of every log. */
  identity: 4,
} as const;
export type LogEntryKind = (typeof LogEntryKind)[keyof typeof LogEntryKind];

/** One entry of the replicated log. `data` must never be changed once it is part of an entry. */
export interface LogEntry {
  readonly index: LogIndex;
  readonly term: Term;
  readonly kind: LogEntryKind;
  readonly data: Uint8Array;
}

/**
 * The state that must survive a restart (thesis figure 3.1, "persistent state"). A `commit` that is too low is
 * harmless.
 */
export interface HardState {
  readonly term: Term;
  readonly vote: PeerId;
  readonly commit: LogIndex;
}

/**
 * The members of the group. While `outgoing` is not empty, the group is in joint consensus (thesis 4.3): every decision
 * needs a majority of `voters` and a majority of `outgoing`.
 */
export interface Membership {
  readonly voters: readonly PeerId[];
  readonly outgoing: readonly PeerId[];
  readonly learners: readonly PeerId[];
  /** Voters of `outgoing` that become learners when joint consensus ends. */
  readonly learnersNext: readonly PeerId[];
  /** Addresses and roles. The Raft core does not read them. */
  readonly context: Uint8Array;
}

/** The membership in effect from `index` on. Index 0 means the one that a log was opened with. */
export interface MembershipAtIndex {
  readonly index: LogIndex;
  readonly membership: Membership;
}

/** The saved part of the log, as the journal provides it. Reads are synchronous and have a limit in bytes. */
export interface PersistedRaftLog {
  /** Index of the oldest entry kept; one above `lastIndex` when the log is empty. */
  readonly firstIndex: LogIndex;
  /** Index of the newest entry; `firstIndex - 1` when the log is empty. */
  readonly lastIndex: LogIndex;
  /** Term of the entry at `index`, which is between `firstIndex - 1` and `lastIndex`. Damage may hide that of a committed entry. */
  term(index: LogIndex): Term | undefined;
  /**
   * Returns entries from `from` on, up to but without `to`: at least one, and at most `maxBytes` of data beyond the
   * first. Returns none if the first is damaged.
   */
  read(from: LogIndex, to: LogIndex, maxBytes: number): LogEntry[];
}

/** Identifies the state of a snapshot. The bytes are transferred outside the Raft core. */
export interface RaftSnapshotMeta {
  readonly index: LogIndex;
  readonly term: Term;
  readonly membership: Membership;
}

/** The last entry of a log. */
export interface LogEnd {
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
}

/** A member's term and last entry after one write to its journal. */
export interface JournalWriteSummary extends LogEnd {
  readonly term: Term;
}

/** Evidence that a journal has lost writes that may have been acknowledged: the last of them, if it is known. */
export type JournalLoss = JournalWriteSummary | 'unknown';

/** Indexes `from` to `to`, both included. */
export interface LogIndexRange {
  readonly from: LogIndex;
  readonly to: LogIndex;
}

/** The read that was requested with `context` may be served once everything up to `index` is applied. */
export interface ReadIndexState {
  readonly context: number;
  readonly index: LogIndex;
}

export type RaftRole = 'follower' | 'precandidate' | 'candidate' | 'leader';
