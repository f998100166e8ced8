import { type Clock, decodeRoundStart, encodeRoundStart, ProgressSaveSchedule, type Timer } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import type { StoreCorruption } from '@rfs/base/store';
import { failure } from '@rfs/protocol/exceptions';
import { type IntegrityReportProto, MemberCondition, type MemberIntegrityProto } from '../../generated/raft.js';
import type { VerifiedStore } from '../../store/index.js';
import type { JournalCorruption } from '../journal/index.js';
import type { Membership, PeerId } from '../raft/index.js';
import { NO_PEER } from '../raft/index.js';
import { ENTRIES_PER_DIGEST_COMPARISON, type RaftGroupView, type RaftReplicator } from '../replicator/index.js';
import {
  diagnoseMemberIntegrity,
  hasMemberAbandonedState,
  type IntegrityDiagnosis,
  type IntegritySymptoms,
  isStateSafeToCopy,
  type MemberStateRepairStatus,
} from './diagnosis.js';
import { type IntegrityHistoryStore, isCrashLooping, type ParityScanProgress } from './history.js';
import { MetadataScrubber } from './scrubber.js';
import { StoreDigestComparison } from './store-digest-comparison.js';

const REPORT_MS = 1000;
/** A member whose last report is older than this counts as absent. */
const ABSENT_MS = 5000;
/** A member is stalled if it has applied nothing during this many reports while it was behind, or without a leader. */
const STALLED_CHECKS = 30;
/** A divergence within this time after the repair of another one is left to an operator. */
const RECURRENCE_MS = 86_400_000;
/** The pause after a failed repair doubles up to this limit, because each attempt copies a whole store. */
const MAX_REPAIR_PAUSE_MS = 60_000;
/** The longest interval at which the progress of the scans is saved. */
const SAVE_PROGRESS_MS = 600_000;

/** The state of a namenode, as the monitor uses it. */
export interface IntegrityMonitoredState {
  readonly store: VerifiedStore;
  readonly machine: { readonly appliedIndex: number };
  /** The monitor carries this progress across restarts and to the next leader. Its `startMs` is monotonic. */
  readonly parityScan: { progress: ParityScanProgress | undefined };
  /** Undefined for a remote store. */
  readonly sizes?: (() => Pick<MemberIntegrityProto, 'storeBytes' | 'memoryBytes'>) | undefined;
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
  /** True if a restart of this member replaces a damaged journal. */
  readonly canRejoin: boolean;
  readonly scrubIntervalMs: number;
  /** When the first of this member's certificates expires, in ms since 1970. The reports carry it to the other members. */
  readonly certificateExpiryMs?: () => number | undefined;
  readonly clock: Clock;
  readonly log: Pick<Logger, 'info' | 'warn' | 'error'>;
}

/**
 * Decides, from a member's own checks and from the reports of the others, whether its state may be used, and repairs
 * it if not. Each member decides only about itself (docs/explanation/decisions/namenodes/integrity.md).
 */
export class IntegrityMonitor {
  readonly scrubber: MetadataScrubber;
  /** False while this member's state is no proof for a deletion, and must not be sent to another member. */
  isTrusted = true;
  /** The number of times that the state was repaired since the start. */
  repairCount = 0;
  private readonly deps: IntegrityMonitorDeps;
  private readonly comparison: StoreDigestComparison;
  private readonly saves: ProgressSaveSchedule;
  private readonly reports = new Map<PeerId, IntegrityReportProto & { readonly receivedMs: number }>();
  private rejectedBy: IntegritySymptoms['rejectedBy'];
  private knownDamage: StoreCorruption | undefined;
  /** All namenodes share a remote store and its damage, so none can repair it or serve better than another. */
  private readonly isShared: boolean;
  /** True if the previous run has found damage in a shared store, until a scrub has passed. */
  private wasDamaged: boolean;
  /** The end of the last scrub, in ms since the epoch. */
  private scrubbedMs: number;
  private journalDamage: JournalCorruption | undefined;
  private announced: IntegrityDiagnosis = { condition: MemberCondition.HEALTHY };
  /** The applied index plus the fetched share of a snapshot, and for how many reports that has not grown. */
  private progress = { position: 0, checks: 0 };
  private nextRepair = { atMs: 0, pauseMs: REPORT_MS };
  private timer: Timer | undefined;

