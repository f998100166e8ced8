export const BLOCK_MAP_SEGMENT_BITS = 16;
const SEGMENT = 1 << BLOCK_MAP_SEGMENT_BITS;
export const SEGMENT_SLOT_MASK = SEGMENT - 1;
/** The number of replicas that are stored inline, without an overflow node. */
export const INLINE_REPLICA_COUNT = 3;

/**
 * The fields that report processing needs are in one record of this size: the id, the stamp and the length, the
 * replication, the storages and the flags of the inline replicas, the mark and the queues. PERF: the blocks of a
 * datanode are scattered across the map, so an array for each field would miss the processor's cache once for each
 * field.
 */
const RECORD_BYTES = 40;
export const BLOCK_RECORD_WORDS = RECORD_BYTES / 4;
const RECORDS_BYTES = SEGMENT * RECORD_BYTES;
/** The owner, the fingerprint and the chain are in arrays of their own. Pages that are never written take no memory. */
export const BLOCK_MAP_SEGMENT_BYTES = RECORDS_BYTES + SEGMENT * (8 + 4 + 4 + 4);

/** The index of a slot in the arrays of the record's 64-bit fields. */
export function slotIndexIn64BitArray(slot: number): number {
  return (slot & SEGMENT_SLOT_MASK) * (RECORD_BYTES / 8);
}

/** The index of a slot in the arrays of the record's 32-bit fields. */
export function slotIndexIn32BitArray(slot: number): number {
  return (slot & SEGMENT_SLOT_MASK) * BLOCK_RECORD_WORDS;
}

/** The index of a slot in the arrays of the record's 16-bit fields. */
export function slotIndexIn16BitArray(slot: number): number {
  return (slot & SEGMENT_SLOT_MASK) * (RECORD_BYTES / 2);
}

/** The index of a slot in the arrays of the record's 8-bit fields. */
export function slotIndexIn8BitArray(slot: number): number {
  return (slot & SEGMENT_SLOT_MASK) * RECORD_BYTES;
}

/** The arrays for SEGMENT consecutive slots of the block map. */
export class BlockMapSegment {
  /**
   * PERF: no other thread uses this memory, but V8 does not count shared memory. Otherwise it would run a full garbage
   * collection each time the map has grown by 64 MB.
   */
  private readonly memory = new SharedArrayBuffer(BLOCK_MAP_SEGMENT_BYTES);

  readonly words = new Int32Array(this.memory);

  // The fields of the records. Each array begins at its field in the first record.
  readonly ids = new Float64Array(this.memory, 0);
  readonly stamps = new Float64Array(this.memory, 8);
  readonly lengths = new Float64Array(this.memory, 16);
  /** The cell of each inline replica: its storage, its internal block and its flags (see BlockMap). */
  readonly cells = new Int32Array(this.memory, 24);
  /** The replication factor, or the id of a block group's policy. */
  readonly replications = new Uint16Array(this.memory, 36);
  readonly marks = new Uint8Array(this.memory, 38);
  /** The bits of the redundancy queues, see LowRedundancyBlocks. */
  readonly queues = new Uint8Array(this.memory, 39);

  // The inode that owns the block. This array and the following ones have one element per slot.
  readonly inodes = new Float64Array(this.memory, RECORDS_BYTES, SEGMENT);
  /** The halves of the fingerprints: the first eight bytes of a replica's BLAKE3 digest; zeros when there is none. */
  readonly fingerprintsHigh = new Uint32Array(this.memory, RECORDS_BYTES + 8 * SEGMENT, SEGMENT);
  readonly fingerprintsLow = new Uint32Array(this.memory, RECORDS_BYTES + 12 * SEGMENT, SEGMENT);
  /** The first node of the overflow chain. For a free slot, the next free slot. */
  readonly chains = new Int32Array(this.memory, RECORDS_BYTES + 16 * SEGMENT, SEGMENT);
}
