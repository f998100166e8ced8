/** What the thread gets at its start. */
export interface ScanStart {
  /** The folder of the store. */
  readonly folder: string;
}

/** A BlockBatch that the thread has filled. */
export interface FilledBatch {
  readonly memory: SharedArrayBuffer;
  readonly count: number;
  readonly isLast: boolean;
}

/** The main thread has taken the blocks of the oldest batch, or it wants no more. */
export type ToScan = 'taken' | 'stop';
