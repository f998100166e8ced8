import type { Logger } from '@rfs/base/log';

/** A key and its value. Keys have 1 to 511 bytes and are compared as unsigned bytes. A value may be empty. */
export interface Row {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/** A put, or a delete if `value` is null. */
export interface RowWrite {
  readonly key: Uint8Array;
  readonly value: Uint8Array | null;
}

/** The rows from `from` (included) to `to` (excluded), in ascending order, or from the last one down with `reverse`. */
export interface KeyRangeRequest {
  readonly from: Uint8Array;
  readonly to: Uint8Array;
  readonly reverse: boolean;
  /** At least 1. */
  readonly maxRows: number;
  /** The result ends with the row whose key and value reach this total, or earlier. */
  readonly maxBytes: number;
}

export interface KeyRangeResult {
  /** The first rows of the range in the order requested, without a gap. At least one if `hasMore`. */
  readonly rows: readonly Row[];
  /** False only if the range has no more rows. */
  readonly hasMore: boolean;
}

export interface RemoteStoreReadRequest {
  readonly keys: readonly Uint8Array[];
  readonly ranges: readonly KeyRangeRequest[];
}

/** `values` and `ranges` are in the order of the request. The caller may keep all these bytes. */
export interface RemoteStoreReadResult {
  /** Undefined in a store that was never written. */
  readonly head: Uint8Array | undefined;
  readonly values: readonly (Uint8Array | undefined)[];
  readonly ranges: readonly KeyRangeResult[];
}

/**
 * An ordered key-value store on other machines. It has rows, and one head row outside their key space, which every
 * commit replaces. It knows nothing of tables or Raft. Calls may run at the same time. Each has a deadline, after which
 * it rejects. An engine connects when it is used, and again after an error. Its errors never contain a password.
 */
export interface RemoteStoreEngine {
  /** Reads the head and the rows from one snapshot, which contains every commit that returned before the call. */
  read(request: RemoteStoreReadRequest): Promise<RemoteStoreReadResult>;
  /**
   * Atomically writes the rows and the new head, if the head is `expectedHead` (undefined: there is none). Resolves to
   * true once that is durable, and to false if the head did not match. After a rejection the outcome is unknown, and
   * the commit may even take effect later. `writes` has each key once, in any order, and usually a few MB at most.
   */
  commit(expectedHead: Uint8Array | undefined, newHead: Uint8Array, writes: readonly RowWrite[]): Promise<boolean>;
  close(): Promise<void>;
}

/** Plain data, so that it can be sent to a thread. */
export interface RemoteStoreEngineSettings {
  /** A valid value of `rfs.store`. It may contain a password. */
  readonly url: string;
  /** The deadline of each call. */
  readonly timeoutMs: number;
  /**
   * Set for an additional nameservice of a federation, whose namespace is stored next to the one that the URL names.
   */
  readonly nameservice?: string | undefined;
}

/** Connects to remote stores. An optional feature supplies it. */
export interface RemoteStoreDriver {
  /** The URL of the worker thread's entry point, which calls `serveEngineInWorker`. */
  readonly thread: string;
  /** Opens the engine that the settings name, in the caller's thread. It does not connect yet. */
  open(settings: RemoteStoreEngineSettings, log: Logger): Promise<RemoteStoreEngine>;
}

/** Everything that a thread needs to connect to a remote store. */
export type RemoteStoreConnectOptions = RemoteStoreEngineSettings & Pick<RemoteStoreDriver, 'thread'>;
