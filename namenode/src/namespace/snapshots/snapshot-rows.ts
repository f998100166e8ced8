import { ByteReader } from '@rfs/base/bytes';
import type { StoreReader } from '@rfs/base/store';
import { entryNameInRowKey, TablePrefix } from '../rows/keys.js';
import { decodeInodeId } from '../rows/records.js';
import {
  decodeRowVersion,
  keyAfterRowVersions,
  oldestRowVersion,
  rowKeyOfVersion,
  rowVersionForSnapshot,
  rowVersionKey,
  type SnapshotRowVersion,
  snapshotNumberOfRowVersion,
} from './row-versions.js';
import type { Snapshot } from './snapshot-manager.js';

/** The number of live rows, and of keys with row versions, that are merged at a time. It doubles up to the maximum. */
const FIRST_CHUNK_ROWS = 16;
const MAX_CHUNK_ROWS = 512;
/** If a key has more row versions than this, a lookup is cheaper than reading on. */
const FEW_VERSIONS = 8;
/** A scan that may pause does so after this many rows that the snapshot does not have. */
const MAX_HIDDEN_ROWS = 1000;

interface Row {
  readonly key: Buffer;
  /** Undefined means that the key had no row. */
  readonly value: Uint8Array | undefined;
}

interface KeptRow {
  readonly key: Buffer;
  kept: SnapshotRowVersion | undefined;
}

type RowVisitor = Parameters<StoreReader['range']>[2];

/** A view of a snapshot, whose scans must pass rows that were added later. */
export interface PausingStoreReader extends StoreReader {
  /** Like `range`, but pauses after a limited number of such rows. Then it returns the key of the last one. */
  rangeOrPause(from: Uint8Array, to: Uint8Array, visit: RowVisitor): Uint8Array | undefined;
}

/**
 * Visits a range of a directory's entries, like `StoreReader.range`. Between two entries of a snapshot there can be any
 * number of later ones, so the scan of a snapshot may pause. Then the result is the name after which it must continue.
 */
export function visitEntriesOrPause(
  store: StoreReader | PausingStoreReader,
  from: Uint8Array,
  to: Uint8Array,
  visit: RowVisitor,
): string | undefined {
  if (!('rangeOrPause' in store)) {
    store.range(from, to, visit);
    return undefined;
  }
  const key = store.rangeOrPause(from, to, visit);
  return key && entryNameInRowKey(key);
}

/** The rows of a store as a snapshot sees them. Only rows of inodes that are in the snapshot are valid. */
export class StoreViewAtSnapshot implements PausingStoreReader {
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

  range(from: Uint8Array, to: Uint8Array, visit: RowVisitor, reverse = false): void {
    const rows = this.rowsBetween(from, to);
    for (const { key, value } of reverse ? [...rows].reverse() : rows) {
      if (value !== undefined && this.wasThere(key, value) && !visit(key, value)) return;
    }
  }

  rangeOrPause(from: Uint8Array, to: Uint8Array, visit: RowVisitor): Uint8Array | undefined {
    let hidden = 0;
    for (const { key, value } of this.rowsBetween(from, to)) {
      if (value !== undefined && this.wasThere(key, value)) {
        if (!visit(key, value)) break;
      } else if (++hidden === MAX_HIDDEN_ROWS) return key;
    }
    return undefined;
  }

  /** The keys that have a row or a row version, each with the row that is valid for the snapshot's time. */
  private *rowsBetween(from: Uint8Array, to: Uint8Array): Generator<Row, void> {
    // A visitor may reuse the memory of the bounds.
    const bound = Uint8Array.from(to);
    let next: Uint8Array | undefined = from;
    for (let most = FIRST_CHUNK_ROWS; next !== undefined; most = Math.min(2 * most, MAX_CHUNK_ROWS)) {
      const { rows, end } = this.chunk(next, bound, most);
      yield* rows;
      next = end;
    }
  }

  /** Some rows from `from` on, and the position of the next ones; undefined when there are no more. */
  private chunk(
    from: Uint8Array,
    to: Uint8Array,
    most: number,
  ): { readonly rows: Row[]; readonly end: Uint8Array | undefined } {
    const rows = new Map<string, Row>();
    let liveEnd: Buffer | undefined;
    this.store.range(from, to, (key, value) => {
      if (rows.size === most) liveEnd = Buffer.from(key);
      else rows.set(rowKeyToString(key), { key: Buffer.from(key), value: Uint8Array.from(value) });
      return liveEnd === undefined;
    });
    const versions = this.versionsBetween(from, liveEnd ?? to, most + 1);
    const end = versions.length > most ? versions.at(-1)?.key : liveEnd;
    for (const { key, kept } of versions) {
      const text = rowKeyToString(key);
      if (kept !== undefined || !rows.has(text)) rows.set(text, { key, value: kept?.value });
    }
    const inOrder = [...rows.values()].sort((a, b) => Buffer.compare(a.key, b.key));
    return { rows: end === undefined ? inOrder : inOrder.filter(({ key }) => Buffer.compare(key, end) < 0), end };
  }

  /** The first `most` keys that have row versions, each with the version that the snapshot sees, if any. */
  private versionsBetween(from: Uint8Array, to: Uint8Array, most: number): KeptRow[] {
    const found: KeptRow[] = [];
    const end = rowVersionKey(to);
    for (let next: Uint8Array | undefined = rowVersionKey(from); next !== undefined;) {
      let count = 0;
      this.store.range(next, end, (kept, bytes) => {
        const key = Buffer.from(rowKeyOfVersion(kept));
        if (found.at(-1)?.key.equals(key) !== true) {
          if (found.length === most) return false;
          found.push({ key, kept: undefined });
          count = 0;
        }
        const number = snapshotNumberOfRowVersion(kept);
        if (number >= this.snapshot.number) (found.at(-1) as KeptRow).kept ??= decodeRowVersion(number, bytes);
        return ++count <= FEW_VERSIONS;
      });
      const crowded = count > FEW_VERSIONS ? found.at(-1) : undefined;
      if (crowded !== undefined) crowded.kept ??= oldestRowVersion(this.store, crowded.key, this.snapshot.number);
      next = crowded && keyAfterRowVersions(crowded.key);
    }
    return found;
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
