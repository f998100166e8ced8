import { MAX_INTERNAL_BLOCKS } from '@rfs/protocol/erasure-coding';
import type { BlockManagerConfig } from '../config.js';
import type { Datanode, DatanodeStorageInfo } from '../datanodes/datanode.js';
import { STORAGE_ALIVE_BIT, STORAGE_SERVICE_STATE_MASK } from '../datanodes/storage-table.js';
import type { Topology } from '../datanodes/topology.js';
import type { ReplicaDeleter } from '../deletion/replica-deleter.js';
import type { SurplusReplicas } from '../deletion/surplus-replicas.js';
import { BlockFailureToleranceCounts } from '../health/failure-tolerance.js';
import { isVulnerableToRackLoss } from '../health/group-redundancy.js';
import type { ReplicaIncident, ReplicaIncidentHistory } from '../health/incident-history.js';
import { countBlockIndices, InternalBlockCounts } from '../health/internal-block-counts.js';
import { blockGroupReconstructionPriority, replicaReconstructionPriority } from '../health/priorities.js';
import { ReplicaCounts } from '../health/replica-counts.js';
import type { ReplicaDigestComparer } from '../health/replica-digest-comparer.js';
import type { BalancerMove } from '../map/block-changes.js';
import {
  BLOCK_GROUP_BIT,
  type BlockMap,
  HAS_CORRUPT_REPLICA_BIT,
  REPLICA_CORRUPT,
  SAFE_BLOCK_BIT,
} from '../map/block-map.js';
import type { BlockMapReplicaUpdater } from '../map/replica-updater.js';
import { BlockSlotSet } from '../map/slot-collections.js';
import type { NamenodeStatus } from '../namenode-status.js';
import type { Placement } from '../placement/index.js';
import type { BlockRepairs } from '../repair/block-repairs.js';
import type { PullPlanner } from '../repair/pull-planner.js';
import { BlockState } from '../types.js';

const POSTPONED_PER_ROUND = 10_000;

interface Deps {
  readonly config: BlockManagerConfig;
  readonly status: NamenodeStatus;
  readonly topology: Topology;
  readonly placement: Placement;
  readonly map: BlockMap;
  readonly replicas: BlockMapReplicaUpdater;
  readonly digests: ReplicaDigestComparer;
  readonly history: ReplicaIncidentHistory;
  readonly deleter: ReplicaDeleter;
  readonly surplus: SurplusReplicas;
  readonly repairs: BlockRepairs;
  readonly pulls: PullPlanner;
}

/**
 * Checks each block that the map reports as changed, and all blocks when the leadership or the racks change. It counts
 * the replicas, and passes the counts to those who repair and delete. Checking a block again changes nothing.
 */
export class RedundancyMonitor {
  /**
   * The number of complete blocks with at least the minimum of readable replicas, or with a reopened replica, for the
   * safe mode.
   */
  safeBlocks = 0;
  corruptReplicaBlocks = 0;
  /** The number of `corruptReplicaBlocks` that are block groups. */
  corruptReplicaGroups = 0;
  /**
   * Slots with excess or corrupt replicas that cannot be deleted yet, because a storage with stale contents must
   * report first. Also those whose first replica is about to be reported.
   */
  readonly postponed = new BlockSlotSet();
  /** The complete blocks without a replica that do not count as missing yet, because a report may be in flight. */
  readonly unreported = new BlockSlotSet();
  /**
   * The next slot of the scan that checks every block when this node starts or stops maintaining redundancy, and when
   * racks change; infinite when no such scan is running.
   */
  private scan = Number.POSITIVE_INFINITY;
  /** The topology when the last scan of all blocks began (DatanodeManager.checkIfClusterIsNowMultiRack). */
  private scanned = { rackChanges: 0, rackCount: 0, arrivals: 0 };
  /** The slot of the postponed block that was checked last. */
  private lastRescanned = -1;
  /** The complete block groups that would not survive the loss of one rack. */
  readonly rackDependent = new BlockSlotSet();
  readonly tolerance: BlockFailureToleranceCounts;
  private readonly deps: Deps;
  private readonly reopened = new BlockSlotSet();
  private readonly counts = new ReplicaCounts();
  private readonly internalBlocks = new InternalBlockCounts();

  constructor(deps: Deps) {
    this.deps = deps;
    this.tolerance = new BlockFailureToleranceCounts(deps.map);
    deps.map.changes.subscribe((slot, move) => this.check(slot, move));
    deps.map.onRemove((slot) => this.forget(slot));
  }

  /** True while a scan has blocks left. */
  get isScanning(): boolean {
    return this.scan < this.deps.map.highSlot;
  }

  /** Starts a scan of all blocks, because this node has started or stopped maintaining redundancy. */
  restart(): void {
    this.scan = 0;
    this.postponed.clear();
  }

