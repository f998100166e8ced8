import { assert } from '@rfs/base/assert';
import type { LogIndex, Term } from '@rfs/base/ids';
import { RaftLog } from './log.js';
import { decodeMembership } from './membership/membership.js';
import { isVoter, membersOf, votersOf } from './membership/quorum.js';
import type { AppendEntriesReply, LogRecoveryReply, RaftMessage } from './messages.js';
import type { RaftOptions, RandomSource } from './options.js';
import { FollowerProgress } from './progress.js';
import { ReadIndexQueue } from './reads/read-queue.js';
import {
  type LogEnd,
  type LogEntry,
  LogEntryKind,
  type Membership,
  type MembershipAtIndex,
  NO_PEER,
  type PeerId,
  type RaftRole,
  type RaftSnapshotMeta,
  type ReadIndexState,
} from './types.js';

/**
 * When all voters notice that the leader has exited, they become candidates one after another, this many ticks apart.
 */
const STAGGER_TICKS = 3;

/** The progress of a member whose journal has lost writes; see `recovery.ts`. */
export interface LogRecoveryState {
  readonly nonce: number;
  /** The newest response of each member, and the tick in which it arrived. */
  readonly replies: Map<PeerId, LogRecoveryReply & { readonly tick: number }>;
  /** A term above all terms in which the member may have voted or acknowledged entries. */
  fenceTerm?: Term;
  /** A log that is this up to date has all committed entries that the member has lost. Without it, the member is passive. */
  floor?: LogEnd;
  /** True if an operator has given up the entries that only the missing voters may have. */
  acceptsLoss?: boolean;
}

/** The state of one member. The other files in this directory change it; {@link RaftCore} is its public interface. */
export class RaftState {
  readonly self: PeerId;
  readonly log: RaftLog;
  readonly electionTicks: number;
  readonly leaseTicks: number;
  readonly heartbeatTicks: number;
  readonly appendBytes: number;
  readonly appendCount: number;
  readonly knownVersion: number;
  extraElectionTicks: number;
  readonly random: RandomSource;
  private readonly windowCount: number;
  private readonly windowBytes: number;

  term: Term;
  vote: PeerId;
  role: RaftRole = 'follower';
  leader: PeerId = NO_PEER;
  /** Ticks since the start of this member. */
  now = 0;
  /** The tick in which this member last responded to a leader. */
  private lastContactTick: number;
  /** True if the process of the last known leader has probably exited. */
  private leaderDown = false;
  /** Ticks since this member last heard from a leader; on a leader, ticks since the last check of its quorum. */
  electionElapsed = 0;
  heartbeatElapsed = 0;
  timeoutTicks = 0;
  /** True while this member's disk is stalled, so that it can save neither votes nor entries and should not lead. */
  diskStalled = false;
  /** On a candidate: the responses to its vote requests. */
  readonly votes = new Map<PeerId, boolean>();
  /** On a leader: the progress of every other member, including learners. */
  readonly progress = new Map<PeerId, FollowerProgress>();
  readonly reads = new ReadIndexQueue();
  transferTarget: PeerId = NO_PEER;
  /** True if TimeoutNow was sent in this term. */
  timeoutNowSent = false;
  recovery: LogRecoveryState | undefined;
  /** A committed entry of this member that differs from the leader's entry. The member cannot continue. */
  conflictIndex: LogIndex | undefined;
  /** The snapshot being fetched. */
  restoring: RaftSnapshotMeta | null = null;
  /** True if `restoring` has not yet been returned in a Ready. */
  snapshotPending = false;

  /**
   * On a leader: true if the commit index must be broadcast, because it advanced or a blocked member can now receive
   * it.
   */
  commitPending = false;

  messages: RaftMessage[] = [];
  messagesAfterSave: RaftMessage[] = [];
  readStates: ReadIndexState[] = [];
  private memberships: MembershipAtIndex[];

  constructor(options: RaftOptions) {
    this.self = options.self;
    this.random = options.random;
    this.electionTicks = options.electionTicks ?? 10;
    this.leaseTicks = options.leaseTicks ?? this.electionTicks;
    this.lastContactTick = options.restarted === true ? 0 : -this.electionTicks;
    this.extraElectionTicks = options.extraElectionTicks ?? 0;
    this.heartbeatTicks = options.heartbeatTicks ?? 1;
    this.appendBytes = options.appendBytes ?? 1 << 20;
    this.appendCount = options.appendCount ?? 4096;
    this.windowCount = options.windowCount ?? 256;
    this.windowBytes = options.windowBytes ?? 16 << 20;
    this.knownVersion = options.knownVersion ?? 0;
    assert(options.memberships.length > 0, 'a member needs a membership');
    this.memberships = [...options.memberships];
    this.log = new RaftLog(options.log, options.hardState, options.applied, options.cacheBytes ?? 0);
    this.term = options.hardState.term;
    this.vote = options.hardState.vote;
    this.randomizeTimeout();
  }

