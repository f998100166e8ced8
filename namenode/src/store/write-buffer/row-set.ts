import { LMDB_MAIN_DATABASE_ID, LmdbWriteInstruction, memoryAddressOf } from '../lmdb-database.js';
import type { FirstRowsSelector } from './first-rows-selector.js';
import { ROW_SET_FIRST_ROW_OFFSET, RowKeyPrefixIndex } from './prefix-index.js';
import { hashByteRange } from './row-hash.js';

/** The initial capacity. It exceeds the usual load, because untouched memory costs nothing. */
const FIRST_BYTES = 2 << 20;
const FIRST_SLOTS = 64 << 10;
/** A set that has grown beyond this size releases the additional memory. */
const KEPT_BYTES = 32 << 20;
const MIN_COMPACTED_BYTES = 1 << 20;

/** The size of a row's three numbers before its key: the instruction, the database, the length of the key. */
const HEAD_BYTES = 12;
/** The bits that contain the instruction. lmdb's writer sets other bits next to them. */
const INSTRUCTION_BITS = 0xf;
/** The size of the instruction that ends the rows. */
const END_BYTES = 32;
/** The bits of a slot that contain the mark. The other bits can address {@link MAX_BYTES}. */
const MARK_BITS = 0xfe << 24;
const MAX_BYTES = 256 << 20;
/** Up to this length, a loop copies faster than a call. */
const COPIED_BY_LOOP = 16;

/**
 * Rows in memory, from the time they are written until they are in the tree on disk. Each row has the last value of a
 * key, or says that the key was deleted. The rows are stored one after another in the form of the instructions for
 * lmdb's writer ({@link LmdbWriteInstruction}). So the writer only needs the address of the first row. A row is identified by
 * its position. Values are in separate memory, and rows point to them. Overwritten values stay there until the set is
 * compacted. A hash table with open addressing finds the rows. So there are no objects that the garbage collector has to
 * visit.
 */
export class WriteBufferRowSet {
  size = 0;
  /** The position of the next row. */
  end = ROW_SET_FIRST_ROW_OFFSET;
  /** The position of the next value. */
  valuesEnd = 0;
  /** At least the size of the values to which no row points. */
  private overwrittenBytes = 0;
  private bytes = new Uint8Array(FIRST_BYTES);
  private words = new Int32Array(this.bytes.buffer);
  private numbers = new Float64Array(this.bytes.buffer);
  private values = new Uint8Array(FIRST_BYTES);
  /** PERF: reading `buffer` of a typed array is a call into V8. */
  private valuesMemory = this.values.buffer;
  private valuesAddress = memoryAddressOf(this.values);
  /**
   * A hash table by the hash of the key. A slot contains the key's mark and, in the low bits, the row's position
   * divided by eight. 0: free. At most half of the slots are used.
   */
  private slots = new Int32Array(FIRST_SLOTS);
  private readonly prefixIndex = new RowKeyPrefixIndex();

  /** The bytes of memory that the rows use. */
  get usedBytes(): number {
    return this.end - ROW_SET_FIRST_ROW_OFFSET + this.valuesEnd;
  }

  /** The row of a key; 0 when there is none. */
  find(key: Uint8Array, hash: number): number {
    // PERF: even an empty table would cost a miss of the CPU's cache.
    return this.size === 0 ? 0 : rowIn(this.slots[this.slotOf(key, hash)]!);
  }

  /** The value of a row, or null if the key was deleted. Valid until the next change. */
  value(row: number): Buffer | null {
    if (this.isDeleted(row)) return null;
    const pointer = this.pointerOf(row);
    return Buffer.from(this.valuesMemory, this.valueAt(pointer), this.words[pointer * 2 - 1]!);
  }

