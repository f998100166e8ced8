import type { BlockManagerConfig } from '../config.js';
import type { Datanode, DatanodeStorageInfo } from '../datanodes/datanode.js';
import type { DatanodeLiveness } from '../datanodes/liveness.js';
import {
  MAINTENANCE_MASK,
  STORAGE_ALIVE_BIT,
  STORAGE_SERVICE_STATE_MASK,
  STORAGE_STALE_BIT,
} from '../datanodes/storage-table.js';
import type { Topology } from '../datanodes/topology.js';
import type { ReplicaDeleter } from '../deletion/replica-deleter.js';
import { findSurplusInternalBlock } from '../deletion/surplus-internal-blocks.js';
import { BlockFailureToleranceCounts } from '../health/failure-tolerance.js';
import { blockGroupReconstructionPriority, isVulnerableToRackLoss } from '../health/group-redundancy.js';
import type { ReplicaIncidentHistory } from '../health/incident-history.js';
import { countBlockIndices, InternalBlockCounts } from '../health/internal-block-counts.js';
import type { ParityMismatches } from '../health/parity-mismatches.js';
import { ReplicaCounts } from '../health/replica-counts.js';
import type { ReplicaDigestComparer } from '../health/replica-digest-comparer.js';
import { isSuspectReplica, type SuspectReplicas } from '../health/suspect-replicas.js';
import {
  BLOCK_GROUP_BIT,
  BLOCK_IMPORTING_BIT,
  BLOCK_STATE_MASK,
  type BlockMap,
  HAS_CORRUPT_REPLICA_BIT,
  REPLICA_CORRUPT,
  REPLICA_EXCESS,
  REPLICA_MISMATCHED,
  SAFE_BLOCK_BIT,
  UNUSABLE_REPLICA_MASK,
} from '../map/block-map.js';
import type { BlockMapReplicaUpdater } from '../map/replica-updater.js';
import { BlockSlotSet } from '../map/slot-set.js';
import type { NamenodeStatus } from '../namenode-status.js';
import { excessStorageTypes, type Placement } from '../placement/index.js';
import {
  type LowRedundancyBlocks,
  ReconstructionPriority,
  reconstructionPriorityOf,
} from '../repair/low-redundancy-blocks.js';
import type { PendingReconstruction } from '../repair/pending-reconstruction.js';
import type { RepairBacklog } from '../repair/repair-backlog.js';
import type { BlockRepairTasks } from '../repair/repair-tasks.js';
import type { ReplicaPullScheduler } from '../repair/replica-pull-scheduler.js';
import { BlockState } from '../types.js';

interface Deps {
  readonly config: BlockManagerConfig;
  readonly status: NamenodeStatus;
  readonly topology: Topology;
  readonly liveness: DatanodeLiveness;
  readonly placement: Placement;
  readonly map: BlockMap;
  readonly replicas: BlockMapReplicaUpdater;
  readonly digests: ReplicaDigestComparer;
  readonly suspects: SuspectReplicas;
  readonly history: ReplicaIncidentHistory;
  readonly parity: ParityMismatches;
  readonly deleter: ReplicaDeleter;
  readonly low: LowRedundancyBlocks;
  readonly pending: PendingReconstruction;
  readonly backlog: RepairBacklog;
  readonly tasks: BlockRepairTasks;
  readonly pulls: ReplicaPullScheduler;
}

