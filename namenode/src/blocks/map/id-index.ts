/** Returns the id of the block in a slot. The index itself only stores slot numbers, with 4 bytes each. */
export interface SlotBlockIdLookup {
  idOf(slot: number): number;
}

const SHARD_BITS = 10;
const SHARD_COUNT = 1 << SHARD_BITS;
const MIN_CAPACITY = 8;
const TWO_32 = 4294967296;
/** The maximum number of ids in one call of `getAll`. */
export const MAX_IDS_PER_LOOKUP = 256;

/**
 * Maps ids to slots with open addressing and linear probing. The table is divided into shards that grow one by one. So
 * no single insertion copies more than a thousandth of the table.
 */
export class BlockIdIndex {
  size = 0;
  private readonly ids: SlotBlockIdLookup;
  /**
   * Each shard contains slot + 1, or 0 for an empty cell. Its capacity is a power of two. A shard is created at its
   * first use.
   */
  private readonly shards: (Int32Array | undefined)[] = new Array<Int32Array | undefined>(SHARD_COUNT).fill(undefined);
  private readonly used = new Uint32Array(SHARD_COUNT);
  /** The capacity of a new shard. */
  private firstCapacity = MIN_CAPACITY;
  /**
   * For each unfinished search of `getAll`: its position in the arguments, its hash, and the id in its current cell.
   */
  private readonly positions = new Int32Array(MAX_IDS_PER_LOOKUP);
  private readonly hashes = new Int32Array(MAX_IDS_PER_LOOKUP);
  private readonly candidates = new Float64Array(MAX_IDS_PER_LOOKUP);

  constructor(ids: SlotBlockIdLookup) {
    this.ids = ids;
  }

  /**
   * Makes new shards large enough for this many ids in total. PERF: growing step by step takes as long as the
   * insertions themselves.
   */
  reserve(count: number): void {
    const perShard = Math.ceil(count / SHARD_COUNT);
    while (!fits(perShard, this.firstCapacity)) this.firstCapacity *= 2;
  }

  /** The slot of `id`, or -1. */
  get(id: number): number {
    const hash = hashId(id);
    const cells = this.shards[hash >>> (32 - SHARD_BITS)];
    if (cells === undefined) return -1;
    const mask = cells.length - 1;
    let at = hash & mask;
    for (let cell = cells[at] as number; cell !== 0; cell = cells[at] as number) {
      if (this.ids.idOf(cell - 1) === id) return cell - 1;
      at = (at + STRIDE) & mask;
    }
    return -1;
  }

  /**
   * Writes the slots of the first `count` ids into `slots`, or -1.
   *
   * PERF: in a large map, each probe misses the processor's cache twice: for the cell, and for the id in the slot. The
   * processor overlaps such misses only in a short loop whose branches do not depend on the loaded values. So all
   * searches advance together, and each kind of load has its own loop.
   */
  getAll(ids: Float64Array, count: number, slots: Int32Array): void {
    const { shards, positions, hashes, candidates } = this;
    for (let at = 0; at < count; at++) {
      positions[at] = at;
      hashes[at] = hashId(ids[at] as number);
    }
    for (let open = count, offset = 0; open > 0; offset += STRIDE) {
      for (let at = 0; at < open; at++) {
        const hash = hashes[at] as number;
        const cells = shards[hash >>> (32 - SHARD_BITS)];
        const cell = cells === undefined ? 0 : (cells[((hash + offset) | 0) & (cells.length - 1)] as number);
        slots[positions[at] as number] = cell - 1;
      }
      for (let at = 0; at < open; at++) {
        const slot = slots[positions[at] as number] as number;
        if (slot >= 0) candidates[at] = this.ids.idOf(slot);
      }
      let kept = 0;
      for (let at = 0; at < open; at++) {
        const position = positions[at] as number;
        if ((slots[position] as number) < 0 || candidates[at] === ids[position]) continue;
        positions[kept] = position;
        hashes[kept++] = hashes[at] as number;
      }
      open = kept;
    }
  }

  /** Adds an id that is not in the index yet. `slot` must already contain it. */
  add(id: number, slot: number): void {
    const hash = hashId(id);
    const shard = hash >>> (32 - SHARD_BITS);
    const count = (this.used[shard] as number) + 1;
    const cells = this.roomFor(shard, count);
    put(cells, hash, slot);
    this.used[shard] = count;
    this.size++;
  }

