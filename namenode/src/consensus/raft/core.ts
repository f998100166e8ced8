import type { LogIndex, Term } from '@rfs/base/ids';
import { restartElection, startElection } from './election.js';
import { onSnapshotInstalled, onSnapshotInstallFailed } from './follower.js';
import { advanceCommit, broadcastAppend, broadcastCommit, sendTimeoutNow, tickLeader } from './leader.js';
import { changeMembership, type MembershipChange, type MembershipChangeRefusal } from './membership/changes.js';
import { isVoter } from './membership/quorum.js';
import type { RaftMessage } from './messages.js';
import type { RaftOptions } from './options.js';
import { onReadIndex } from './reads/read-index.js';
import type { PeerProgress, RaftReady } from './ready.js';
import { finishLogRecovery, startLogRecovery, tickLogRecovery, votersYetToRespond } from './recovery.js';
import { RaftState } from './state.js';
import { handleRaftMessage } from './step.js';
import {
  type HardState,
  type LogEntry,
  LogEntryKind,
  type LogIndexRange,
  type Membership,
  NO_PEER,
  type PeerId,
  type RaftRole,
  type RaftSnapshotMeta,
} from './types.js';

/**
 * The Raft algorithm without side effects. Its inputs are messages, ticks, proposals, and reports of what became
 * durable; its output is a {@link RaftReady}. It uses no clock, disk or network. The caller processes each Ready, in the
 * order that the fields of Ready require.
 */
export class RaftCore {
  private readonly member: RaftState;
  private handedHardState: HardState;
  private handedTo: LogIndex;

  constructor(options: RaftOptions) {
    this.member = new RaftState(options);
    this.handedHardState = options.hardState;
    this.handedTo = options.applied;
    if (options.loss !== undefined) startLogRecovery(this.member, options.loss);
  }

  get self(): PeerId {
    return this.member.self;
  }

  get role(): RaftRole {
    return this.member.role;
  }

  get term(): Term {
    return this.member.term;
  }

  /** The leader of the current term, as far as this member knows it, or NOBODY. */
  get leader(): PeerId {
    return this.member.leader;
  }

  get membership(): Membership {
    return this.member.membership;
  }

  get committed(): LogIndex {
    return this.member.log.committed;
  }

  get lastIndex(): LogIndex {
    return this.member.log.lastIndex;
  }

  get appliedIndex(): LogIndex {
    return this.member.log.applied;
  }

  /**
   * True while this member may lack something that it has acknowledged. The caller must make that fact durable before
   * it processes the next Ready, and pass it as `RaftOptions.loss` after a restart.
   */
  get isRecovering(): boolean {
    return this.member.recovery !== undefined;
  }

  /** The voters whose responses a recovery lacks. */
  get missingVoters(): PeerId[] {
    const { member } = this;
    return member.recovery === undefined ? [] : votersYetToRespond(member, member.recovery);
  }

  /** Lets a recovery end without the missing voters. Committed entries that only they have are lost. */
  acceptLoss(): void {
    if (this.member.recovery !== undefined) this.member.recovery.acceptsLoss = true;
  }

  /** See `RaftState.conflictIndex`. */
  get conflictIndex(): LogIndex | undefined {
    return this.member.conflictIndex;
  }

  /** Changes `RaftOptions.extraElectionTicks`. */
  setExtraElectionTicks(ticks: number): void {
    this.member.extraElectionTicks = ticks;
    this.member.randomizeTimeout();
  }

  /** The log index of the current membership. */
  get membershipIndex(): LogIndex {
    return this.member.membershipIndex;
  }

  /** See `RaftLog.term`. */
  termAt(index: LogIndex): Term | undefined {
    return this.member.log.term(index);
  }

  /** The membership in effect at `index`. The log must still contain that index. */
  membershipAt(index: LogIndex): Membership {
    return this.member.membershipAt(index);
  }

  /** On a leader: the replication progress of `peer`; undefined if `peer` is not in the group. */
  progressOf(peer: PeerId): PeerProgress | undefined {
    const { member } = this;
    if (peer === this.self) {
      return { match: member.log.saved, reachable: true, isCaughtUp: true, knownVersion: member.knownVersion };
    }
    return member.progress.get(peer)?.since(member.now - 2 * member.electionTicks);
  }

