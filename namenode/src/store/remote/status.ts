/** Totals since the start of the process. */
export class RemoteStoreCounters {
  /** Page cache hits and misses. */
  hits = 0;
  misses = 0;
  /** Round trips for missed pages and for the head, and their total time. */
  reads = 0;
  readMs = 0;
  /** Attempts to write a checkpoint, and their total time. */
  checkpoints = 0;
  checkpointMs = 0;
  /** Reads and checkpoints that failed. */
  errors = 0;
}

export interface RemoteStoreStatus extends Readonly<RemoteStoreCounters> {
  /** The last log entry of the newest checkpoint that this namenode has seen, and the last one that it has applied. */
  readonly checkpointIndex: number;
  readonly appliedIndex: number;
  readonly bufferBytes: number;
  readonly maxBufferBytes: number;
  readonly cacheBytes: number;
  readonly maxCacheBytes: number;
  /** Why the store cannot be read or written now; undefined while it can. */
  readonly error: string | undefined;
}

/** How many applied entries are not yet in the remote store. A namenode that is behind the store has none. */
export function checkpointLag({ appliedIndex, checkpointIndex }: RemoteStoreStatus): number {
  return Math.max(0, appliedIndex - checkpointIndex);
}
