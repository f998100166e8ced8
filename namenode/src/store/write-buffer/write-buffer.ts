import { assert } from '@rfs/base/assert';
import { FirstRowsSelector } from './first-rows-selector.js';
import { hashByteRange } from './row-hash.js';
import { TransactionUndoLog, WriteBufferRowSet } from './row-set.js';

/**
 * The write buffer (memtable) in front of the tree on disk. The active set coalesces new rows, while the other set is
 * being flushed. Reads see the changes of a transaction at once, and the changes are rolled back when it throws.
 */
export class WriteBuffer {
  /** True if a range read has had to sort many rows since the last flush began, as each step of a purge does. */
  slowsReads = false;
  private active = new WriteBufferRowSet();
  private flushing = new WriteBufferRowSet();
  private readonly undo = new TransactionUndoLog();
  private endBefore = 0;
  private valuesEndBefore = 0;

  /** The bytes of memory that the rows use. */
  get usedBytes(): number {
    return this.active.usedBytes + this.flushing.usedBytes;
  }

  get isEmpty(): boolean {
    return this.active.size === 0 && this.flushing.size === 0;
  }

  get activeRows(): number {
    return this.active.size;
  }

  get activeBytes(): number {
    return this.active.usedBytes;
  }

  /**
   * The value of a key, valid until the next change. Null: the key was deleted. Undefined: the key is not buffered, so
   * the tree on disk must be read.
   */
  get(key: Uint8Array): Buffer | null | undefined {
    const { active, flushing } = this;
    if (this.isEmpty) return undefined;
    const hash = hashByteRange(key, 0, key.length);
    let row = active.find(key, hash);
    if (row !== 0) return active.value(row);
    row = flushing.find(key, hash);
    return row !== 0 ? flushing.value(row) : undefined;
  }

  /**
   * The first rows with keys from `from` (included) to `to` (excluded), at most about `limit`, or the last ones with
   * `reverse`. Valid until the next change.
   */
  first(from: Uint8Array, to: Uint8Array, reverse: boolean, limit: number): FirstRowsSelector {
    const rows = new FirstRowsSelector(from, to, reverse, limit);
    this.active.collect(from, to, rows);
    this.flushing.collect(from, to, rows);
    return rows;
  }

  begin(): void {
    this.endBefore = this.active.end;
    this.valuesEndBefore = this.active.valuesEnd;
  }

  set(key: Uint8Array, value: Uint8Array | null): void {
    this.active.set(key, hashByteRange(key, 0, key.length), value, this.undo);
  }

  /** The transaction has succeeded, so its changes stay. */
  commit(): void {
    this.undo.clear();
    this.active.compactIfSparse();
  }

  /** The transaction has failed, so its changes are undone. */
  rollBack(): void {
    this.active.undo(this.endBefore, this.valuesEndBefore, this.undo);
    this.undo.clear();
  }

  /** Returns the buffered rows, to write them to the tree. The rows of the previous write are already there. */
  beginFlush(): WriteBufferRowSet {
    assert(this.flushing.size === 0, 'a flush before the rows of the previous one are durable');
    const { active } = this;
    this.slowsReads = false;
    this.active = this.flushing;
    this.flushing = active;
    return active;
  }

  /** The tree on disk now has the rows that were being written. */
  endFlush(): void {
    this.flushing.clear();
  }

  /** A copy that later changes do not affect. */
  copy(): WriteBuffer {
    const copy = new WriteBuffer();
    copy.active.copyFrom(this.active);
    copy.flushing.copyFrom(this.flushing);
    return copy;
  }
}