  constructor(deps: IntegrityMonitorDeps) {
    const { replicator, state, history, clock } = deps;
    this.deps = deps;
    this.isShared = state !== undefined && state.sizes === undefined;
    this.wasDamaged = this.isShared && history.current.isDamaged;
    this.rejectedBy = this.isShared ? undefined : history.current.rejectedBy;
    this.scrubbedMs = history.current.isDamaged
      ? Number.NEGATIVE_INFINITY
      : (history.current.verifiedMs ?? Number.NEGATIVE_INFINITY);
    this.comparison = new StoreDigestComparison(history.current.mismatches);
    this.saves = new ProgressSaveSchedule(clock, SAVE_PROGRESS_MS);
    this.adoptParityScan(history.current.parityScan);
    this.scrubber = new MetadataScrubber({
      store: state?.store,
      isShared: this.isShared,
      scrubJournal: (from) => replicator.scrubJournal(from),
      history,
      intervalMs: deps.scrubIntervalMs,
      clock,
      onJournalRead: (damage) => {
        this.journalDamage = damage;
      },
      onFinished: ({ crashes }) => {
        this.scrubbedMs = Math.floor(clock.nowMs());
        this.wasDamaged = false;
        const unexplainedCrashes = Math.max(0, history.current.unexplainedCrashes - crashes);
        if (this.journalDamage === undefined)
          history.update({ verifiedMs: this.scrubbedMs, unexplainedCrashes, scrub: undefined });
        this.tickIn(0);
      },
    });
  }

  /** Must be called before the replicator starts. */
  start(): void {
    const { replicator, state } = this.deps;
    this.tickIn(0);
    if (state === undefined) return;
    replicator.loop.listener = { onApplied: () => this.recordDigest(), onReplaced: () => this.onReplaced() };
    state.store.onDamage = (damage) => {
      if (this.timer === undefined) return;
      this.enforce();
      damage.canFailOver = replicator.isWithdrawn || (!this.isShared && this.mayHaveFitPeer());
      if (damage === state.store.damage && !hasMemberAbandonedState(this.announced)) this.tickIn(0);
    };
    replicator.watch(() => {
      if (!this.isTrusted && this.timer !== undefined) this.enforce();
    });
    this.recordDigest();
    this.enforce();
  }

  close(): void {
    if (this.timer !== undefined) this.saveProgress();
    this.timer?.cancel();
    this.timer = undefined;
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
    const { history, state } = this.deps;
    return {
      ...diagnoseMemberIntegrity(this.symptoms()),
      ...state?.sizes?.(),
      verifiedMs: history.current.verifiedMs,
      comparedIndex: this.comparison.comparedIndex,
      certificateExpiryMs: this.deps.certificateExpiryMs?.(),
      isScrubbing: this.scrubber.isRunning,
    };
  }

  /** The integrity of any member; undefined if it is absent. */
  of(id: PeerId): MemberIntegrityProto | undefined {
    return id === this.deps.group.self ? this.own : this.present().find(({ from }) => from === id)?.integrity;
  }

  onReport(report: IntegrityReportProto): void {
    const { comparison } = this;
    const { replicator, group, clock } = this.deps;
    const { from, integrity, digests } = report;
    if (this.timer === undefined || !group.members.some(({ id }) => id === from)) return;
    const isNews = this.of(from)?.condition !== integrity.condition;
    const differed = comparison.mismatches.has(from);
    this.reports.set(from, { ...report, receivedMs: clock.monotonicMs() });
    if (from === replicator.leader) this.adoptParityScan(report.parityScan);
    if (hasMemberAbandonedState(integrity)) {
      replicator.unfitPeers.add(from);
      comparison.forget(from);
    } else {
      replicator.unfitPeers.delete(from);
      comparison.compare(from, digests);
    }
    const differs = comparison.mismatches.has(from);
    if (comparison.isOutvoted(this.votingNamenodes())) this.rejectedBy ??= 'majority';
    if (differs && !differed && this.disputes().length > 0) this.scrubber.force();
    this.enforce();
    if (isNews || differs !== differed) this.tickIn(0);
  }

