import type { BlockId } from '@rfs/base/ids';
import { MAX_INTERNAL_BLOCKS } from '@rfs/protocol/erasure-coding';
import type { BlockManagerConfig } from './config.js';
import type { DatanodeManager } from './datanodes/datanode-manager.js';
import type { Topology } from './datanodes/topology.js';
import type { InvalidationRetrier } from './deletion/invalidation-retrier.js';
import type { FederatedBlockPool } from './federation/federated-block-pool.js';
import type { ParityMismatches } from './health/parity-mismatches.js';
import type { ReplicaDigestComparer } from './health/replica-digest-comparer.js';
import type { SuspectReplicas } from './health/suspect-replicas.js';
import type { BlockMap } from './map/block-map.js';
import type { NamenodeStatus } from './namenode-status.js';
import type { ParityScan } from './parity-scan/parity-scan.js';
import type { DatanodeAdminManager } from './redundancy/datanode-admin-manager.js';
import type { LostStorageSweeper } from './redundancy/lost-storage-sweeper.js';
import type { RedundancyMonitor } from './redundancy/redundancy-monitor.js';
import type { PendingReconstruction } from './repair/pending-reconstruction.js';
import type { ReconstructionScheduler } from './repair/reconstruction-scheduler.js';
import type { BlockRepairTasks } from './repair/repair-tasks.js';
import type { ReplicaPullScheduler } from './repair/replica-pull-scheduler.js';
import type { FullReportProcessor } from './reports/full-report-processor.js';
import type { OrphanReplicaCandidates } from './reports/orphan-replicas.js';
import type { PendingDatanodeMessages } from './reports/pending-messages.js';
import type { ReplicaReportProcessor } from './reports/report-processor.js';
import type { SavedReplicaLocations } from './reports/saved-locations.js';
import type { SafeMode, SafeModeInputs } from './safe-mode.js';
import { BlockState } from './types.js';

/** Just under the period of the ticks, so that one that comes a little early is not skipped. */
const LIVENESS_INTERVAL_MS = 900;
const POSTPONED_PER_ROUND = 10_000;

interface Deps {
  readonly config: BlockManagerConfig;
  readonly status: NamenodeStatus;
  readonly topology: Topology;
  readonly datanodes: DatanodeManager;
  readonly map: BlockMap;
  readonly digests: ReplicaDigestComparer;
  readonly suspects: SuspectReplicas;
  readonly parity: ParityMismatches;
  readonly retrier: InvalidationRetrier;
  readonly pending: PendingReconstruction;
  readonly tasks: BlockRepairTasks;
  readonly pulls: ReplicaPullScheduler;
  readonly scheduler: ReconstructionScheduler;
  readonly parityScan: ParityScan;
  readonly redundancy: RedundancyMonitor;
  readonly sweeper: LostStorageSweeper;
  readonly adminManager: DatanodeAdminManager;
  readonly saved: SavedReplicaLocations;
  readonly messages: PendingDatanodeMessages;
  readonly orphans: OrphanReplicaCandidates;
  readonly reportProcessor: ReplicaReportProcessor;
  readonly reports: FullReportProcessor;
  readonly safeMode: SafeMode;
  readonly pool: FederatedBlockPool;
  readonly setPopulating: (populating: boolean) => void;
}

/** Runs all periodic work of the block manager, in time slices. */
export class BlockManagerPeriodicTasks {
  private readonly deps: Deps;
  private livenessMs = Number.NEGATIVE_INFINITY;
  private redundancyMs = Number.NEGATIVE_INFINITY;
  private toReprocess: BlockId[] = [];
  /** The slot of the postponed block that was checked last. */
  private lastRescanned = -1;
  /** The topology when the last scan of all blocks began (DatanodeManager.checkIfClusterIsNowMultiRack). */
  private scanned = { rackChanges: 0, rackCount: 0, arrivals: 0 };

  constructor(deps: Deps) {
    this.deps = deps;
  }

  facts(): SafeModeInputs {
    const { status, saved, datanodes, redundancy, map } = this.deps;
    const { safeBlocks } = redundancy;
    const completeBlocks = map.count(BlockState.COMPLETE);
    return {
      safeBlocks,
      completeBlocks,
      liveDatanodes: datanodes.liveCount,
      // PERF: this visits all storages, and the message of a refused call does not need it.
      get mayTakeOver() {
        return !status.leader && safeBlocks >= completeBlocks && datanodes.haveReported();
      },
      get hasAllReports() {
        return saved.haveAllReported && datanodes.haveReported();
      },
    };
  }

