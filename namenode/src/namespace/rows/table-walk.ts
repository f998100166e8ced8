import type { Store } from '@rfs/base/store';
import { tableKeyBounds } from './keys.js';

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
