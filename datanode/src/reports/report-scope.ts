import { type BlockId, isId, issuerOf } from '@rfs/base/ids';
import type {
  ReceivedDeletedBlockInfoProto,
  RfsOwnershipProto,
  RfsRecheckedProto,
  RfsReplicaChecksProto,
  RfsReportScopeProto,
} from '@rfs/protocol/messages';
import type { IncrementalReports, ReportedVolume } from './incremental.js';
import type { Recipient, ReplicaOwners } from './replica-owners.js';

/** The most replicas that wait to be reported again to one namenode. Beyond that, it gets a full report instead. */
export const MAX_RECHECKS = 8192;

/** The present state of a replica; undefined if there is none, or if it is about to be deleted. */
export type ReplicaFinder = (
  id: BlockId,
) => { readonly volume: ReportedVolume; readonly info: ReceivedDeletedBlockInfoProto } | undefined;

/** Replicas whose present state goes into one incremental report. */
export interface Recheck {
  readonly ids: ReadonlySet<BlockId>;
  readonly checksId: number | undefined;
}

/** What calls a namenode. */
interface Caller {
  /** True while the namenode answers. */
  readonly isReporting: boolean;
  /** There is something to report. */
  wake(): void;
}

/** Decides which replicas one namenode gets in reports, and collects those that it must get again. It makes no calls. */
export class ReportScope implements Recipient {
  private readonly owners: ReplicaOwners;
  private readonly caller: Caller;
  private scope: RfsReportScopeProto | undefined;
  private rechecks = new Set<BlockId>();
  private hasOverflowed = false;
  private hasReported = false;
  /** The namenode's checks, until their answer has arrived. */
  private checks: RfsReplicaChecksProto | undefined;
  private running: Recheck | undefined;

  constructor(owners: ReplicaOwners, caller: Caller) {
    this.owners = owners;
    this.caller = caller;
    owners.recipients.add(this);
  }

  get nameservice(): number | undefined {
    return this.scope?.nameservice;
  }

  get awaitsFirstReport(): boolean {
    return !this.hasReported && this.caller.isReporting;
  }

  /** True when the namenode must be told about changes of the replica. */
  has(id: BlockId): boolean {
    const { scope } = this;
    return scope === undefined || (this.owners.of(id) ?? scope.nameservice) === scope.nameservice;
  }

  /** True when the replica belongs in a full report. */
  hasInFullReport(id: BlockId, stamp: number): boolean {
    const { scope } = this;
    if (scope === undefined || scope.wantsAll || this.has(id)) return true;
    return stamp > scope.lastStamp && issuerOf(stamp, scope.floorStamp) === scope.nameservice;
  }

  /** The datanode registers, so a full report will follow. */
  reset(): void {
    this.scope = undefined;
    this.rechecks.clear();
    this.hasOverflowed = false;
    this.hasReported = false;
    this.checks = undefined;
    this.running = undefined;
  }

  /** Takes the scope from the answer to a heartbeat. */
  heard(scope: RfsReportScopeProto | undefined, isLeader: boolean, nowMs: number, heartbeatMs: number): void {
    this.scope = scope;
    if (scope !== undefined) this.owners.heard(scope, isLeader, nowMs, heartbeatMs);
  }

  /** Takes the checks from any answer. */
  check(checks: RfsReplicaChecksProto | undefined): void {
    const { nameservice, owners } = this;
    if (nameservice === undefined || checks === undefined || checks.id === this.checks?.id) return;
    this.checks = checks;
    for (const id of checks.taken.filter(isId)) owners.take(nameservice, id as BlockId);
    for (const id of checks.released.filter(isId)) owners.release(nameservice, id as BlockId);
  }

  /** Takes a leader's answer to a report. The caller may pause between the steps. */
  *learn(ownership: RfsOwnershipProto | undefined): Generator<void> {
    const { nameservice, owners } = this;
    if (nameservice === undefined || ownership === undefined) return;
    for (const ids of ownership.owned) yield owners.own(nameservice, ids);
    for (const ids of ownership.disowned) yield owners.disown(nameservice, ids);
  }

  /**
   * A full report has arrived. A block may have moved between the first reports to its two owners, so that neither has
   * claimed its replica.
   */
  reportedAll(): void {
    if (!this.hasReported && this.scope !== undefined) this.owners.repeatUnowned();
    this.hasReported = true;
  }

  recheck(id: BlockId): void {
    if (this.hasOverflowed) return;
    this.rechecks.add(id);
    if (this.rechecks.size > MAX_RECHECKS) this.overflow();
    else this.caller.wake();
  }

  overflow(): void {
    this.rechecks.clear();
    this.hasOverflowed = true;
    this.caller.wake();
  }

  /** True, once, when the namenode needs a full report. */
  takeOverflow(): boolean {
    const { hasOverflowed } = this;
    this.hasOverflowed = false;
    return hasOverflowed;
  }

  /**
   * Begins the next recheck; undefined if there is nothing to do, or one is running. Before `answer`, the other nameservices
   * must have answered the heartbeats that are on their way, because a former owner's last orders may be among them.
   */
  begin(): Recheck | undefined {
    const { rechecks: ids, checks } = this;
    if (this.running !== undefined || (ids.size === 0 && checks === undefined)) return undefined;
    for (const id of checks?.taken.filter(isId) ?? []) ids.add(id as BlockId);
    this.rechecks = new Set();
    this.running = { ids, checksId: checks?.id };
    return this.running;
  }

  /** False after a `reset`. */
  isRunning(recheck: Recheck): boolean {
    return recheck === this.running;
  }

  /** Adds the replicas of the running recheck to the next report, and returns the rest of the answer. */
  answer(recheck: Recheck, reports: IncrementalReports, find: ReplicaFinder): RfsRecheckedProto {
    const absent: BlockId[] = [];
    for (const id of recheck.ids) {
      const replica = find(id);
      if (replica === undefined) absent.push(id);
      else reports.restate(replica.volume, replica.info);
    }
    return { checksId: recheck.checksId, absent };
  }

  /** The report with the answer has arrived. */
  answered(): void {
    if (this.running?.checksId === this.checks?.id) this.checks = undefined;
    this.running = undefined;
  }
}
