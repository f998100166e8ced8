import type { Clock } from '@rfs/base/env';
import { PeriodicTask } from '@rfs/base/env';
import { type Backoff, backoffDelayMs, type Failure } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import type { StoreCorruption } from '@rfs/base/store';
import { failure } from '@rfs/protocol/exceptions';
import { type IntegrityReportProto, MemberCondition, type MemberIntegrityProto } from '../../generated/raft.js';
import type { VerifiedStore } from '../../store/index.js';
import type { PeerId } from '../raft/index.js';
import type { RaftGroupView, RaftReplicator } from '../replicator/index.js';
import type { StateTransferObstacle } from '../state-transfer/index.js';
import {
  diagnoseMemberIntegrity,
  hasMemberAbandonedState,
  type IntegrityDiagnosis,
  type IntegritySymptoms,
} from './diagnosis.js';
import { type IntegrityHistoryStore, isCrashLooping } from './history.js';
import { PeerReports } from './peer-reports.js';
import { type IntegrityFacts, type IntegrityReaction, reactToDamage } from './reaction.js';
import { MetadataScrubber } from './scrubber.js';
import { StoreDigestComparison } from './store-digest-comparison.js';

const REPORT_MS = 1000;
/** A divergence within this time after the repair of another one is left to an operator. */
const RECURRENCE_MS = 86_400_000;
/** The pause after a failed repair grows, because each attempt copies a whole store. */
const REPAIR_BACKOFF: Backoff = { firstMs: REPORT_MS, maxMs: 60_000 };

/** The state of a namenode, as the monitor uses it. */
export interface IntegrityMonitoredState {
  readonly store: VerifiedStore;
  readonly machine: { readonly appliedIndex: number };
  /** True for a remote store. */
  readonly isShared: boolean;
  /** Begins to make the applied entries up to `index` durable, also in the checkpoints, and then to call `compactBelow`. */
  readonly persist: (index: number) => void;
  /** Verifies the local checkpoint, if there is one, in steps. A damaged one is replaced. */
  readonly scrubCheckpoint?: () => Iterable<void>;
  /** Called when `IntegrityMonitor.isTrusted` changes. */
  readonly onTrustChanged: (isTrusted: boolean) => void;
}

export interface IntegrityMonitorDeps {
  readonly replicator: RaftReplicator;
  readonly group: RaftGroupView;
  /** Undefined on a journal node. */
  readonly state: IntegrityMonitoredState | undefined;
  readonly history: IntegrityHistoryStore;
  readonly broadcast: (report: IntegrityReportProto) => void;
  /** See `RaftSnapshotFetcher.progress`. */
  readonly fetched: () => number | undefined;
  /** See `RaftSnapshotFetcher.obstacle`. */
  readonly obstacle: () => StateTransferObstacle | undefined;
  /** See `SuperuserDiskReserve.isLow`. */
  readonly isLowOnSpace: () => boolean;
  readonly scrubIntervalMs: number;
  /** What the status of this member shows beside its integrity. */
  readonly details: () => Partial<MemberIntegrityProto>;
  readonly clock: Clock;
  readonly log: Pick<Logger, 'info' | 'warn' | 'error'>;
}

/**
 * Gathers the results of a member's own checks and the reports of the others, and carries out what `reactToDamage`
 * decides. Each member decides only about itself.
 */
export class IntegrityMonitor {
  readonly scrubber: MetadataScrubber;
  /** See `IntegrityReaction.isTrusted`. */
  isTrusted = true;
  /** The number of times that the state or the journal was repaired since the start. */
  repairCount = 0;
  private readonly deps: IntegrityMonitorDeps;
  private readonly comparison: StoreDigestComparison;
  private readonly reports: PeerReports;
  private readonly ticks: PeriodicTask;
  private readonly isShared: boolean;
  private knownDamage: StoreCorruption | undefined;
  private announced: IntegrityDiagnosis = { condition: MemberCondition.HEALTHY };
  private nextRepair = { atMs: 0, attempts: 0 };
  private nextTickMs = 0;
  private hadGap: boolean;