  /** Scans up to `budget` blocks. Returns the remaining budget. */
  step(budget: number): number {
    const { map, topology, status } = this.deps;
    // Finish a running scan first. Otherwise frequent rack changes would keep the scan from reaching the last blocks.
    if (status.populating && this.scan === Number.POSITIVE_INFINITY && this.racksHaveChanged()) this.scan = 0;
    if (this.scan === 0)
      this.scanned = { rackChanges: topology.rackChanges, rackCount: topology.rackCount, arrivals: topology.arrivals };
    let left = budget;
    for (; left > 0 && this.isScanning; left--, this.scan++) if (map.inUse(this.scan)) map.changes.add(this.scan);
    if (!this.isScanning) this.scan = Number.POSITIVE_INFINITY;
    map.changes.flush();
    return left;
  }

  /** Rechecks a limited number of postponed blocks, in round-robin order. */
  recheckPostponed(): void {
    for (let left = Math.min(this.postponed.size, POSTPONED_PER_ROUND); left > 0; left--) {
      this.lastRescanned = this.postponed.after(this.lastRescanned);
      this.deps.map.changes.add(this.lastRescanned);
    }
  }

  /** Records an incident if the replica that was just dropped was the last good one of a complete block. */
  recordLoss(slot: number, kind: ReplicaIncident['kind'], datanode: Datanode): void {
    const { map, history, status, repairs } = this.deps;
    map.changes.flush();
    // Only the leader knows the missing blocks.
    if (repairs.isMissing(slot) || (map.first(slot) < 0 && map.stateOf(slot) === BlockState.COMPLETE))
      history.record(map.idOf(slot), kind, datanode, status.nowMs);
  }

  /** Counts a complete block that has its minimum of replicas for the safe mode. */
  markSafe(slot: number): void {
    const { map } = this.deps;
    const marks = map.marksOf(slot);
    if ((marks & SAFE_BLOCK_BIT) !== 0) return;
    map.setMarks(slot, marks | SAFE_BLOCK_BIT);
    this.safeBlocks++;
  }

  /**
   * Counts a complete block as safe because one of its replicas is newer, longer or open again. Safe mode must not wait
   * for other replicas: a writer's block token outlives the close, so any user can reopen all replicas of their own
   * blocks.
   */
  replicaReopened(slot: number): void {
    this.reopened.set(slot, true);
    this.updateCounters(slot, true, (this.deps.map.marksOf(slot) & HAS_CORRUPT_REPLICA_BIT) !== 0);
  }

  /**
   * The first slot from which an additional good replica on `storage` has no effect except to make a complete block
   * safe. Infinity if the fast path applies to no block.
   */
  fastPathFrom(storage: DatanodeStorageInfo): number {
    const { map, replicas, digests, status } = this.deps;
    const isSettled =
      ((map.table.bits[storage.index] as number) & STORAGE_SERVICE_STATE_MASK) === STORAGE_ALIVE_BIT &&
      replicas.excessCount === 0 &&
      replicas.otherCount === 0 &&
      digests.disputedCount === 0;
    if (!isSettled) return Number.POSITIVE_INFINITY;
    return status.populating ? this.scan : 0;
  }

  private check(slot: number, move: BalancerMove | undefined): void {
    const { map, status } = this.deps;
    if (map.isPassive(slot, status)) this.postponed.set(slot, this.checkPassive(slot));
    else this.postponed.set(slot, map.isGroup(slot) ? this.checkGroup(slot, move) : this.checkReplicated(slot, move));
  }

  /** Like the other two checks, returns true if the block must be checked again later. */
  private checkReplicated(slot: number, move: BalancerMove | undefined): boolean {
    const { map, status, config, history, deleter, surplus, pulls, repairs } = this.deps;
    const counts = this.counts.count(map, slot);
    if (counts.pendingDeletion + counts.corrupt > 0 && !status.populating) {
      deleter.cancel(slot);
      counts.count(map, slot);
    }
    const { live, outOfService, corrupt } = counts;
    if (!this.track(slot, live + outOfService >= config.safeModeMinReplication, corrupt)) return false;
    const expected = map.replicationOf(slot);
    const lacking = counts.wanted(expected, config.maintenanceMinReplication) - live;
    // A power loss may have destroyed the pending replicas of a block that was just completed.
    const isLost = live + outOfService === 0 && (repairs.isMissing(slot) || !repairs.expectsReport(slot));
    const scheduled = isLost ? 0 : repairs.pendingOf(slot).length;
    repairs.update(slot, replicaReconstructionPriority(this.deps, slot, counts, scheduled), lacking);
    const excessWaits = surplus.deleteExcess(slot, counts, move);
    const corruptWaits = corrupt > 0 && !pulls.mayRepair(slot) && surplus.deleteCorrupt(slot, counts);
    this.tolerance.countBlock(slot);
    if (live >= expected && corrupt === 0) history.forget(map.idOf(slot));
    const isUnreported = live + outOfService === 0 && !repairs.isMissing(slot);
    this.unreported.set(slot, isUnreported);
    return excessWaits || corruptWaits || isUnreported;
  }

