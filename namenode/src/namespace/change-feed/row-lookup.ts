import type { StoreReader } from '@rfs/base/store';
import { idInRowKey, type RowKeyBuilder, TablePrefix, tableKeyBounds } from '../rows/keys.js';

/** One row of the feed. `value` is a copy. */
export interface StoredChangeFeedRow {
  readonly first: number;
  readonly value: Uint8Array;
}

/** The store with the feed, outside a batch. */
interface Source {
  readonly store: StoreReader;
  readonly keys: RowKeyBuilder;
}

/** The first log index from which all events are retained; undefined if no events are recorded. */
export function oldestEventLogIndex({ store }: Source): number | undefined {
  let oldest: number | undefined;
  store.range(...tableKeyBounds(TablePrefix.FEED), (key) => {
    oldest = idInRowKey(key);
    return false;
  });
  return oldest;
}

/** The row with the events from `index` on; undefined if those events were removed. */
export function findChangeFeedRow({ store, keys }: Source, index: number): StoredChangeFeedRow | undefined {
  const [from] = tableKeyBounds(TablePrefix.FEED);
  return firstOf(store, from, keys.ofInode(TablePrefix.FEED, index + 1), true);
}

/** The row after the one with the key `first`; undefined for the newest row. */
export function nextChangeFeedRow({ store, keys }: Source, first: number): StoredChangeFeedRow | undefined {
  const [, to] = tableKeyBounds(TablePrefix.FEED);
  return firstOf(store, keys.ofInode(TablePrefix.FEED, first + 1), to, false);
}

function firstOf(
  store: StoreReader,
  from: Uint8Array,
  to: Uint8Array,
  reverse: boolean,
): StoredChangeFeedRow | undefined {
  let found: StoredChangeFeedRow | undefined;
  store.range(
    from,
    to,
    (key, value) => {
      found = { first: idInRowKey(key), value: Uint8Array.from(value) };
      return false;
    },
    reverse,
  );
  return found;
}