  get membership(): Membership {
    return this.memberships[this.memberships.length - 1]!.membership;
  }

  /** The log index of the current membership. */
  get membershipIndex(): LogIndex {
    return this.memberships[this.memberships.length - 1]!.index;
  }

  /** The membership in effect at `index`. */
  membershipAt(index: LogIndex): Membership {
    return (this.memberships.findLast((at) => at.index <= index) ?? this.memberships[0]!).membership;
  }

  get isVoter(): boolean {
    return isVoter(this.membership, this.self);
  }

  /**
   * True when this member may start an election. A demoted or removed voter may still be needed until the membership
   * entry is committed, because it may be the only member with that entry (thesis 4.2.2, figure 4.6).
   */
  get mayLead(): boolean {
    const { self, memberships, log } = this;
    if (this.isVoter) return true;
    const before = memberships[memberships.length - 2];
    return before !== undefined && this.membershipIndex > log.committed && isVoter(before.membership, self);
  }

  /** True when no other member has a copy of the log or should get one. */
  get isAlone(): boolean {
    const members = membersOf(this.membership);
    return members.length === 1 && members[0] === this.self;
  }

  /**
   * True while a leader may rely on this member not to vote for another candidate. No message ends this lease early,
   * not even one of a later term, because a delayed response from a candidate could otherwise break it. While the
   * leader is reachable, the member honors the lease for longer than the leader relies on it, so that no member
   * disrupts a healthy group (thesis 4.2.3).
   */
  get inLease(): boolean {
    const ticks = this.leaderDown ? this.leaseTicks : this.electionTicks;
    return this.role === 'leader' || this.now < this.lastContactTick + ticks;
  }

  /** Records contact with the leader of this term, which renews the leader's lease on this member. */
  onLeaderContact(leader: PeerId): void {
    this.electionElapsed = 0;
    this.lastContactTick = this.now;
    this.leader = leader;
    if (!this.leaderDown) return;
    this.leaderDown = false;
    this.randomizeTimeout();
  }

  /**
   * Records that the process of `peer` has probably exited. If `peer` is the leader, this member becomes a candidate as
   * soon as the lease expires.
   */
  lost(peer: PeerId): void {
    if (this.role === 'leader' || peer !== this.leader) return;
    this.leaderDown = true;
    const leaseTicksLeft = Math.max(0, this.lastContactTick + this.leaseTicks - this.now);
    this.electionElapsed = 0;
    this.timeoutTicks = leaseTicksLeft + 1 + this.staggerTicks;
  }

  /**
   * This member's delay before it becomes a candidate, when all followers detect the leader's failure at the same time.
   */
  get staggerTicks(): number {
    const followers = votersOf(this.membership).filter((voter) => voter !== this.leader);
    return Math.max(0, followers.indexOf(this.self)) * STAGGER_TICKS + this.extraElectionTicks;
  }

  send(message: RaftMessage): void {
    this.messages.push(message);
  }

  /**
   * Queues a response that must wait for a durable write. Of consecutive acknowledgements to a leader, only the last is
   * sent.
   */
  sendAfterSave(message: RaftMessage): void {
    const waiting = this.messagesAfterSave;
    const last = waiting[waiting.length - 1];
    if (last !== undefined && isAcceptance(message) && isAcceptance(last) && replaces(message, last)) waiting.pop();
    waiting.push(message);
  }

  becomeFollower(term: Term, leader: PeerId): void {
    this.enter(term, 'follower');
    this.leader = leader;
  }

  /** Starts a pre-vote. The term does not change, so a pre-vote disrupts no other member (thesis 9.6). */
  becomePrecandidate(): void {
    this.enter(this.term, 'precandidate');
    this.halveTimeout();
  }

  becomeCandidate(): void {
    this.enter((this.term + 1) as Term, 'candidate');
    this.vote = this.self;
    this.halveTimeout();
  }

