import type { KeyRange } from './overlay.js';

export interface RemoteStoreQuery {
  readonly keys: readonly string[];
  readonly ranges: readonly (KeyRange & { readonly maxRows: number; readonly maxBytes: number })[];
}

export interface RemoteRangeRows {
  readonly keys: string[];
  readonly values: string[];
  readonly hasMore: boolean;
}

export interface RemoteStoreQueryResult {
  readonly head: string | undefined;
  /** The values of the requested keys, in order. The list is truncated only if the values add up to many MB. */
  readonly values: readonly (string | undefined)[];
  readonly ranges: readonly RemoteRangeRows[];
}

export interface RemoteStoreCommit {
  readonly expectedHead: string | undefined;
  readonly head: string;
  /** Null deletes the row. */
  readonly writes: ReadonlyMap<string, string | null>;
}

/**
 * A `RemoteStoreEngine` as the store uses it, with the same guarantees. All bytes are Latin-1 text, and a read can block. A
 * read of many keys may span several snapshots, and returns the head of the last one. `done` is called once, and never
 * before the call has returned.
 */
export interface RemoteStoreConnection {
  read(query: RemoteStoreQuery, done: (result: RemoteStoreQueryResult | Error) => void): void;
  /** Blocks this thread for at most `waitMs`. During that time, a read that fails is repeated. */
  readSync(query: RemoteStoreQuery, waitMs: number): RemoteStoreQueryResult | Error;
  commit(commit: RemoteStoreCommit, done: (isCommitted: boolean | Error) => void): void;
}