  private checkGroup(slot: number, move: BalancerMove | undefined): boolean {
    const { map, history, status, deleter, surplus, repairs } = this.deps;
    const counts = this.internalBlocks;
    if (!status.populating) deleter.cancel(slot);
    counts.count(map, slot);
    if (!this.track(slot, !counts.isLost, counts.corruptReplicas)) return false;
    const waits = surplus.deleteInternalBlocks(slot, counts, move);
    const priority = blockGroupReconstructionPriority(this.deps, slot, counts, repairs.pendingOf(slot).length);
    repairs.update(slot, priority, countBlockIndices(counts.lacking));
    this.rackDependent.set(slot, isVulnerableToRackLoss(this.deps, slot, counts));
    this.tolerance.countGroup(slot, counts);
    if (counts.live === counts.wanted && counts.corruptReplicas === 0) history.forget(map.idOf(slot));
    return waits;
  }

  private checkPassive(slot: number): boolean {
    this.deps.deleter.cancel(slot);
    this.updateCounters(slot, false, false);
    this.untrack(slot);
    // The block may be passive only because a remote store has not yet returned its owner.
    return !this.deps.map.isImported(slot);
  }

  /** Updates the counters that every namenode keeps. Returns true if this node maintains the block's redundancy. */
  private track(slot: number, hasMinimum: boolean, corruptCount: number): boolean {
    const hasCorrupt = corruptCount > 0 && (!hasMinimum || this.hasCurrentCorruptReplica(slot));
    const complete = this.deps.map.stateOf(slot) === BlockState.COMPLETE;
    this.updateCounters(slot, complete && (hasMinimum || this.reopened.has(slot)), hasCorrupt);
    if (complete && this.deps.status.populating) return true;
    this.untrack(slot);
    return false;
  }

  /**
   * False if all corrupt replicas only have an old generation stamp, as every datanode's crash in a pipeline causes. HDFS
   * drops these from its map (BlockManager.removeStaleReplicas), but rfs keeps them for a repair in place.
   */
  private hasCurrentCorruptReplica(slot: number): boolean {
    const { map, replicas } = this.deps;
    return map
      .replicasOf(slot)
      .some(({ ref, flags }) => (flags & REPLICA_CORRUPT) !== 0 && replicas.stampAt(slot, ref) >= map.stampOf(slot));
  }

  private forget(slot: number): void {
    const { history, map } = this.deps;
    this.reopened.set(slot, false);
    this.postponed.set(slot, false);
    this.updateCounters(slot, false, false);
    this.untrack(slot);
    history.forget(map.idOf(slot));
  }

  /** Removes a block whose redundancy this node does not maintain from the queues and the statistics. */
  private untrack(slot: number): void {
    const { repairs } = this.deps;
    repairs.untrack(slot);
    this.unreported.set(slot, false);
    this.rackDependent.set(slot, false);
    this.tolerance.forget(slot);
  }

  private updateCounters(slot: number, safe: boolean, hasCorrupt: boolean): void {
    const marks = this.deps.map.marksOf(slot);
    const wanted =
      (marks & ~(SAFE_BLOCK_BIT | HAS_CORRUPT_REPLICA_BIT)) |
      (safe ? SAFE_BLOCK_BIT : 0) |
      (hasCorrupt ? HAS_CORRUPT_REPLICA_BIT : 0);
    if (wanted === marks) return;
    this.safeBlocks += (safe ? 1 : 0) - ((marks & SAFE_BLOCK_BIT) === 0 ? 0 : 1);
    const moreCorrupt = (hasCorrupt ? 1 : 0) - ((marks & HAS_CORRUPT_REPLICA_BIT) === 0 ? 0 : 1);
    this.corruptReplicaBlocks += moreCorrupt;
    if ((marks & BLOCK_GROUP_BIT) !== 0) this.corruptReplicaGroups += moreCorrupt;
    this.deps.map.setMarks(slot, wanted);
  }

  /** True if the topology has changed since the last scan in a way that can change which blocks are well placed. */
  private racksHaveChanged(): boolean {
    const { topology, config, map } = this.deps;
    const { rackChanges, rackCount, arrivals } = topology;
    if (rackChanges !== this.scanned.rackChanges) return true;
    // An additional datanode may take internal blocks from a rack that has too many.
    if (arrivals !== this.scanned.arrivals && this.rackDependent.size > 0) return true;
    const before = this.scanned.rackCount;
    if (config.rackFaultTolerant) return rackCount !== before;
    if (map.groupCount === 0) return rackCount > 1 !== before > 1;
    // Ideally, each internal block of a block group is on its own rack.
    return Math.min(rackCount, MAX_INTERNAL_BLOCKS) !== Math.min(before, MAX_INTERNAL_BLOCKS);
  }
}