  /**
   * Does the work that is due, and about `budget` entries of incremental work. Returns true if incremental work
   * remains. Dead datanodes are found first, and only then may a datanode finish decommissioning: the replicas of a
   * dead datanode must not count as live replicas.
   */
  tick(budget: number): boolean {
    const { status, reports, safeMode, datanodes, sweeper, pool, adminManager, retrier, scheduler } = this.deps;
    let left = reports.step(budget);
    left = this.reprocess(left);
    if (status.nowMs - this.livenessMs >= LIVENESS_INTERVAL_MS) {
      this.livenessMs = status.nowMs;
      if (!safeMode.startup) datanodes.checkLiveness();
      datanodes.checkSilence(status.nowMs);
    }
    left = sweeper.step(left);
    this.updatePopulating();
    left = pool.step(left);
    left = this.scanBlocks(left);
    left = adminManager.step(left);
    left = retrier.step(left);
    if (status.populating && !scheduler.active) {
      if (status.nowMs - this.redundancyMs >= this.deps.config.redundancyIntervalMs) this.repair();
      else if (scheduler.needsRefill) scheduler.begin('refill');
    }
    // Reconstruction and the parity scan have their own budgets, so that they do not wait for long scans.
    scheduler.step(budget);
    const isSelecting = this.deps.parityScan.step(budget);
    return left <= 0 || isSelecting || sweeper.active || scheduler.active;
  }

  /** Processes all queued messages again, because the map is complete now, or this node has become the leader. */
  reprocessAll(): void {
    this.toReprocess = this.deps.messages.blocks(Number.POSITIVE_INFINITY);
  }

  /**
   * Updates the safe mode and whether this node maintains redundancy. Starts a scan of all blocks when the latter
   * changes.
   */
  updatePopulating(): void {
    const { status, safeMode, setPopulating, redundancy, pending, tasks, orphans, digests, parity } = this.deps;
    if (!status.rebuilding && safeMode.startup) safeMode.check(this.facts(), status.nowMs);
    const populating = status.leader && !status.rebuilding && !safeMode.startup;
    if (populating === status.populating) return;
    setPopulating(populating);
    redundancy.scan = 0;
    if (populating) return;
    redundancy.postponed.clear();
    pending.clear();
    tasks.clear();
    orphans.clear();
    digests.forgetRequests();
    parity.bySlot.clear();
    this.deps.parityScan.suspend();
    for (const datanode of this.deps.datanodes.all()) datanode.clearWork();
  }

  private reprocess(budget: number): number {
    let left = budget;
    while (left > 0) {
      const block = this.toReprocess.pop();
      if (block === undefined) break;
      this.deps.reportProcessor.reprocess(block);
      left--;
    }
    return left;
  }

  private scanBlocks(budget: number): number {
    const { map, topology, status, redundancy } = this.deps;
    // Finish a running scan first. Otherwise frequent rack changes would keep the scan from reaching the last blocks.
    if (status.populating && redundancy.scan === Number.POSITIVE_INFINITY && this.racksHaveChanged())
      redundancy.scan = 0;
    if (redundancy.scan === 0)
      this.scanned = { rackChanges: topology.rackChanges, rackCount: topology.rackCount, arrivals: topology.arrivals };
    let left = budget;
    while (left > 0 && redundancy.scan < map.highSlot) {
      const slot = redundancy.scan++;
      if (map.inUse(slot)) redundancy.refresh(slot);
      left--;
    }
    if (redundancy.scan >= map.highSlot) redundancy.scan = Number.POSITIVE_INFINITY;
    return left;
  }

  /** True if the topology has changed since the last scan in a way that can change which blocks are well placed. */
  private racksHaveChanged(): boolean {
    const { topology, redundancy, config, map } = this.deps;
    const { rackChanges, rackCount, arrivals } = topology;
    if (rackChanges !== this.scanned.rackChanges) return true;
    // An additional datanode may take internal blocks from a rack that has too many.
    if (arrivals !== this.scanned.arrivals && redundancy.rackDependent.size > 0) return true;
    const before = this.scanned.rackCount;
    if (config.rackFaultTolerant) return rackCount !== before;
    if (map.groupCount === 0) return rackCount > 1 !== before > 1;
    // Ideally, each internal block of a block group is on its own rack.
    return Math.min(rackCount, MAX_INTERNAL_BLOCKS) !== Math.min(before, MAX_INTERNAL_BLOCKS);
  }

  private repair(): void {
    const { digests, suspects, pulls, status, config, map, scheduler, parityScan } = this.deps;
    this.redundancyMs = status.nowMs;
    digests.schedule(status.nowMs, config.pendingTimeoutMs);
    for (const slot of suspects.schedule(status.nowMs, config.pendingTimeoutMs))
      if (!map.isPassive(slot, status)) pulls.scheduleLastResort(slot);
    scheduler.expire();
    scheduler.begin('regular');
    this.rescanPostponed();
    parityScan.schedule();
  }

  /** Rechecks a limited number of postponed blocks, in round-robin order. */
  private rescanPostponed(): void {
    const { postponed } = this.deps.redundancy;
    for (let left = Math.min(postponed.size, POSTPONED_PER_ROUND); left > 0 && postponed.size > 0; left--) {
      this.lastRescanned = postponed.after(this.lastRescanned);
      postponed.set(this.lastRescanned, false);
      this.deps.redundancy.refresh(this.lastRescanned);
    }
  }
}
