import type { LogIndex } from '@rfs/base/ids';
import type { HardState, JournalLoss, MembershipAtIndex, PeerId, PersistedRaftLog } from './types.js';

/** The random numbers that the core needs. */
export interface RandomSource {
  /** Uniform integer in [0, bound). */
  below(bound: number): number;
}

export interface RaftOptions {
  readonly self: PeerId;
  readonly hardState: HardState;
  /** The membership entries of the log, oldest first. The last one is the current membership. */
  readonly memberships: readonly MembershipAtIndex[];
  readonly log: PersistedRaftLog;
  /** The last entry whose effects are already in the state machine. `RaftReady.committed` returns the entries after it. */
  readonly applied: LogIndex;
  /** A separate random stream for each member, because their election timeouts must differ. */
  readonly random: RandomSource;
  /** Bytes of entries that stay in memory for followers after they are saved and applied here. */
  readonly cacheBytes?: number;
  /**
   * The election timeout: the ticks without a message from the leader after which a follower becomes a candidate.
   * Random jitter of up to 50% is added.
   */
  readonly electionTicks?: number;
  /**
   * The number of ticks for which a leader may rely on a follower's response (thesis 6.4.1). Until then the follower
   * votes for no other member, even if the leader's process has probably exited. The default is `electionTicks`.
   */
  readonly leaseTicks?: number;
  /** Extra ticks, for a member that should lead only when no other member becomes a candidate. */
  readonly extraElectionTicks?: number;
  /**
   * Set after a restart. The member may have granted a lease before the restart (thesis 6.4.1), so it initially votes
   * for no other member.
   */
  readonly restarted?: boolean;
  /** If set, the member recovers with the help of the others before it takes part in elections. */
  readonly loss?: JournalLoss | undefined;
  /** Ticks between a leader's heartbeats. */
  readonly heartbeatTicks?: number;
  /** The maximum size in bytes, and the maximum number, of the entries in one append. */
  readonly appendBytes?: number;
  readonly appendCount?: number;
  /** The maximum number of unacknowledged appends, and bytes of entries, per member. */
  readonly windowCount?: number;
  readonly windowBytes?: number;
  /** The newest log version that this release supports; 0 by default. The core only reports the value to the leader. */
  readonly knownVersion?: number;
}
