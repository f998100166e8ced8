import { SortedMap } from '../sorted-map.js';
import type { LogPosition } from './checkpoint-head.js';
import { estimateRowMemoryBytes } from './overlay.js';

/** The rows that some batches of the log have written. Null is a deleted row. */
export interface WriteBufferGeneration {
  readonly rows: ReadonlyMap<string, string | null>;
  readonly bytes: number;
  /** The last log entry of the generation's last batch. */
  readonly end: LogPosition;
}

interface BufferedRow {
  readonly value: string | null;
  /** The row map of the generation that wrote this row. */
  readonly owner: WriteBufferGeneration['rows'];
}

/** The write buffer of a remote store: the rows that this member has written since the last known checkpoint. */
export class RemoteWriteBuffer {
  /** The newest value of each key in any generation. */
  readonly rows = new SortedMap<BufferedRow>();
  /** Oldest first. */
  readonly sealed: WriteBufferGeneration[] = [];
  activeBytes = 0;
  private sealedBytes = 0;
  private active = new Map<string, string | null>();
  /** The previous rows of the keys that the open transaction has written, for rollback. */
  private replaced: [key: string, row: BufferedRow | undefined][] = [];
  private committedBytes = 0;

  get bytes(): number {
    return this.sealedBytes + this.activeBytes;
  }

  set(key: string, value: string | null): void {
    const { rows, active } = this;
    const old = rows.get(key);
    this.replaced.push([key, old]);
    this.activeBytes +=
      old?.owner === active
        ? estimateRowMemoryBytes(key, value) - estimateRowMemoryBytes(key, old.value)
        : estimateRowMemoryBytes(key, value);
    rows.set(key, { value, owner: active });
    active.set(key, value);
  }

  commit(): void {
    this.replaced = [];
    this.committedBytes = this.activeBytes;
  }

  rollBack(): void {
    const { rows, active } = this;
    for (const [key, old] of this.replaced.reverse()) {
      if (old === undefined) rows.delete(key);
      else rows.set(key, old);
      if (old?.owner === active) active.set(key, old.value);
      else active.delete(key);
    }
    this.replaced = [];
    this.activeBytes = this.committedBytes;
  }

  /** Ends the active generation, between two transactions, unless it is empty. */
  seal(end: LogPosition): void {
    if (this.active.size === 0) return;
    this.sealed.push({ rows: this.active, bytes: this.activeBytes, end });
    this.sealedBytes += this.activeBytes;
    this.active = new Map();
    this.activeBytes = 0;
    this.committedBytes = 0;
  }

  /** The oldest sealed generations that end after `index`, until their total size reaches `maxBytes`. */
  after(index: number, maxBytes: number): WriteBufferGeneration[] {
    const found: WriteBufferGeneration[] = [];
    let bytes = 0;
    for (const generation of this.sealed) {
      if (generation.end.index <= index) continue;
      found.push(generation);
      bytes += generation.bytes;
      if (bytes >= maxBytes) break;
    }
    return found;
  }

  /** Removes the oldest sealed generation, and passes each of its rows to `take`. */
  dropOldest(take: (key: string, value: string | null) => void): void {
    const oldest = this.sealed.shift() as WriteBufferGeneration;
    this.sealedBytes -= oldest.bytes;
    for (const [key, value] of oldest.rows) {
      take(key, value);
      if (this.rows.get(key)?.owner === oldest.rows) this.rows.delete(key);
    }
  }
}
