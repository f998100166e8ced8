/** A row with real views of its bytes, as range reads need them. */
export interface RowView {
  readonly key: Buffer;
  /** Null: the key was deleted. */
  readonly value: Buffer | null;
}

/**
 * Finds the first rows of a range, in the order of the visit, among many that come in any order. PERF: most visitors need
 * only some of the first rows, and sorting all of them would take up to 100 ms after many changes in one directory.
 */
export class FirstRowsSelector {
  private readonly limit: number;
  private readonly reverse: boolean;
  /** All wanted rows have keys from `from` (included) to `to` (excluded). */
  private from: Uint8Array;
  private to: Uint8Array;
  private rows: RowView[] = [];
  /** True when there are more rows after the first ones. */
  isCut = false;

  constructor(from: Uint8Array, to: Uint8Array, reverse: boolean, limit: number) {
    this.from = from;
    this.to = to;
    this.reverse = reverse;
    this.limit = limit;
  }

  /** Whether the row whose key has `length` bytes from `at` on may be among the first ones. */
  wants(bytes: Uint8Array, at: number, length: number): boolean {
    return compareKey(bytes, at, length, this.from) >= 0 && compareKey(bytes, at, length, this.to) < 0;
  }

  /** Adds a wanted row. Of two rows with the same key, the newer one must be added first. */
  add(row: RowView): void {
    if (this.rows.push(row) >= 2 * this.limit) this.sort();
  }

  /** The first rows in order, without the older ones of the same keys. */
  sorted(): readonly RowView[] {
    this.sort();
    return this.rows.filter((row, at) => at === 0 || Buffer.compare(this.rows[at - 1]!.key, row.key) !== 0);
  }

  /** The sort is stable, so the newer one of two rows with the same key stays the first. */
  private sort(): void {
    const { rows, limit, reverse } = this;
    rows.sort(reverse ? (a, b) => Buffer.compare(b.key, a.key) : (a, b) => Buffer.compare(a.key, b.key));
    if (rows.length <= limit) return;
    this.isCut = true;
    rows.length = limit;
    const last = rows[limit - 1]!.key;
    if (reverse) this.from = keyAfter(last);
    else this.to = last;
  }
}

/** The smallest key after `key`. */
export function keyAfter(key: Uint8Array): Uint8Array {
  const next = new Uint8Array(key.length + 1);
  next.set(key);
  return next;
}

/** Compares the `length` bytes from `at` on with a key. PERF: for short keys, this is faster than `Buffer.compare`. */
export function compareKey(bytes: Uint8Array, at: number, length: number, key: Uint8Array): number {
  const shared = Math.min(length, key.length);
  for (let i = 0; i < shared; i++) {
    const difference = bytes[at + i]! - key[i]!;
    if (difference !== 0) return difference;
  }
  return length - key.length;
}
