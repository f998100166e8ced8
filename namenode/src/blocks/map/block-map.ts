import { assert } from '@rfs/base/assert';
import type { BlockId, GenerationStamp, InodeId } from '@rfs/base/ids';
import {
  type ErasureCodingPolicy,
  indexInGroup,
  internalBlockBytes,
  internalBlockId,
  isStriped,
  isStripedId,
  type Redundancy,
} from '@rfs/protocol/erasure-coding';
import type { StorageRef } from '../../namespace/index.js';
import type { DatanodeStorageInfo, InternalBlockLocation } from '../datanodes/datanode.js';
import {
  isStorageInService,
  MAINTENANCE_MASK,
  STORAGE_ALIVE_BIT,
  STORAGE_STALE_BIT,
  StorageTable,
} from '../datanodes/storage-table.js';
import type { NamenodeStatus } from '../namenode-status.js';
import { type BlockRef, BlockState } from '../types.js';
import { BlockChanges } from './block-changes.js';
import { BlockIdIndex } from './id-index.js';
import { END_OF_OVERFLOW_CHAIN, ReplicaOverflowNodes } from './replica-overflow.js';
import {
  BLOCK_MAP_SEGMENT_BITS,
  BLOCK_MAP_SEGMENT_BYTES,
  BLOCK_RECORD_WORDS,
  BlockMapSegment,
  INLINE_REPLICA_COUNT,
  SEGMENT_SLOT_MASK,
  slotIndexIn8BitArray,
  slotIndexIn16BitArray,
  slotIndexIn32BitArray,
  slotIndexIn64BitArray,
} from './segment.js';
import { BlockUnderConstruction } from './under-construction.js';

/** Bits in the flags of a replica. The two lowest bits determine its report epoch (see BlockMapReplicaUpdater.epochAt). */
export const REPORT_EPOCH_MASK = 3;
export const REPLICA_CORRUPT = 4;
/** The replica is being written. It is known, but not finalized. */
export const REPLICA_RBW = 8;
/**
 * The replica is chosen for deletion. The command is queued or was sent to the datanode. The replica does not count as
 * live.
 */
export const REPLICA_EXCESS = 16;
/** The replica's stamp or length differs from the block's. Replicas.odd has the actual values. */
export const REPLICA_MISMATCHED = 32;
/** The replica's digest is the block's fingerprint. */
export const REPLICA_SAME_DIGEST = 64;
/** The replica has a different digest, stored in Replicas.others. With neither digest flag, the digest is unknown. */
export const REPLICA_OTHER_DIGEST = 128;
/** A replica with any of these bits is not good. */
export const UNUSABLE_REPLICA_MASK = REPLICA_CORRUPT | REPLICA_RBW | REPLICA_EXCESS | REPLICA_MISMATCHED;

/** Bits in the mark of a block, in addition to its state (bits 0-1). The RedundancyMonitor maintains them. */
const BLOCK_STATE_MASK = 3;
export const SAFE_BLOCK_BIT = 4;
export const HAS_CORRUPT_REPLICA_BIT = 8;
/** The block is a block group. This never changes. */
export const BLOCK_GROUP_BIT = 16;
/** The block is being imported from another nameservice, which still manages it. */
export const BLOCK_IMPORTING_BIT = 32;
/** The block came from another nameservice, and datanodes have yet to confirm some of its replicas. */
export const LOCATIONS_UNCONFIRMED_BIT = 64;
/** The block came from another nameservice, and datanodes have confirmed its replicas. */
export const LOCATIONS_CONFIRMED_BIT = 128;
/** Added to a state in the index of `counts`. */
const IMPORTED_COUNTS = 4;

/** A replica is a cell of 32 bits. From the top, it has 20 for the storage, 4 for the internal block and 8 for flags. */
const STORAGE_SHIFT = 12;
const BLOCK_INDEX_SHIFT = 8;
const BLOCK_INDEX_MASK = 15;
const EMPTY_CELL = -1;
const FLAGS_MASK = (1 << BLOCK_INDEX_SHIFT) - 1;

/** One replica of a block. `ref` is valid until the block's replicas change. */
export interface MappedReplica extends InternalBlockLocation {
  readonly ref: number;
  readonly flags: number;
  /** The bits of the replica's storage in the StorageTable. */
  readonly bits: number;
}