/**
 * Evaluates one block after any change of the block, its replicas or their storages. Everything is calculated from the
 * map. Only counters and the block's position in the queues are stored. Checking a block again changes nothing.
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
  /**
   * The next slot of the scan that checks every block when this node starts or stops maintaining redundancy, and when
   * racks change; infinite when no such scan is running.
   */
  scan = Number.POSITIVE_INFINITY;
  /** Called for every block after it was checked. */
  changed: ((slot: number) => void) | undefined = undefined;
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
  }

  /**
   * Re-evaluates a block. `added` is the datanode whose report triggered the call. `hint` is the datanode whose replica
   * should be deleted first.
   */
  refresh(slot: number, added?: Datanode, hint?: Datanode): void {
    const { digests, map, status } = this.deps;
    digests.compare(slot);
    if (map.isPassive(slot, status)) this.evaluatePassive(slot);
    else if (map.isGroup(slot)) this.evaluateGroup(slot, hint);
    else this.evaluate(slot, added, hint);
    this.changed?.(slot);
  }

  /**
   * Handles an additional good replica on `storage`. PERF: after startup, this happens for every replica. Nearly always
   * the only effect is that the block may be safe now, and the scan will check the block anyway.
   */
  replicaAdded(slot: number, storage: DatanodeStorageInfo, hint: Datanode | undefined): void {
    const { map, config } = this.deps;
    const marks = map.marksOf(slot);
    const ordinary =
      (marks & (BLOCK_STATE_MASK | HAS_CORRUPT_REPLICA_BIT | BLOCK_GROUP_BIT | BLOCK_IMPORTING_BIT)) ===
        BlockState.COMPLETE &&
      ((marks & SAFE_BLOCK_BIT) !== 0 || config.safeModeMinReplication === 1) &&
      slot >= this.fastPathFrom(storage);
    if (!ordinary) this.refresh(slot, storage.datanode, hint);
    else this.markSafe(slot);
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

  private evaluate(slot: number, added: Datanode | undefined, hint: Datanode | undefined): void {
    const { map, low, status, config, digests, history, pulls } = this.deps;
    const counts = this.counts;
    counts.count(map, slot);
    if (counts.pendingDeletion + counts.corrupt > 0 && !status.populating) {
      this.cancelDeletions(slot);
      counts.count(map, slot);
    }
    const complete = map.stateOf(slot) === BlockState.COMPLETE;
    const hasMinimum = counts.live + counts.outOfService >= config.safeModeMinReplication;
    this.updateCounters(slot, complete && (hasMinimum || this.reopened.has(slot)), counts.corrupt > 0);
    if (!status.populating || !complete) {
      this.untrack(slot);
      return;
    }
    const expected = map.replicationOf(slot);
    low.set(slot, this.priorityFor(slot, expected));
    const live = counts.live;
    this.updateBacklog(slot, counts.wanted(expected, config.maintenanceMinReplication) - live);
    let waits = live + counts.outOfService === 0 && !low.isMissing(slot);
    // While replicas differ, an excess one may be the only correct one.
    const differ = digests.disputeOf(slot) !== undefined;
    if (live > expected && !differ) waits = this.processExcess(slot, expected, added, hint);
    if (counts.corrupt > 0 && !this.awaitsRepair(slot, expected)) {
      if (this.mayInvalidateCorrupt(expected)) waits = this.invalidateCorrupt(slot, false) || waits;
      else if (live >= config.minReplication) waits = this.invalidateCorrupt(slot, true) || waits;
    }
    this.tolerance.countBlock(slot);
    if (live >= expected && counts.corrupt === 0) {
      history.forget(map.idOf(slot));
      pulls.forget(slot);
    }
    if (waits) this.postponed.set(slot, true);
    else if (this.postponed.size > 0) this.postponed.set(slot, false);
  }

  private evaluateGroup(slot: number, hint: Datanode | undefined): void {
    const { internalBlocks } = this;
    const { map, low, history, status, deleter, pending } = this.deps;
    if (!status.populating) this.cancelDeletions(slot);
    internalBlocks.count(map, slot);
    const complete = map.stateOf(slot) === BlockState.COMPLETE;
    this.updateCounters(
      slot,
      complete && (!internalBlocks.isLost || this.reopened.has(slot)),
      internalBlocks.corruptReplicas > 0,
    );
    if (!status.populating || !complete) {
      this.untrack(slot);
      return;
    }
    while (!map.isHinted(slot)) {
      const ref = findSurplusInternalBlock(this.deps, slot, internalBlocks, hint);
      if (ref < 0) break;
      deleter.deleteSurplus(slot, ref, (map.storageOf(slot, ref) as DatanodeStorageInfo).datanode);
      internalBlocks.count(map, slot);
    }
    low.set(slot, blockGroupReconstructionPriority(this.deps, slot, internalBlocks, pending.countOf(slot)));
    this.updateBacklog(slot, countBlockIndices(internalBlocks.lacking));
    this.rackDependent.set(slot, isVulnerableToRackLoss(this.deps, slot, internalBlocks));
    this.tolerance.countGroup(slot, internalBlocks);
    if (internalBlocks.live === internalBlocks.wanted && internalBlocks.corruptReplicas === 0)
      history.forget(map.idOf(slot));
    if (internalBlocks.hasStale && (internalBlocks.duplicated !== 0 || internalBlocks.corruptReplicas > 0))
      this.postponed.set(slot, true);
    else if (this.postponed.size > 0) this.postponed.set(slot, false);
  }

  private evaluatePassive(slot: number): void {
    this.cancelDeletions(slot);
    this.updateCounters(slot, false, false);
    this.untrack(slot);
    // The block may be passive only because a remote store has not yet returned its owner.
    if (!this.deps.map.isImported(slot)) this.postponed.set(slot, true);
  }

  /**
   * True when no good replica of a complete block is left. Only the leader has such blocks in a queue; other nodes look
   * in the map.
   */
  hasNone(slot: number): boolean {
    const { low, map } = this.deps;
    return low.isMissing(slot) || (map.first(slot) < 0 && map.stateOf(slot) === BlockState.COMPLETE);
  }

  /** Must be called before the block is removed from the map. Its replicas are already removed. */
  forget(slot: number): void {
    const { digests, parity, deleter, suspects, pulls, history, map } = this.deps;
    this.reopened.set(slot, false);
    this.updateCounters(slot, false, false);
    this.untrack(slot);
    digests.forget(slot);
    parity.bySlot.delete(slot);
    deleter.setTrashOnRemoval(slot, false);
    suspects.forget(slot);
    pulls.forget(slot);
    history.forget(map.idOf(slot));
    this.postponed.set(slot, false);
  }

  /** Removes a block whose redundancy this node does not maintain from the queues and the statistics. */
  private untrack(slot: number): void {
    const { low, backlog, tasks } = this.deps;
    low.set(slot, ReconstructionPriority.NONE);
    backlog.forget(slot);
    tasks.failedTargets.forget(slot);
    this.rackDependent.set(slot, false);
    this.tolerance.forget(slot);
  }

  /**
   * A block counts from when it is queued until its new replicas are reported. So the replicas that a client is still
   * finalizing do not count. A block that only lacks a rack needs one copy.
   */
  private updateBacklog(slot: number, lackingReplicas: number): void {
    const { low, backlog, pending, tasks, status } = this.deps;
    const needsRepair =
      low.priorityAt(slot) !== ReconstructionPriority.NONE || (backlog.has(slot) && pending.countOf(slot) > 0);
    if (!needsRepair) tasks.failedTargets.forget(slot);
    if (low.isMissing(slot)) backlog.forget(slot);
    else backlog.set(slot, needsRepair ? Math.max(1, lackingReplicas) : 0, status.nowMs);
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

  private priorityFor(slot: number, expected: number): ReconstructionPriority {
    const { pending, topology, status, liveness, config, placement } = this.deps;
    const counts = this.counts;
    // A power loss may have destroyed the pending replicas of a block that was just completed.
    if (counts.live + counts.outOfService === 0 && !pending.expectsReport(slot, status.nowMs, liveness.responseMs))
      return reconstructionPriorityOf(0, 0, expected);
    const scheduled = pending.size === 0 ? 0 : pending.countOf(slot);
    if (counts.live + scheduled >= counts.wanted(expected, config.maintenanceMinReplication)) {
      if (scheduled > 0 || !topology.everMultiRack || expected < 2) return ReconstructionPriority.NONE;
      if (placement.policy.missingRacks(this.spread(slot), expected) === 0) return ReconstructionPriority.NONE;
    }
    return reconstructionPriorityOf(counts.live, counts.outOfService, expected);
  }

  /** The storages of good replicas in service. Those with stale contents are only included if `stale` is true. */
  liveStorages(slot: number, stale: boolean): DatanodeStorageInfo[] {
    const { map } = this.deps;
    const storages: DatanodeStorageInfo[] = [];
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      if ((map.flagsAt(slot, ref) & UNUSABLE_REPLICA_MASK) !== 0) continue;
      const index = map.storageAt(slot, ref);
      const bits = map.table.bits[index] as number;
      if ((bits & STORAGE_SERVICE_STATE_MASK) !== STORAGE_ALIVE_BIT || (!stale && (bits & STORAGE_STALE_BIT) !== 0))
        continue;
      storages.push(map.table.get(index) as DatanodeStorageInfo);
    }
    return storages;
  }

  /** The good replicas that count for the distribution over racks. Replicas in maintenance count too. */
  spread(slot: number): DatanodeStorageInfo[] {
    const { map } = this.deps;
    const storages = this.liveStorages(slot, true);
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const index = map.storageAt(slot, ref);
      if (
        ((map.table.bits[index] as number) & MAINTENANCE_MASK) === 0 ||
        (map.flagsAt(slot, ref) & UNUSABLE_REPLICA_MASK) !== 0
      )
        continue;
      storages.push(map.table.get(index) as DatanodeStorageInfo);
    }
    return storages;
  }

  /** Marks excess replicas and queues their deletion. Returns true if stale storages postpone the decision. */
  private processExcess(
    slot: number,
    expected: number,
    added: Datanode | undefined,
    hint: Datanode | undefined,
  ): boolean {
    const { map, placement, status, deleter } = this.deps;
    const candidates = this.liveStorages(slot, false);
    if (candidates.length > expected) {
      const types = excessStorageTypes(
        placement.storagePolicyOf(map.inodeOf(slot)),
        expected,
        candidates.map((storage) => storage.type),
      );
      const request = { blockId: map.idOf(slot), candidates, keep: expected, excessTypes: types, added, hint };
      for (const storage of placement.policy.chooseToDelete(request, status.nowMs)) {
        deleter.deleteSurplus(slot, map.find(slot, storage.index), storage.datanode);
      }
    }
    return this.counts.stale > 0;
  }

  /**
   * Clears the EXCESS flags, which would hide good replicas, because queued deletions are dropped when leadership ends.
   * On a follower, also clears reported corruption, because only the leader can have a replica verified.
   */
  private cancelDeletions(slot: number): void {
    const { map, replicas, status } = this.deps;
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const flags = map.flagsAt(slot, ref) & ~REPLICA_EXCESS;
      replicas.setFlags(slot, ref, !status.leader && isSuspectReplica(flags) ? flags & ~REPLICA_CORRUPT : flags);
    }
  }

  /** True when the block needs another replica, and a corrupt replica can be repaired to provide it. */
  private awaitsRepair(slot: number, expected: number): boolean {
    const { config, pulls } = this.deps;
    return this.counts.live < this.counts.wanted(expected, config.maintenanceMinReplication) && pulls.mayRepair(slot);
  }

  /**
   * True when there are enough good replicas, or when good and bad ones together are too many
   * (BlockManager.markBlockAsCorrupt).
   */
  private mayInvalidateCorrupt(expected: number): boolean {
    const { live, corrupt, usable } = this.counts;
    if (usable >= expected) return true;
    return usable >= this.deps.config.minReplication && live + corrupt > expected;
  }

  /**
   * Queues the deletion of corrupt replicas, or only of those with an outdated stamp. Returns true when stale storages
   * prevent the deletion.
   */
  private invalidateCorrupt(slot: number, onlyOutdated: boolean): boolean {
    const { map, replicas, deleter } = this.deps;
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const flags = map.flagsAt(slot, ref);
      if ((flags & REPLICA_CORRUPT) === 0 || (flags & REPLICA_EXCESS) !== 0) continue;
      if (onlyOutdated && ((flags & REPLICA_MISMATCHED) === 0 || replicas.stampAt(slot, ref) >= map.stampOf(slot)))
        continue;
      const storage = map.storageOf(slot, ref);
      if (storage === undefined) continue;
      if (this.counts.stale > 0) return true;
      deleter.deleteSurplus(slot, ref, storage.datanode);
    }
    return false;
  }
}
