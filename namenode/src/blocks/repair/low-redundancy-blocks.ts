import { ReconstructionPriority } from '../health/priorities.js';
import type { BlockMap } from '../map/block-map.js';
import { SlotRing } from '../map/slot-collections.js';

const WORKED_LEVELS = 4;
const LEVEL_SHIFT = 4;
/** The counter after those of the priorities. */
const COPYING = 6;

/** Each priority has a queue for each lane, so that no block waits behind those that fail or cannot be placed. */
export const RepairLane = { NORMAL: 0, FAILING: 1, UNPLACEABLE: 2 } as const;
export type RepairLane = (typeof RepairLane)[keyof typeof RepairLane];
export const REPAIR_LANE_COUNT = 3;
/** The number of queues. They are ordered by priority, and then by lane. */
export const LOW_REDUNDANCY_QUEUE_COUNT = REPAIR_LANE_COUNT * WORKED_LEVELS;

/**
 * The blocks by priority. The priority is stored in the block's queue byte (bits 4-6, plus one). Bits 0-3 say for which
 * priorities the slot is queued, so that it is never queued twice for one. Entries whose priority has changed are
 * dropped when they are taken out.
 */
export class LowRedundancyBlocks {
  private readonly counts = new Int32Array(COPYING + 1);
  /** Like `counts`, but only for block groups. */
  private readonly groupCounts = new Int32Array(COPYING + 1);
  private readonly map: BlockMap;
  private readonly rings: SlotRing[] = [];

  constructor(map: BlockMap) {
    this.map = map;
    for (let queue = 0; queue < LOW_REDUNDANCY_QUEUE_COUNT; queue++) this.rings.push(new SlotRing());
  }

  priorityAt(slot: number): ReconstructionPriority {
    return ((this.map.queuesOf(slot) >>> LEVEL_SHIFT) - 1) as ReconstructionPriority;
  }

  set(slot: number, level: ReconstructionPriority): void {
    const bits = this.map.queuesOf(slot);
    const before = (bits >>> LEVEL_SHIFT) - 1;
    if (before === level) return;
    this.recount(slot, before, level);
    const rings = bits & ((1 << LEVEL_SHIFT) - 1);
    this.map.setQueues(slot, rings | ((level + 1) << LEVEL_SHIFT));
  }

  /** Counts the beginning or the end of the time in which all that a block lacks is being copied. It has no priority then. */
  setCopying(slot: number, isCopying: boolean): void {
    this.recount(slot, isCopying ? -1 : COPYING, isCopying ? COPYING : -1);
  }

  /** Adds the slot to the end of a queue for its priority, unless it is already in one. */
  enqueue(slot: number, lane: RepairLane): void {
    const bits = this.map.queuesOf(slot);
    const level = (bits >>> LEVEL_SHIFT) - 1;
    if (level < 0 || level >= WORKED_LEVELS || (bits & (1 << level)) !== 0) return;
    this.map.setQueues(slot, bits | (1 << level));
    (this.rings[REPAIR_LANE_COUNT * level + lane] as SlotRing).push(slot);
  }

  /** The number of entries in a queue, including outdated ones. It limits one pass over the queue. */
  waiting(queue: number): number {
    return (this.rings[queue] as SlotRing).size;
  }

  /** Takes the oldest entry of a queue. Returns its slot if it still has this priority, or -1 if it is outdated. */
  poll(queue: number): number {
    const level = Math.floor(queue / REPAIR_LANE_COUNT);
    const slot = (this.rings[queue] as SlotRing).shift();
    const bits = this.map.queuesOf(slot) & ~(1 << level);
    this.map.setQueues(slot, bits);
    return (bits >>> LEVEL_SHIFT) - 1 === level ? slot : -1;
  }

  /**
   * The counters of all blocks, or of the block groups. Missing blocks have no low redundancy (getLowRedundancyBlocks).
   * Unlike in HDFS, a block counts until its copies have arrived, because operators stop the next machine at 0.
   */
  totals(of: 'all' | 'groups') {
    const counts = of === 'all' ? this.counts : this.groupCounts;
    const missingBlocksReplicationOne = counts[ReconstructionPriority.MISSING_REPLICATION_ONE]!;
    return {
      lowRedundancyBlocks: counts.subarray(0, WORKED_LEVELS).reduce((sum, count) => sum + count, counts[COPYING]!),
      highestPriorityLowRedundancyBlocks: counts[ReconstructionPriority.HIGHEST]!,
      missingBlocks: counts[ReconstructionPriority.MISSING]! + missingBlocksReplicationOne,
      missingBlocksReplicationOne,
    };
  }

  private recount(slot: number, before: number, after: number): void {
    recount(this.counts, before, after);
    if (this.map.isGroup(slot)) recount(this.groupCounts, before, after);
  }
}

function recount(counts: Int32Array, before: number, after: number): void {
  if (before >= 0) counts[before] = (counts[before] as number) - 1;
  if (after >= 0) counts[after] = (counts[after] as number) + 1;
}
