import type { Clock } from '@rfs/base/env';
import type { RemoteStoreConnection } from './connection.js';

export interface RemoteStoreOptions {
  readonly connection: RemoteStoreConnection;
  readonly clock: Clock;
  readonly defer: (action: () => void) => void;
  /** The limit of the page cache, without the resident ranges. */
  readonly cacheBytes: number;
  /** The limit of the write buffer. The before-images of the undo log, and those of a snapshot, have the same limit. */
  readonly bufferBytes: number;
  /** The key ranges that are loaded when the store is opened and stay in memory, so that reading them never misses. */
  readonly resident: readonly (readonly [from: Uint8Array, to: Uint8Array])[];
  /** Called if the store has lost commits or holds the state of another log. The store is not used afterwards. */
  readonly fatal: (error: Error) => void;
}
