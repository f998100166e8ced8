import { assert } from '@rfs/base/assert';
import type { BlockManagerConfig } from '../config.js';
import type { Datanode, DatanodeStorageInfo } from '../datanodes/datanode.js';
import {
  DECOMMISSIONED_BIT,
  IN_MAINTENANCE_BIT,
  STORAGE_ALIVE_BIT,
  STORAGE_SERVICE_STATE_MASK,
} from '../datanodes/storage-table.js';
import { networkDistance, type Topology } from '../datanodes/topology.js';
import { datanodeLoadWeight, weightedRandomSortKey } from '../datanodes/weights.js';
import type { SurplusReplicas } from '../deletion/surplus-replicas.js';
import { ReplicaCounts, storagesCountedForRackSpread } from '../health/replica-counts.js';
import { type BlockMap, UNUSABLE_REPLICA_MASK } from '../map/block-map.js';
import type { NamenodeStatus } from '../namenode-status.js';
import type { Placement } from '../placement/index.js';
import { BlockState, type RandomSource } from '../types.js';
import type { BlockGroupReconstruction } from './group-reconstruction.js';
import {
  isDeferredReconstructionQueue,
  LOW_REDUNDANCY_QUEUE_COUNT,
  type LowRedundancyBlocks,
  ReconstructionPriority,
  type ReconstructionSchedulingOutcome,
} from './low-redundancy-blocks.js';
import type { PendingReconstruction } from './pending-reconstruction.js';
import { type BlockRepairTasks, MIN_REPAIR_SCHEDULING_INTERVAL_MS } from './repair-tasks.js';
import type { ReplicaPullScheduler } from './replica-pull-scheduler.js';

/** A round leaves a queue when it has skipped this many blocks. The next round continues after them. */
const MAX_SKIPS = 1000;
/** Each scheduled block makes up for this many skips, so a round goes on while a fair share of the datanodes has room. */
const SKIPS_PER_BLOCK = 4;
/** The maximum number of repair tasks in the cluster. */
const MAX_TASKS = 100_000;
/** The cost of choosing targets for a block, in budget entries. */
const PLACEMENT_COST = 10;

interface Deps {
  readonly config: BlockManagerConfig;
  readonly random: RandomSource;
  readonly status: NamenodeStatus;
  readonly topology: Topology;
  readonly placement: Placement;
  readonly map: BlockMap;
  readonly surplus: SurplusReplicas;
  readonly low: LowRedundancyBlocks;
  readonly pending: PendingReconstruction;
  readonly tasks: BlockRepairTasks;
  readonly pulls: ReplicaPullScheduler;
  readonly groupPlanner: BlockGroupReconstruction;
}

/**
 * Schedules the re-replication of under-replicated blocks, the most endangered first
 * (BlockManager.computeReconstructionWork). A round visits every queue, so that blocks that cannot be reconstructed
 * never starve the others. A regular round begins in each redundancy interval, and a refill when tasks are completed.
 */
export class ReconstructionScheduler {
  private readonly deps: Deps;
  private readonly counts = new ReplicaCounts();
  /** The queue that the running round has reached; QUEUES when none is running. */
  private queue = LOW_REDUNDANCY_QUEUE_COUNT;
  /** The number of blocks that the round may still schedule. */
  private blocksLeft = 0;
  /**
   * The number of entries that the round may still take from the current queue, and the number that it may still skip.
   */
  private entriesLeft = 0;
  private skipsLeft = 0;
  /** A refill leaves out the blocks for which no target was found, because completed tasks do not change that. */
  private isRefill = false;
  /** The start of the last round in monotonic ms, and the number of completed tasks at that time. */
  private lastRound = { startMs: 0, completedCount: 0 };

  constructor(deps: Deps) {
    this.deps = deps;
  }

  /** True while a round is running. */
  get active(): boolean {
    return this.queue < LOW_REDUNDANCY_QUEUE_COUNT;
  }

  /** True if completed tasks have made room since the last round. */
  get needsRefill(): boolean {
    const { tasks, status } = this.deps;
    return (
      tasks.completedCount > this.lastRound.completedCount &&
      status.nowMs - this.lastRound.startMs >= MIN_REPAIR_SCHEDULING_INTERVAL_MS
    );
  }