/**
 * All blocks and their replicas in typed arrays. A block with up to three replicas needs about 72 bytes, including the
 * index. A block has a slot. Its replicas are identified by refs: 0 to 2 are inline, and higher ones are overflow
 * nodes. A slot is valid until `remove`. A ref is only valid until the next change of the same block's replicas.
 *
 * A block group is one block, and each of its replicas is a copy of one internal block. All replicas of a replicated
 * block count as copies of internal block 0. A datanode has at most one replica of each internal block.
 */
export class BlockMap {
  /** The storages that the cells of the replicas refer to. */
  readonly table = new StorageTable();
  readonly changes = new BlockChanges();
  private readonly removalListeners: ((slot: number) => void)[] = [];
  private readonly constructions = new Map<number, BlockUnderConstruction>();
  /** The blocks that are not complete, by slot. */
  readonly open: ReadonlyMap<number, BlockUnderConstruction> = this.constructions;
  private readonly segments: BlockMapSegment[] = [];
  private readonly overflow = new ReplicaOverflowNodes();
  private readonly index = new BlockIdIndex(this);
  private readonly counts = [0, 0, 0, 0, 0, 0, 0, 0];
  private readonly policies = new Map<number, ErasureCodingPolicy>();
  /** The number of blocks that are block groups. */
  groupCount = 0;
  private free = -1;
  /** The number of slots that were ever used. Scans go from 0 to this number. */
  highSlot = 0;
  /** Never read. Storing the result of a prefetch keeps the compiler from removing its loads. */
  prefetched = 0;
  /** The highest block id ever inserted. */
  private highestId = Number.NEGATIVE_INFINITY;

  /** Number of blocks. */
  get size(): number {
    return this.index.size;
  }

  /** Number of blocks that are being imported. */
  get importedCount(): number {
    return this.counts.slice(IMPORTED_COUNTS).reduce((sum, count) => sum + count);
  }

  /** Number of blocks in a state, excluding those that are being imported. */
  count(state: BlockState): number {
    return this.counts[state] as number;
  }

  /** Prepares an empty map for this many blocks. */
  reserve(count: number): void {
    this.index.reserve(count);
  }

  /**
   * The slot of a block, or -1. PERF: the lookup of new blocks, which have higher ids than all others, needs no search.
   */
  slotOf(id: number): number {
    return id > this.highestId ? -1 : this.index.get(id);
  }

  /**
   * Like `slotOf` for the first `count` ids, at most MAX_IDS_PER_LOOKUP. In a large map it is faster, because the cache misses
   * overlap.
   */
  slotsOf(ids: Float64Array, count: number, slots: Int32Array): void {
    this.index.getAll(ids, count, slots);
    this.prefetch(slots, count);
  }

  /**
   * Brings records into the processor's cache; half of them span two lines. PERF: the shorter this loop is, the more of
   * its cache misses overlap.
   */
  private prefetch(slots: Int32Array, count: number): void {
    const { segments } = this;
    let bits = 0;
    for (let at = 0; at < count; at++) {
      const slot = slots[at] as number;
      if (slot < 0) continue;
      const { words } = segments[slot >>> BLOCK_MAP_SEGMENT_BITS] as BlockMapSegment;
      const first = slotIndexIn32BitArray(slot);
      bits |= (words[first] as number) | (words[first + BLOCK_RECORD_WORDS - 1] as number);
    }
    this.prefetched = bits;
  }

  /** Copies the fields of the blocks in the first `count` slots. */
  readAll(slots: Int32Array, count: number, ids: Float64Array, stamps: Float64Array, lengths: Float64Array): void {
    this.prefetch(slots, count);
    for (let at = 0; at < count; at++) {
      const slot = slots[at] as number;
      const segment = this.at(slot);
      const i = slotIndexIn64BitArray(slot);
      ids[at] = segment.ids[i] as number;
      stamps[at] = segment.stamps[i] as number;
      lengths[at] = segment.lengths[i] as number;
    }
  }

