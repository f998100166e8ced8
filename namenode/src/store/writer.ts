import { statfsSync } from 'node:fs';
import { constants } from 'node:os';
import { assert } from '@rfs/base/assert';
import type { DiskSpace } from '@rfs/base/disk';
import { type LmdbNativeDatabase, type LmdbSpace, lmdbSpaceOf, lmdbStatusToError } from './lmdb-database.js';
import type { WriteBufferRowSet } from './write-buffer/row-set.js';

type Done = (error: Error | null) => void;

/** With less free space than this, a disk counts as full. A flush leaves it to the journal. */
const MIN_FREE_BYTES = 1 << 20;

/** True when a write to the database in `directory` has failed because its disk is full. */
export function isDiskFullError(error: Error, directory: string): boolean {
  const { code } = error as { code?: unknown };
  const { ENOSPC, EDQUOT, EIO } = constants.errno;
  if (code !== EIO) return code === ENOSPC || code === EDQUOT;
  // LMDB reports a partial write as EIO.
  const { bavail, frsize } = statfsSync(directory);
  return bavail * frsize < MIN_FREE_BYTES;
}

/** A high estimate of the pages that a transaction writes: each row may copy a page, and new pages may be half empty. */
function transactionBytes({ pageBytes, usedBytes }: LmdbSpace, rowCount: number, rowBytes: number): number {
  return Math.min(usedBytes, rowCount * pageBytes) + 2 * rowBytes;
}

/** The bytes that a transaction may write. Readers and the previous transaction still use some of the free pages. */
function roomBytesOf({ reusableBytes }: LmdbSpace, { availableBytes }: DiskSpace): number {
  return availableBytes - MIN_FREE_BYTES + reusableBytes / 2;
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
  private readonly measureDisk: (() => Promise<DiskSpace>) | undefined;
  /** The sizes and the room before the last write, or at the start. Until that is measured, no room is assumed. */
  private last: { readonly space: LmdbSpace; readonly roomBytes: number } | undefined;

  /** @param measureDisk without it, each write is attempted */
  constructor(database: LmdbNativeDatabase, measureDisk?: () => Promise<DiskSpace>) {
    this.database = database;
    this.measureDisk = measureDisk;
    if (measureDisk === undefined) return;
    const initial = { space: lmdbSpaceOf(database), roomBytes: 0 };
    this.last = initial;
    measureDisk().then(
      (disk) => (initial.roomBytes = roomBytesOf(initial.space, disk)),
      // Then no room is assumed, and the first write shows whether the disk works.
      () => undefined,
    );
  }

  /** True if these rows should be written now, because many more might not fit into one transaction. */
  isShortOfRoom(rowCount: number, rowBytes: number): boolean {
    const { last } = this;
    return (
      last !== undefined &&
      transactionBytes(last.space, rowCount, rowBytes) > Math.max(MIN_FREE_BYTES, last.roomBytes / 4)
    );
  }

  get busy(): boolean {
    return this.rows !== null;
  }

  /**
   * Writes all rows as one transaction. Only one may run at a time. Calls `done(null)` once the rows survive a power
   * loss. A transaction that may not fit fails with ENOSPC without being attempted.
   */
  write(rows: WriteBufferRowSet, done: Done): void {
    assert(!this.busy, 'two transactions of the store at once');
    this.rows = rows;
    const end: Done = (error) => {
      this.rows = null;
      done(error);
      this.closed?.();
    };
    const begin = (): void => this.database.env.startWriting(rows.seal(), (status) => end(lmdbStatusToError(status)));
    if (this.measureDisk === undefined) begin();
    // If the disk cannot be measured, the write itself shows whether the disk works.
    else
      this.measureDisk().then(
        (disk) => (this.fits(rows, disk) ? begin() : end(lmdbStatusToError(constants.errno.ENOSPC))),
        begin,
      );
  }

  private fits(rows: WriteBufferRowSet, disk: DiskSpace): boolean {
    const space = lmdbSpaceOf(this.database);
    const roomBytes = roomBytesOf(space, disk);
    this.last = { space, roomBytes };
    return transactionBytes(space, rows.size, rows.usedBytes) <= roomBytes;
  }

  /** Calls `done` when the running write has ended. */
  close(done: () => void): void {
    if (this.busy) this.closed = done;
    else done();
  }
}
