import type { Store, StoreReader } from '@rfs/base/store';
import { tableKeyBounds } from './keys.js';

/** The number of rows that are read in one step. */
const STEP_ROWS = 500;

/** Visits the rows of a table in several steps. The store must not change in between. */
export class TableWalk {
  private next: Uint8Array;
  private readonly end: Uint8Array;

  constructor(table: number) {
    [this.next, this.end] = tableKeyBounds(table);
  }

  /**
   * Visits at most `rows` more rows. Returns true when there are no more. Key and value are only valid during the
   * visit.
   */
  step(store: Store, rows: number, visit: (key: Uint8Array, value: Uint8Array) => void): boolean {
    let left = rows;
    store.range(this.next, this.end, (key, value) => {
      if (left-- <= 0) {
        this.next = Uint8Array.from(key);
        return false;
      }
      visit(key, value);
      return true;
    });
    return left >= 0;
  }
}

/** Visits all rows from `from` on and before `to`, some in each step. `visit` must not read from the store. */
export function* visitRowsInSteps(
  store: StoreReader,
  from: Uint8Array,
  to: Uint8Array,
  visit: (key: Uint8Array, value: Uint8Array) => void,
  stepRows = STEP_ROWS,
): Generator<void, void> {
  const end = Uint8Array.from(to);
  for (let next: Uint8Array | undefined = from; next !== undefined;) {
    let left = stepRows;
    let more: Uint8Array | undefined;
    store.range(next, end, (key, value) => {
      if (left-- === 0) {
        more = Uint8Array.from(key);
        return false;
      }
      visit(key, value);
      return true;
    });
    next = more;
    yield;
  }
}

/** True if there are more than `most` rows from `from` on and before `to`. Reads about that many, some in each step. */
export function* hasMoreRowsThan(
  store: StoreReader,
  from: Uint8Array,
  to: Uint8Array,
  most: number,
): Generator<void, boolean> {
  let count = 0;
  for (const _ of visitRowsInSteps(store, from, to, () => count++, Math.min(most + 1, STEP_ROWS))) {
    if (count > most) return true;
    yield;
  }
  return false;
}
