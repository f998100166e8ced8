import { assert } from '@rfs/base/assert';
import type { Failure } from '@rfs/base/failure';
import type { LogIndex } from '@rfs/base/ids';
import type { StoreCorruption } from '@rfs/base/store';
import { Journal, type JournalObserver } from '../journal/index.js';
import {
  type LogEntry,
  type Membership,
  type MembershipChange,
  NO_PEER,
  type PeerId,
  type RaftCore,
  type RaftMessage,
  type RaftSnapshotMeta,
} from '../raft/index.js';
import { ApplyLoop, type ApplyLoopEntrySource } from './apply-loop.js';
import { HungDiskMonitor } from './disk-monitor.js';
import { ElectionClock } from './election-clock.js';
import { requestEntriesAsAppend } from './entry-requests.js';
import { findJournalGap, type JournalGap } from './journal-gap.js';
import { JournalLossTracker } from './loss-tracker.js';
import { RaftMemberLog } from './member-log.js';
import { LeadershipTracker } from './members/leadership.js';
import { DEFAULT_REPLICATOR_LIMITS, type ReplicatorLimits, type ReplicatorOptions } from './options.js';
import { PendingAppends } from './pending-appends.js';
import { PendingReads } from './pending-reads.js';
import { PendingProposals } from './proposals/proposals.js';
import {
  conflictingGroupRefusal,
  diskFullRefusal,
  membershipUnchangeableRefusal,
  notLeaderRefusal,
  stoppingRefusal,
  storeDamagedRefusal,
} from './proposals/refusals.js';
import { DiskSpaceGuard } from './proposals/space-guard.js';
import { type JournalOwner, JournalRetention } from './retention/retention.js';
import { RaftSnapshotInstaller, type RaftSnapshotInstallTarget } from './snapshot-installer.js';
import {
  bootstrapRaftLog,
  checkJournalAtStartup,
  committedEntryLost,
  createRaftCore,
  isJournalBlank,
  preloadEntriesForPeers,
  resetLogToAppliedState,
} from './start.js';
import type { LinearizableReadSink, ProposalSink } from './types.js';

/** The number of read contexts for one run of a member. Runs use different ranges, all below 2^53. */
const READ_CONTEXTS = 2 ** 20;
/** `journalWriteMs` rises by at most this much with each write. */
const WRITE_TIME_STEP_MS = 0.1;

/**
 * Drives a proposal to its result on one member, using the Raft core, the journal and the apply loop. Proposals that
 * arrive during a journal write, or in consecutive event-loop iterations, form the next batch and one message to each
 * other member. Every entry becomes durable in this member's journal, is committed, is applied, and is reported to its
 * sink, in that order.
 */