  becomeLeader(): void {
    assert(this.role !== 'leader' && this.mayLead, `${this.self} cannot lead term ${this.term}`);
    this.enter(this.term, 'leader');
    this.leader = this.self;
    this.trackMembers();
  }

  /** Adds an entry in this leader's term. Returns its index. */
  push(kind: LogEntryKind, data: Uint8Array): LogIndex {
    const index = (this.log.lastIndex + 1) as LogIndex;
    this.log.push({ index, term: this.term, kind, data });
    if (kind === LogEntryKind.membership) this.addMembership({ index, membership: decodeMembership(data) });
    return index;
  }

  /**
   * `entries` were added at the end of the log; those from `first` on are new. A membership takes effect as soon as it
   * is in the log (thesis 4.1).
   */
  onEntriesMerged(entries: readonly LogEntry[], first: LogIndex): void {
    if (this.membershipIndex >= first) this.memberships = this.memberships.filter((at) => at.index < first);
    assert(this.memberships.length > 0, `no membership is left below entry ${first}`);
    for (const { index, kind, data } of entries) {
      if (kind !== LogEntryKind.membership || index < first) continue;
      this.addMembership({ index, membership: decodeMembership(data) });
    }
  }

  /** The log is reset to a snapshot. */
  restore(mark: RaftSnapshotMeta): void {
    this.log.restore(mark.index);
    this.memberships = [{ index: mark.index, membership: mark.membership }];
  }

  /** On a leader: recomputes the lowest match index, after a member's progress or the membership has changed. */
  updateMinMatch(): void {
    let shared = Number.POSITIVE_INFINITY;
    for (const { match } of this.progress.values()) shared = Math.min(shared, match);
    this.log.setMinMatch(shared);
  }

  randomizeTimeout(): void {
    // A member that detected the leader's exit retries early, while other members may still be waiting for that leader.
    const isUrgent = this.leaderDown && this.now < this.lastContactTick + this.electionTicks;
    const ticks = isUrgent ? this.leaseTicks : this.electionTicks;
    this.timeoutTicks = ticks + this.random.below(Math.ceil(ticks / 2)) + this.extraElectionTicks;
  }

  /** A candidate waits for votes, not for heartbeats of a leader. So after a split vote it tries again sooner. */
  private halveTimeout(): void {
    this.timeoutTicks = Math.ceil(this.timeoutTicks / 2);
  }

  /** Adds a membership. Of those from before the beginning of the log, only the last one is kept. */
  private addMembership(at: MembershipAtIndex): void {
    const inForce = this.memberships.findLastIndex(({ index }) => index < this.log.firstIndex);
    if (inForce > 0) this.memberships = this.memberships.slice(inForce);
    this.memberships.push(at);
    if (this.role === 'leader') this.trackMembers();
  }

  /**
   * Keeps a progress for every other member. Existing ones stay as they are, and those of removed members are deleted.
   */
  private trackMembers(): void {
    const members = membersOf(this.membership);
    for (const peer of this.progress.keys()) if (!members.includes(peer)) this.progress.delete(peer);
    for (const peer of members) {
      if (peer === this.self || this.progress.has(peer)) continue;
      const progress = new FollowerProgress((this.log.lastIndex + 1) as LogIndex, this.windowCount, this.windowBytes);
      progress.recentlyActive = true;
      progress.lastContactTick = this.now;
      this.progress.set(peer, progress);
    }
    this.updateMinMatch();
  }

  private enter(term: Term, role: RaftRole): void {
    if (term !== this.term) {
      assert(term > this.term, `term ${term} after ${this.term}`);
      this.term = term;
      this.vote = NO_PEER;
    }
    this.role = role;
    this.leader = NO_PEER;
    this.electionElapsed = 0;
    this.heartbeatElapsed = 0;
    this.transferTarget = NO_PEER;
    this.timeoutNowSent = false;
    this.commitPending = false;
    this.votes.clear();
    this.progress.clear();
    this.updateMinMatch();
    this.reads.clear();
    this.randomizeTimeout();
  }
}

function isAcceptance(message: RaftMessage): message is AppendEntriesReply {
  return message.type === 'appendEntriesReply' && !message.refused;
}

/** True when `later` acknowledges at least as much as `earlier` to the same leader. */
function replaces(later: AppendEntriesReply, earlier: AppendEntriesReply): boolean {
  return later.to === earlier.to && later.term === earlier.term && later.index >= earlier.index;
}
