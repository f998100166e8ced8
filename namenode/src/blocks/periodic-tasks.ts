import type { BlockId } from '@rfs/base/ids';
import { MAX_INTERNAL_BLOCKS } from '@rfs/protocol/erasure-coding';
import type { BlockManagerContext } from './context.js';
import type { DatanodeManager } from './datanodes/datanode-manager.js';
import { InvalidationRetrier } from './deletion/invalidation-retrier.js';
import type { FederatedBlockPool } from './federation/federated-block-pool.js';
import type { ParityScan } from './parity-scan/parity-scan.js';
import type { DatanodeAdminManager } from './redundancy/datanode-admin-manager.js';
import type { LostStorageSweeper } from './redundancy/lost-storage-sweeper.js';
import type { RedundancyMonitor } from './redundancy/redundancy-monitor.js';
import type { ReconstructionScheduler } from './repair/reconstruction-scheduler.js';
import type { FullReportProcessor } from './reports/full-report-processor.js';
import type { ReplicaReportProcessor } from './reports/report-processor.js';
import type { SafeMode, SafeModeInputs } from './safe-mode.js';
import { BlockState } from './types.js';

/** Just under the period of the ticks, so that one that comes a little early is not skipped. */
const LIVENESS_INTERVAL_MS = 900;
const POSTPONED_PER_ROUND = 10_000;

/** Runs all periodic work of the block manager, in time slices. */
export class BlockManagerPeriodicTasks {
  private readonly context: BlockManagerContext;
  private readonly datanodes: DatanodeManager;
  private readonly redundancy: RedundancyMonitor;
  private readonly sweeper: LostStorageSweeper;
  private readonly adminManager: DatanodeAdminManager;
  private readonly work: ReconstructionScheduler;
  private readonly reports: FullReportProcessor;
  private readonly reportProcessor: ReplicaReportProcessor;
  private readonly safeMode: SafeMode;
  private readonly pool: FederatedBlockPool;
  private readonly invalidationRetrier: InvalidationRetrier;
  private readonly parityScan: ParityScan;
  private livenessMs = Number.NEGATIVE_INFINITY;
  private redundancyMs = Number.NEGATIVE_INFINITY;
  private toReprocess: BlockId[] = [];
  /** The slot of the postponed block that was checked last. */
  private lastRescanned = -1;
  /** The topology when the last scan of all blocks began (DatanodeManager.checkIfClusterIsNowMultiRack). */
  private scanned = { rackChanges: 0, rackCount: 0, arrivals: 0 };

  constructor(
    context: BlockManagerContext,
    datanodes: DatanodeManager,
    deps: {
      readonly redundancy: RedundancyMonitor;
      readonly sweeper: LostStorageSweeper;
      readonly adminManager: DatanodeAdminManager;
      readonly work: ReconstructionScheduler;
      readonly reports: FullReportProcessor;
      readonly reportProcessor: ReplicaReportProcessor;
      readonly safeMode: SafeMode;
      readonly pool: FederatedBlockPool;
      readonly parityScan: ParityScan;
    },
  ) {
    this.context = context;
    this.datanodes = datanodes;
    this.redundancy = deps.redundancy;
    this.sweeper = deps.sweeper;
    this.adminManager = deps.adminManager;
    this.work = deps.work;
    this.reports = deps.reports;
    this.reportProcessor = deps.reportProcessor;
    this.safeMode = deps.safeMode;
    this.pool = deps.pool;
    this.invalidationRetrier = new InvalidationRetrier(context, datanodes);
    this.parityScan = deps.parityScan;
  }

  facts(): SafeModeInputs {
    const { context, datanodes } = this;
    const { safeBlocks } = this.redundancy;
    const completeBlocks = this.context.map.count(BlockState.COMPLETE);
    return {
      safeBlocks,
      completeBlocks,
      liveDatanodes: this.datanodes.liveCount,
      // PERF: this visits all storages, and the message of a refused call does not need it.
      get mayTakeOver() {
        return !context.leader && safeBlocks >= completeBlocks && datanodes.haveReported();
      },
      get hasAllReports() {
        return context.saved.haveAllReported && datanodes.haveReported();
      },
    };
  }

