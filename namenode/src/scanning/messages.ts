/** What the thread gets at its start. */
export interface ScanStart {
  /** The folder of the store. */
  readonly folder: string;
}

/** A BlockBatch on its way to the main thread. Its memory goes back when the blocks are taken, and is filled again. */
export interface FilledBatch {
  readonly memory: ArrayBuffer;
  readonly count: number;
  readonly isLast: boolean;
}
