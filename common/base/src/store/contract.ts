import type { StoreCorruption } from './corruption.js';
import type { RowMissScope } from './row-miss.js';

/**
 * The ordered key-value store for the namespace: a small synchronous interface. LMDB, memory and the remote store
 * implement it, and one test suite checks them all. Keys have 1 to 511 bytes, do not begin with 255, are not the single
 * byte 0, and are compared as unsigned bytes. Values are bytes. A read of a remote store may miss (`RowMissPolicy`). A read
 * that needs a damaged row throws StoreCorruption.
 */
export interface StoreReader {
  /** The value for a key. It is valid only until the next call on the store, so decode it at once. */
  get(key: Uint8Array): Uint8Array | undefined;
  /**
   * Visits the rows from `from` (included) to `to` (excluded) in order, or backwards with `reverse`, until `visit`
   * returns false. Key and value are valid only during the visit, because the next row overwrites them. The visitor may
   * read from the store and reuse the memory of the bounds, but must not write.
   * @param skipsDamage omits damaged rows instead of throwing. The caller must then check `Store.damage`
   */
  range(
    from: Uint8Array,
    to: Uint8Array,
    visit: (key: Uint8Array, value: Uint8Array) => boolean,
    reverse?: boolean,
    skipsDamage?: boolean,
  ): void;
}

export interface StoreWriter extends StoreReader {
  put(key: Uint8Array, value: Uint8Array): void;
  /** Deletes a row. Nothing happens if it does not exist. */
  delete(key: Uint8Array): void;
}

/** A view that does not change while others write. Close it soon, because an open one keeps old pages in use. */
export interface StoreSnapshot extends StoreReader {
  close(): void;
}

export interface Store extends StoreReader {
  /** Only a store whose reads can miss has one. */
  readonly misses?: RowMissScope | undefined;
  /** The first damage that was found in the present content, if the store verifies its rows. */
  readonly damage?: StoreCorruption | undefined;
  /**
   * Memory used by rows that are already visible but not yet written to the engine's files. Writers may wait until it
   * is less.
   */
  readonly backlogBytes: number;
  /** Runs `body` in one write transaction. All its changes become visible together, or none if it throws. */
  write<T>(body: (writer: StoreWriter) => T): T;
  snapshot(): StoreSnapshot;
  /** Calls `done` when everything written before this call would survive a power loss. */
  whenDurable(done: (error: Error | null) => void): void;
  /** Waits for the last flush and closes the store. No call may follow. */
  close(done: (error: Error | null) => void): void;
}

/** A store whose rows are all on this machine. */
export interface LocalStore extends Store {
  /** Makes a consistent copy in `directory`, which must not exist, without stopping writers. */
  hotCopy(directory: string, done: (error: Error | null) => void): void;
}
