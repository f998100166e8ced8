import type { BlockManagerContext } from '../context.js';
import type { Datanode, DatanodeStorageInfo } from '../datanodes/datanode.js';
import {
  MAINTENANCE_MASK,
  STORAGE_ALIVE_BIT,
  STORAGE_SERVICE_STATE_MASK,
  STORAGE_STALE_BIT,
} from '../datanodes/storage-table.js';
import { scheduleReplicaDeletion } from '../deletion/replica-deleter.js';
import { findSurplusInternalBlock } from '../deletion/surplus-internal-blocks.js';
import { BlockFailureToleranceCounts } from '../health/failure-tolerance.js';
import { blockGroupReconstructionPriority, isVulnerableToRackLoss } from '../health/group-redundancy.js';
import { countBlockIndices, InternalBlockCounts } from '../health/internal-block-counts.js';
import { ReplicaCounts } from '../health/replica-counts.js';
import { isSuspectReplica } from '../health/suspect-replicas.js';
import {
  BLOCK_GROUP_BIT,
  BLOCK_IMPORTING_BIT,
  BLOCK_STATE_MASK,
  HAS_CORRUPT_REPLICA_BIT,
  REPLICA_CORRUPT,
  REPLICA_EXCESS,
  REPLICA_MISMATCHED,
  SAFE_BLOCK_BIT,
  UNUSABLE_REPLICA_MASK,
} from '../map/block-map.js';
import { BlockSlotSet } from '../map/slot-set.js';
import { excessStorageTypes } from '../placement/index.js';
import { ReconstructionPriority, reconstructionPriorityOf } from '../repair/low-redundancy-blocks.js';
import { BlockState } from '../types.js';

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
  readonly tolerance: BlockFailureToleranceCounts;
  private readonly context: BlockManagerContext;
  private readonly reopened = new BlockSlotSet();
  private readonly counts = new ReplicaCounts();
  private readonly internalBlocks = new InternalBlockCounts();

  constructor(context: BlockManagerContext) {
    this.context = context;
    this.tolerance = new BlockFailureToleranceCounts(context);
  }

  /**
   * Re-evaluates a block. `added` is the datanode whose report triggered the call. `hint` is the datanode whose replica
   * should be deleted first.
   */
  refresh(slot: number, added?: Datanode, hint?: Datanode): void {
    this.context.digests.compare(slot);
    if (this.context.isPassive(slot)) this.evaluatePassive(slot);
    else if (this.context.map.isGroup(slot)) this.evaluateGroup(slot, hint);
    else this.evaluate(slot, added, hint);
    this.changed?.(slot);
  }

  /**
   * Handles an additional good replica on `storage`. PERF: after startup, this happens for every replica. Nearly always
   * the only effect is that the block may be safe now, and the scan will check the block anyway.
   */
  replicaAdded(slot: number, storage: DatanodeStorageInfo, hint: Datanode | undefined): void {
    const { map, config } = this.context;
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
    const { map } = this.context;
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
    this.updateCounters(slot, true, (this.context.map.marksOf(slot) & HAS_CORRUPT_REPLICA_BIT) !== 0);
  }

  /**
   * The first slot from which an additional good replica on `storage` has no effect except to make a complete block
   * safe. Infinity if the fast path applies to no block.
   */
  fastPathFrom(storage: DatanodeStorageInfo): number {
    const { table, replicas, digests, populating } = this.context;
    const isSettled =
      ((table.bits[storage.index] as number) & STORAGE_SERVICE_STATE_MASK) === STORAGE_ALIVE_BIT &&
      replicas.excessCount === 0 &&
      replicas.otherCount === 0 &&
      digests.disputedCount === 0;
    if (!isSettled) return Number.POSITIVE_INFINITY;
    return populating ? this.scan : 0;
  }

  private evaluate(slot: number, added: Datanode | undefined, hint: Datanode | undefined): void {
    const { map, low } = this.context;
    const counts = this.counts;
    counts.count(map, this.context.table, slot);
    if (counts.pendingDeletion + counts.corrupt > 0 && !this.context.populating) {
      this.cancelDeletions(slot);
      counts.count(map, this.context.table, slot);
    }
    const complete = map.stateOf(slot) === BlockState.COMPLETE;
    const hasMinimum = counts.live + counts.outOfService >= this.context.config.safeModeMinReplication;
    this.updateCounters(slot, complete && (hasMinimum || this.reopened.has(slot)), counts.corrupt > 0);
    if (!this.context.populating || !complete) {
      this.untrack(slot);
      return;
    }
    const expected = map.replicationOf(slot);
    low.set(slot, this.priorityFor(slot, expected));
    const live = counts.live;
    this.updateBacklog(slot, counts.wanted(expected, this.context.config.maintenanceMinReplication) - live);
    let waits = live + counts.outOfService === 0 && !low.isMissing(slot);
    // While replicas differ, an excess one may be the only correct one.
    const differ = this.context.digests.disputeOf(slot) !== undefined;
    if (live > expected && !differ) waits = this.processExcess(slot, expected, added, hint);
    if (counts.corrupt > 0 && !this.awaitsRepair(slot, expected)) {
      if (this.mayInvalidateCorrupt(expected)) waits = this.invalidateCorrupt(slot, false) || waits;
      else if (live >= this.context.config.minReplication) waits = this.invalidateCorrupt(slot, true) || waits;
    }
    this.tolerance.countBlock(slot);
    if (live >= expected && counts.corrupt === 0) {
      this.context.history.forget(map.idOf(slot));
      this.context.pulls.forget(slot);
    }
    if (waits) this.postponed.set(slot, true);
    else if (this.postponed.size > 0) this.postponed.set(slot, false);
  }

  private evaluateGroup(slot: number, hint: Datanode | undefined): void {
    const { context, internalBlocks } = this;
    const { map, low, table, history, populating } = context;
    if (!populating) this.cancelDeletions(slot);
    internalBlocks.count(context, slot);
    const complete = map.stateOf(slot) === BlockState.COMPLETE;
    this.updateCounters(
      slot,
      complete && (!internalBlocks.isLost || this.reopened.has(slot)),
      internalBlocks.corruptReplicas > 0,
    );
    if (!populating || !complete) {
      this.untrack(slot);
      return;
    }
    while (!map.isHinted(slot)) {
      const ref = findSurplusInternalBlock(context, slot, internalBlocks, hint);
      if (ref < 0) break;
      scheduleReplicaDeletion(
        context,
        slot,
        ref,
        (table.get(map.storageAt(slot, ref)) as DatanodeStorageInfo).datanode,
      );
      internalBlocks.count(context, slot);
    }
    low.set(slot, blockGroupReconstructionPriority(context, slot, internalBlocks));
    this.updateBacklog(slot, countBlockIndices(internalBlocks.lacking));
    context.rackDependent.set(slot, isVulnerableToRackLoss(context, slot, internalBlocks));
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
    if (!this.context.map.isImported(slot)) this.postponed.set(slot, true);
  }

  /**
   * True when no good replica of a complete block is left. Only the leader has such blocks in a queue; other nodes look
   * in the map.
   */
  hasNone(slot: number): boolean {
    const { low, map } = this.context;
    return low.isMissing(slot) || (map.first(slot) < 0 && map.stateOf(slot) === BlockState.COMPLETE);
  }

  /** Must be called before the block is removed from the map. Its replicas are already removed. */
  forget(slot: number): void {
    this.reopened.set(slot, false);
    this.updateCounters(slot, false, false);
    this.untrack(slot);
    this.context.digests.forget(slot);
    this.context.parity.bySlot.delete(slot);
    this.context.trashedOnRemoval.set(slot, false);
    this.context.suspects.forget(slot);
    this.context.pulls.forget(slot);
    this.context.history.forget(this.context.map.idOf(slot));
    this.postponed.set(slot, false);
  }

  /** Removes a block whose redundancy this node does not maintain from the queues and the statistics. */
  private untrack(slot: number): void {
    const { low, backlog, rackDependent, repairs } = this.context;
    low.set(slot, ReconstructionPriority.NONE);
    backlog.forget(slot);
    repairs.failedTargets.forget(slot);
    rackDependent.set(slot, false);
    this.tolerance.forget(slot);
  }

  /**
   * A block counts from when it is queued until its new replicas are reported. So the replicas that a client is still
   * finalizing do not count. A block that only lacks a rack needs one copy.
   */
  private updateBacklog(slot: number, lackingReplicas: number): void {
    const { low, backlog, pending, repairs, nowMs } = this.context;
    const needsRepair =
      low.priorityAt(slot) !== ReconstructionPriority.NONE || (backlog.has(slot) && pending.countOf(slot) > 0);
    if (!needsRepair) repairs.failedTargets.forget(slot);
    if (low.isMissing(slot)) backlog.forget(slot);
    else backlog.set(slot, needsRepair ? Math.max(1, lackingReplicas) : 0, nowMs);
  }

  private updateCounters(slot: number, safe: boolean, hasCorrupt: boolean): void {
    const marks = this.context.map.marksOf(slot);
    const wanted =
      (marks & ~(SAFE_BLOCK_BIT | HAS_CORRUPT_REPLICA_BIT)) |
      (safe ? SAFE_BLOCK_BIT : 0) |
      (hasCorrupt ? HAS_CORRUPT_REPLICA_BIT : 0);
    if (wanted === marks) return;
    this.safeBlocks += (safe ? 1 : 0) - ((marks & SAFE_BLOCK_BIT) === 0 ? 0 : 1);
    const moreCorrupt = (hasCorrupt ? 1 : 0) - ((marks & HAS_CORRUPT_REPLICA_BIT) === 0 ? 0 : 1);
    this.corruptReplicaBlocks += moreCorrupt;
    if ((marks & BLOCK_GROUP_BIT) !== 0) this.corruptReplicaGroups += moreCorrupt;
    this.context.map.setMarks(slot, wanted);
  }

  private priorityFor(slot: number, expected: number): ReconstructionPriority {
    const { pending, topology } = this.context;
    const counts = this.counts;
    // A power loss may have destroyed the pending replicas of a block that was just completed.
    if (counts.live + counts.outOfService === 0 && !this.context.expectsReport(slot))
      return reconstructionPriorityOf(0, 0, expected);
    const scheduled = pending.size === 0 ? 0 : pending.countOf(slot);
    if (counts.live + scheduled >= counts.wanted(expected, this.context.config.maintenanceMinReplication)) {
      if (scheduled > 0 || !topology.everMultiRack || expected < 2) return ReconstructionPriority.NONE;
      if (this.context.placement.missingRacks(this.spread(slot), expected) === 0) return ReconstructionPriority.NONE;
    }
    return reconstructionPriorityOf(counts.live, counts.outOfService, expected);
  }

  /** The storages of good replicas in service. Those with stale contents are only included if `stale` is true. */
  liveStorages(slot: number, stale: boolean): DatanodeStorageInfo[] {
    const { map, table } = this.context;
    const storages: DatanodeStorageInfo[] = [];
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      if ((map.flagsAt(slot, ref) & UNUSABLE_REPLICA_MASK) !== 0) continue;
      const index = map.storageAt(slot, ref);
      const bits = table.bits[index] as number;
      if ((bits & STORAGE_SERVICE_STATE_MASK) !== STORAGE_ALIVE_BIT || (!stale && (bits & STORAGE_STALE_BIT) !== 0))
        continue;
      storages.push(table.get(index) as DatanodeStorageInfo);
    }
    return storages;
  }

  /** The good replicas that count for the distribution over racks. Replicas in maintenance count too. */
  spread(slot: number): DatanodeStorageInfo[] {
    const { map, table } = this.context;
    const storages = this.liveStorages(slot, true);
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const index = map.storageAt(slot, ref);
      if (
        ((table.bits[index] as number) & MAINTENANCE_MASK) === 0 ||
        (map.flagsAt(slot, ref) & UNUSABLE_REPLICA_MASK) !== 0
      )
        continue;
      storages.push(table.get(index) as DatanodeStorageInfo);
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
    const { map, placement } = this.context;
    const candidates = this.liveStorages(slot, false);
    if (candidates.length > expected) {
      const types = excessStorageTypes(
        this.context.policyOf(map.inodeOf(slot)),
        expected,
        candidates.map((storage) => storage.type),
      );
      const request = { blockId: map.idOf(slot), candidates, keep: expected, excessTypes: types, added, hint };
      for (const storage of placement.chooseToDelete(request, this.context.nowMs)) {
        scheduleReplicaDeletion(this.context, slot, map.find(slot, storage.index), storage.datanode);
      }
    }
    return this.counts.stale > 0;
  }

  /**
   * Clears the EXCESS flags, which would hide good replicas, because queued deletions are dropped when leadership ends.
   * On a follower, also clears reported corruption, because only the leader can have a replica verified.
   */
  private cancelDeletions(slot: number): void {
    const { map, replicas, leader } = this.context;
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const flags = map.flagsAt(slot, ref) & ~REPLICA_EXCESS;
      replicas.setFlags(slot, ref, !leader && isSuspectReplica(flags) ? flags & ~REPLICA_CORRUPT : flags);
    }
  }

  /** True when the block needs another replica, and a corrupt replica can be repaired to provide it. */
  private awaitsRepair(slot: number, expected: number): boolean {
    const { config, pulls } = this.context;
    return this.counts.live < this.counts.wanted(expected, config.maintenanceMinReplication) && pulls.mayRepair(slot);
  }

  /**
   * True when there are enough good replicas, or when good and bad ones together are too many
   * (BlockManager.markBlockAsCorrupt).
   */
  private mayInvalidateCorrupt(expected: number): boolean {
    const { live, corrupt, usable } = this.counts;
    if (usable >= expected) return true;
    return usable >= this.context.config.minReplication && live + corrupt > expected;
  }

  /**
   * Queues the deletion of corrupt replicas, or only of those with an outdated stamp. Returns true when stale storages
   * prevent the deletion.
   */
  private invalidateCorrupt(slot: number, onlyOutdated: boolean): boolean {
    const { map, replicas, table } = this.context;
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const flags = map.flagsAt(slot, ref);
      if ((flags & REPLICA_CORRUPT) === 0 || (flags & REPLICA_EXCESS) !== 0) continue;
      if (onlyOutdated && ((flags & REPLICA_MISMATCHED) === 0 || replicas.stampAt(slot, ref) >= map.stampOf(slot)))
        continue;
      const storage = table.get(map.storageAt(slot, ref));
      if (storage === undefined) continue;
      if (this.counts.stale > 0) return true;
      scheduleReplicaDeletion(this.context, slot, ref, storage.datanode);
    }
    return false;
  }
}