  begin(kind: 'regular' | 'refill'): void {
    const { tasks, status } = this.deps;
    this.lastRound = { startMs: status.nowMs, completedCount: tasks.completedCount };
    this.isRefill = kind === 'refill';
    this.blocksLeft = MAX_TASKS - tasks.size;
    this.enter(0);
  }

  /** Continues the round for about `budget` entries. */
  step(budget: number): void {
    const { map, low, status, groupPlanner, tasks } = this.deps;
    for (let left = budget; left > 0 && this.active; left--) {
      if (this.blocksLeft <= 0 || !status.populating) this.queue = LOW_REDUNDANCY_QUEUE_COUNT;
      else if (this.entriesLeft === 0 || this.skipsLeft === 0) this.enter(this.queue + 1);
      else {
        this.entriesLeft--;
        const slot = low.poll(this.queue);
        if (slot < 0) continue;
        if (map.isPassive(slot, status)) {
          map.changes.add(slot);
          low.enqueue(slot, false);
          continue;
        }
        const outcome = map.isGroup(slot) ? groupPlanner.scheduleWork(slot) : this.scheduleWork(slot);
        if (outcome === 'ordered') this.blocksLeft--;
        // The avoided targets may be the only ones on the rack that the block lacks.
        if (outcome === 'no target') tasks.failedTargets.forget(slot);
        this.skipsLeft = Math.min(MAX_SKIPS, this.skipsLeft + (outcome === 'ordered' ? SKIPS_PER_BLOCK : -1));
        low.enqueue(slot, outcome === 'no target');
        left -= PLACEMENT_COST;
      }
    }
  }

  private enter(queue: number): void {
    this.queue = queue;
    this.entriesLeft =
      this.active && !(this.isRefill && isDeferredReconstructionQueue(queue)) ? this.deps.low.waiting(queue) : 0;
    this.skipsLeft = MAX_SKIPS;
  }

  /** Requeues the blocks whose reconstruction has expired or timed out. */
  expire(): void {
    const { config, pending, pulls, map, tasks, status } = this.deps;
    for (const slot of pending.expire(status.nowMs, config.pendingTimeoutMs)) {
      if (!map.inUse(slot)) continue;
      pulls.failed(slot);
      map.changes.add(slot);
    }
    for (const slot of tasks.expire()) map.changes.add(slot);
  }

  /** Requeues the reconstructions whose source or target was a lost datanode. */
  abandon(datanode: Datanode): void {
    const { map, pending } = this.deps;
    for (const slot of pending.abandon(datanode)) if (map.inUse(slot)) map.changes.add(slot);
  }

  private scheduleWork(slot: number): ReconstructionSchedulingOutcome {
    const { map, pending, pulls, placement, low, config, surplus } = this.deps;
    const sources = map.stateOf(slot) === BlockState.COMPLETE ? this.sources(slot) : [];
    const [source] = sources;
    if (source === undefined) return 'waits';
    const live = storagesCountedForRackSpread(map, slot).filter(({ datanode }) => datanode.inService);
    const expected = map.replicationOf(slot);
    this.counts.count(map, slot);
    const serving = this.counts.wanted(expected, config.maintenanceMinReplication);
    const onTheWay = pending.targetsOf(slot);
    const spread = storagesCountedForRackSpread(map, slot);
    const missingRacks = placement.policy.missingRacks(spread, expected);
    const wanted = live.length < serving ? serving - live.length - onTheWay.length : missingRacks;
    if (wanted <= 0) return 'waits';
    const repair = live.length < serving && this.counts.corrupt > 0 ? pulls.scheduleRepair(slot) : 'no target';
    if (repair === 'ordered') map.changes.add(slot);
    if (repair !== 'no target') return repair;
    const pipeline = this.targets(slot, source, [...live, ...onTheWay], wanted);
    if (pipeline === 'waits') return 'waits';
    // All endangered blocks get a second replica, the farthest, before any gets a third. HDFS's limits favour a pipeline.
    const targets =
      source.isRfs && low.priorityAt(slot) === ReconstructionPriority.HIGHEST ? pipeline.slice(-1) : pipeline;
    if (targets.length === 0) {
      if (this.counts.corrupt === 0 || (live.length < serving && pulls.mayRepair(slot))) return 'no target';
      // An outdated replica may have been kept for a repair that is no longer possible.
      map.changes.add(slot);
      map.changes.flush();
      surplus.makeRoom(slot);
      return 'no target';
    }
    if (live.length >= serving && placement.policy.missingRacks([...spread, ...targets], expected) >= missingRacks)
      return 'no target';
    // Otherwise the block would count a new replica that it will not get.
    assert(
      targets.every((target) => map.find(slot, target.index) < 0),
      'the target of a reconstruction already has a replica',
    );
    // Computed first, because scheduling adds the targets to `onTheWay`.
    const isEnough = live.length + onTheWay.length + targets.length >= serving;
    this.scheduleCopy(slot, sources, targets);
    if (isEnough) low.set(slot, ReconstructionPriority.NONE);
    return 'ordered';
  }