  constructor(deps: IntegrityMonitorDeps) {
    const { replicator, state, history, clock } = deps;
    this.deps = deps;
    this.isShared = state?.isShared === true;
    this.hadGap = replicator.gap !== undefined;
    this.comparison = new StoreDigestComparison(history.current.mismatches);
    this.ticks = new PeriodicTask(
      clock,
      () => this.nextTickMs,
      () => this.tick(),
    );
    this.reports = new PeerReports(deps);
    this.scrubber = new MetadataScrubber({
      store: state?.store,
      isShared: this.isShared,
      journal: replicator.journalChecks,
      scrubCheckpoint: state?.scrubCheckpoint,
      history,
      intervalMs: deps.scrubIntervalMs,
      clock,
      onFinished: () => this.tickSoon(),
    });
  }

  /** Must be called before the replicator starts. */
  start(): void {
    const { replicator, state, history, log } = this.deps;
    this.tickSoon();
    // With a remote store, a restart discards all that could differ from the other namenodes.
    if (this.isShared) history.update({ rejectedBy: undefined });
    if (state === undefined) return;
    const { gap } = replicator;
    if (gap) log.warn('fetching entries that the journal lacks', { from: gap.firstIndex, to: gap.lastIndex });
    replicator.loop.listener = { onApplied: () => this.onApplied(), onReplaced: () => this.onReplaced() };
    state.store.onDamage = (damage) => {
      if (!this.ticks.isStarted) return;
      this.enforce();
      damage.canFailOver = replicator.isWithdrawn || (!this.isShared && this.reports.mayOtherServe);
      if (damage === state.store.damage && !hasMemberAbandonedState(this.announced)) this.tickSoon();
    };
    replicator.watch(() => {
      if (!this.isTrusted && this.ticks.isStarted) this.enforce();
    });
    this.recordDigest();
    this.enforce();
  }

  close(): void {
    this.ticks.stop();
    this.scrubber.stop();
  }

  /** True if this member has given up its state. */
  get needsRepair(): boolean {
    return this.storeDamage !== undefined || this.rejectedBy !== undefined;
  }

  /** The starts after the first one, whether they followed a clean stop or a crash. */
  get restartCount(): number {
    return this.deps.history.current.starts - 1;
  }

  get own(): MemberIntegrityProto {
    const { history, details } = this.deps;
    return {
      ...diagnoseMemberIntegrity(this.symptoms()),
      ...details(),
      verifiedMs: history.current.verifiedMs,
      comparedIndex: this.comparison.comparedIndex,
      isScrubbing: this.scrubber.isRunning,
    };
  }

  /** The integrity of any member; undefined if it is absent. */
  of(id: PeerId): MemberIntegrityProto | undefined {
    return id === this.deps.group.self ? this.own : this.reports.present.find(({ from }) => from === id)?.integrity;
  }

  /** Whether the newest report of another member says that it is in its startup safe mode. */
  isStarting(peer: PeerId): boolean {
    return this.reports.newest.get(peer)?.isStarting === true;
  }

  onReport(report: IntegrityReportProto): void {
    const { comparison } = this;
    const { replicator, group, history } = this.deps;
    const { from, integrity, digests } = report;
    if (!this.ticks.isStarted || !group.members.some(({ id }) => id === from)) return;
    const isNews = this.of(from)?.condition !== integrity.condition;
    const differed = comparison.mismatches.has(from);
    this.reports.add(report);
    if (hasMemberAbandonedState(integrity)) {
      replicator.unfitPeers.add(from);
      comparison.forget(from);
    } else {
      replicator.unfitPeers.delete(from);
      comparison.compare(from, digests);
    }
    const differs = comparison.mismatches.has(from);
    if (comparison.isOutvoted(this.reports.votingNamenodes))
      history.update({ rejectedBy: this.rejectedBy ?? 'majority' });
    if (differs && !differed && this.disputes().length > 0) this.scrubber.force();
    this.enforce();
    if (isNews || differs !== differed) this.tickSoon();
  }

  /** `rfs haadmin -repair`: gives up this member's state in favour of another namenode's. */
  requestRepair(): Failure | undefined {
    if (this.deps.state === undefined || this.isShared)
      return failure('IOException', 'This member has no store of its own');
    if (this.reports.bestState === 'none')
      return failure('IOException', 'No other running namenode has an intact copy of the namespace');
    this.deps.history.update({ rejectedBy: 'operator' });
    this.enforce();
    this.tickSoon();
    return undefined;
  }