  /** Adds a block that is not in the map, without replicas. */
  insert(
    id: BlockId,
    inode: InodeId,
    stamp: GenerationStamp,
    lengthBytes: number,
    redundancy: Redundancy,
    state: BlockState,
  ): number {
    let slot = this.free;
    if (slot >= 0) {
      this.free = this.at(slot).chains[slot & SEGMENT_SLOT_MASK] as number;
      // PERF: a new slot already has zeros in these fields, whose pages take no memory until a block has a digest or
      // more than three replicas.
      this.at(slot).chains[slot & SEGMENT_SLOT_MASK] = END_OF_OVERFLOW_CHAIN;
      this.setFingerprint(slot, 0, 0);
    } else slot = this.highSlot++;
    if (slot >>> BLOCK_MAP_SEGMENT_BITS === this.segments.length) this.segments.push(new BlockMapSegment());
    const segment = this.at(slot);
    const i = slot & SEGMENT_SLOT_MASK;
    segment.ids[slotIndexIn64BitArray(slot)] = id;
    segment.inodes[i] = inode;
    segment.stamps[slotIndexIn64BitArray(slot)] = stamp;
    segment.lengths[slotIndexIn64BitArray(slot)] = lengthBytes;
    if (isStriped(redundancy)) {
      this.policies.set(redundancy.id, redundancy);
      this.groupCount++;
      segment.replications[slotIndexIn16BitArray(slot)] = redundancy.id;
      segment.marks[slotIndexIn8BitArray(slot)] = state | BLOCK_GROUP_BIT;
    } else {
      segment.replications[slotIndexIn16BitArray(slot)] = redundancy;
      segment.marks[slotIndexIn8BitArray(slot)] = state;
    }
    for (let ref = 0; ref < INLINE_REPLICA_COUNT; ref++) segment.cells[slotIndexIn32BitArray(slot) + ref] = EMPTY_CELL;
    this.index.add(id, slot);
    if (id > this.highestId) this.highestId = id;
    this.counts[state]!++;
    // An empty block group has no internal blocks, so no report would ever have it checked.
    if (state === BlockState.COMPLETE && lengthBytes === 0) this.changes.add(slot);
    return slot;
  }

  /** Calls `listener` before a block is removed. Whoever stores data by slot must drop it then, because slots are reused. */
  onRemove(listener: (slot: number) => void): void {
    this.removalListeners.push(listener);
  }

  /** Removes a block. Its replicas must already be removed. The slot may be reused for another block. */
  remove(slot: number): void {
    // The next block in this slot would inherit any remaining replicas.
    assert(this.first(slot) < 0, 'a block is removed from the map before its replicas');
    for (const listener of this.removalListeners) listener(slot);
    this.changes.delete(slot);
    const segment = this.at(slot);
    const i = slot & SEGMENT_SLOT_MASK;
    this.index.delete(segment.ids[slotIndexIn64BitArray(slot)] as number);
    this.tally(slot, -1);
    this.constructions.delete(slot);
    if (this.isGroup(slot)) this.groupCount--;
    segment.marks[slotIndexIn8BitArray(slot)] = 0;
    segment.chains[i] = this.free;
    this.free = slot;
  }

  /** True when the slot contains a block. */
  inUse(slot: number): boolean {
    return this.at(slot).marks[slotIndexIn8BitArray(slot)] !== 0;
  }

  idOf(slot: number): BlockId {
    return this.at(slot).ids[slotIndexIn64BitArray(slot)] as BlockId;
  }

  inodeOf(slot: number): InodeId {
    return this.at(slot).inodes[slot & SEGMENT_SLOT_MASK] as InodeId;
  }

  stampOf(slot: number): GenerationStamp {
    return this.at(slot).stamps[slotIndexIn64BitArray(slot)] as GenerationStamp;
  }

  lengthOf(slot: number): number {
    return this.at(slot).lengths[slotIndexIn64BitArray(slot)] as number;
  }

  /** The block's id, generation stamp and length, as used in datanode commands. */
  blockOf(slot: number): BlockRef {
    return { id: this.idOf(slot), stamp: this.stampOf(slot), lengthBytes: this.lengthOf(slot) };
  }

  isGroup(slot: number): boolean {
    return (this.marksOf(slot) & BLOCK_GROUP_BIT) !== 0;
  }

  isImported(slot: number): boolean {
    return (this.marksOf(slot) & BLOCK_IMPORTING_BIT) !== 0;
  }

  /** True for a block that another nameservice manages, because its file is being imported or has been exported. */
  isPassive(slot: number, { federation, populating }: NamenodeStatus): boolean {
    if (this.isImported(slot)) return true;
    return populating && federation?.isEvicting === true && federation.isHidden(this.inodeOf(slot)) !== false;
  }

  isHinted(slot: number): boolean {
    return (this.marksOf(slot) & LOCATIONS_UNCONFIRMED_BIT) !== 0;
  }

  /** The policy of a block group; undefined for a replicated block. */
  codingOf(slot: number): ErasureCodingPolicy | undefined {
    return this.isGroup(slot) ? this.policies.get(this.replicationOf(slot)) : undefined;
  }

