import { statfsSync } from 'node:fs';
import { constants } from 'node:os';
import { assert } from '@rfs/base/assert';
import { type LmdbNativeDatabase, lmdbStatusToError } from './lmdb-database.js';
import type { WriteBufferRowSet } from './write-buffer/row-set.js';

type Done = (error: Error | null) => void;

/** With less free space than this, a disk counts as full. */
const MIN_FREE_BYTES = 1 << 20;

/** True when a write to the database in `directory` has failed because its disk is full. */
export function isDiskFullError(error: Error, directory: string): boolean {
  const { code } = error as { code?: unknown };
  const { ENOSPC, EDQUOT, EIO } = constants.errno;
  if (code !== EIO) return code === ENOSPC || code === EDQUOT;
  // LMDB reports a partial write as EIO.
  const { bavail, bsize } = statfsSync(directory);
  return bavail * bsize < MIN_FREE_BYTES;
}

/**
 * Writes rows into a database in the background, so that the event loop waits neither for the transaction nor for the
 * disk. lmdb's own writer does the work. The rows already have the form of its instructions.
 */
export class LmdbBackgroundWriter {
  private readonly database: LmdbNativeDatabase;
  /** The rows being written. They must stay referenced until the write completes. */
  private rows: WriteBufferRowSet | null = null;
  private closed: (() => void) | null = null;

  constructor(database: LmdbNativeDatabase) {
    this.database = database;
  }

  get busy(): boolean {
    return this.rows !== null;
  }

  /**
   * Writes all rows as one transaction. Only one may run at a time. Calls `done(null)` once the rows survive a power
   * loss.
   */
  write(rows: WriteBufferRowSet, done: Done): void {
    assert(!this.busy, 'two transactions of the store at once');
    this.rows = rows;
    this.database.env.startWriting(rows.seal(), (status) => {
      this.rows = null;
      done(lmdbStatusToError(status));
      this.closed?.();
    });
  }

  /** Calls `done` when the running write has ended. */
  close(done: () => void): void {
    if (this.busy) this.closed = done;
    else done();
  }
}