  /** `rfs haadmin -acceptLoss`: see `RaftCore.acceptLoss`. */
  acceptLoss(): Failure | undefined {
    const { replicator, log } = this.deps;
    const { recovery, membership } = replicator;
    if (recovery === undefined) return failure('IOException', 'This member is not waiting for a lost write');
    if (2 * recovery.missingVoters.length >= membership!.voters.length)
      return failure(
        'IOException',
        'No majority of the members is running. Start more of them, or use "rfs restore --in-place"',
      );
    log.warn('an operator has given up the entries that only the missing members may have', {
      missing: this.symptoms().missingVoters,
    });
    recovery.acceptLoss();
    return undefined;
  }

  private get storeDamage(): StoreCorruption | undefined {
    // The store forgets its damage at the exchange, but what was derived from the old content is dropped only later.
    this.knownDamage ??= this.deps.state?.store.damage ?? this.deps.replicator.loop.damage;
    return this.knownDamage;
  }

  private get rejectedBy(): IntegrityFacts['rejectedBy'] {
    return this.deps.history.current.rejectedBy;
  }

  private recordDigest(): void {
    const { machine, store } = this.deps.state as IntegrityMonitoredState;
    if (!this.needsRepair) this.comparison.record({ index: machine.appliedIndex, digest: store.digest });
  }

  private onApplied(): void {
    this.recordDigest();
    if (!this.hadGap || this.deps.replicator.gap !== undefined) return;
    this.hadGap = false;
    this.enforce();
    this.tickSoon();
  }

  private onReplaced(): void {
    const { history, clock } = this.deps;
    if (this.needsRepair) this.repairCount++;
    this.scrubber.onStoreReplaced();
    if (this.rejectedBy === 'majority' && this.storeDamage === undefined)
      history.update({ divergedMs: Math.floor(clock.nowMs()) });
    history.update({ rejectedBy: undefined });
    this.knownDamage = undefined;
    this.nextRepair = { atMs: 0, attempts: 0 };
    this.comparison.reset();
    this.recordDigest();
    this.enforce();
    this.tickSoon();
  }

  private facts(): IntegrityFacts {
    const { replicator, history, clock } = this.deps;
    const { reports } = this;
    const { divergedMs = Number.NEGATIVE_INFINITY } = history.current;
    const { damage } = replicator.journalChecks;
    const stage = damage && this.stageOf(damage.lastIndex);
    return {
      isStoreDamaged: this.storeDamage !== undefined,
      hasGap: replicator.gap !== undefined,
      rejectedBy: this.rejectedBy,
      isDisputed: this.disputes().length > 0,
      isShared: this.isShared,
      isDamageReported: this.scrubber.isStoreSuspect || reports.hasDamagedStore,
      isBlocked: replicator.loop.damage !== undefined && !replicator.isSoleVoter,
      isLeader: replicator.leader === replicator.self,
      isFetching: replicator.isFetching,
      peerState: reports.bestState,
      hasDivergedRecently: clock.nowMs() - divergedMs < RECURRENCE_MS,
      damagedEntries: stage === 'durable' && this.scrubber.passedWith === damage?.cause ? 'verified' : stage,
      delaysJournalNode: this.indexAwaitedByJournalNode() !== undefined,
    };
  }

  private stageOf(index: number): IntegrityFacts['damagedEntries'] {
    const { retention, appliedIndex } = this.deps.replicator;
    if (index <= retention.durableIndex) return 'durable';
    return index <= appliedIndex ? 'applied' : 'unapplied';
  }

  private indexAwaitedByJournalNode(): number | undefined {
    return this.reports.present.find(({ damagedIndex = 0 }) => this.stageOf(damagedIndex) === 'applied')?.damagedIndex;
  }

  /** Carries out the part of the reaction that cannot wait. It may be called in the middle of a read of the store. */
  private enforce(): IntegrityReaction {
    const { replicator, state, history } = this.deps;
    const reaction = reactToDamage(this.facts());
    replicator.withdraw(reaction.isWithdrawn);
    if (reaction.isTrusted !== this.isTrusted) {
      this.isTrusted = reaction.isTrusted;
      state?.onTrustChanged(reaction.isTrusted);
    }
    history.update({
      isDamaged: this.storeDamage !== undefined || (this.isShared && this.scrubber.isStoreSuspect),
      isJournalDamaged: replicator.journalChecks.damage !== undefined,
      mismatches: [...this.comparison.mismatches],
    });
    return reaction;
  }

  /** Not at once, because the caller may be in the middle of a read. */
  private tickSoon(): void {
    this.nextTickMs = 0;
    this.ticks.stop();
    this.ticks.start();
  }

