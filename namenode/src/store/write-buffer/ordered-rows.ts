import { keyAfter, type RowView } from './first-rows-selector.js';
import type { WriteBuffer } from './write-buffer.js';

/** The number of rows that are sorted at first. A listing visits 1000 rows and peeks at one more. */
const FIRST_ROWS = 1001;

/** The rows of a range in a write buffer, in the order of the visit. Only as many as needed are sorted. */
export class SortedWriteBufferRows {
  /** The next row; undefined after the last one. */
  next: RowView | undefined;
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

  /** Advances to the row after `next`. */
  pass(): void {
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