  redundancyOf(slot: number): Redundancy {
    return this.codingOf(slot) ?? this.replicationOf(slot);
  }

  /** The length of a replica of internal block `blockIndex`, if the block has `lengthBytes`. */
  internalLength(slot: number, blockIndex: number, lengthBytes = this.lengthOf(slot)): number {
    const policy = this.codingOf(slot);
    return policy === undefined ? lengthBytes : internalBlockBytes(policy, lengthBytes, blockIndex);
  }

  /** The replication factor. Valid only for a replicated block. */
  replicationOf(slot: number): number {
    return this.at(slot).replications[slotIndexIn16BitArray(slot)] as number;
  }

  stateOf(slot: number): BlockState {
    return ((this.at(slot).marks[slotIndexIn8BitArray(slot)] as number) & BLOCK_STATE_MASK) as BlockState;
  }

  marksOf(slot: number): number {
    return this.at(slot).marks[slotIndexIn8BitArray(slot)] as number;
  }

  queuesOf(slot: number): number {
    return this.at(slot).queues[slotIndexIn8BitArray(slot)] as number;
  }

  setOwner(slot: number, inode: InodeId): void {
    this.changes.add(slot);
    this.at(slot).inodes[slot & SEGMENT_SLOT_MASK] = inode;
  }

  setReplication(slot: number, replication: number): void {
    this.changes.add(slot);
    assert(!this.isGroup(slot), 'a block group gets a replication factor');
    this.at(slot).replications[slotIndexIn16BitArray(slot)] = replication;
  }

  setContent(slot: number, stamp: GenerationStamp, lengthBytes: number): void {
    this.changes.add(slot);
    const segment = this.at(slot);
    segment.stamps[slotIndexIn64BitArray(slot)] = stamp;
    segment.lengths[slotIndexIn64BitArray(slot)] = lengthBytes;
  }

  fingerprintHighOf(slot: number): number {
    return this.at(slot).fingerprintsHigh[slot & SEGMENT_SLOT_MASK] as number;
  }

  fingerprintLowOf(slot: number): number {
    return this.at(slot).fingerprintsLow[slot & SEGMENT_SLOT_MASK] as number;
  }

  setFingerprint(slot: number, high: number, low: number): void {
    const segment = this.at(slot);
    segment.fingerprintsHigh[slot & SEGMENT_SLOT_MASK] = high;
    segment.fingerprintsLow[slot & SEGMENT_SLOT_MASK] = low;
  }

  setMarks(slot: number, marks: number): void {
    this.at(slot).marks[slotIndexIn8BitArray(slot)] = marks;
  }

  /** Sets the storages that a client writes the block to. The block is `open` until it is complete or removed. */
  setPipeline(slot: number, expected: readonly StorageRef[]): BlockUnderConstruction {
    const construction = this.open.get(slot) ?? new BlockUnderConstruction(expected, this.isGroup(slot));
    construction.expected = expected;
    this.constructions.set(slot, construction);
    return construction;
  }

  setState(slot: number, state: BlockState): void {
    this.changes.add(slot);
    if (state === BlockState.COMPLETE) this.constructions.delete(slot);
    this.tally(slot, -1);
    this.setMarks(slot, (this.marksOf(slot) & ~BLOCK_STATE_MASK) | state);
    this.tally(slot, 1);
  }

  /** `origin` is IMPORTED, HINTED or CONFIRMED. */
  setOrigin(slot: number, origin: number): void {
    this.changes.add(slot);
    this.tally(slot, -1);
    this.setMarks(
      slot,
      (this.marksOf(slot) & ~(BLOCK_IMPORTING_BIT | LOCATIONS_UNCONFIRMED_BIT | LOCATIONS_CONFIRMED_BIT)) | origin,
    );
    this.tally(slot, 1);
  }

  setQueues(slot: number, bits: number): void {
    this.at(slot).queues[slotIndexIn8BitArray(slot)] = bits;
  }

  /** The ref of the first replica, or -1. */
  first(slot: number): number {
    return this.at(slot).cells[slotIndexIn32BitArray(slot)] === EMPTY_CELL ? -1 : 0;
  }