  /**
   * Sets the value of a key; null deletes it. Returns the row. If the key already had a row, its old value is recorded
   * in `before`.
   */
  set(key: Uint8Array, hash: number, value: Uint8Array | null, before: TransactionUndoLog): void {
    const slot = this.slotOf(key, hash);
    let row = rowIn(this.slots[slot]!);
    if (row === 0) row = this.add(key, hash, slot);
    else this.record(row, before);
    const pointer = pointerAt(row, key.length);
    if (value === null) {
      this.words[row >> 2] = LmdbWriteInstruction.REMOVE;
      this.words[pointer * 2 - 1] = 0;
      return;
    }
    const { length } = value;
    const at = this.valuesEnd;
    if (at + length > this.values.length) this.growValues(at + length);
    copy(value, this.values, at);
    this.valuesEnd = at + length;
    this.words[row >> 2] = LmdbWriteInstruction.PUT;
    this.words[pointer * 2 - 1] = length;
    this.numbers[pointer] = this.valuesAddress + at;
  }

  /** Undoes all changes since the rows ended at `end` and the values at `valuesEnd`. */
  undo(end: number, valuesEnd: number, before: TransactionUndoLog): void {
    before.eachBackwards((row, instruction, valueBytes, valueAt) => {
      const pointer = this.pointerOf(row);
      this.words[row >> 2] = instruction;
      this.words[pointer * 2 - 1] = valueBytes;
      this.numbers[pointer] = this.valuesAddress + valueAt;
    });
    this.end = end;
    this.valuesEnd = valuesEnd;
    this.rehash(this.slots.fill(0));
    this.prefixIndex.clear();
  }

  clear(): void {
    if (this.end === ROW_SET_FIRST_ROW_OFFSET) return;
    this.size = 0;
    this.end = ROW_SET_FIRST_ROW_OFFSET;
    this.valuesEnd = 0;
    this.overwrittenBytes = 0;
    this.slots.fill(0);
    this.prefixIndex.clear();
    if (this.bytes.length > KEPT_BYTES) this.useBytes(new Uint8Array(FIRST_BYTES));
    if (this.values.length > KEPT_BYTES) this.useValues(new Uint8Array(FIRST_BYTES));
  }

  /** Adds the rows with keys from `from` (inclusive) to `to` (exclusive) to `found`, if `found.wants` them. */
  collect(from: Uint8Array, to: Uint8Array, found: FirstRowsSelector): void {
    if (this.size === 0) return;
    for (const row of this.prefixIndex.find(this, from, to) ?? this.all()) {
      if (!found.wants(this.bytes, row + HEAD_BYTES, this.words[(row >> 2) + 2]!)) continue;
      found.add({ key: this.key(row), value: this.value(row) });
    }
  }

  private all(): readonly number[] {
    const rows: number[] = [];
    for (let row = ROW_SET_FIRST_ROW_OFFSET; row < this.end; row = this.after(row)) rows.push(row);
    return rows;
  }

  /**
   * Returns the address of the rows, from where lmdb writes them as one transaction. Until it has finished, no value
   * may be set, and the set must not be garbage collected. lmdb writes the transaction's number before the final
   * instruction, so that one is not stored directly after a row.
   */
  seal(): number {
    const { end } = this;
    const address = memoryAddressOf(this.bytes);
    this.words[end >> 2] = LmdbWriteInstruction.GO_ON;
    this.numbers[(end + 8) >> 3] = address + end + END_BYTES - 8;
    this.words[(end + END_BYTES - 8) >> 2] = LmdbWriteInstruction.END;
    return address + ROW_SET_FIRST_ROW_OFFSET;
  }

  /** Removes the marks of lmdb's writer after its transaction has failed, so that the rows can be sealed again. */
  unseal(): void {
    for (let row = ROW_SET_FIRST_ROW_OFFSET; row < this.end; row = this.after(row))
      this.words[row >> 2]! &= INSTRUCTION_BITS;
  }

  /** Replaces the rows of this empty set with a copy of those of `other`. The copy is only for reads. */
  copyFrom(other: WriteBufferRowSet): void {
    if (other.size === 0) return;
    this.size = other.size;
    this.end = other.end;
    this.valuesEnd = other.valuesEnd;
    this.slots = other.slots.slice();
    this.useBytes(other.bytes.slice(0, other.end));
    this.useValues(other.values.slice(0, other.valuesEnd));
    // The rows still point into the original, and reads use only their distance from its start.
    this.valuesAddress = other.valuesAddress;
  }

