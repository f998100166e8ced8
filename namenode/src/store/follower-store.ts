import type { ByteReader } from '@rfs/base/bytes';
import type { StoreReader, StoreSnapshot } from '@rfs/base/store';
import { SortedWriteBufferRows } from './write-buffer/ordered-rows.js';
import { WriteBuffer } from './write-buffer/write-buffer.js';

/** The durable states of a store that another thread writes. */
export interface StoreViews {
  /** The newest durable state. Undefined if the store has been replaced. */
  open(): StoreSnapshot | undefined;
  /** All views must be closed before. */
  close(): void;
}

interface View {
  readonly rows: StoreSnapshot;
  /** The last log entry whose rows it has. */
  readonly index: number;
}

/**
 * The rows of a store that another thread writes, exactly as they were after the last batch that this thread has been
 * sent. They are a durable view, with the changed rows in memory on top of it. Those hide all that a newer view has
 * more than an older one. So any view will do that is neither older than the first row in memory, nor newer than the last.
 */
export class FollowerStore implements StoreReader {
  /** The last log entry whose rows were added. */
  index: number;
  private readonly views: StoreViews;
  private readonly indexOf: (view: StoreReader) => number;
  /** Its two sets are two generations of rows. The older one is dropped when a view has it. */
  private readonly changed = new WriteBuffer();
  /** The last entries before the older generation, and in it. */
  private olderAfter: number;
  private olderUpTo: number;
  private view: View | undefined;
  /** A view that is newer than the rows. */
  private early: View | undefined;

  /**
   * @param index the rows of all later entries will be added
   * @param indexOf reads the index of the last applied entry
   */
  constructor(views: StoreViews, index: number, indexOf: (view: StoreReader) => number) {
    this.views = views;
    this.indexOf = indexOf;
    this.index = index;
    this.olderAfter = index;
    this.olderUpTo = index;
  }

  /** False until the entry that was given to the constructor is durable. */
  get isReadable(): boolean {
    return this.view !== undefined;
  }

  /** True if the writer should make its rows durable soon, because they are needed or slow down range reads. */
  get wantsFlush(): boolean {
    return this.view === undefined || this.changed.slowsReads;
  }

  /**
   * Adds the rows of all entries up to `index`. Each is a delimited key, and then a zero if it was deleted, or else a one
   * and its delimited value. `onRow` gets each key.
   */
  add(rows: ByteReader, index: number, onRow: (key: Uint8Array) => void): void {
    const { changed } = this;
    changed.begin();
    while (rows.remaining > 0) {
      const key = rows.bytes(rows.varint32());
      changed.set(key, rows.uint8() === 0 ? null : rows.bytes(rows.varint32()));
      onRow(key);
    }
    changed.commit();
    this.index = index;
  }

  /**
   * Moves to a newer view if there is one, which changes the result of no read. It must be called regularly: rows stay in
   * memory until then, and an old view keeps the file from reusing pages. Throws like a read.
   */
  renewView(): void {
    const next = this.early ?? this.openView();
    if (next === undefined) return;
    this.early = next.index > this.index ? next : undefined;
    if (this.early !== undefined) return;
    if (next.index < this.olderAfter) {
      next.rows.close();
      return;
    }
    this.view?.rows.close();
    this.view = next;
    if (next.index < this.olderUpTo) return;
    this.changed.endFlush();
    this.changed.beginFlush();
    this.olderAfter = this.olderUpTo;
    this.olderUpTo = this.index;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const value = this.changed.get(key);
    return value === undefined ? this.view!.rows.get(key) : (value ?? undefined);
  }

  range(from: Uint8Array, to: Uint8Array, visit: Parameters<StoreReader['range']>[2], reverse = false): void {
    if (Buffer.compare(from, to) >= 0) return;
    // The visitor may reuse the memory of the bounds.
    const changed = new SortedWriteBufferRows(this.changed, Buffer.from(from), Buffer.from(to), reverse);
    this.view!.rows.range(from, to, (key, value) => changed.merge(key, value, visit), reverse);
    changed.finish(visit);
  }

  close(): void {
    this.view?.rows.close();
    this.early?.rows.close();
    this.views.close();
  }

  private openView(): View | undefined {
    const rows = this.views.open();
    if (rows === undefined) return undefined;
    try {
      return { rows, index: this.indexOf(rows) };
    } catch (error) {
      rows.close();
      throw error;
    }
  }
}
