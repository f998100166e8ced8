import type { BlockManagerConfig } from '../config.js';
import type { Datanode, DatanodeStorageInfo } from '../datanodes/datanode.js';
import type { DatanodeLiveness } from '../datanodes/liveness.js';
import { networkDistance } from '../datanodes/topology.js';
import type { ReplicaDigestComparer } from '../health/replica-digest-comparer.js';
import { isSuspectReplica } from '../health/suspect-replicas.js';
import { type BlockMap, REPLICA_CORRUPT, REPLICA_EXCESS, UNUSABLE_REPLICA_MASK } from '../map/block-map.js';
import type { RandomSource } from '../types.js';
import {
  type LowRedundancyBlocks,
  ReconstructionPriority,
  type ReconstructionSchedulingOutcome,
} from './low-redundancy-blocks.js';
import type { PendingReconstruction } from './pending-reconstruction.js';
import type { BlockRepairTasks } from './repair-tasks.js';

const isGood = (flags: number): boolean => (flags & UNUSABLE_REPLICA_MASK) === 0;
const isDamaged = (flags: number): boolean => (flags & (REPLICA_CORRUPT | REPLICA_EXCESS)) === REPLICA_CORRUPT;

interface Deps {
  readonly config: BlockManagerConfig;
  readonly random: RandomSource;
  readonly liveness: DatanodeLiveness;
  readonly map: BlockMap;
  readonly digests: ReplicaDigestComparer;
  readonly low: LowRedundancyBlocks;
  readonly pending: PendingReconstruction;
  readonly tasks: BlockRepairTasks;
}

/**
 * Schedules pulls, in which a datanode fetches ranges of a block from all datanodes that store a replica. A repair is a
 * pull by a datanode with a corrupt or outdated replica, and fetches only the ranges that differ. After a failure, the
 * block falls back to plain transfers and deletions, as in HDFS, until it is healthy. Pulls require rfs datanodes, and
 * do not apply to block groups. See docs/explanation/repair.md.
 */
export class ReplicaPullScheduler {
  private readonly deps: Deps;
  /** The slots of blocks that are not healthy, and for which a pull has failed or a reconstruction has timed out. */
  private readonly failures = new Set<number>();

  constructor(deps: Deps) {
    this.deps = deps;
  }

  /** True when the block's corrupt replicas must be kept, because a repair is cheaper than a copy. */
  mayRepair(slot: number): boolean {
    return !this.failures.has(slot) && this.damaged(slot).length > 0 && this.sources(slot, isGood).length > 0;
  }

  /**
   * Schedules the repair of one replica from the good ones. Returns 'waits' while its datanode is busy, and 'no target'
   * if no replica can be repaired.
   */
  scheduleRepair(slot: number): ReconstructionSchedulingOutcome {
    const { pending, tasks, liveness } = this.deps;
    if (!this.mayRepair(slot)) return 'no target';
    const candidates = this.damaged(slot).filter(
      (storage) => !pending.targetsOf(slot).includes(storage) && !liveness.isUnresponsive(storage.datanode),
    );
    const target = candidates.find(({ datanode }) => tasks.canFetch(slot, datanode));
    if (target === undefined) return candidates.length === 0 ? 'no target' : 'waits';
    this.schedule(slot, target, this.sources(slot, isGood));
    return 'ordered';
  }

  /**
   * Schedules a repair that the reconstruction queues never request: a retry of a failed repair, or a repair from other
   * corrupt replicas if no good replica exists. Called with each verification of the block's suspect replicas, and so
   * with exponential backoff.
   */
  scheduleLastResort(slot: number): void {
    const { low, map, pending, random, liveness } = this.deps;
    if (map.isGroup(slot) || low.priorityAt(slot) === ReconstructionPriority.NONE) return;
    if (pending.countOf(slot) > 0 || this.mayRepair(slot)) return;
    const good = this.sources(slot, isGood);
    const sources = good.length > 0 ? good : this.sources(slot, isSuspectReplica);
    const othersThan = ({ datanode }: DatanodeStorageInfo) => sources.filter((holder) => holder.datanode !== datanode);
    // The next attempt is far away, so this one does not wait for room.
    const isReady = ({ datanode }: DatanodeStorageInfo) =>
      !liveness.isUnresponsive(datanode) && !datanode.repairTasks.has(map.idOf(slot));
    const targets = this.damaged(slot).filter((one) => othersThan(one).length > 0 && isReady(one));
    if (targets.length === 0) return;
    const target = targets[random.below(targets.length)] as DatanodeStorageInfo;
    this.schedule(slot, target, othersThan(target));
  }

  /**
   * Schedules the pull of a new replica from the sources that are no farther from the target than `source`. Returns
   * false, and schedules nothing, if a plain transfer from `source` is preferable.
   */
  scheduleCopy(slot: number, source: Datanode, target: DatanodeStorageInfo): boolean {
    const { map, config, tasks, liveness } = this.deps;
    if (map.lengthOf(slot) < config.minPulledCopyBytes || this.failures.has(slot)) return false;
    if (!target.datanode.isRfs || !tasks.canFetch(slot, target.datanode)) return false;
    // A pull finishes one block sooner, but its short ranges cost seeks, which limit a repair of many blocks.
    if (target.datanode.receiveWindow.utilization > 0) return false;
    const maxDistance = networkDistance(source, target.datanode);
    const sources = this.sources(slot, isGood).filter(
      ({ datanode }) => networkDistance(datanode, target.datanode) <= maxDistance && !liveness.isUnresponsive(datanode),
    );
    if (sources.length >= 2) this.schedule(slot, target, sources);
    return sources.length >= 2;
  }

  /** Records that a pull or transfer of the block has failed. */
  failed(slot: number): void {
    if (!this.deps.map.isGroup(slot)) this.failures.add(slot);
  }

  /** Clears the recorded failure of a block that is healthy or is removed from the map. */
  forget(slot: number): void {
    if (this.failures.size > 0) this.failures.delete(slot);
  }

  /** The target fetches most ranges from the fastest source, so the pull is charged to the least busy one. */
  private schedule(slot: number, target: DatanodeStorageInfo, sources: readonly DatanodeStorageInfo[]): void {
    const { map, tasks } = this.deps;
    const item = { block: map.blockOf(slot), sources, storageType: target.type };
    const leastBusy = sources
      .map(({ datanode }) => datanode)
      .reduce((best, each) => (each.sendWindow.utilization < best.sendWindow.utilization ? each : best));
    tasks.add(slot, target.datanode, { kind: 'pull', item }, [leastBusy], [target]);
  }

  private damaged(slot: number): DatanodeStorageInfo[] {
    return this.storagesWith(slot, isDamaged).filter(({ datanode }) => datanode.inService);
  }

  /** The storages to pull from. Empty if replicas are known to differ, because their ranges must not be mixed. */
  private sources(slot: number, matches: (flags: number) => boolean): DatanodeStorageInfo[] {
    if (this.deps.digests.disputeOf(slot) !== undefined) return [];
    return this.storagesWith(slot, matches).filter(
      ({ datanode }) => datanode.alive && datanode.adminState !== 'IN_MAINTENANCE',
    );
  }

  private storagesWith(slot: number, matches: (flags: number) => boolean): DatanodeStorageInfo[] {
    const { map } = this.deps;
    const storages: DatanodeStorageInfo[] = [];
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const storage = map.storageOf(slot, ref);
      if (storage?.datanode.isRfs && matches(map.flagsAt(slot, ref))) storages.push(storage);
    }
    return storages;
  }
}
