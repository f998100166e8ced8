import { countNonEmptyDataBlocks, type ErasureCodingPolicy } from '@rfs/protocol/erasure-coding';
import {
  DECOMMISSIONED_BIT,
  DECOMMISSIONING_BIT,
  isStorageInService,
  isStorageReadable,
  MAINTENANCE_MASK,
  STORAGE_ALIVE_BIT,
  STORAGE_STALE_BIT,
} from '../datanodes/storage-table.js';
import { type BlockMap, REPLICA_CORRUPT, UNUSABLE_REPLICA_MASK } from '../map/block-map.js';

/**
 * A set of internal blocks of one block group. Bit i stands for internal block i, so an internal block with two copies
 * is never counted twice.
 */
export type InternalBlockSet = number;

export function countBlockIndices(set: InternalBlockSet): number {
  let count = 0;
  for (let rest = set; rest !== 0; rest &= rest - 1) count++;
  return count;
}

export function hasBlockIndex(set: InternalBlockSet, blockIndex: number): boolean {
  return (set & (1 << blockIndex)) !== 0;
}

/** The indexes of the internal blocks in the set, in ascending order. */
export function listBlockIndices(set: InternalBlockSet): number[] {
  const list: number[] = [];
  for (let blockIndex = 0; set >>> blockIndex !== 0; blockIndex++)
    if (hasBlockIndex(set, blockIndex)) list.push(blockIndex);
  return list;
}

/**
 * The internal blocks of one block group by the condition of their good replicas. All sets are subsets of `wanted`. The
 * object is reused, and `count` fills it.
 */
export class InternalBlockCounts {
  /** The internal blocks that are not empty. */
  wanted: InternalBlockSet = 0;
  /** The number of internal blocks that a reader needs. */
  minimum = 0;
  /** The internal blocks on datanodes in service. */
  live: InternalBlockSet = 0;
  /** The live internal blocks with a replica on a storage that has reported to this leader. */
  confirmed: InternalBlockSet = 0;
  /** The live internal blocks with more than one replica in service. */
  duplicated: InternalBlockSet = 0;
  /** The internal blocks on datanodes that are decommissioning, or decommissioned and still running. */
  leaving: InternalBlockSet = 0;
  /** The internal blocks on datanodes that are in or entering maintenance, or that died in either state. */
  maintenance: InternalBlockSet = 0;
  /** The internal blocks on datanodes that can currently serve reads. */
  readable: InternalBlockSet = 0;
  /** The readable internal blocks whose datanodes are not yet allowed to shut down. */
  usable: InternalBlockSet = 0;
  corruptReplicas = 0;
  /** True if any replica is on a stale storage, whose contents may have changed since its last report. */
  hasStale = false;

  count(map: BlockMap, slot: number): this {
    const policy = map.codingOf(slot) as ErasureCodingPolicy;
    this.minimum = countNonEmptyDataBlocks(policy, map.lengthOf(slot));
    const parity = ((1 << policy.parityUnits) - 1) << policy.dataUnits;
    this.wanted = this.minimum === 0 ? 0 : ((1 << this.minimum) - 1) | parity;
    this.live = this.confirmed = this.duplicated = this.leaving = this.maintenance = this.readable = this.usable = 0;
    this.corruptReplicas = 0;
    this.hasStale = false;
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const bits = map.storageBitsAt(slot, ref);
      const flags = map.flagsAt(slot, ref);
      if ((bits & STORAGE_ALIVE_BIT) !== 0) {
        if ((bits & STORAGE_STALE_BIT) !== 0) this.hasStale = true;
        if ((flags & REPLICA_CORRUPT) !== 0) this.corruptReplicas++;
      }
      if ((flags & UNUSABLE_REPLICA_MASK) === 0) this.add(this.wanted & (1 << map.blockIndexAt(slot, ref)), bits);
    }
    return this;
  }

  /** True when the good replicas are too few to decode the group, even with those that are out of service. */
  get isLost(): boolean {
    return countBlockIndices(this.live | this.leaving | this.maintenance) < this.minimum;
  }

  /**
   * The internal blocks that need a new replica. Internal blocks in maintenance are expected to return, but the group
   * must stay readable without them (BlockManager.getExpectedLiveRedundancyNum).
   */
  get lacking(): InternalBlockSet {
    let lacking = this.wanted & ~this.live & (~this.maintenance | this.leaving);
    for (const blockIndex of listBlockIndices(this.maintenance & ~this.live)) {
      if (countBlockIndices(this.live | lacking) < this.minimum) lacking |= 1 << blockIndex;
    }
    return lacking;
  }

  /** Adds a good replica on a storage with these bits. */
  private add(set: InternalBlockSet, bits: number): void {
    if ((bits & MAINTENANCE_MASK) !== 0) this.maintenance |= set;
    if (!isStorageReadable(bits)) return;
    this.readable |= set;
    if ((bits & DECOMMISSIONED_BIT) === 0) this.usable |= set;
    if ((bits & (DECOMMISSIONING_BIT | DECOMMISSIONED_BIT)) !== 0) this.leaving |= set;
    if (!isStorageInService(bits)) return;
    this.duplicated |= this.live & set;
    this.live |= set;
    if ((bits & STORAGE_STALE_BIT) === 0) this.confirmed |= set;
  }
}
