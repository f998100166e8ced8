/** Four numbers of eight bytes, and one of two. */
const BLOCK_BYTES = 34;

/** Complete blocks in columns. Other threads can use the same memory. */
export class BlockBatch {
  readonly memory: SharedArrayBuffer;
  /** The most blocks that fit. */
  readonly capacity: number;
  readonly ids: Float64Array;
  readonly inodes: Float64Array;
  readonly stamps: Float64Array;
  readonly lengths: Float64Array;
  /** 0 when the block is not complete, or the scan has not found its file in the tree. Then the file must be read again. */
  readonly replications: Uint16Array;
  count = 0;
  /** No batch follows this one. */
  isLast = false;

  constructor(memory: SharedArrayBuffer) {
    const capacity = memory.byteLength / BLOCK_BYTES;
    this.memory = memory;
    this.capacity = capacity;
    this.ids = new Float64Array(memory, 0, capacity);
    this.inodes = new Float64Array(memory, 8 * capacity, capacity);
    this.stamps = new Float64Array(memory, 16 * capacity, capacity);
    this.lengths = new Float64Array(memory, 24 * capacity, capacity);
    this.replications = new Uint16Array(memory, 32 * capacity, capacity);
  }

  static ofCapacity(capacity: number): BlockBatch {
    return new BlockBatch(new SharedArrayBuffer(capacity * BLOCK_BYTES));
  }
}

/**
 * The blocks of all files, ordered by inode and index. They may be from any state of the namespace since the source was
 * opened.
 */
export interface BlockSource {
  /** The next batch, valid until the next call. Undefined when it is not there yet. */
  next(): BlockBatch | undefined;
  close(): void;
}

/** Opens a source. It calls `arrived` when there is a batch after `next` has had none. */
export type OpenBlockSource = (arrived: () => void) => BlockSource;
