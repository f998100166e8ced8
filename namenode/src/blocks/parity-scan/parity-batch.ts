import { blockGroupNumberOf, spaceConsumedByBlock } from '@rfs/protocol/erasure-coding';
import type { BlockMap } from '../map/block-map.js';

/** The minimum cost charged for a block group. Checking a smaller group costs about the same. */
const MIN_GROUP_BYTES = 1024 * 1024;
/** Each batch costs a pass over the block map. Sorting twice as many numbers takes a few milliseconds. */
const BATCH_GROUPS = 32_768;

/** The bytes that the parity scan charges for the block group at `slot`. */
export function parityCheckBytes(map: BlockMap, slot: number): number {
  return Math.max(MIN_GROUP_BYTES, spaceConsumedByBlock(map.codingOf(slot)!, map.lengthOf(slot)));
}

/** The next block groups of the parity scan: those with the highest numbers up to `maxGroup`. The block map has no such order. */
export class ParityScanBatch {
  /** Group numbers, in ascending order once the batch is selected. */
  groups: number[] = [];
  /** The highest number that did not fit, with which the next batch begins. */
  overflow: number | undefined;
  /** The `parityCheckBytes` of all groups in the map. */
  totalBytes = 0;
  private readonly map: BlockMap;
  private readonly maxGroup: number;
  private readonly capacity: number;
  private slotsLeft: number;

  constructor(map: BlockMap, maxGroup: number, capacity = BATCH_GROUPS) {
    this.map = map;
    this.maxGroup = maxGroup;
    this.capacity = capacity;
    this.slotsLeft = map.highSlot;
  }

  get isSelected(): boolean {
    return this.slotsLeft === 0;
  }

  /** Visits up to `count` more slots. */
  select(count: number): void {
    const { map } = this;
    for (let left = Math.min(count, this.slotsLeft); left > 0; left--) {
      const slot = --this.slotsLeft;
      if (!map.isGroup(slot)) continue;
      this.totalBytes += parityCheckBytes(map, slot);
      const group = blockGroupNumberOf(map.idOf(slot));
      if (group > this.maxGroup || (this.overflow !== undefined && group < this.overflow)) continue;
      if (this.groups.push(group) === 2 * this.capacity) this.trim();
    }
    if (this.isSelected) this.trim();
  }

  private trim(): void {
    const sorted = new Float64Array(this.groups).sort();
    this.overflow = sorted.at(-this.capacity - 1) ?? this.overflow;
    this.groups = Array.from(sorted.subarray(-this.capacity));
  }
}