  /**
   * Drops the overwritten values if they take most of the memory. Each batch rewrites the same few large rows, which
   * would otherwise cause a flush every few thousand batches. Must not be called during a transaction.
   */
  compactIfSparse(): void {
    if (this.overwrittenBytes < Math.max(MIN_COMPACTED_BYTES, this.usedBytes / 2)) return;
    const { words, numbers, values } = this;
    const dense = new Uint8Array(values.length);
    const address = memoryAddressOf(dense);
    let end = 0;
    for (let row = ROW_SET_FIRST_ROW_OFFSET; row < this.end; row = this.after(row)) {
      const pointer = this.pointerOf(row);
      const from = this.valueAt(pointer);
      const length = words[pointer * 2 - 1]!;
      dense.set(values.subarray(from, from + length), end);
      numbers[pointer] = address + end;
      end += length;
    }
    this.useValues(dense);
    this.valuesEnd = end;
    this.overwrittenBytes = 0;
  }

  key(row: number): Buffer {
    return Buffer.from(this.bytes.buffer, row + HEAD_BYTES, this.words[(row >> 2) + 2]!);
  }

  /** A hash of the first bytes of a row's key. */
  prefixHash(row: number, prefixBytes: number): number {
    return hashByteRange(this.bytes, row + HEAD_BYTES, Math.min(this.words[(row >> 2) + 2]!, prefixBytes));
  }

  /** The first byte of a row's key. */
  tableOf(row: number): number {
    return this.bytes[row + HEAD_BYTES]!;
  }

  /** The slot of a key. It is free if the key has no row. */
  private slotOf(key: Uint8Array, hash: number): number {
    const { slots } = this;
    const mask = slots.length - 1;
    const mark = markOf(hash);
    let at = hash & mask;
    for (let slot = slots[at]!; slot !== 0; slot = slots[at]!) {
      if (((slot ^ mark) & MARK_BITS) === 0 && this.hasKey(rowIn(slot), key)) return at;
      at = (at + 1) & mask;
    }
    return at;
  }

  /** Adds a row without a value. `slot` is its index in the hash table. */
  private add(key: Uint8Array, hash: number, slot: number): number {
    const { length } = key;
    const row = this.end;
    const end = (pointerAt(row, length) + 1) << 3;
    if (end + END_BYTES > this.bytes.length) this.useBytes(grown(this.bytes, row, end + END_BYTES));
    this.end = end;
    const { slots, words } = this;
    slots[slot] = markOf(hash) | (row >> 3);
    words[(row >> 2) + 1] = LMDB_MAIN_DATABASE_ID;
    words[(row >> 2) + 2] = length;
    copy(key, this.bytes, row + HEAD_BYTES);
    if (++this.size * 2 > slots.length) this.rehash(new Int32Array(slots.length * 2));
    return row;
  }

  private isDeleted(row: number): boolean {
    return (this.words[row >> 2]! & INSTRUCTION_BITS) === LmdbWriteInstruction.REMOVE;
  }

  private record(row: number, before: TransactionUndoLog): void {
    const pointer = this.pointerOf(row);
    this.overwrittenBytes += this.words[pointer * 2 - 1]!;
    before.record(row, this.words[row >> 2]!, this.words[pointer * 2 - 1]!, this.valueAt(pointer));
  }

  private valueAt(pointer: number): number {
    // Converts the offset back to an integer, because V8 creates views and arrays faster from integers.
    return (this.numbers[pointer]! - this.valuesAddress) | 0;
  }

  private pointerOf(row: number): number {
    return pointerAt(row, this.words[(row >> 2) + 2]!);
  }

  /** The row after `row`. */
  after(row: number): number {
    return (this.pointerOf(row) + 1) << 3;
  }