  /** The ref of the replica after `ref`, or -1. */
  next(slot: number, ref: number): number {
    if (ref < INLINE_REPLICA_COUNT - 1) {
      return this.at(slot).cells[slotIndexIn32BitArray(slot) + ref + 1] === EMPTY_CELL ? -1 : ref + 1;
    }
    const node =
      ref === INLINE_REPLICA_COUNT - 1
        ? (this.at(slot).chains[slot & SEGMENT_SLOT_MASK] as number)
        : this.overflow.next(ref - INLINE_REPLICA_COUNT);
    return node === END_OF_OVERFLOW_CHAIN ? -1 : node + INLINE_REPLICA_COUNT;
  }

  storageAt(slot: number, ref: number): number {
    return this.cellAt(slot, ref) >>> STORAGE_SHIFT;
  }

  /** Undefined while the replicas of a lost storage are being removed. */
  storageOf(slot: number, ref: number): DatanodeStorageInfo | undefined {
    return this.table.get(this.storageAt(slot, ref));
  }

  storageBitsAt(slot: number, ref: number): number {
    return this.table.bits[this.storageAt(slot, ref)] as number;
  }

  /** The replicas on storages that are alive or expected to return from maintenance. Hot paths use refs instead. */
  replicasOf(slot: number): MappedReplica[] {
    const replicas: MappedReplica[] = [];
    for (let ref = this.first(slot); ref >= 0; ref = this.next(slot, ref)) {
      const bits = this.storageBitsAt(slot, ref);
      if ((bits & (STORAGE_ALIVE_BIT | MAINTENANCE_MASK)) === 0) continue;
      const storage = this.storageOf(slot, ref) as DatanodeStorageInfo;
      replicas.push({ storage, blockIndex: this.blockIndexAt(slot, ref), ref, flags: this.flagsAt(slot, ref), bits });
    }
    return replicas;
  }

  flagsAt(slot: number, ref: number): number {
    return this.cellAt(slot, ref) & FLAGS_MASK;
  }

  /** The index of the internal block that the replica is a copy of. */
  blockIndexAt(slot: number, ref: number): number {
    return (this.cellAt(slot, ref) >>> BLOCK_INDEX_SHIFT) & BLOCK_INDEX_MASK;
  }

  /** The id that the replica has on its datanode. */
  replicaIdAt(slot: number, ref: number): BlockId {
    return internalBlockId(this.idOf(slot), this.blockIndexAt(slot, ref));
  }

  setFlagsAt(slot: number, ref: number, flags: number): void {
    const cell = this.cellAt(slot, ref);
    if (((cell ^ flags) & UNUSABLE_REPLICA_MASK) !== 0) this.changes.add(slot);
    this.setCellAt(slot, ref, (cell & ~FLAGS_MASK) | flags);
  }

  /** The ref of the replica of internal block `blockIndex` on `storage`, or -1. */
  find(slot: number, storage: number, blockIndex = 0): number {
    const segment = this.at(slot);
    const base = slotIndexIn32BitArray(slot);
    const wanted = cellOf(storage, blockIndex);
    for (let ref = 0; ref < INLINE_REPLICA_COUNT; ref++) {
      const found = segment.cells[base + ref] as number;
      if (found === EMPTY_CELL) return -1;
      if ((found & ~FLAGS_MASK) === wanted) return ref;
    }
    for (
      let node = segment.chains[slot & SEGMENT_SLOT_MASK] as number;
      node !== END_OF_OVERFLOW_CHAIN;
      node = this.overflow.next(node)
    ) {
      if ((this.overflow.cell(node) & ~FLAGS_MASK) === wanted) return node + INLINE_REPLICA_COUNT;
    }
    return -1;
  }

  /** Like `find`, for a stored reference to a storage, which may have been lost in the meantime. */
  refOf(slot: number, storage: DatanodeStorageInfo, blockIndex: number): number {
    return this.table.has(storage) ? this.find(slot, storage.index, blockIndex) : -1;
  }

  /** Adds a replica on a storage that has no replica of this internal block yet. Returns its ref. */
  addReplica(slot: number, storage: number, flags: number, blockIndex = 0): number {
    this.changes.add(slot);
    const segment = this.at(slot);
    const i = slot & SEGMENT_SLOT_MASK;
    const cell = cellOf(storage, blockIndex) | flags;
    for (let k = 0; k < INLINE_REPLICA_COUNT; k++) {
      if (segment.cells[slotIndexIn32BitArray(slot) + k] !== EMPTY_CELL) continue;
      segment.cells[slotIndexIn32BitArray(slot) + k] = cell;
      return k;
    }
    const node = this.overflow.allocate(cell, segment.chains[i] as number);
    segment.chains[i] = node;
    return node + INLINE_REPLICA_COUNT;
  }