  private tick(): void {
    const { replicator, group, history, fetched, clock } = this.deps;
    const { reports } = this;
    this.nextTickMs = REPORT_MS;
    if (replicator.membership === undefined) return;
    for (const peer of [...reports.newest.keys(), ...this.comparison.mismatches.keys()]) {
      if (group.members.some(({ id }) => id === peer)) continue;
      reports.newest.delete(peer);
      this.comparison.forget(peer);
    }
    // If an operator has rejected all states at once, none of them can be replaced.
    if (this.rejectedBy === 'operator' && reports.presentNamenodes.length > 0 && reports.bestState === 'none')
      history.update({ rejectedBy: undefined });
    reports.checkProgress(fetched());
    replicator.journalChecks.sealDamage();
    const { repair, journal } = this.enforce();
    if (repair === undefined) this.scrubber.startIfDue();
    // The others must first learn of the need, so that two members do not begin at once.
    if (repair === 'due' && hasMemberAbandonedState(this.announced) && reports.isOwnTurn) this.repairState();
    this.repairJournal(journal);
    // A member that waits for its next attempt does not hold up the others.
    this.announce(repair === 'due' && clock.monotonicMs() + REPORT_MS >= this.nextRepair.atMs);
  }

  private announce(awaitsRepair: boolean): void {
    const { replicator, state, broadcast, log } = this.deps;
    const integrity = this.own;
    const { problem } = integrity;
    if (problem !== this.announced.problem) {
      if (problem === undefined) log.info('this member is healthy again');
      else log[this.isTrusted ? 'warn' : 'error']('this member is not healthy', { problem });
    }
    this.announced = integrity;
    const { self: from, appliedIndex } = replicator;
    const damagedIndex = replicator.journalChecks.damage?.lastIndex;
    broadcast({
      from,
      integrity,
      appliedIndex,
      digests: this.comparison.digests,
      awaitsRepair,
      damagedIndex: state === undefined && Number.isFinite(damagedIndex) ? damagedIndex : undefined,
    });
  }

  private repairState(): void {
    const { replicator, clock } = this.deps;
    const nowMs = clock.monotonicMs();
    if (nowMs < this.nextRepair.atMs) return;
    this.nextRepair.atMs = nowMs + backoffDelayMs(REPAIR_BACKOFF, ++this.nextRepair.attempts);
    replicator.repairFrom(this.reports.source!.from);
  }

  private repairJournal(step: IntegrityReaction['journal']): void {
    const { replicator, state, log } = this.deps;
    const { damage } = replicator.journalChecks;
    if (step === 'persist') state?.persist(this.indexAwaitedByJournalNode() ?? damage!.lastIndex);
    else if (step === 'scrub') this.scrubber.hurry();
    else if (step === 'drop') {
      const { cause, lastIndex } = damage!;
      log.warn('dropping damaged entries of the journal; check the disk', { path: cause.path, lastIndex });
      this.repairCount++;
      replicator.retention.dropDamage();
    }
  }

  private disputes(): PeerId[] {
    return this.comparison.disputes(this.deps.group.self, this.reports.votingNamenodes);
  }

  private symptoms(): IntegritySymptoms {
    const { replicator, group, history, clock } = this.deps;
    const nameOf = (peer: PeerId): string => group.members.find(({ id }) => id === peer)?.name ?? `member ${peer}`;
    const obstacle = this.deps.obstacle();
    const { gap } = replicator;
    return {
      name: nameOf(group.self),
      storeDamage: this.storeDamage,
      journalDamage: replicator.journalChecks.damage?.cause,
      gap: gap && { lastIndex: gap.lastIndex, absentMembers: gap.absentMembers?.map(nameOf) },
      isShared: this.isShared,
      rejectedBy: this.rejectedBy,
      repair: reactToDamage(this.facts()).repair,
      disputes: this.disputes().map(nameOf),
      missingVoters: replicator.recovery?.missingVoters.map(nameOf),
      stalledAt: this.reports.isStalled ? replicator.appliedIndex : undefined,
      isLowOnSpace: this.deps.isLowOnSpace(),
      obstacle: obstacle && { name: nameOf(obstacle.source ?? group.self), reason: obstacle.reason },
      keepsRestarting: isCrashLooping(history.current, clock.nowMs()),
    };
  }
}
