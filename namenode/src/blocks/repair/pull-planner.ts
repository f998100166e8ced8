import type { BlockManagerConfig } from '../config.js';
import type { Datanode, DatanodeStorageInfo } from '../datanodes/datanode.js';
import type { DatanodeLiveness } from '../datanodes/liveness.js';
import { isStorageInService, isStorageReadable } from '../datanodes/storage-table.js';
import { networkDistance } from '../datanodes/topology.js';
import { ReplicaCounts } from '../health/replica-counts.js';
import type { ReplicaDigestComparer } from '../health/replica-digest-comparer.js';
import { isSuspectReplica } from '../health/suspect-replicas.js';
import { type BlockMap, isDamagedReplica, isGoodReplica, type MappedReplica } from '../map/block-map.js';
import type { RandomSource } from '../types.js';
import type { BlockRepairs } from './block-repairs.js';
import type { BlockRepairTasks, RepairPlan } from './repair-tasks.js';

interface Deps {
  readonly config: BlockManagerConfig;
  readonly random: RandomSource;
  readonly liveness: DatanodeLiveness;
  readonly map: BlockMap;
  readonly digests: ReplicaDigestComparer;
  readonly repairs: BlockRepairs;
  readonly tasks: BlockRepairTasks;
}

/**
 * Plans pulls, in which a datanode fetches ranges of a block from all datanodes that store a replica. A repair in place
 * is a pull by a datanode with a corrupt or outdated replica, and fetches only the ranges that differ. After a failure,
 * the block falls back to plain transfers and deletions, as in HDFS, until it is healthy. Pulls require rfs datanodes,
 * and do not apply to block groups. See docs/contributing/repair.md.
 */
export class PullPlanner {
  private readonly counts = new ReplicaCounts();
  private readonly deps: Deps;

  constructor(deps: Deps) {
    this.deps = deps;
  }

  /** True when the block's corrupt replicas must be kept, because it lacks a replica and a repair is cheaper than a copy. */
  mayRepair(slot: number): boolean {
    const { map, config, repairs } = this.deps;
    if (map.isGroup(slot) || repairs.failureCount(slot) > 0) return false;
    const counts = this.counts.count(map, slot);
    if (counts.live >= counts.wanted(map.replicationOf(slot), config.maintenanceMinReplication)) return false;
    return this.damaged(slot).length > 0 && this.sources(slot).length > 0;
  }

  /** Plans the repair of one replica from the good ones. Undefined if no replica can be repaired. */
  planRepair(slot: number): RepairPlan | 'busy target' | undefined {
    const { repairs, tasks, liveness } = this.deps;
    if (!this.mayRepair(slot)) return undefined;
    const onTheWay = repairs.pendingOf(slot).map(({ target }) => target);
    const candidates = this.damaged(slot).filter(
      (one) => !onTheWay.includes(one) && !liveness.isUnresponsive(one.datanode),
    );
    if (candidates.length === 0) return undefined;
    const target = candidates.find(({ datanode }) => tasks.canFetch(slot, datanode));
    return target === undefined ? 'busy target' : this.planPull(slot, target, this.sources(slot));
  }

  /**
   * Plans a repair that the queues never request: a retry of a failed repair, or a repair from other corrupt replicas if
   * no good replica exists. Called with each verification of the block's suspect replicas, and so with their backoff.
   */
  planLastResort(slot: number): RepairPlan | undefined {
    const { map, random, liveness, repairs } = this.deps;
    if (map.isGroup(slot) || !repairs.needsTask(slot)) return undefined;
    if (repairs.pendingOf(slot).length > 0 || this.mayRepair(slot)) return undefined;
    const good = this.sources(slot);
    const sources = good.length > 0 ? good : this.sources(slot, ({ flags }) => isSuspectReplica(flags));
    const othersThan = ({ datanode }: DatanodeStorageInfo) => sources.filter((holder) => holder.datanode !== datanode);
    // The next attempt is far away, so this one does not wait for room.
    const isReady = ({ datanode }: DatanodeStorageInfo) =>
      !liveness.isUnresponsive(datanode) && !datanode.repairTasks.has(map.idOf(slot));
    const targets = this.damaged(slot).filter((one) => othersThan(one).length > 0 && isReady(one));
    if (targets.length === 0) return undefined;
    const target = targets[random.below(targets.length)] as DatanodeStorageInfo;
    return this.planPull(slot, target, othersThan(target));
  }

  /**
   * Plans the pull of a new replica from the sources that are no farther from the target than `source`. Undefined if a
   * plain transfer from `source` is preferable.
   */
  planCopy(slot: number, source: Datanode, target: DatanodeStorageInfo): RepairPlan | undefined {
    const { map, config, liveness, repairs, tasks } = this.deps;
    if (map.lengthOf(slot) < config.minPulledCopyBytes || repairs.failureCount(slot) > 0) return undefined;
    if (!target.datanode.isRfs || !tasks.canFetch(slot, target.datanode)) return undefined;
    // A pull finishes one block sooner, but its short ranges cost seeks, which limit a repair of many blocks.
    if (target.datanode.receiveWindow.utilization > 0) return undefined;
    const maxDistance = networkDistance(source, target.datanode);
    const sources = this.sources(slot).filter(
      ({ datanode }) => networkDistance(datanode, target.datanode) <= maxDistance && !liveness.isUnresponsive(datanode),
    );
    return sources.length >= 2 ? this.planPull(slot, target, sources) : undefined;
  }

  /** The target fetches most ranges from the fastest source, so the pull is charged to the least busy one. */
  private planPull(slot: number, target: DatanodeStorageInfo, sources: readonly DatanodeStorageInfo[]): RepairPlan {
    const item = { block: this.deps.map.blockOf(slot), sources, storageType: target.type };
    const leastBusy = sources
      .map(({ datanode }) => datanode)
      .reduce((best, each) => (each.sendWindow.utilization < best.sendWindow.utilization ? each : best));
    return { work: { kind: 'pull', item }, executor: target.datanode, senders: [leastBusy], targets: [target] };
  }

  private damaged(slot: number): DatanodeStorageInfo[] {
    return this.storagesWith(slot, (one) => isDamagedReplica(one) && isStorageInService(one.bits));
  }

  /** The storages to pull from. Empty if replicas are known to differ, because their ranges must not be mixed. */
  private sources(slot: number, matches = isGoodReplica): DatanodeStorageInfo[] {
    if (this.deps.digests.disputeOf(slot) !== undefined) return [];
    return this.storagesWith(slot, (one) => matches(one) && isStorageReadable(one.bits));
  }

  private storagesWith(slot: number, matches: (replica: MappedReplica) => boolean): DatanodeStorageInfo[] {
    const replicas = this.deps.map.replicasOf(slot).filter((one) => one.storage.datanode.isRfs && matches(one));
    return replicas.map(({ storage }) => storage);
  }
}