  /**
   * Adds a replica in the most common case: the block is complete and replicated, has this stamp and length, no mark but
   * SAFE, a free inline cell, and no replica on the same datanode. Otherwise returns false. PERF: this is the only
   * change that bypasses `changes`, so it needs the consent of `RedundancyMonitor.fastPathFrom`.
   * @param owners the datanode of each storage
   */
  addPlainReplica(
    slot: number,
    stamp: number,
    lengthBytes: number,
    storage: number,
    flags: number,
    owners: readonly number[],
  ): boolean {
    const { marks, stamps, lengths, cells } = this.at(slot);
    const i = slotIndexIn64BitArray(slot);
    if (((marks[slotIndexIn8BitArray(slot)] as number) & ~SAFE_BLOCK_BIT) !== BlockState.COMPLETE) return false;
    if (stamps[i] !== stamp || lengths[i] !== lengthBytes) return false;
    for (let at = slotIndexIn32BitArray(slot), end = at + INLINE_REPLICA_COUNT; at < end; at++) {
      const cell = cells[at] as number;
      if (cell === EMPTY_CELL) {
        cells[at] = cellOf(storage, 0) | flags;
        return true;
      }
      if (owners[cell >>> STORAGE_SHIFT] === owners[storage]) break;
    }
    return false;
  }

  /** Removes a replica. The last replica takes its place, so other refs of this block become invalid. */
  removeReplica(slot: number, ref: number): void {
    this.changes.add(slot);
    const segment = this.at(slot);
    const i = slot & SEGMENT_SLOT_MASK;
    const head = segment.chains[i] as number;
    if (head !== END_OF_OVERFLOW_CHAIN) {
      this.setCellAt(slot, ref, this.overflow.cell(head));
      segment.chains[i] = this.overflow.next(head);
      this.overflow.release(head);
      return;
    }
    let last = INLINE_REPLICA_COUNT - 1;
    while (segment.cells[slotIndexIn32BitArray(slot) + last] === EMPTY_CELL) last--;
    segment.cells[slotIndexIn32BitArray(slot) + ref] = segment.cells[slotIndexIn32BitArray(slot) + last] as number;
    segment.cells[slotIndexIn32BitArray(slot) + last] = EMPTY_CELL;
  }

  /** The size of all arrays in bytes. */
  byteLength(): number {
    return this.segments.length * BLOCK_MAP_SEGMENT_BYTES + this.index.byteLength() + this.overflow.byteLength();
  }

  private tally(slot: number, change: 1 | -1): void {
    this.counts[this.stateOf(slot) + (this.isImported(slot) ? IMPORTED_COUNTS : 0)]! += change;
  }

  private cellAt(slot: number, ref: number): number {
    return ref < INLINE_REPLICA_COUNT
      ? (this.at(slot).cells[slotIndexIn32BitArray(slot) + ref] as number)
      : this.overflow.cell(ref - INLINE_REPLICA_COUNT);
  }

  private setCellAt(slot: number, ref: number, cell: number): void {
    if (ref < INLINE_REPLICA_COUNT) this.at(slot).cells[slotIndexIn32BitArray(slot) + ref] = cell;
    else this.overflow.setCell(ref - INLINE_REPLICA_COUNT, cell);
  }

  private at(slot: number): BlockMapSegment {
    return this.segments[slot >>> BLOCK_MAP_SEGMENT_BITS] as BlockMapSegment;
  }
}

function cellOf(storage: number, blockIndex: number): number {
  return (storage << STORAGE_SHIFT) | (blockIndex << BLOCK_INDEX_SHIFT);
}

/** The internal block that the replica with this id is a copy of. */
export function internalBlockIndexOf(replica: BlockId): number {
  return isStripedId(replica) ? indexInGroup(replica) : 0;
}

export function isGoodReplica({ flags }: MappedReplica): boolean {
  return (flags & UNUSABLE_REPLICA_MASK) === 0;
}

/** True for a corrupt or outdated replica that is not chosen for deletion. */
export function isDamagedReplica({ flags }: MappedReplica): boolean {
  return (flags & (REPLICA_CORRUPT | REPLICA_EXCESS)) === REPLICA_CORRUPT;
}

/** True for a replica that can justify a deletion: good, in service, and reported to this leader. */
export function isConfirmedReplica(replica: MappedReplica): boolean {
  return isGoodReplica(replica) && isStorageInService(replica.bits) && (replica.bits & STORAGE_STALE_BIT) === 0;
}
