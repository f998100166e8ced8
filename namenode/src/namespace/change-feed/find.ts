import type { StoreReader } from '@rfs/base/store';
import { idInKey, type Keys, Table, tableBounds } from '../rows/keys.js';

/** One row of the feed. `value` is a copy. */
export interface FoundRow {
  readonly first: number;
  readonly value: Uint8Array;
}

/** The store with the feed, outside a batch. */
interface Source {
  readonly store: StoreReader;
  readonly keys: Keys;
}

/** The first log index from which all events are retained; undefined if no events are recorded. */
export function oldestEvent({ store }: Source): number | undefined {
  let oldest: number | undefined;
  store.range(...tableBounds(Table.FEED), (key) => {
    oldest = idInKey(key);
    return false;
  });
  return oldest;
}

/** The row with the events from `index` on; undefined if those events were removed. */
export function rowWith({ store, keys }: Source, index: number): FoundRow | undefined {
  const [from] = tableBounds(Table.FEED);
  return firstOf(store, from, keys.ofInode(Table.FEED, index + 1), true);
}

/** The row after the one with the key `first`; undefined for the newest row. */
export function rowAfter({ store, keys }: Source, first: number): FoundRow | undefined {
  const [, to] = tableBounds(Table.FEED);
  return firstOf(store, keys.ofInode(Table.FEED, first + 1), to, false);
}

function firstOf(store: StoreReader, from: Uint8Array, to: Uint8Array, reverse: boolean): FoundRow | undefined {
  let found: FoundRow | undefined;
  store.range(
    from,
    to,
    (key, value) => {
      found = { first: idInKey(key), value: Uint8Array.from(value) };
      return false;
    },
    reverse,
  );
  return found;
}
