import { ByteReader } from '@rfs/base/bytes';
import type { StoreReader } from '@rfs/base/store';
import { TablePrefix } from '../rows/keys.js';
import { decodeInodeId } from '../rows/records.js';
import {
  decodeRowVersion,
  oldestRowVersion,
  rowKeyOfVersion,
  rowVersionForSnapshot,
  rowVersionKey,
  type SnapshotRowVersion,
  snapshotNumberOfRowVersion,
} from './row-versions.js';
import type { Snapshot } from './snapshot-manager.js';

/** The number of live rows, and of row versions, that are merged at a time. */
const CHUNK_ROWS = 1000;

interface Row {
  readonly key: Buffer;
  readonly value: Uint8Array;
}

/** The rows of a store as a snapshot sees them. Only rows of inodes that are in the snapshot are valid. */
export class StoreViewAtSnapshot implements StoreReader {
  private readonly store: StoreReader;
  private readonly snapshot: Snapshot;
  private readonly reader = new ByteReader(new Uint8Array(0));
  /**
   * All rows that are kept for this snapshot or a later one, by `rowKeyToString`, each with the oldest number under which it
   * is kept. Undefined if this was not searched yet. PERF: searching the row versions of a row costs more than the
   * rest of a read.
   */
  keptRows: ReadonlyMap<string, number> | undefined;

  constructor(store: StoreReader, snapshot: Snapshot) {
    this.store = store;
    this.snapshot = snapshot;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const kept = this.keptOf(key);
    const value = kept === undefined ? this.store.get(key) : kept.value;
    return value !== undefined && this.wasThere(key, value) ? value : undefined;
  }

  private keptOf(key: Uint8Array): SnapshotRowVersion | undefined {
    if (this.keptRows === undefined) return oldestRowVersion(this.store, key, this.snapshot.number);
    const number = this.keptRows.get(rowKeyToString(key));
    return number === undefined ? undefined : rowVersionForSnapshot(this.store, key, number);
  }

  range(
    from: Uint8Array,
    to: Uint8Array,
    visit: (key: Uint8Array, value: Uint8Array) => boolean,
    reverse = false,
  ): void {
    if (reverse) {
      const rows: Row[] = [];
      this.range(from, to, (key, value) => rows.push({ key: Buffer.from(key), value: Uint8Array.from(value) }) > 0);
      for (let at = rows.length - 1; at >= 0; at--) {
        const { key, value } = rows[at] as Row;
        if (!visit(key, value)) return;
      }
      return;
    }
    for (let next: Uint8Array | undefined = from; next !== undefined; ) {
      const { rows, end } = this.chunk(next, to);
      for (const { key, value } of rows) if (this.wasThere(key, value) && !visit(key, value)) return;
      next = end;
    }
  }

  /** Some rows from `from` on, and the position of the next ones; undefined when there are no more. */
  private chunk(from: Uint8Array, to: Uint8Array): { readonly rows: Row[]; readonly end: Uint8Array | undefined } {
    const rows = new Map<string, Row>();
    let end: Buffer | undefined;
    this.store.range(from, to, (key, value) => {
      if (rows.size === CHUNK_ROWS) {
        end = Buffer.from(key);
        return false;
      }
      const own = Buffer.from(key);
      rows.set(own.toString('latin1'), { key: own, value: Uint8Array.from(value) });
      return true;
    });
    const decided = new Set<string>();
    let current = '';
    let places = 0;
    this.store.range(rowVersionKey(from), rowVersionKey(end ?? to), (kept, bytes) => {
      const key = Buffer.from(rowKeyOfVersion(kept));
      const text = key.toString('latin1');
      if (text !== current && ++places > CHUNK_ROWS) {
        end = key;
        return false;
      }
      current = text;
      const number = snapshotNumberOfRowVersion(kept);
      if (number < this.snapshot.number || decided.has(text)) return true;
      decided.add(text);
      const { value } = decodeRowVersion(number, bytes);
      if (value === undefined) rows.delete(text);
      else rows.set(text, { key, value });
      return true;
    });
    const stop = end;
    const inOrder = [...rows.values()].sort((a, b) => Buffer.compare(a.key, b.key));
    return { rows: stop === undefined ? inOrder : inOrder.filter(({ key }) => Buffer.compare(key, stop) < 0), end };
  }

  /** Excludes entries that were created later, and entries whose row was kept for another snapshot. */
  private wasThere(key: Uint8Array, value: Uint8Array): boolean {
    if (key[0] !== TablePrefix.ENTRIES) return true;
    this.reader.reset(value);
    return decodeInodeId(this.reader) <= this.snapshot.lastInodeId;
  }
}

/** The key in the form that `StoreViewAtSnapshot.keptRows` uses. */
export function rowKeyToString(key: Uint8Array): string {
  return Buffer.from(key.buffer, key.byteOffset, key.byteLength).toString('latin1');
}
