import { hashByteRange } from './row-hash.js';

/** What the index reads of a WriteBufferRowSet. */
interface IndexedRows {
  readonly end: number;
  after(row: number): number;
  prefixHash(row: number, prefixBytes: number): number;
  tableOf(row: number): number;
}

/** The position of the first row of a set. 0 means no row. */
export const ROW_SET_FIRST_ROW_OFFSET = 8;

/**
 * The first nine bytes of a key are the table and the number, and neighbouring rows of a range share them. So a range
 * with one such prefix looks only at the rows with that prefix.
 */
const KEY_PREFIX_BYTES = 9;
/** The key of a row version has one more byte before the number, so its first nine bytes are shared by 256 numbers. */
const LONG_KEY_PREFIX_BYTES = 10;

/** Finds rows of a set whose keys are near each other. Built at the first use, because most sets never need it. */
export class RowKeyPrefixIndex {
  private readonly prefixBytes: number;
  /** The index for ranges whose bounds are long prefixes. */
  private longer: RowKeyPrefixIndex | undefined;
  private end = 0;
  private readonly rows: number[] = [];
  /** The newest row in `rows` for each hash of a prefix, and for each row the one before it with the same hash. */
  private readonly newest = new Map<number, number>();
  private readonly before: number[] = [];
  /** Rows by the first byte of their key. */
  private readonly tables: number[][] = [];

  constructor(prefixBytes = KEY_PREFIX_BYTES) {
    this.prefixBytes = prefixBytes;
  }

  clear(): void {
    this.longer = undefined;
    if (this.end === 0) return;
    this.end = 0;
    this.rows.length = 0;
    this.newest.clear();
    this.before.length = 0;
    this.tables.length = 0;
  }

  /**
   * A superset of the rows of `set` with keys from `from` (inclusive) to `to` (exclusive), oldest first. Undefined if
   * the range is too wide for the index.
   */
  find(set: IndexedRows, from: Uint8Array, to: Uint8Array): readonly number[] | undefined {
    const { prefixBytes } = this;
    const isLong = to.length === LONG_KEY_PREFIX_BYTES && isOnePrefix(from, to, LONG_KEY_PREFIX_BYTES);
    if (isLong && prefixBytes < LONG_KEY_PREFIX_BYTES) {
      this.longer ??= new RowKeyPrefixIndex(LONG_KEY_PREFIX_BYTES);
      return this.longer.find(set, from, to);
    }
    if (isOnePrefix(from, to, prefixBytes)) {
      this.add(set);
      return this.withPrefix(hashByteRange(from, 0, prefixBytes));
    }
    if (!isOneTable(from, to)) return undefined;
    this.add(set);
    return this.tables[from[0]!] ?? [];
  }

  /** PERF: one loop without callbacks. It often runs over many rows before V8 has compiled it. */
  private add(set: IndexedRows): void {
    const { rows, newest, before, tables } = this;
    for (let row = Math.max(this.end, ROW_SET_FIRST_ROW_OFFSET); row < set.end; row = set.after(row)) {
      const prefix = set.prefixHash(row, this.prefixBytes);
      before.push(newest.get(prefix) ?? -1);
      newest.set(prefix, rows.length);
      rows.push(row);
      const table = set.tableOf(row);
      const sameTable = tables[table];
      if (sameTable === undefined) tables[table] = [row];
      else sameTable.push(row);
    }
    this.end = set.end;
  }

  /** All rows with a prefix, and perhaps some rows with another one. */
  private withPrefix(hash: number): readonly number[] {
    const found: number[] = [];
    for (let at = this.newest.get(hash) ?? -1; at >= 0; at = this.before[at]!) found.push(this.rows[at]!);
    return found.reverse();
  }
}

/** Whether all keys from `from` to `to` start with the first `prefixBytes` bytes of `from`. */
function isOnePrefix(from: Uint8Array, to: Uint8Array, prefixBytes: number): boolean {
  if (from.length < prefixBytes || to.length < prefixBytes) return false;
  // The prefixes are equal, or `to` is exactly the next prefix, which is excluded.
  let carry = to.length === prefixBytes ? 1 : 0;
  if (Buffer.compare(from.subarray(0, prefixBytes), to.subarray(0, prefixBytes)) === 0) return true;
  for (let at = prefixBytes - 1; at >= 0; at--) {
    const sum = from[at]! + carry;
    if ((sum & 0xff) !== to[at]) return false;
    carry = sum >> 8;
  }
  return true;
}

/** Whether all keys from `from` to `to` start with the first byte of `from`. */
function isOneTable(from: Uint8Array, to: Uint8Array): boolean {
  return from[0] === to[0] || (to.length === 1 && from[0]! + 1 === to[0]);
}