export class RaftReplicator
  extends RaftMemberLog
  implements JournalObserver, ApplyLoopEntrySource, RaftSnapshotInstallTarget, JournalOwner
{
  private readonly options: ReplicatorOptions;
  private readonly limits: ReplicatorLimits;
  protected readonly journal: Journal;
  readonly loop: ApplyLoop;
  private readonly pendingAppends: PendingAppends;
  private readonly proposals: PendingProposals;
  private readonly reads: PendingReads;
  private readonly leadership = new LeadershipTracker();
  private flushScheduled = false;
  /** Decides which part of the journal must be kept. */
  readonly retention: JournalRetention;
  private readonly installer: RaftSnapshotInstaller;
  /** The gap that the start has found, even if it is filled by now. */
  readonly initialGap: JournalGap | undefined;
  readonly spaceGuard: DiskSpaceGuard;
  readonly disks: HungDiskMonitor;
  private readonly elections: ElectionClock | undefined;
  private whenServing: (() => void) | undefined;
  private isStopped = false;
  private withdrawn = false;
  private readonly losses: JournalLossTracker;
  /** The journal's ticket that must be durable before the core begins. */
  private startTicket = 0;
  /** The other namenodes that have reported that they must not lead. */
  readonly unfitPeers = new Set<PeerId>();
  /** While this text describes a conflict with another Raft group, all proposals are refused with it. */
  conflict: string | undefined;
  /** See `RaftGroup.journalWriteMs`. */
  journalWriteMs = 0;

  private constructor(options: ReplicatorOptions) {
    super();
    this.options = options;
    this.limits = { ...DEFAULT_REPLICATOR_LIMITS, ...options.limits };
    const { disk, directory, random, clock, applier, observer, defer, peers } = options;
    const { segmentBytes, writeBytes, fullRetryMs, maxJournalBytes } = this.limits;
    this.journal = Journal.open({
      disk,
      directory,
      random,
      clock,
      observer: this,
      segmentBytes,
      writeBytes,
      dispensableIndex: applier.appliedIndex,
    });
    const { commit } = this.journal.hardState;
    // Damage may move the start of the log, with which the applier compares its state.
    this.journal.verify(((options.isJournalNode === true ? commit : applier.appliedIndex) + 1) as LogIndex);
    applier.opened?.(Math.max(commit, this.journal.firstIndex - 1) as LogIndex, this.journal);
    this.loop = new ApplyLoop(applier, this, clock, defer, observer, this.limits);
    this.losses = new JournalLossTracker(this.journal, this.loop, options);
    this.installer = new RaftSnapshotInstaller(options.transfer, this.journal, this.loop, this);
    this.initialGap = findJournalGap(this.journal, this.loop, options, (shared, index) =>
      this.installer.skipTo(this.core!, shared, index),
    );
    this.spaceGuard = new DiskSpaceGuard(
      this.journal,
      applier,
      clock,
      fullRetryMs,
      maxJournalBytes,
      options.onJournalGrowth,
    );
    this.disks = new HungDiskMonitor(this.journal, this.loop, clock, this.limits.diskLimitMs, options.hung);
    this.pendingAppends = new PendingAppends(this.journal);
    this.proposals = new PendingProposals(this.limits);
    this.retention = new JournalRetention(this, this.journal, this.limits, options);
    this.elections = peers && new ElectionClock(clock, peers, this.disks, (count) => this.tick(count));
    this.reads = new PendingReads(random.fork('reads').uint32() * READ_CONTEXTS);
  }

  /**
   * Opens the journal and checks that it continues from the state machine's applied index. Throws JournalCorruption or
   * StartRefused with the reason. In that case nothing was changed that a later start would need.
   */
  static open(options: ReplicatorOptions): RaftReplicator {
    const replicator = new RaftReplicator(options);
    checkJournalAtStartup(replicator.journal, options, replicator.gap !== undefined);
    return replicator;
  }

  /** On a leader that has committed an entry of its own term: the last committed entry. */
  get lastOwnCommit(): RaftSnapshotMeta | undefined {
    const { core } = this;
    if (core?.role !== 'leader') return undefined;
    const index = core.applicable();
    return this.leadership.serves(index) ? { index, term: core.term, membership: core.membershipAt(index) } : undefined;
  }

  /** The size of the applied entries after `index`, to within one segment. */
  appliedBytesAfter(index: number): number {
    return this.journal.bytesBetween(index, this.appliedIndex);
  }

  /** True while this member leads and has applied the first entry of its term. Then it accepts proposals. */
  get leading(): boolean {
    if (this.isStopped || this.core?.role !== 'leader' || this.options.isJournalNode === true || this.isWithdrawn)
      return false;
    return this.leadership.serves(this.loop.appliedIndex);
  }

  /** True while this member only votes and stores the log, like a journal node, because its state must not be used. */
  get isWithdrawn(): boolean {
    if (this.withdrawn || this.gap !== undefined) return true;
    return this.loop.damage !== undefined && this.core?.isSoleVoter !== true;
  }

  /** Defined while the state lacks entries that are damaged or missing in the journal. */
  get gap(): JournalGap | undefined {
    return this.initialGap?.isOpen ? this.initialGap : undefined;
  }

  /** Sets `isWithdrawn` at once. The consequences follow later, so this may be called in the middle of a read. */
  withdraw(withdrawn: boolean): void {
    if (withdrawn === this.withdrawn) return;
    this.withdrawn = withdrawn;
    this.options.defer(() => {
      if (this.isStopped || this.core === undefined) return;
      this.core.setExtraElectionTicks(this.isWithdrawn ? (this.options.peers?.electionTicks ?? 0) : 0);
      this.processReady();
      if (this.isWithdrawn) this.refuseAll(notLeaderRefusal());
    });
  }

  /** True while a state is being fetched or installed. */
  get isFetching(): boolean {
    return this.installer.isBusy;
  }

  /** See `RaftSnapshotInstaller.repair`. */
  repairFrom(peer: PeerId): void {
    this.installer.repair(this.core!, peer);
  }

  /** See `RaftGroup.leased`. */
  leased(nowMs?: number): boolean {
    const { core, elections } = this;
    return this.leading && (core!.isSoleVoter || elections?.holdsLease(core!.leaseTick, nowMs) === true);
  }

  get appliedIndex(): LogIndex {
    return this.loop.appliedIndex;
  }

  /** The proposals that wait for a result. */
  get waiting(): Pick<PendingProposals, 'count' | 'waitingBytes'> {
    return this.proposals;
  }

  /** Creates the cluster if there is none, and replays the log. `serving` is called when this member first leads. */
  start(serving: () => void): void {
    this.whenServing = serving;
    const { journal, options, isSoleVoter } = this;
    if (journal.loss !== undefined) options.onLoss?.(isSoleVoter);
    if (isJournalBlank(journal)) bootstrapRaftLog(journal, options);
    else if (isSoleVoter && this.appliedIndex > journal.lastIndex)
      this.startTicket = resetLogToAppliedState(journal, options.applier);
    else this.begin();
  }

  /** Starts as the learner `id` of a group that has admitted it with `membership`, until the log has a newer one. */
  join(id: PeerId, membership: Membership): void {
    if (this.isStopped) return;
    if (this.journal.isNew) this.journal.initialize(id);
    this.begin(membership);
  }

  /** Calls `listener` when the leader, the members, or this member's ability to serve calls changes. */
  watch(listener: () => void): () => void {
    return this.leadership.watch(listener);
  }

  /** Adds a membership to the log (see the core). The sink is told when it is committed and applied. */
  changeMembership(change: MembershipChange, sink: ProposalSink): void {
    const core = this.core;
    const refusal = this.isStopped || core === undefined ? 'notLeader' : core.changeMembership(change);
    if (refusal === undefined) {
      this.proposals.add(core!.lastIndex, sink, 0);
      this.processReady();
      preloadEntriesForPeers(this.journal, core!.membership, this.options.defer);
    } else sink.refused(refusal === 'notLeader' ? notLeaderRefusal() : membershipUnchangeableRefusal(refusal));
  }

  /** Transfers leadership. Returns false when this member does not lead or `peer` has no vote. */
  transferTo(peer: PeerId): boolean {
    if (this.isStopped || this.core?.transferTo(peer) !== true) return false;
    this.processReady();
    return true;
  }

  /**
   * Processes a batch of messages and sends the responses as a batch. Messages for a former id of this node are
   * ignored.
   */
  receiveAll(messages: readonly RaftMessage[]): void {
    const { core } = this;
    if (this.isStopped || core === undefined) return;
    this.elections?.catchUp();
    for (const message of messages)
      if (message.to === core.self) core.step(message, message.type === 'readIndex' && this.leased());
    this.processReady();
  }

  /** Reports that the process of another member has probably exited. False positives are tolerated. */
  lost(peer: PeerId): void {
    if (this.isStopped || this.core === undefined) return;
    this.elections?.catchUp();
    this.core.lost(peer);
    this.processReady();
  }

  /** Adds `data` to the log; it must not change any more. The sink gets its result later, or a refusal at once. */
  propose(data: Uint8Array, sink: ProposalSink): void {
    const refusal = this.refusalOf(data);
    if (refusal === undefined) {
      this.proposals.push(data, sink);
      this.scheduleFlush();
    } else sink.refused(refusal);
  }

  /**
   * Calls the sink once everything that was committed before this call is applied here (thesis 6.4). A follower asks
   * its leader (thesis 6.4.1). The read is refused when there is no leader or the leader does not respond.
   */
  readIndex(sink: LinearizableReadSink): void {
    if (this.isStopped || this.leader === NO_PEER || this.isWithdrawn) {
      sink.refused(notLeaderRefusal());
      return;
    }
    this.reads.add(sink);
    this.scheduleFlush();
  }

  /** The state machine has everything below `index` on disk, so the journal may drop it (see Retention). */
  compactBelow(index: LogIndex): void {
    if (!this.losses.isStateAhead && this.loop.damage === undefined) this.retention.compactBelow(index);
  }

  /** Fails pending requests, waits for the running write, then calls `done`. No method may be called afterwards. */
  close(done: () => void): void {
    this.halt(stoppingRefusal());
    this.journal.close(done);
  }

  /** @inheritdoc JournalObserver */
  durable(ticket: number): void {
    this.spaceGuard.onWriteSucceeded();
    const core = this.core;
    if (core === undefined) {
      if (ticket >= this.startTicket) this.begin();
      return;
    }
    this.deliver(this.pendingAppends.durable(ticket, core));
    this.installer.durable(ticket);
    if (!this.pendingAppends.inFlight && this.proposals.hasNew) this.scheduleFlush();
    this.processReady();
  }

  /** @inheritdoc JournalObserver */
  full(_error: Error): void {
    this.spaceGuard.onDiskFull();
    this.proposals.refuseAll(diskFullRefusal('journal'));
  }

  /** @inheritdoc JournalObserver */
  failed(error: Error): void {
    if (this.isStopped) return;
    this.halt(stoppingRefusal());
    this.options.fatal(error);
  }

  /** @inheritdoc JournalObserver */
  wrote(entryCount: number, bytes: number, durationMs: number): void {
    this.spaceGuard.checkSize();
    // A duration includes the wait for the event loop, so the short ones say most about the disk.
    this.journalWriteMs = Math.min(durationMs, this.journalWriteMs + WRITE_TIME_STEP_MS);
    this.options.observer.journalWrote(entryCount, bytes, durationMs);
  }

  /** @inheritdoc ApplyLoopEntrySource */
  entries(from: LogIndex, to: LogIndex, maxBytes: number, maxCount: number): LogEntry[] {
    const entries = (this.gap ?? this.core!).entries(from, to, maxBytes, maxCount);
    if (entries.length === 0) throw this.journal.damage!.cause;
    return entries;
  }

  /** @inheritdoc ApplyLoopEntrySource */
  appliedBatch(entries: readonly LogEntry[], results: readonly unknown[]): void {
    const applied = entries[entries.length - 1]!.index;
    // A client gets its response only after the entry is durable on this member too.
    assert(applied <= this.journal.lastIndex, 'an entry was applied before it was durable');
    if (applied <= (this.initialGap?.lastIndex ?? 0)) this.advanceGap();
    else this.core!.applied(applied);
    for (let i = 0; i < entries.length; i++) {
      const index = entries[i]!.index;
      this.proposals.take(index)?.applied(results[i], index);
    }
    this.reads.release(applied);
    if (this.leading && this.whenServing !== undefined) {
      const serving = this.whenServing;
      this.whenServing = undefined;
      serving();
    }
    this.leadership.notify(this.leading, this.core!);
  }

  /** @inheritdoc ApplyLoopEntrySource */
  applyFailed(error: Error): void {
    this.failed(error);
  }

  /** @inheritdoc ApplyLoopEntrySource */
  applyBlocked(damage: StoreCorruption): void {
    if (this.isWithdrawn) this.withdraw(true);
    // A sole leader has acknowledged nothing beyond its state, so it can still serve reads. During the replay it cannot.
    else if (this.leading && !damage.isTotal) this.refuseAll(storeDamagedRefusal(damage));
    else this.failed(damage);
  }

  /** @inheritdoc RaftSnapshotInstallTarget */
  restored(mark: RaftSnapshotMeta | null): void {
    if (mark === null) this.core!.restoreFailed();
    else this.core!.restored(mark);
    this.processReady();
  }

  /** @inheritdoc RaftSnapshotInstallTarget */
  requestEntries(mark: RaftSnapshotMeta, done: (messages: readonly RaftMessage[]) => void): void {
    const { fetchEntries } = this.options;
    if (fetchEntries === undefined) done([]);
    else requestEntriesAsAppend(fetchEntries, this.core!, mark, done);
  }

  private begin(joined?: Membership): void {
    const core = createRaftCore(this.journal, this.options, joined);
    this.core = core;
    this.losses.begin(this.gap !== undefined);
    if (core.isSoleVoter) core.campaign();
    this.elections?.start(core);
    this.processReady();
    this.gap?.advance();
    preloadEntriesForPeers(this.journal, core.membership, this.options.defer);
  }

  /** Continues after entries of the gap were applied: with its next batch, or with the log. */
  private advanceGap(): void {
    this.initialGap!.advance();
    if (this.gap === undefined) this.loop.raise(this.core!.applicable());
  }

  /** Does the work that the core asks for, in the order that `RaftReady` requires. */
  private processReady(): void {
    const core = this.core!;
    this.checkLoss(core);
    this.checkLeadership(core);
    while (!this.isStopped && core.hasReady()) {
      const ready = core.ready();
      core.advance(ready);
      this.deliver(ready.messages);
      this.deliver(this.pendingAppends.begin(ready));
      if (ready.snapshot !== null) this.installer.begin(ready.snapshot, core.leader);
      this.reads.confirmed(ready.readStates);
      if (ready.committed !== null && this.gap === undefined) this.loop.raise(ready.committed.to);
      this.checkLeadership(core);
    }
    if (!this.isWithdrawn) this.reads.release(this.loop.appliedIndex);
    this.elections?.wakeEarlier();
    this.leadership.notify(this.leading, core);
  }

  private checkLoss(core: RaftCore): void {
    if (this.isStopped) return;
    if (core.conflictIndex !== undefined) this.failed(committedEntryLost(core.conflictIndex, this.options.directory));
    this.losses.update(core, this.isFetching);
  }

  /** Sends messages to other members. Those to this member itself are processed at once. */
  private deliver(messages: readonly RaftMessage[]): void {
    if (messages.length === 0) return;
    const core = this.core!;
    const others = messages.filter((message) => message.to !== core.self);
    if (others.length > 0) this.options.peers?.send(others);
    for (const message of messages) if (message.to === core.self) core.step(message);
  }

  /** After a change of leadership, earlier proposals and reads may never complete, so they are refused. */
  private checkLeadership(core: RaftCore): void {
    if (!this.leadership.changed(core)) return;
    this.proposals.refuseAll(notLeaderRefusal());
    this.proposals.clear();
    this.reads.refuseAll(notLeaderRefusal());
  }

  private tick(count: number): void {
    const core = this.core!;
    if (this.disks.check(core)) this.proposals.refuseAll(this.disks.refusal!);
    core.tick(count);
    const again = this.reads.tick(count, this.options.peers!.electionTicks);
    if (core.role !== 'leader') for (const context of again) core.readIndex(context);
    this.processReady();
  }

  private scheduleFlush(): void {
    if (this.flushScheduled) return;
    this.flushScheduled = true;
    this.options.defer(this.flush);
  }

  private readonly flush = (): void => {
    this.flushScheduled = false;
    if (this.isStopped) return;
    const core = this.core!;
    this.elections?.catchUp();
    if (!this.pendingAppends.inFlight && !this.proposals.propose(core)) this.scheduleFlush();
    if (this.reads.hasNew && !core.readIndex(this.reads.close(), this.leased()))
      this.reads.refuseAll(notLeaderRefusal());
    this.processReady();
  };

  private refusalOf(data: Uint8Array): Failure | undefined {
    if (!this.leading) return notLeaderRefusal();
    if (this.loop.damage !== undefined) return storeDamagedRefusal(this.loop.damage);
    if (this.conflict !== undefined) return conflictingGroupRefusal(this.conflict);
    return (
      this.spaceGuard.refusal ?? this.disks.refusal ?? this.proposals.refusalFor(data.length, this.options.observer)
    );
  }

  private halt(refusal: Failure): void {
    this.isStopped = true;
    this.loop.stop();
    this.installer.stop();
    this.initialGap?.stop();
    this.spaceGuard.stop();
    this.elections?.stop();
    this.retention.stop();
    this.refuseAll(refusal);
  }

  private refuseAll(refusal: Failure): void {
    this.proposals.refuseAll(refusal);
    this.reads.refuseAll(refusal);
  }
}