  /** True when this member is the only voter. */
  get isSoleVoter(): boolean {
    const { voters, outgoing } = this.membership;
    return voters.length === 1 && voters[0] === this.self && outgoing.length === 0;
  }

  /**
   * On a leader: the tick in which it sent the newest message that a quorum has acknowledged. No member of that quorum
   * votes for another candidate until `leaseTicks` after that tick (thesis 6.4.1). -1 if there is no such tick, and
   * during a leadership transfer, which invalidates the lease.
   */
  get leaseTick(): number {
    const { member } = this;
    if (member.role !== 'leader' || member.transferTarget !== NO_PEER) return -1;
    return Math.max(-1, member.reads.confirmedTick);
  }

  /** On a leader: true if a majority has committed entries that are not yet durable on this member. */
  get isBehindQuorum(): boolean {
    const { role, log } = this.member;
    return role === 'leader' && log.committed > log.saved;
  }

  /** Sets whether the journal's disk is stalled. A member with a stalled disk does not become a candidate. */
  setDiskStalled(diskStalled: boolean): void {
    this.member.diskStalled = diskStalled;
  }

  /**
   * The process of `peer` has probably exited: its connection is closed, and its port refuses new connections. If
   * `peer` is the leader, a successor is elected as soon as the lease may have expired. If the leader is in fact still
   * running, the only cost is an election.
   */
  lost(peer: PeerId): void {
    this.member.lost(peer);
  }

  /** Starts an election without waiting for the timeout. Does nothing on a leader or on a member without a vote. */
  campaign(): void {
    startElection(this.member);
  }

  /** The number of ticks until this member's next timeout. */
  get idleTicks(): number {
    const { role, progress, timeoutTicks, heartbeatTicks, heartbeatElapsed, electionTicks, electionElapsed } =
      this.member;
    if (this.isRecovering) return heartbeatTicks;
    if (role !== 'leader') return timeoutTicks - electionElapsed;
    if (progress.size === 0) return electionTicks;
    return Math.min(heartbeatTicks - heartbeatElapsed, electionTicks - electionElapsed);
  }

  /** Advances the election clock by `count` ticks. */
  tick(count = 1): void {
    for (let i = 0; i < count; i++) this.tickOnce(this.member);
  }

  /**
   * Processes a message. The messages in `RaftReady.messagesAfterSave` that this member sends to itself come here too.
   * @param isLeased for a ReadIndex request: true if the clock shows that the lease from `leaseTick` is still valid
   */
  step(message: RaftMessage, isLeased = false): void {
    handleRaftMessage(this.member, message, isLeased);
  }

  /**
   * Appends entries as the leader. Returns the index of the first one, or undefined if this member accepts no
   * proposals.
   */
  propose(data: readonly Uint8Array[]): LogIndex | undefined {
    const { member } = this;
    if (member.role !== 'leader' || member.transferTarget !== NO_PEER || !member.isVoter) return undefined;
    const first = (member.log.lastIndex + 1) as LogIndex;
    for (const bytes of data) member.push(LogEntryKind.normal, bytes);
    broadcastAppend(member);
    return first;
  }

  /** See {@link changeMembership}. */
  changeMembership(change: MembershipChange): MembershipChangeRefusal | undefined {
    return changeMembership(this.member, change);
  }

  /**
   * Transfers leadership to `peer` once it has the whole log (thesis 3.10). The transfer is aborted after an election
   * timeout.
   */
  transferTo(peer: PeerId): boolean {
    const { member } = this;
    const progress = member.progress.get(peer);
    if (member.role !== 'leader' || progress === undefined || !isVoter(member.membership, peer)) return false;
    // A repeated request does not extend the time limit of the first one.
    if (member.transferTarget !== peer) member.electionElapsed = 0;
    member.transferTarget = peer;
    if (progress.match === member.log.lastIndex) {
      sendTimeoutNow(member);
    } else {
      broadcastAppend(member);
    }
    return true;
  }