  /** `rfs haadmin -repair`: gives up this member's state in favour of another namenode's. */
  requestRepair(): Failure | undefined {
    if (this.deps.state?.sizes === undefined) return failure('IOException', 'This member has no store of its own');
    if (!this.hasFitPeer())
      return failure('IOException', 'No other running namenode has an intact copy of the namespace');
    this.rejectedBy = 'operator';
    this.enforce();
    this.tickIn(0);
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

  private adoptParityScan(saved: ParityScanProgress | undefined): void {
    const { state, clock } = this.deps;
    if (state && saved) state.parityScan.progress = { ...saved, startMs: decodeRoundStart(clock, saved.startMs) };
  }

  private encodeParityScan(): ParityScanProgress | undefined {
    const progress = this.deps.state?.parityScan.progress;
    return progress && { ...progress, startMs: encodeRoundStart(this.deps.clock, progress.startMs) };
  }

  private saveProgress(): void {
    this.deps.history.update({ scrub: this.scrubber.progress, parityScan: this.encodeParityScan() });
  }

  private recordDigest(): void {
    const { machine, store } = this.deps.state as IntegrityMonitoredState;
    if (!this.needsRepair) this.comparison.record({ index: machine.appliedIndex, digest: store.digest });
  }

  private onReplaced(): void {
    const { history, clock } = this.deps;
    if (this.needsRepair) this.repairCount++;
    this.scrubbedMs = Number.NEGATIVE_INFINITY;
    if (this.rejectedBy === 'majority' && this.storeDamage === undefined)
      history.update({ divergedMs: Math.floor(clock.nowMs()) });
    this.rejectedBy = undefined;
    this.knownDamage = undefined;
    this.nextRepair = { atMs: 0, pauseMs: REPORT_MS };
    this.comparison.reset();
    this.recordDigest();
    this.enforce();
    this.tickIn(0);
  }

  /** Applies the present verdict. It does not use the store, so it may be called in the middle of a read. */
  private enforce(): void {
    const { replicator, state, history } = this.deps;
    const { needsRepair, rejectedBy, wasDamaged } = this;
    const disputes = this.disputes();
    const isBlocked = replicator.loop.damage !== undefined && !replicator.isSoleVoter;
    const isReplaceable = (!this.isShared || rejectedBy !== undefined) && this.hasFitPeer();
    const isUnused = isBlocked || isReplaceable || replicator.isFetching;
    replicator.withdraw(needsRepair ? isUnused : disputes.length > 0 && replicator.leader !== replicator.self);
    const isDamagedElsewhere =
      this.isShared &&
      [...this.reports.values()].some(({ integrity }) => integrity.condition === MemberCondition.DAMAGED);
    const isTrusted = !needsRepair && !wasDamaged && !isDamagedElsewhere && disputes.length === 0;
    if (isTrusted !== this.isTrusted) {
      this.isTrusted = isTrusted;
      state?.onTrustChanged(isTrusted);
    }
    const isDamaged = wasDamaged || (this.storeDamage ?? this.journalDamage) !== undefined;
    history.update({ isDamaged, rejectedBy, mismatches: [...this.comparison.mismatches] });
  }

  private tickIn(ms: number): void {
    this.timer?.cancel();
    this.timer = this.deps.clock.setTimer(ms, () => {
      this.tickIn(REPORT_MS);
      if (this.deps.replicator.membership !== undefined) this.tick();
    });
  }

  private tick(): void {
    const { replicator, group, clock, scrubIntervalMs, canRejoin } = this.deps;
    const { appliedIndex } = replicator;
    for (const peer of [...this.reports.keys(), ...this.comparison.mismatches.keys()]) {
      if (group.members.some(({ id }) => id === peer)) continue;
      this.reports.delete(peer);
      this.comparison.forget(peer);
    }
    // If an operator has rejected all states at once, none of them can be replaced.
    if (this.rejectedBy === 'operator' && this.presentNamenodes().length > 0 && !this.hasFitPeer())
      this.rejectedBy = undefined;
    const isBehind =
      replicator.leader === NO_PEER || this.present().some((report) => report.appliedIndex > appliedIndex);
    const position = appliedIndex + (this.deps.fetched() ?? 0);
    this.progress = {
      position,
      checks: isBehind && position === this.progress.position ? this.progress.checks + 1 : 0,
    };
    this.enforce();
    if (this.saves.takeTurn()) this.saveProgress();
    const isDue = this.scrubber.progress !== undefined || Math.abs(clock.nowMs() - this.scrubbedMs) >= scrubIntervalMs;
    if (!this.needsRepair && isDue) this.scrubber.start();
    // The others must first learn of the need, so that two members do not begin at once.
    if (hasMemberAbandonedState(this.announced)) this.repairState();
    this.announce();
    if (this.journalDamage !== undefined && canRejoin && this.isDispensable()) replicator.failed(this.journalDamage);
  }

  private announce(): void {
    const { replicator, broadcast, log } = this.deps;
    const integrity = this.own;
    const { problem } = integrity;
    if (problem !== this.announced.problem) {
      if (problem === undefined) log.info('this member is healthy again');
      else log[this.isTrusted ? 'warn' : 'error']('this member is not healthy', { problem });
    }
    this.announced = integrity;
    const { self: from, appliedIndex } = replicator;
    broadcast({
      from,
      integrity,
      appliedIndex,
      digests: this.comparison.digests,
      awaitsRepair: this.awaitsRepair(),
      parityScan: this.encodeParityScan(),
    });
  }

  /** A leader first hands over. A member that lags first gets the entries up to the source's state. */
  private awaitsRepair(): boolean {
    const { self, leader, committedIndex } = this.deps.replicator;
    return (
      this.needsRepair &&
      this.repairStatus() === 'queued' &&
      leader !== self &&
      committedIndex + ENTRIES_PER_DIGEST_COMPARISON >= this.source()!.appliedIndex
    );
  }

  /** Members are repaired one at a time, in the order of their ids. */
  private repairState(): void {
    const { replicator, clock } = this.deps;
    const nowMs = clock.monotonicMs();
    const goesFirst = ({ from, integrity, awaitsRepair }: IntegrityReportProto): boolean =>
      integrity.condition === MemberCondition.REPAIRING || (awaitsRepair && from < replicator.self);
    if (!this.awaitsRepair() || nowMs < this.nextRepair.atMs || this.present().some(goesFirst)) return;
    const { pauseMs } = this.nextRepair;
    this.nextRepair = { atMs: nowMs + pauseMs, pauseMs: Math.min(2 * pauseMs, MAX_REPAIR_PAUSE_MS) };
    replicator.repairFrom(this.source()!.from);
  }

  private repairStatus(): MemberStateRepairStatus {
    const { replicator, history, clock } = this.deps;
    const { divergedMs = Number.NEGATIVE_INFINITY } = history.current;
    if (this.isShared) return 'remote store';
    if (replicator.isFetching) return 'running';
    const isUnexplained = this.rejectedBy === 'majority' && this.storeDamage === undefined;
    if (isUnexplained && clock.nowMs() - divergedMs < RECURRENCE_MS) return 'recurred';
    return this.source() === undefined ? 'no source' : 'queued';
  }

  /** The most up-to-date namenode with an undisputed state. */
  private source(): IntegrityReportProto | undefined {
    return this.presentNamenodes()
      .filter(({ integrity }) => isStateSafeToCopy(integrity))
      .sort((a, b) => b.appliedIndex - a.appliedIndex)[0];
  }

  /** True if the other members are a healthy quorum with a namenode. */
  private isDispensable(): boolean {
    const { voters } = this.deps.replicator.membership as Membership;
    const isHealthy = ({ from, integrity }: IntegrityReportProto) =>
      voters.includes(from) && integrity.problem === undefined;
    return this.present().filter(isHealthy).length > voters.length / 2 && this.presentNamenodes().some(isHealthy);
  }

  private hasFitPeer(): boolean {
    return this.presentNamenodes().some(({ integrity }) => !hasMemberAbandonedState(integrity));
  }

  /** Unlike `hasFitPeer`, this counts a namenode that is absent, because a client may still reach it. */
  private mayHaveFitPeer(): boolean {
    return this.votingNamenodes().some((id) => {
      const report = this.reports.get(id);
      return id !== this.deps.group.self && (report === undefined || !hasMemberAbandonedState(report.integrity));
    });
  }

  private present(): IntegrityReportProto[] {
    const sinceMs = this.deps.clock.monotonicMs() - ABSENT_MS;
    return [...this.reports.values()].filter(({ receivedMs }) => receivedMs > sinceMs);
  }

  /** The other voting namenodes that are present, and have a state from which this member's journal continues. */
  private presentNamenodes(): IntegrityReportProto[] {
    const voters = this.votingNamenodes();
    const minIndex = Math.max(1, this.deps.replicator.firstIndex - 1);
    return this.present().filter(({ from, appliedIndex }) => voters.includes(from) && appliedIndex >= minIndex);
  }

  private votingNamenodes(): PeerId[] {
    const { group, replicator } = this.deps;
    return group.members
      .filter(({ id, role }) => role === 'namenode' && replicator.membership?.voters.includes(id))
      .map(({ id }) => id);
  }

  private disputes(): PeerId[] {
    return this.comparison.disputes(this.deps.group.self, this.votingNamenodes());
  }

  private symptoms(): IntegritySymptoms {
    const { replicator, group, history, clock } = this.deps;
    const nameOf = (peer: PeerId): string => group.members.find(({ id }) => id === peer)?.name ?? `member ${peer}`;
    return {
      name: nameOf(group.self),
      storeDamage: this.storeDamage,
      journalDamage: this.journalDamage,
      canRejoin: this.deps.canRejoin,
      rejectedBy: this.rejectedBy,
      repair: this.repairStatus(),
      disputes: this.disputes().map(nameOf),
      missingVoters: replicator.recovery?.missingVoters.map(nameOf),
      stalledAt: this.progress.checks >= STALLED_CHECKS ? replicator.appliedIndex : undefined,
      keepsRestarting: isCrashLooping(history.current, clock.nowMs()),
    };
  }
}
