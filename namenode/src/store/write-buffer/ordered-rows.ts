import { keyAfter, type RowView } from './first-rows-selector.js';
import type { WriteBuffer } from './write-buffer.js';

type Visit = (key: Uint8Array, value: Uint8Array) => boolean;

/** The number of rows that are sorted at first. A listing visits 1000 rows and peeks at one more. */
const FIRST_ROWS = 1001;

/** The rows of a range in a write buffer, in the order of the visit. Only as many as needed are sorted. */
export class SortedWriteBufferRows {
  /** The next row; undefined after the last one. */
  private next: RowView | undefined;
  private shouldContinue = true;
  private readonly buffer: WriteBuffer;
  private readonly from: Uint8Array;
  private readonly to: Uint8Array;
  private readonly reverse: boolean;
  private limit = FIRST_ROWS;
  private rows: readonly RowView[] = [];
  private hasMore = false;
  private at = 0;

  constructor(buffer: WriteBuffer, from: Uint8Array, to: Uint8Array, reverse: boolean) {
    this.buffer = buffer;
    this.from = from;
    this.to = to;
    this.reverse = reverse;
    if (!buffer.isEmpty) this.load(from, to);
  }

  /**
   * Takes the next row of the layer below the buffer. Visits the buffered rows before it, and then that row, unless the
   * buffer replaces or deletes it. Returns false once `visit` has done so.
   */
  merge(key: Uint8Array, value: Uint8Array, visit: Visit): boolean {
    if (!this.visitUpTo(key, visit) && this.shouldContinue) this.shouldContinue = visit(key, value);
    return this.shouldContinue;
  }

  /** Visits the remaining rows, after the last one of the layer below. */
  finish(visit: Visit): void {
    this.visitUpTo(undefined, visit);
  }

  /** Returns true if one of the visited rows has this key. */
  private visitUpTo(key: Uint8Array | undefined, visit: Visit): boolean {
    for (let row = this.next; this.shouldContinue && row !== undefined; row = this.next) {
      const order = key === undefined ? -1 : Buffer.compare(row.key, key) * (this.reverse ? -1 : 1);
      if (order > 0) break;
      this.pass();
      this.shouldContinue = row.value === null || visit(row.key, row.value);
      if (order === 0) return true;
    }
    return false;
  }

  private pass(): void {
    const last = this.next as RowView;
    this.next = this.rows[++this.at];
    if (this.next !== undefined || !this.hasMore) return;
    this.limit *= 2;
    if (this.reverse) this.load(this.from, last.key);
    else this.load(keyAfter(last.key), this.to);
  }

  private load(from: Uint8Array, to: Uint8Array): void {
    const first = this.buffer.first(from, to, this.reverse, this.limit);
    this.rows = first.sorted();
    this.hasMore = first.isCut;
    this.buffer.slowsReads ||= first.isCut;
    this.at = 0;
    this.next = this.rows[0];
  }
}
