import { blockGroupId } from '@rfs/protocol/erasure-coding';
import type { BlockManagerConfig } from '../config.js';
import type { Datanode } from '../datanodes/datanode.js';
import type { DatanodeManager } from '../datanodes/datanode-manager.js';
import { isStorageInService } from '../datanodes/storage-table.js';
import { hasBlockIndex, InternalBlockCounts } from '../health/internal-block-counts.js';
import type { ParityMismatches } from '../health/parity-mismatches.js';
import { type BlockMap, isGoodReplica } from '../map/block-map.js';
import type { NamenodeStatus } from '../namenode-status.js';
import type { BlockRepairTasks } from '../repair/repair-tasks.js';
import { BlockState } from '../types.js';
import { ParityScanBatch, parityCheckBytes } from './parity-batch.js';

const GROUPS_PER_INTERVAL = 10_000;
/** A group with a mismatch is checked again after this time, and as soon as one of its internal blocks was replaced. */
const RECHECK_MS = 3_600_000;
/** A datanode with this many tasks gets no check, so that slow checks never fill its repair queue. */
const MAX_WORKER_TASKS = 4;

interface Deps {
  readonly config: BlockManagerConfig;
  readonly status: NamenodeStatus;
  readonly datanodes: DatanodeManager;
  readonly map: BlockMap;
  readonly parity: ParityMismatches;
  readonly tasks: BlockRepairTasks;
}

/**
 * Slowly scans all block groups. For each group, one datanode reads all internal blocks and verifies the parity. The
 * command is a reconstruction without targets, and the datanode reports its findings in heartbeats.
 *
 * A round visits the groups by descending number. That order is the same on all namenodes, and new groups do not prolong it.
 */
export class ParityScan {
  /**
   * The start of the latest round in monotonic ms, and the number up to which groups remain to be checked, if any. It may
   * be set while this node does not lead.
   */
  progress: { readonly startMs: number; readonly nextGroup?: number | undefined } | undefined;
  private readonly deps: Deps;
  private readonly internalBlocks = new InternalBlockCounts();
  private batch: ParityScanBatch | undefined;
  /** The checks that have not ended, oldest first. The next leader cancels them, so they are no progress yet. */
  private running: { readonly group: number; readonly worker: Datanode }[] = [];
  /** The size of a round. No round is overdue until it is known. */
  private totalBytes = Number.POSITIVE_INFINITY;
  /** The time at which the scheduled checks would finish at the configured rate. */
  private busyUntilMs = Number.NEGATIVE_INFINITY;

  constructor(deps: Deps) {
    this.deps = deps;
  }

  /** The `RoundTiming` of the unfinished round; undefined if there is none, and on a follower. */
  get round(): Record<'ageMs' | 'periodMs' | 'workMs', number> | undefined {
    const { map, config, status, datanodes } = this.deps;
    const { progress, bytesPerMs } = this;
    if (!status.populating || bytesPerMs === 0 || progress?.nextGroup === undefined) return undefined;
    // However small a group is, its check is scheduled, sent in one heartbeat and confirmed in another.
    const turnMs = config.redundancyIntervalMs + 2 * config.heartbeatIntervalMs;
    const workMs = this.totalBytes / bytesPerMs + (map.groupCount * turnMs) / datanodes.liveCount;
    return { ageMs: status.nowMs - progress.startMs, periodMs: config.parityScanPeriodMs, workMs };
  }

  /** Schedules the parity checks of one redundancy interval. */
  schedule(): void {
    const { map, config, tasks, status, datanodes } = this.deps;
    if (this.bytesPerMs === 0) return;
    this.busyUntilMs = Math.max(this.busyUntilMs, status.nowMs - config.redundancyIntervalMs);
    // Checks share the bandwidth of repairs, so the scan pauses while the cluster is busy with either.
    const isPaused = tasks.size >= datanodes.liveCount;
    if (!isPaused) this.recheckMismatches();
    let { startMs, nextGroup } = this.progress ?? { startMs: Number.NEGATIVE_INFINITY };
    if (nextGroup === undefined) {
      if (map.groupCount === 0 || status.nowMs - startMs < config.parityScanPeriodMs) return;
      [startMs, nextGroup] = [status.nowMs, Number.MAX_SAFE_INTEGER];
    }
    this.batch ??= new ParityScanBatch(map, nextGroup);
    this.step(GROUPS_PER_INTERVAL);
    if (this.batch.isSelected) {
      const { groups, overflow } = this.batch;
      if (!isPaused) this.checkNext(groups);
      this.running = this.running.filter(({ group, worker }) => worker.repairTasks.has(blockGroupId(group)));
      nextGroup = this.running[0]?.group ?? groups.at(-1) ?? overflow;
      if (nextGroup === undefined) this.batch = undefined;
      else if (groups.length === 0 && overflow !== undefined) this.batch = new ParityScanBatch(map, overflow);
    }
    this.progress = { startMs, nextGroup };
  }