  /**
   * Removes an id. Returns false when it is not in the index. The slot must still contain the id. Later cells of the
   * run are moved back, so that no tombstones remain.
   */
  delete(id: number): boolean {
    const hash = hashId(id);
    const shard = hash >>> (32 - SHARD_BITS);
    const cells = this.shards[shard];
    if (cells === undefined) return false;
    const mask = cells.length - 1;
    let at = hash & mask;
    for (;;) {
      const cell = cells[at] as number;
      if (cell === 0) return false;
      if (this.ids.idOf(cell - 1) === id) break;
      at = (at + STRIDE) & mask;
    }
    let hole = at;
    for (let next = (at + STRIDE) & mask; ; next = (next + STRIDE) & mask) {
      const cell = cells[next] as number;
      if (cell === 0) break;
      const home = hashId(this.ids.idOf(cell - 1)) & mask;
      if (stepsBetween(home, next, mask) >= stepsBetween(hole, next, mask)) {
        cells[hole] = cell;
        hole = next;
      }
    }
    cells[hole] = 0;
    this.used[shard] = (this.used[shard] as number) - 1;
    this.size--;
    return true;
  }

  /** The size of all shards in bytes. */
  byteLength(): number {
    let sum = 0;
    for (const cells of this.shards) sum += cells?.byteLength ?? 0;
    return sum;
  }

  /** The cells of the shard, grown if necessary so that `count` entries fill at most half of them. */
  private roomFor(shard: number, count: number): Int32Array {
    const cells = this.shards[shard];
    if (cells === undefined) {
      const first = newCells(this.firstCapacity);
      this.shards[shard] = first;
      return first;
    }
    if (fits(count, cells.length)) return cells;
    const grown = newCells(cells.length * 2);
    for (let i = 0; i < cells.length; i++) {
      const cell = cells[i] as number;
      if (cell !== 0) put(grown, hashId(this.ids.idOf(cell - 1)), cell - 1);
    }
    this.shards[shard] = grown;
    return grown;
  }
}

/**
 * A shard is at most half full. PERF: in a large table, each additional probe of a search misses the processor's cache
 * twice.
 */
function fits(count: number, capacity: number): boolean {
  return count * 2 <= capacity;
}

function put(cells: Int32Array, hash: number, slot: number): void {
  const mask = cells.length - 1;
  let at = hash & mask;
  while (cells[at] !== 0) at = (at + STRIDE) & mask;
  cells[at] = slot + 1;
}

/** Sixteen ids with consecutive numbers have neighbouring cells. */
const GROUP_BITS = 4;
const GROUP_MASK = (1 << GROUP_BITS) - 1;
/**
 * The distance between two probes. PERF: one probe skips a whole run of sixteen consecutive ids. The stride is odd, so
 * probing reaches every cell.
 */
const STRIDE = 17;
/** STRIDE times this is 1, modulo 2^32. */
const STRIDE_INVERSE = 0xf0f0f0f1;

/** The number of probes from one cell to another. */
function stepsBetween(from: number, to: number, mask: number): number {
  return Math.imul(to - from, STRIDE_INVERSE) & mask;
}

/**
 * An unsigned 32-bit hash over both halves of the id. The high bits choose the shard, and the low bits the cell.
 * PERF: block ids are sequential and are mostly accessed in order, so sixteen consecutive ids share a CPU cache line.
 */
function hashId(id: number): number {
  const high = id >= 0 && id < TWO_32 ? 0 : Math.floor(id / TWO_32);
  let hash = Math.imul(((id | 0) >>> GROUP_BITS) ^ Math.imul(high, 0x9e3779b1), 0x85ebca6b);
  hash ^= hash >>> 13;
  hash = Math.imul(hash, 0xc2b2ae35);
  hash ^= hash >>> 16;
  return ((hash << GROUP_BITS) | (id & GROUP_MASK)) >>> 0;
}

/** PERF: shared memory, for the reason given at `BlockMapSegment`. */
function newCells(count: number): Int32Array {
  return new Int32Array(new SharedArrayBuffer(count * Int32Array.BYTES_PER_ELEMENT));
}