  private hasKey(row: number, key: Uint8Array): boolean {
    const { bytes } = this;
    const length = key.length;
    if (this.words[(row >> 2) + 2] !== length) return false;
    let from = row + HEAD_BYTES;
    for (let i = 0; i < length; i++) if (bytes[from++] !== key[i]) return false;
    return true;
  }

  /** Puts all rows into the empty hash table `slots`. */
  private rehash(slots: Int32Array<ArrayBuffer>): void {
    const { bytes, words, end } = this;
    const mask = slots.length - 1;
    let size = 0;
    for (let row = ROW_SET_FIRST_ROW_OFFSET; row < end; size++) {
      const keyBytes = words[(row >> 2) + 2]!;
      const hash = hashByteRange(bytes, row + HEAD_BYTES, keyBytes);
      let at = hash & mask;
      while (slots[at] !== 0) at = (at + 1) & mask;
      slots[at] = markOf(hash) | (row >> 3);
      row = (pointerAt(row, keyBytes) + 1) << 3;
    }
    this.slots = slots;
    this.size = size;
  }

  private growValues(needed: number): void {
    const address = this.valuesAddress;
    this.useValues(grown(this.values, this.valuesEnd, needed));
    const moved = this.valuesAddress - address;
    const { words, numbers, end } = this;
    for (let row = ROW_SET_FIRST_ROW_OFFSET; row < end;) {
      const pointer = pointerAt(row, words[(row >> 2) + 2]!);
      numbers[pointer]! += moved;
      row = (pointer + 1) << 3;
    }
  }

  private useBytes(bytes: Uint8Array<ArrayBuffer>): void {
    this.bytes = bytes;
    this.words = new Int32Array(bytes.buffer);
    this.numbers = new Float64Array(bytes.buffer);
  }

  private useValues(values: Uint8Array<ArrayBuffer>): void {
    this.values = values;
    this.valuesMemory = values.buffer;
    this.valuesAddress = memoryAddressOf(values);
  }
}

/** The mark of a hash: its three low bits, which are the only difference between neighbours, and its four high bits. */
function markOf(hash: number): number {
  return (hash << 29) | ((hash >>> 3) & (0xf << 25));
}

/** The row that a slot refers to; 0 when there is none. */
function rowIn(slot: number): number {
  return (slot & ~MARK_BITS) << 3;
}

/**
 * The position of a row's last eight bytes, divided by eight. They contain the address of the value. The value's length
 * is before them.
 */
function pointerAt(row: number, keyBytes: number): number {
  return (row + ((HEAD_BYTES + keyBytes + 16) & ~7)) >> 3;
}

function grown(bytes: Uint8Array, used: number, needed: number): Uint8Array<ArrayBuffer> {
  let length = bytes.length * 2;
  while (length < needed) length *= 2;
  // Not an assertion, which would refuse the entry: the limit depends on one member's backlog, and a restart clears it.
  if (length > MAX_BYTES) throw new Error('too many rows in memory');
  const larger = new Uint8Array(length);
  larger.set(bytes.subarray(0, used));
  return larger;
}

function copy(from: Uint8Array, to: Uint8Array, at: number): void {
  if (from.length > COPIED_BY_LOOP) to.set(from, at);
  else for (let i = 0; i < from.length; i++) to[at + i] = from[i]!;
}

/** The values that rows had before a transaction, in the order in which it changed them. */
export class TransactionUndoLog {
  private readonly records: number[] = [];

  record(row: number, instruction: number, valueBytes: number, valueAt: number): void {
    this.records.push(row, instruction, valueBytes, valueAt);
  }

  eachBackwards(visit: (row: number, instruction: number, valueBytes: number, valueAt: number) => void): void {
    const { records } = this;
    for (let at = records.length - 4; at >= 0; at -= 4)
      visit(records[at]!, records[at + 1]!, records[at + 2]!, records[at + 3]!);
  }

  clear(): void {
    this.records.length = 0;
  }
}
