import type { BlockManagerConfig } from '../config.js';
import type { SurplusReplicas } from '../deletion/surplus-replicas.js';
import type { SuspectReplicas } from '../health/suspect-replicas.js';
import { type BlockMap, isDamagedReplica } from '../map/block-map.js';
import type { NamenodeStatus } from '../namenode-status.js';
import type { BlockRepairs } from './block-repairs.js';
import type { GroupRepairPlanner } from './group-planner.js';
import { LOW_REDUNDANCY_QUEUE_COUNT, REPAIR_LANE_COUNT, RepairLane } from './low-redundancy-blocks.js';
import type { PullPlanner } from './pull-planner.js';
import { targetsToAvoid } from './repair-failures.js';
import type { RepairWaitReason } from './repair-states.js';
import { type BlockRepairTasks, MIN_REPAIR_SCHEDULING_INTERVAL_MS, type RepairPlan } from './repair-tasks.js';
import type { ReplicaRepairPlanner } from './replica-planner.js';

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
  readonly status: NamenodeStatus;
  readonly map: BlockMap;
  readonly suspects: SuspectReplicas;
  readonly surplus: SurplusReplicas;
  readonly repairs: BlockRepairs;
  readonly tasks: BlockRepairTasks;
  readonly pulls: PullPlanner;
  readonly replicaPlanner: ReplicaRepairPlanner;
  readonly groupPlanner: GroupRepairPlanner;
}

/**
 * Takes blocks from the queues, the most endangered first (BlockManager.computeReconstructionWork). A planner says for
 * each which task it needs, or why it must wait. A round visits every queue, so that blocks that cannot be repaired
 * never starve the others. A regular round begins in each redundancy interval, and a refill when tasks are completed.
 */
export class RepairScheduler {
  /** The queue that the running round has reached; -1 at its beginning. */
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
  private readonly deps: Deps;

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
    const { tasks, repairs, status } = this.deps;
    this.isRefill = kind === 'refill';
    if (!this.isRefill) {
      this.verifySuspects();
      tasks.beginInterval();
      repairs.beginInterval();
    }
    this.lastRound = { startMs: status.nowMs, completedCount: tasks.completedCount };
    this.blocksLeft = MAX_TASKS - tasks.size;
    this.queue = -1;
    this.entriesLeft = 0;
  }

  /** Continues the round for about `budget` entries. */
  step(budget: number): void {
    const { map, repairs, status } = this.deps;
    for (let left = budget; left > 0 && this.active; left--) {
      map.changes.flush();
      if (this.queue < 0 && repairs.endBackoff()) continue;
      if (this.blocksLeft <= 0 || !status.populating) this.queue = LOW_REDUNDANCY_QUEUE_COUNT;
      else if (this.entriesLeft === 0 || this.skipsLeft === 0) this.enter(this.queue + 1);
      else {
        this.entriesLeft--;
        const slot = repairs.poll(this.queue);
        if (slot < 0) continue;
        if (map.isPassive(slot, status)) map.changes.add(slot);
        else this.visit(slot);
        left -= PLACEMENT_COST;
      }
    }
  }

  private enter(queue: number): void {
    this.queue = queue;
    const isLeftOut = this.isRefill && queue % REPAIR_LANE_COUNT === RepairLane.UNPLACEABLE;
    this.entriesLeft = this.active && !isLeftOut ? this.deps.repairs.queueLength(queue) : 0;
    this.skipsLeft = MAX_SKIPS;
  }

  private visit(slot: number): void {
    const { map, repairs, tasks, pulls, surplus } = this.deps;
    const plan = this.plan(slot);
    if (typeof plan !== 'string') {
      tasks.add(slot, plan);
      this.blocksLeft--;
      this.skipsLeft = Math.min(MAX_SKIPS, this.skipsLeft + SKIPS_PER_BLOCK);
      return;
    }
    repairs.wait(slot, plan);
    this.skipsLeft--;
    if (plan !== 'no target' || !map.replicasOf(slot).some(isDamagedReplica) || pulls.mayRepair(slot)) return;
    // An outdated replica may have been kept for a repair in place that is no longer possible.
    map.changes.add(slot);
    map.changes.flush();
    surplus.makeRoom(slot);
  }

  /** Avoids the targets that have failed, unless no others help the block. */
  private plan(slot: number): RepairPlan | RepairWaitReason {
    const { map, repairs, groupPlanner, replicaPlanner } = this.deps;
    const planner = map.isGroup(slot) ? groupPlanner : replicaPlanner;
    const choices = targetsToAvoid(repairs.failedAttempts(slot));
    for (const avoided of choices) {
      const plan = planner.plan(slot, avoided);
      if (plan !== 'no target') return plan;
    }
    const plan = planner.plan(slot, []);
    if (choices.length > 0 && typeof plan !== 'string') repairs.forgetAttempts(slot);
    return plan;
  }

  /** Has the suspect replicas that are due verified, and repaired in place if nothing else can replace them. */
  private verifySuspects(): void {
    const { map, status, config, suspects, pulls, tasks } = this.deps;
    for (const slot of suspects.schedule(status.nowMs, config.pendingTimeoutMs)) {
      const plan = map.isPassive(slot, status) ? undefined : pulls.planLastResort(slot);
      if (plan !== undefined) tasks.add(slot, plan);
    }
  }
}
