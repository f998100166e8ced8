import { RowMiss } from './row-miss.js';

/**
 * The store does not contain what was written to it. Like any other miss, this is neither a defect nor a result, and
 * abandons the work that needs the row. Unlike other misses, it lasts until the store is replaced.
 */
export class StoreCorruption extends RowMiss {
  /** Every message begins with this text, by which a client recognizes it in the output of fsck. */
  static readonly MESSAGE_PREFIX = 'The store of the namespace is damaged';
  override readonly name = 'StoreCorruption';
  /** What was found, as a clause for other messages. */
  readonly finding: string;
  /** Set if another namenode may be able to serve the call that needed the row. */
  canFailOver = false;
  /** Set if the state in memory could not be reloaded, so that not even intact rows may be served. */
  isTotal = false;

  constructor(finding: string) {
    super();
    this.finding = finding;
    this.message =
      `${StoreCorruption.MESSAGE_PREFIX}: ${finding}. Unless another namenode or a checkpoint has an intact copy, restore a ` +
      'backup with "rfs restore FILE"';
  }
}

/** Returns undefined if `read` meets a damaged row. The store has then recorded the damage (`Store.damage`). */
export function catchStoreCorruption<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof StoreCorruption) return undefined;
    throw error;
  }
}