  /** Copies from the source that is nearest to the first target. Several targets form a pipeline. */
  private scheduleCopy(slot: number, sources: readonly Datanode[], targets: readonly DatanodeStorageInfo[]): void {
    const { map, pulls, tasks } = this.deps;
    const first = targets[0] as DatanodeStorageInfo;
    const source = sources.reduce((best, each) =>
      networkDistance(each, first.datanode) < networkDistance(best, first.datanode) ? each : best,
    );
    if (targets.length === 1 && pulls.scheduleCopy(slot, source, first)) return;
    tasks.add(slot, source, { kind: 'transfer', item: { block: map.blockOf(slot), targets } }, [source], targets);
  }

  private targets(
    slot: number,
    source: Datanode,
    chosen: readonly DatanodeStorageInfo[],
    wanted: number,
  ): DatanodeStorageInfo[] | 'waits' {
    const { map, tasks, placement } = this.deps;
    const excluded: Datanode[] = [];
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const storage = map.storageOf(slot, ref);
      if (storage !== undefined) excluded.push(storage.datanode);
    }
    const request = {
      blockId: map.idOf(slot),
      replicas: wanted,
      writer: { datanode: source, rackPath: source.rack.path },
      chosen,
      excluded,
      favored: [],
      blockSizeBytes: map.lengthOf(slot),
      policy: placement.storagePolicyOf(map.inodeOf(slot)),
      newBlock: false,
      avoidLocalNode: false,
      avoidLocalRack: false,
    };
    return tasks.chooseTargets(slot, request);
  }

  /**
   * The datanodes that can send the block now, in a random order that favours fast and idle ones. Decommissioned
   * datanodes may have been shut down, so they are only used when there are no others, not even busy ones
   * (chooseSourceDatanodes).
   */
  private sources(slot: number): Datanode[] {
    const { map, random, tasks, status } = this.deps;
    const sources: { datanode: Datanode; rank: number }[] = [];
    let hasOthers = false;
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const index = map.storageAt(slot, ref);
      const bits = (map.table.bits[index] as number) & STORAGE_SERVICE_STATE_MASK;
      const flags = map.flagsAt(slot, ref);
      if (
        (flags & UNUSABLE_REPLICA_MASK) !== 0 ||
        (bits & STORAGE_ALIVE_BIT) === 0 ||
        (bits & IN_MAINTENANCE_BIT) !== 0
      )
        continue;
      const datanode = (map.table.get(index) as DatanodeStorageInfo).datanode;
      hasOthers ||= (bits & DECOMMISSIONED_BIT) === 0;
      if (!tasks.canSend(slot, datanode)) continue;
      const weight = datanodeLoadWeight(this.deps, datanode, status.nowMs) / (1 + datanode.sendWindow.utilization);
      sources.push({ datanode, rank: weightedRandomSortKey(weight, random) });
    }
    return sources
      .sort((a, b) => a.rank - b.rank)
      .map(({ datanode }) => datanode)
      .filter(({ adminState }) => !hasOthers || adminState !== 'DECOMMISSIONED');
  }
}