  /** Visits up to `budget` slots to select the next groups. Returns true if more remain. */
  step(budget: number): boolean {
    const { batch } = this;
    if (batch === undefined || batch.isSelected) return false;
    batch.select(budget);
    if (batch.isSelected) this.totalBytes = batch.totalBytes;
    return !batch.isSelected;
  }

  /** Keeps only `progress`, because this node no longer leads. */
  suspend(): void {
    this.deps.parity.clear();
    this.batch = undefined;
    this.running = [];
  }

  private get bytesPerMs(): number {
    return (this.deps.config.parityScanBytesPerSecond * this.deps.datanodes.liveCount) / 1000;
  }

  private recheckMismatches(): void {
    const { parity, status } = this.deps;
    for (const [slot, mismatch] of parity.bySlot) {
      if (!this.isWhole(slot)) parity.setChecker(slot, mismatch.checker, Number.NEGATIVE_INFINITY);
      else if (status.nowMs - mismatch.checkedMs >= RECHECK_MS && this.busyUntilMs < status.nowMs) this.check(slot);
    }
  }

  /** Takes as many groups from the end of `groups` as the rate and their datanodes allow. */
  private checkNext(groups: number[]): void {
    const { map, status } = this.deps;
    for (let left = Math.min(groups.length, GROUPS_PER_INTERVAL); left > 0 && this.busyUntilMs < status.nowMs; left--) {
      const group = groups.at(-1)!;
      const slot = map.slotOf(blockGroupId(group));
      const worker = slot < 0 ? 'skipped' : this.check(slot);
      if (worker === 'busy') return;
      if (worker !== 'skipped') this.running.push({ group, worker });
      groups.pop();
    }
  }

  private isWhole(slot: number): boolean {
    const { live, wanted } = this.internalBlocks.count(this.deps.map, slot);
    return live === wanted;
  }

  /**
   * Schedules the check of one block group, and returns the datanode that does it, or 'busy' if all its datanodes have
   * other work. Skips a group that is being written or lacks an internal block.
   */
  private check(slot: number): Datanode | 'busy' | 'skipped' {
    const { map, parity, status, tasks } = this.deps;
    const policy = map.inUse(slot) ? map.codingOf(slot) : undefined;
    if (policy === undefined || map.stateOf(slot) !== BlockState.COMPLETE || map.isImported(slot)) return 'skipped';
    const costMs = parityCheckBytes(map, slot) / this.bytesPerMs;
    if (!this.isWhole(slot)) {
      // Without this charge, the round would rush past all groups of a datanode that is briefly absent.
      this.busyUntilMs += costMs;
      return 'skipped';
    }
    const { wanted } = this.internalBlocks;
    const sources = map
      .replicasOf(slot)
      .filter((one) => isGoodReplica(one) && isStorageInService(one.bits) && hasBlockIndex(wanted, one.blockIndex));
    const idle = sources
      .map(({ storage }) => storage.datanode)
      .filter(({ repairTasks }) => repairTasks.size < MAX_WORKER_TASKS)
      .filter(({ queuedRepairCount, repairTasks }) => queuedRepairCount === 0 && !repairTasks.has(map.idOf(slot)));
    const mismatch = parity.bySlot.get(slot);
    const worker = idle.find((datanode) => datanode === mismatch?.checker) ?? idle[slot % idle.length];
    if (worker === undefined) return sources.length === 0 ? 'skipped' : 'busy';
    parity.setChecker(slot, worker, status.nowMs);
    const block = map.blockOf(slot);
    const item = { block, policy, sources, targets: [] };
    tasks.add(slot, { work: { kind: 'reconstruct', item }, executor: worker, senders: [], targets: [] });
    this.busyUntilMs += costMs;
    return worker;
  }
}
