import type { BlockMap } from '../map/block-map.js';

/** HDFS's priorities (LowRedundancyBlocks). Blocks with the last two are only counted, not repaired. */
export const ReconstructionPriority = {
  NONE: -1,
  HIGHEST: 0,
  VERY_LOW: 1,
  LOW: 2,
  BADLY_DISTRIBUTED: 3,
  MISSING: 4,
  MISSING_REPLICATION_ONE: 5,
} as const;
export type ReconstructionPriority = (typeof ReconstructionPriority)[keyof typeof ReconstructionPriority];

/** The result of scheduling a block that was taken from a queue. */
export type ReconstructionSchedulingOutcome = 'ordered' | 'waits' | 'no target';

const WORKED_LEVELS = 4;
const LEVEL_SHIFT = 4;

/**
 * The number of queues, ordered by urgency. Each priority has two queues. The second holds the deferred blocks, for
 * which no target was found, so that other blocks never wait behind them.
 */
export const LOW_REDUNDANCY_QUEUE_COUNT = 2 * WORKED_LEVELS;

/** True for the second queue of a priority. */
export function isDeferredReconstructionQueue(queue: number): boolean {
  return queue % 2 === 1;
}

/** The priority of a block with too few good replicas or racks (LowRedundancyBlocks.getPriorityContiguous). */
export function reconstructionPriorityOf(live: number, outOfService: number, expected: number): ReconstructionPriority {
  if (live >= expected) return ReconstructionPriority.BADLY_DISTRIBUTED;
  if (live === 0) {
    if (outOfService > 0) return ReconstructionPriority.HIGHEST;
    return expected === 1 ? ReconstructionPriority.MISSING_REPLICATION_ONE : ReconstructionPriority.MISSING;
  }
  if (live === 1) return ReconstructionPriority.HIGHEST;
  return live * 3 < expected ? ReconstructionPriority.VERY_LOW : ReconstructionPriority.LOW;
}

/**
 * The blocks by priority. The priority is stored in the block's queue byte (bits 4-6, plus one). Bits 0-3 say for which
 * priorities the slot is queued, so that it is never queued twice for one. Entries whose priority has changed are
 * dropped when they are taken out.
 */
export class LowRedundancyBlocks {
  readonly counts = new Int32Array(6);
  /** Like `counts`, but only for block groups. */
  readonly groupCounts = new Int32Array(6);
  private readonly map: BlockMap;
  private readonly rings: SlotRing[] = [];

  constructor(map: BlockMap) {
    this.map = map;
    for (let queue = 0; queue < LOW_REDUNDANCY_QUEUE_COUNT; queue++) this.rings.push(new SlotRing());
  }

  priorityAt(slot: number): ReconstructionPriority {
    return ((this.map.queuesOf(slot) >>> LEVEL_SHIFT) - 1) as ReconstructionPriority;
  }

  /** True when no good replica of the block is left, or too few internal blocks of a block group. */
  isMissing(slot: number): boolean {
    return this.priorityAt(slot) >= ReconstructionPriority.MISSING;
  }

  set(slot: number, level: ReconstructionPriority): void {
    const bits = this.map.queuesOf(slot);
    const before = (bits >>> LEVEL_SHIFT) - 1;
    if (before === level) return;
    recount(this.counts, before, level);
    if (this.map.isGroup(slot)) recount(this.groupCounts, before, level);
    const rings = bits & ((1 << LEVEL_SHIFT) - 1);
    this.map.setQueues(slot, rings | ((level + 1) << LEVEL_SHIFT));
    this.enqueue(slot);
  }

  /**
   * Adds the slot to the end of a queue for its priority, unless it is already in one.
   * @param deferred no datanode could take a replica of the block
   */
  enqueue(slot: number, deferred = false): void {
    const bits = this.map.queuesOf(slot);
    const level = (bits >>> LEVEL_SHIFT) - 1;
    if (level < 0 || level >= WORKED_LEVELS || (bits & (1 << level)) !== 0) return;
    this.map.setQueues(slot, bits | (1 << level));
    (this.rings[2 * level + Number(deferred)] as SlotRing).push(slot);
  }

  /** The number of entries in a queue, including outdated ones. It limits one pass over the queue. */
  waiting(queue: number): number {
    return (this.rings[queue] as SlotRing).size;
  }

  /** Takes the oldest entry of a queue. Returns its slot if it still has this priority, or -1 if it is outdated. */
  poll(queue: number): number {
    const level = queue >> 1;
    const slot = (this.rings[queue] as SlotRing).shift();
    const bits = this.map.queuesOf(slot) & ~(1 << level);
    this.map.setQueues(slot, bits);
    return (bits >>> LEVEL_SHIFT) - 1 === level ? slot : -1;
  }

  /** The number of blocks with too few good replicas or racks, excluding missing blocks (getLowRedundancyBlocks). */
  get lowCount(): number {
    return this.at(0) + this.at(1) + this.at(2) + this.at(3);
  }

  /** The number of blocks without any good replica. */
  get missingCount(): number {
    return this.at(ReconstructionPriority.MISSING) + this.at(ReconstructionPriority.MISSING_REPLICATION_ONE);
  }

  private at(level: number): number {
    return this.counts[level] as number;
  }
}

function recount(counts: Int32Array, before: number, after: number): void {
  if (before >= 0) counts[before] = (counts[before] as number) - 1;
  if (after >= 0) counts[after] = (counts[after] as number) + 1;
}

/** A first-in, first-out queue of slots, in a buffer whose size is a power of two. */
class SlotRing {
  size = 0;
  private cells = new Int32Array(64);
  private head = 0;

  push(slot: number): void {
    if (this.size === this.cells.length) this.grow();
    this.cells[(this.head + this.size) & (this.cells.length - 1)] = slot;
    this.size++;
  }

  shift(): number {
    const slot = this.cells[this.head] as number;
    this.head = (this.head + 1) & (this.cells.length - 1);
    this.size--;
    return slot;
  }

  private grow(): void {
    const grown = new Int32Array(this.cells.length * 2);
    grown.set(this.cells.subarray(this.head), 0);
    grown.set(this.cells.subarray(0, this.head), this.cells.length - this.head);
    this.cells = grown;
    this.head = 0;
  }
}