  /**
   * Requests the index that a linearizable read must wait for. The result is a `ReadIndexState` with `context`. No result
   * arrives if leadership or messages are lost, or if no majority responds within two election timeouts. Returns false
   * if there is no leader.
   * @param isLeased see `step`
   */
  readIndex(context: number, isLeased = false): boolean {
    const { member } = this;
    if (member.role === 'leader') {
      onReadIndex(member, context, member.self, isLeased);
      return true;
    }
    if (member.leader === NO_PEER) return false;
    member.send({ type: 'readIndex', from: member.self, to: member.leader, term: member.term, context });
    return true;
  }

  /**
   * Reports that the journal is durable up to `index`, whose entry had `term`, including the hard state of the same
   * Ready.
   */
  saved(index: LogIndex, term: Term): void {
    const { member } = this;
    member.log.markSaved(index, term);
    finishLogRecovery(member);
    if (member.role === 'leader') advanceCommit(member);
  }

  /** Reports that all entries up to `index` have been applied on this member. */
  applied(index: LogIndex): void {
    this.member.log.markApplied(index);
  }

  /**
   * Reports that the snapshot of `RaftReady.snapshot`, or a newer one, is durable, and that the journal was reset to it.
   */
  restored(mark: RaftSnapshotMeta): void {
    onSnapshotInstalled(this.member, mark);
    this.handedTo = mark.index;
  }

  /** Reports that the snapshot of `RaftReady.snapshot` could not be fetched. */
  restoreFailed(): void {
    onSnapshotInstallFailed(this.member);
  }

  /**
   * Returns the entries from `from` to `to`, both included. Stops early at `maxBytes` or `maxCount`, but returns at
   * least one.
   */
  entries(from: LogIndex, to: LogIndex, maxBytes: number, maxCount: number): LogEntry[] {
    return this.member.log.slice(from, to, maxBytes, maxCount);
  }

  hasReady(): boolean {
    const { member } = this;
    return (
      member.log.hasUnsaved ||
      member.commitPending ||
      member.messages.length > 0 ||
      member.messagesAfterSave.length > 0 ||
      member.readStates.length > 0 ||
      member.snapshotPending ||
      this.applicable() > this.handedTo ||
      this.hardStateChanged()
    );
  }

  /** Returns everything that must be done now. Call `advance` before any other method of the core. */
  ready(): RaftReady {
    const { member } = this;
    if (member.commitPending) broadcastCommit(member);
    const entries = member.log.takeUnsaved();
    const handed = this.handedHardState;
    const mustSync = entries.length > 0 || handed.term !== member.term || handed.vote !== member.vote;
    const to = this.applicable();
    const committed: LogIndexRange | null = to > this.handedTo ? { from: (this.handedTo + 1) as LogIndex, to } : null;
    return {
      hardState: this.hardStateChanged() ? this.hardState() : null,
      entries,
      mustSync,
      messages: member.messages,
      messagesAfterSave: member.messagesAfterSave,
      snapshot: member.snapshotPending ? member.restoring : null,
      committed,
      readStates: member.readStates,
    };
  }

  /** Reports that the caller has started all work of the Ready. */
  advance(ready: RaftReady): void {
    const { member } = this;
    if (ready.hardState !== null) this.handedHardState = ready.hardState;
    if (ready.committed !== null) this.handedTo = ready.committed.to;
    member.messages = [];
    member.messagesAfterSave = [];
    member.readStates = [];
    member.snapshotPending = false;
  }

  private tickOnce(member: RaftState): void {
    member.now++;
    if (member.role === 'leader') {
      if (tickLeader(member)) restartElection(member);
      return;
    }
    if (member.recovery !== undefined) tickLogRecovery(member, member.recovery);
    member.electionElapsed++;
    if (member.electionElapsed < member.timeoutTicks) return;
    member.electionElapsed = 0;
    member.randomizeTimeout();
    startElection(member);
  }

  /** The last entry that is committed, and durable on this member. */
  applicable(): LogIndex {
    const { log } = this.member;
    return Math.min(log.committed, log.saved) as LogIndex;
  }

  private hardState(): HardState {
    const { member } = this;
    return { term: member.term, vote: member.vote, commit: member.log.committed };
  }

  private hardStateChanged(): boolean {
    const { member, handedHardState } = this;
    return (
      handedHardState.term !== member.term ||
      handedHardState.vote !== member.vote ||
      handedHardState.commit !== member.log.committed
    );
  }
}
