import type { Clock } from '@rfs/base/env';
import type { Connection } from './connection.js';

export interface RemoteStoreOptions {
  readonly connection: Connection;
  readonly clock: Clock;
  readonly defer: (action: () => void) => void;
  /** The limit of the page cache, without the resident ranges. */
  readonly cacheBytes: number;
  /** The limit of the write buffer. The before-images of the undo log, and those of a snapshot, have the same limit. */
  readonly bufferBytes: number;
  /** Rows that are read when the store is opened, and stay in memory. So a read of them never misses. */
  readonly resident: readonly (readonly [from: Uint8Array, to: Uint8Array])[];
  /** Called when the store has gone back, or holds the state of another log. It is not used any more. */
  readonly fatal: (error: Error) => void;
}
