import type { LogIndex, Term } from '@rfs/base/ids';
import type { LogEnd, LogEntry, Membership, PeerId, RaftSnapshotMeta } from './types.js';

interface Envelope {
  readonly from: PeerId;
  readonly to: PeerId;
  readonly term: Term;
}

/**
 * The RequestVote RPC (Raft paper, figure 2). With `pre` it is a pre-vote: the candidate only asks whether it would get
 * the vote (thesis 9.6).
 */
export interface RequestVote extends Envelope {
  readonly type: 'requestVote';
  readonly pre: boolean;
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
  /**
   * True if the leader requested this election. Followers then vote even if they are in contact with a leader (thesis
   * 4.2.3).
   */
  readonly transfer: boolean;
}

export interface RequestVoteReply extends Envelope {
  readonly type: 'requestVoteReply';
  readonly pre: boolean;
  readonly granted: boolean;
}

/**
 * The AppendEntries RPC of log replication (Raft paper, figure 2; thesis 3.5): the entries that follow (`prevIndex`,
 * `prevTerm`), and the leader's commit index. The paper calls these prevLogIndex, prevLogTerm and leaderCommit.
 */
export interface AppendEntries extends Envelope {
  readonly type: 'appendEntries';
  readonly prevIndex: LogIndex;
  readonly prevTerm: Term;
  readonly entries: readonly LogEntry[];
  readonly commit: LogIndex;
  /** True if the message only carries the leader's commit index and needs no response. */
  readonly noReply: boolean;
}

export interface AppendEntriesReply extends Envelope {
  readonly type: 'appendEntriesReply';
  /**
   * The follower's log is durable and equal to the leader's up to this index. In a refusal: the refused `prevIndex`.
   */
  readonly index: LogIndex;
  readonly refused: boolean;
  /** In a refusal: the last index where the follower's log may agree with the leader's, and its term there. */
  readonly hintIndex: LogIndex;
  readonly hintTerm: Term;
}

/** A heartbeat. A `readContext` above 0 requests confirmation of a round of reads (thesis 6.4). */
export interface RaftHeartbeat extends Envelope {
  readonly type: 'heartbeat';
  /** At most the last index that the receiver has acknowledged. */
  readonly commit: LogIndex;
  /** The term of the entry at `commit`; 0 if the leader has compacted that entry. */
  readonly commitTerm: Term;
  readonly readContext: number;
}

export interface RaftHeartbeatReply extends Envelope {
  readonly type: 'heartbeatReply';
  readonly readContext: number;
  /** The member is fetching the snapshot that InstallSnapshot has announced. */
  readonly fetching: boolean;
  /** See `RaftOptions.knownVersion`. */
  readonly knownVersion: number;
}

/**
 * The InstallSnapshot RPC (Raft paper, figure 13; thesis 5): log compaction has removed the follower's next entry. The
 * message has no data. The follower fetches the snapshot itself (`consensus/state-transfer`).
 */
export interface InstallSnapshot extends Envelope {
  readonly type: 'installSnapshot';
  readonly mark: RaftSnapshotMeta;
}

/** A follower forwards a read to the leader (thesis 6.4.1). */
export interface ReadIndexRequest extends Envelope {
  readonly type: 'readIndex';
  readonly context: number;
}

export interface ReadIndexReply extends Envelope {
  readonly type: 'readIndexReply';
  readonly context: number;
  readonly index: LogIndex;
}

/** Tells a member to start an election at once (thesis 3.10). */
export interface TimeoutNow extends Envelope {
  readonly type: 'timeoutNow';
}

/** A member whose journal has lost writes requests the end of another member's log; see `recovery.ts`. */
export interface LogRecoveryRequest extends Envelope {
  readonly type: 'recovery';
  /** Random. It excludes the responses to an earlier recovery. */
  readonly nonce: number;
}

export interface LogRecoveryReply extends Envelope, LogEnd {
  readonly type: 'recoveryReply';
  readonly nonce: number;
  /** True if the sender may have lost writes too. */
  readonly isRecovering: boolean;
  /** The newest membership in the sender's log. */
  readonly membership: Membership;
}

/** The messages between members. Each one may be lost, duplicated, delayed or reordered. */
export type RaftMessage =
  | RequestVote
  | RequestVoteReply
  | AppendEntries
  | AppendEntriesReply
  | RaftHeartbeat
  | RaftHeartbeatReply
  | InstallSnapshot
  | ReadIndexRequest
  | ReadIndexReply
  | TimeoutNow
  | LogRecoveryRequest
  | LogRecoveryReply;