  /**
   * Does the work that is due, and about `budget` entries of incremental work. Returns true if incremental work
   * remains. Dead datanodes are found first, and only then may a datanode finish decommissioning: the replicas of a
   * dead datanode must not count as live replicas.
   */
  tick(budget: number): boolean {
    const { nowMs } = this.context;
    let left = this.reports.step(budget);
    left = this.reprocess(left);
    if (nowMs - this.livenessMs >= LIVENESS_INTERVAL_MS) {
      this.livenessMs = nowMs;
      if (!this.safeMode.startup) this.datanodes.checkLiveness(nowMs);
      this.datanodes.checkSilence(nowMs);
    }
    left = this.sweeper.step(left);
    this.updatePopulating();
    left = this.pool.step(left);
    left = this.scanBlocks(left);
    left = this.adminManager.step(left);
    left = this.invalidationRetrier.step(left);
    if (this.context.populating && !this.work.active) {
      if (nowMs - this.redundancyMs >= this.context.config.redundancyIntervalMs) this.repair();
      else if (this.work.needsRefill) this.work.begin('refill');
    }
    // Reconstruction and the parity scan have their own budgets, so that they do not wait for long scans.
    this.work.step(budget);
    const isSelecting = this.parityScan.step(budget);
    return left <= 0 || isSelecting || this.sweeper.active || this.work.active;
  }

  /** Processes all queued messages again, because the map is complete now, or this node has become the leader. */
  reprocessAll(): void {
    this.toReprocess = this.reportProcessor.messages.blocks(Number.POSITIVE_INFINITY);
  }

  /**
   * Updates the safe mode and whether this node maintains redundancy. Starts a scan of all blocks when the latter
   * changes.
   */
  updatePopulating(): void {
    if (!this.context.rebuilding && this.safeMode.startup) this.safeMode.check(this.facts(), this.context.nowMs);
    const populating = this.context.leader && !this.context.rebuilding && !this.safeMode.startup;
    if (populating === this.context.populating) return;
    this.context.populating = populating;
    this.redundancy.scan = 0;
    if (populating) return;
    this.redundancy.postponed.clear();
    this.context.pending.clear();
    this.context.repairs.clear();
    this.context.orphans.clear();
    this.context.digests.forgetRequests();
    this.context.parity.bySlot.clear();
    this.parityScan.suspend();
    for (const datanode of this.datanodes.all()) datanode.clearWork();
  }

  private reprocess(budget: number): number {
    let left = budget;
    while (left > 0) {
      const block = this.toReprocess.pop();
      if (block === undefined) break;
      this.reportProcessor.reprocess(block);
      left--;
    }
    return left;
  }

  private scanBlocks(budget: number): number {
    const { map, topology, populating } = this.context;
    const { redundancy: audit } = this;
    // Finish a running scan first. Otherwise frequent rack changes would keep the scan from reaching the last blocks.
    if (populating && audit.scan === Number.POSITIVE_INFINITY && this.racksHaveChanged()) audit.scan = 0;
    if (audit.scan === 0)
      this.scanned = { rackChanges: topology.rackChanges, rackCount: topology.rackCount, arrivals: topology.arrivals };
    let left = budget;
    while (left > 0 && audit.scan < map.highSlot) {
      const slot = audit.scan++;
      if (map.inUse(slot)) audit.refresh(slot);
      left--;
    }
    if (audit.scan >= map.highSlot) audit.scan = Number.POSITIVE_INFINITY;
    return left;
  }

  /** True if the topology has changed since the last scan in a way that can change which blocks are well placed. */
  private racksHaveChanged(): boolean {
    const { rackChanges, rackCount, arrivals } = this.context.topology;
    if (rackChanges !== this.scanned.rackChanges) return true;
    // An additional datanode may take internal blocks from a rack that has too many.
    if (arrivals !== this.scanned.arrivals && this.context.rackDependent.size > 0) return true;
    const before = this.scanned.rackCount;
    if (this.context.config.rackFaultTolerant) return rackCount !== before;
    if (this.context.map.groupCount === 0) return rackCount > 1 !== before > 1;
    // Ideally, each internal block of a block group is on its own rack.
    return Math.min(rackCount, MAX_INTERNAL_BLOCKS) !== Math.min(before, MAX_INTERNAL_BLOCKS);
  }

  private repair(): void {
    const { digests, suspects, pulls, nowMs, config } = this.context;
    this.redundancyMs = nowMs;
    digests.schedule(nowMs, config.pendingTimeoutMs);
    for (const slot of suspects.schedule(nowMs, config.pendingTimeoutMs))
      if (!this.context.isPassive(slot)) pulls.scheduleLastResort(slot);
    this.work.expire();
    this.work.begin('regular');
    this.rescanPostponed();
    this.parityScan.schedule();
  }

  /** Rechecks a limited number of postponed blocks, in round-robin order. */
  private rescanPostponed(): void {
    const { postponed } = this.redundancy;
    for (let left = Math.min(postponed.size, POSTPONED_PER_ROUND); left > 0 && postponed.size > 0; left--) {
      this.lastRescanned = postponed.after(this.lastRescanned);
      postponed.set(this.lastRescanned, false);
      this.redundancy.refresh(this.lastRescanned);
    }
  }
}
