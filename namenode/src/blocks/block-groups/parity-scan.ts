import { spaceConsumedByBlock } from '@rfs/protocol/erasure-coding';
import type { BlockManagerContext } from '../context.js';
import { BlockState } from '../types.js';
import {
  blockGroupReplicasOf,
  hasBlockIndex,
  InternalBlockCounts,
  isGoodReplica,
  isStorageInService,
} from './internal-block-counts.js';

const SLOTS_PER_ROUND = 10_000;
/** The minimum cost charged for a block group. Checking a smaller group costs about the same. */
const MIN_GROUP_BYTES = 1024 * 1024;
/** A group with a mismatch is checked again after this time, and as soon as one of its internal blocks was replaced. */
const RECHECK_MS = 3_600_000;
/** A datanode with this many tasks gets no check, so that slow checks never fill its repair queue. */
const MAX_WORKER_TASKS = 4;

/**
 * Slowly scans all block groups. For each group, one datanode reads all internal blocks and verifies the parity. The
 * command is a reconstruction without targets, and the datanode reports its findings in heartbeats.
 */
export class ParityScan {
  private readonly context: BlockManagerContext;
  private readonly internalBlocks = new InternalBlockCounts();
  private slot = 0;
  private slotsLeft = 0;
  private nextPassMs = Number.NEGATIVE_INFINITY;
  /** The time at which the scheduled checks would finish at the configured rate. */
  private busyUntilMs = Number.NEGATIVE_INFINITY;

  constructor(context: BlockManagerContext) {
    this.context = context;
  }

  /** Schedules the parity checks of one reconstruction round. */
  schedule(liveDatanodes: number): void {
    const { map, config, repairs, nowMs } = this.context;
    const bytesPerMs = (config.parityScanBytesPerSecond * liveDatanodes) / 1000;
    if (bytesPerMs === 0 || map.groupCount === 0) return;
    // Checks share the bandwidth of repairs, so the scan pauses while the cluster is busy with either.
    if (repairs.size >= liveDatanodes) return;
    if (this.slotsLeft === 0 && nowMs >= this.nextPassMs) {
      // Each pass starts at a different slot. Otherwise frequent leader changes would keep the last groups from being
      // checked.
      this.slot = Math.floor(nowMs);
      this.slotsLeft = map.highSlot;
      this.nextPassMs = nowMs + config.parityScanPeriodMs;
    }
    this.busyUntilMs = Math.max(this.busyUntilMs, nowMs - config.redundancyIntervalMs);
    for (const [slot, mismatch] of this.context.parity.bySlot) {
      if (!this.isWhole(slot)) mismatch.checkedMs = Number.NEGATIVE_INFINITY;
      else if (nowMs - mismatch.checkedMs >= RECHECK_MS && this.busyUntilMs < nowMs) {
        this.busyUntilMs += this.check(slot) / bytesPerMs;
      }
    }
    for (let examined = 0; examined < SLOTS_PER_ROUND && this.slotsLeft > 0 && this.busyUntilMs < nowMs; examined++) {
      this.slot = (this.slot + 1) % map.highSlot;
      this.slotsLeft--;
      this.busyUntilMs += this.check(this.slot) / bytesPerMs;
    }
  }

  private isWhole(slot: number): boolean {
    const { live, wanted } = this.internalBlocks.count(this.context, slot);
    return live === wanted;
  }

  /**
   * Schedules the check of one block group, and returns the number of bytes to be read. Skips a group that lacks an
   * internal block or whose datanodes all have reconstruction work queued.
   */
  private check(slot: number): number {
    const { context } = this;
    const { map } = context;
    const policy = map.inUse(slot) ? map.codingOf(slot) : undefined;
    if (policy === undefined || map.stateOf(slot) !== BlockState.COMPLETE || map.isImported(slot)) return 0;
    if (!this.isWhole(slot)) return 0;
    const { wanted } = this.internalBlocks;
    const sources = blockGroupReplicasOf(context, slot).filter(
      (one) => isGoodReplica(one) && isStorageInService(one.bits) && hasBlockIndex(wanted, one.blockIndex),
    );
    const idle = sources
      .map(({ storage }) => storage.datanode)
      .filter(({ repairTasks }) => repairTasks.size < MAX_WORKER_TASKS)
      .filter(({ queuedRepairCount, repairTasks }) => queuedRepairCount === 0 && !repairTasks.has(map.idOf(slot)));
    const mismatch = context.parity.bySlot.get(slot);
    const worker = idle.find((datanode) => datanode === mismatch?.checker) ?? idle[slot % idle.length];
    if (worker === undefined) return 0;
    if (mismatch !== undefined) Object.assign(mismatch, { checker: worker, checkedMs: context.nowMs });
    const block = map.blockOf(slot);
    context.repairs.add(slot, worker, { kind: 'reconstruct', item: { block, policy, sources, targets: [] } }, [], []);
    return Math.max(MIN_GROUP_BYTES, spaceConsumedByBlock(policy, block.lengthBytes));
  }
}
