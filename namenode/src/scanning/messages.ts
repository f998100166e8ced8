/** What the thread gets at its start. */
export interface ScanStart {
  /** The folder of the store. */
  readonly folder: string;
  /** In shared memory: the number of batches whose blocks the main thread has taken, or STOP. */
  readonly taken: Int32Array;
}

/** A BlockBatch that the thread has filled. */
export interface FilledBatch {
  readonly memory: SharedArrayBuffer;
  readonly count: number;
  readonly isLast: boolean;
}

/** The main thread wants no more blocks. */
export const STOP = -1;
