import { type BlockId, isId, issuingNameserviceOf } from '@rfs/base/ids';
import type {
  ReceivedDeletedBlockInfoProto,
  RfsOwnershipProto,
  RfsRecheckedProto,
  RfsReplicaChecksProto,
  RfsReportScopeProto,
} from '@rfs/protocol/messages';
import type { IncrementalReports, ReportedVolume } from './incremental.js';
import type { ReplicaNameserviceTracker, ReportRecipient } from './replica-owners.js';

/**
 * The maximum number of replicas queued for a recheck with one namenode. On overflow, a full report is sent instead.
 */
export const MAX_QUEUED_REPLICA_RECHECKS = 8192;

/** The present state of a replica; undefined if there is none, or if it is about to be deleted. */
export type ReplicaFinder = (
  id: BlockId,
) => { readonly volume: ReportedVolume; readonly info: ReceivedDeletedBlockInfoProto } | undefined;

/** Replicas whose present state goes into one incremental report. */
export interface ReplicaRecheckBatch {
  readonly ids: ReadonlySet<BlockId>;
  readonly checksId: number | undefined;
}

/** The actor that calls the namenode. */
interface Caller {
  /** True while the namenode responds. */
  readonly isReporting: boolean;
  /** Wakes the actor because there is something to report. */
  wake(): void;
}

/** Decides which replicas are reported to one namenode, and collects those to report again. Makes no RPC calls. */
export class NamenodeReportScope implements ReportRecipient {
  private readonly owners: ReplicaNameserviceTracker;
  private readonly caller: Caller;
  private scope: RfsReportScopeProto | undefined;
  private rechecks = new Set<BlockId>();
  private hasOverflowed = false;
  private hasReported = false;
  /** The replica checks that the namenode has requested, until their result has been delivered. */
  private checks: RfsReplicaChecksProto | undefined;
  private running: ReplicaRecheckBatch | undefined;

  constructor(owners: ReplicaNameserviceTracker, caller: Caller) {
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

  /** True if changes of the replica must be reported to the namenode. */
  has(id: BlockId): boolean {
    const { scope } = this;
    return scope === undefined || (this.owners.of(id) ?? scope.nameservice) === scope.nameservice;
  }

  /** True when the replica belongs in a full report. */
  hasInFullReport(id: BlockId, stamp: number): boolean {
    const { scope } = this;
    if (scope === undefined || scope.wantsAll || this.has(id)) return true;
    return stamp > scope.lastStamp && issuingNameserviceOf(stamp, scope.floorStamp) === scope.nameservice;
  }

  /** True in a federation unless this nameservice is the known owner. A leader claims only replicas that are listed. */
  isUnclaimed(id: BlockId): boolean {
    return this.scope !== undefined && this.owners.of(id) !== this.scope.nameservice;
  }

  /** Resets the state when the datanode registers. A full report follows. */
  reset(): void {
    this.scope = undefined;
    this.rechecks.clear();
    this.hasOverflowed = false;
    this.hasReported = false;
    this.checks = undefined;
    this.running = undefined;
  }

  /** Processes the report scope in a heartbeat response. */
  onHeartbeatResponse(
    scope: RfsReportScopeProto | undefined,
    isLeader: boolean,
    nowMs: number,
    heartbeatMs: number,
  ): void {
    this.scope = scope;
    if (scope !== undefined) this.owners.onHeartbeatResponse(scope, isLeader, nowMs, heartbeatMs);
  }

  /** Processes the replica checks in any response. */
  check(checks: RfsReplicaChecksProto | undefined): void {
    const { nameservice, owners } = this;
    if (nameservice === undefined || checks === undefined || checks.id === this.checks?.id) return;
    this.checks = checks;
    for (const id of checks.taken.filter(isId)) owners.take(nameservice, id as BlockId);
    for (const id of checks.released.filter(isId)) owners.release(nameservice, id as BlockId);
  }

  /** Processes the ownership information in a leader's response to a report. The caller may yield between steps. */
  *learn(ownership: RfsOwnershipProto | undefined): Generator<void> {
    const { nameservice, owners } = this;
    if (nameservice === undefined || ownership === undefined) return;
    for (const ids of ownership.owned) yield owners.own(nameservice, ids);
    for (const ids of ownership.disowned) yield owners.disown(nameservice, ids);
  }

  /**
   * Records that a full report was delivered. A block may have moved between the initial reports to its source and
   * destination nameservices, in which case neither has claimed the replica.
   */
  reportedAll(): void {
    if (!this.hasReported && this.scope !== undefined) this.owners.repeatUnowned();
    this.hasReported = true;
  }

  recheck(id: BlockId): void {
    if (this.hasOverflowed) return;
    this.rechecks.add(id);
    if (this.rechecks.size > MAX_QUEUED_REPLICA_RECHECKS) this.overflow();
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
   * Begins the next recheck. Returns undefined if there is nothing to do or a recheck is running. Before calling
   * `respond`, wait for the heartbeats in flight to the other nameservices, because their responses may contain a former
   * owner's last commands.
   */
  begin(): ReplicaRecheckBatch | undefined {
    const { rechecks: ids, checks } = this;
    if (this.running !== undefined || (ids.size === 0 && checks === undefined)) return undefined;
    for (const id of checks?.taken.filter(isId) ?? []) ids.add(id as BlockId);
    this.rechecks = new Set();
    this.running = { ids, checksId: checks?.id };
    return this.running;
  }

  /** False after a `reset`. */
  isRunning(recheck: ReplicaRecheckBatch): boolean {
    return recheck === this.running;
  }

  /**
   * Adds the replicas of the running recheck to the next report. Returns the id of the checks and the absent blocks.
   */
  respond(recheck: ReplicaRecheckBatch, reports: IncrementalReports, find: ReplicaFinder): RfsRecheckedProto {
    const absent: BlockId[] = [];
    for (const id of recheck.ids) {
      const replica = find(id);
      if (replica === undefined) absent.push(id);
      else reports.restate(replica.volume, replica.info);
    }
    return { checksId: recheck.checksId, absent };
  }

  /** Records that the report with the recheck's result was delivered. */
  onRecheckDelivered(): void {
    if (this.running?.checksId === this.checks?.id) this.checks = undefined;
    this.running = undefined;
  }
}
