import { existsSync, mkdirSync, renameSync, rm, rmSync } from 'node:fs';
import { join } from 'node:path';
import { assert } from '@rfs/base/assert';
import type { DiskSpace } from '@rfs/base/disk';
import type { Clock, Timer } from '@rfs/base/env';
import type { LocalStore, StoreSnapshot, StoreWriter } from '@rfs/base/store';
import { StoreCorruption } from '@rfs/base/store';
import type { StoreViews } from './follower-store.js';
import { VerifiedStore, verifiedStoreSnapshot } from './integrity/verified-store.js';
import { copyLmdbFile } from './lmdb-copy.js';
import { type LmdbNativeDatabase, type LmdbSpace, lmdbSpaceOf, openLmdbDatabase } from './lmdb-database.js';
import { LmdbReader } from './lmdb-reads.js';
import { LmdbSnapshot } from './lmdb-snapshot.js';
import type { WriteBufferRowSet } from './write-buffer/row-set.js';
import { WriteBuffer } from './write-buffer/write-buffer.js';
import { isDiskFullError, LmdbBackgroundWriter } from './writer.js';

/**
 * How long rows may stay in the write buffer before they are flushed to LMDB. Coalescing them costs less, because only
 * the last value of each key is written.
 */
export interface WriteBufferFlushOptions {
  readonly clock: Clock;
  readonly flushIntervalMs: number;
  /** When this many bytes of rows are buffered, they are written at once. */
  readonly flushBytes: number;
  /** Measures the store's disk before each flush, which is postponed if it may not fit. */
  readonly measureDisk?: () => Promise<DiskSpace>;
}

/**
 * Opens the ordered store in `directory`, which is created if it does not exist. Without `flushOptions`, rows are
 * flushed as soon as the previous flush has completed.
 */
export function openLmdbStore(directory: string, flushOptions?: WriteBufferFlushOptions): ReplaceableLmdbStore {
  return new ReplaceableLmdbStore(new LmdbStore(directory, flushOptions));
}

/**
 * Opens a read-only view of the on-disk state of the store in `directory`, for another thread of the writing process.
 * The view is immutable and contains everything that was durable when it was opened. Undefined if the directory has no
 * store.
 */
export function openLmdbView(directory: string): StoreSnapshot | undefined {
  return openLmdbViews(directory).open();
}

/**
 * Like `openLmdbView`, for a thread that opens one view after another.
 * @param beforeNativeObject is called before lmdb creates a cursor, a transaction or a database
 */
export function openLmdbViews(directory: string, beforeNativeObject = (): void => undefined): StoreViews {
  const noRows = new WriteBuffer();
  let database: LmdbNativeDatabase | undefined;
  return {
    open: () => {
      beforeNativeObject();
      if (database === undefined && !existsSync(join(directory, LMDB_FILE))) return undefined;
      database ??= openLmdbDatabase(directory);
      database.encoder.beforeVisit = beforeNativeObject;
      database.resetReadTxn();
      return verifiedStoreSnapshot(new LmdbSnapshot(database, noRows, new Set()));
    },
    close: () => void database?.close(),
  };
}

/** Deletes a store that is not open and will not be opened again. A missing store is not an error. */
export function removeLmdbStore(directory: string): void {
  rmSync(directory, { recursive: true, force: true });
}

/**
 * Moves a store, or a directory of stores, to the unused path `removedPath` at once, and then deletes it there in the
 * background, because deleting a large file takes time. The store must not be opened again.
 */
export function discardLmdbStore(directory: string, removedPath: string, done: (error: Error | null) => void): void {
  if (!existsSync(directory)) {
    done(null);
    return;
  }
  renameSync(directory, removedPath);
  rm(removedPath, { recursive: true, force: true }, done);
}

/** The file in a store's directory that contains the whole store while it is not open. */
export const LMDB_FILE = 'data.mdb';

/** The pause before a write is repeated after the disk was full. */
const FULL_RETRY_MS = 1000;
/** A write buffer that slows reads down is flushed within this time. */
const EARLY_FLUSH_MS = 300;

/** A store on LMDB, whose content can be replaced, during use, by the content of another directory. */
export class ReplaceableLmdbStore extends VerifiedStore<LmdbStore> implements LocalStore {
  /** The directory that holds the store's current content. */
  get directory(): string {
    return this.engine.directory;
  }

  /**
   * True if the last flush did not fit on the disk. Its rows stay readable in memory, and the write is retried until it
   * succeeds. Meanwhile `whenDurable` reports the error at once. Without `flushOptions`, which supplies the clock for
   * retries, the error is final.
   */
  get isDiskFull(): boolean {
    return this.engine.isDiskFull;
  }

  get space(): LmdbSpace {
    return lmdbSpaceOf(this.engine.database);
  }

  override restartScrub(): void {
    super.restartScrub();
    if (!existsSync(join(this.directory, LMDB_FILE))) this.report(new StoreCorruption('its file was removed'));
  }

  /** The copy is not verified; see `checkLmdbFile`. */
  hotCopy(directory: string, done: (error: Error | null) => void): void {
    this.engine.hotCopy(directory, done);
  }

  /**
   * From now on, all reads and writes use the content of `other`. The old content is dropped. Nothing may have been
   * written to `other`, and `other` must not be used afterwards. Open snapshots are closed. `done` is called when the old
   * files are closed.
   */
  exchange(other: ReplaceableLmdbStore, done: (error: Error | null) => void): void {
    this.engine.exchange(other.engine, done);
    this.onReplaced();
  }
}

/**
 * The store on LMDB. An lmdb commit blocks its thread on the disk, so the calling thread never commits. A transaction's
 * rows go into a write buffer, which every read checks first. A background thread writes the buffer as one lmdb
 * transaction, which contains only whole store transactions and only the last value of each key.
 */
class LmdbStore extends LmdbReader implements LocalStore {
  directory: string;
  private readonly transaction: LmdbWriter;
  private readonly flushOptions: WriteBufferFlushOptions | undefined;
  private readonly snapshots = new Set<StoreSnapshot>();
  private writer: LmdbBackgroundWriter;
  /** Resolves when all copies have ended. lmdb does not wait for them before it frees the database. */
  private copying: Promise<void> = Promise.resolve();
  private timer: Timer | null = null;
  private waiting: Waiting[] = [];
  private failure: Error | null = null;
  /** The error of the last write, while that write awaits a retry. */
  private diskFullError: Error | null = null;
  private closing = false;

  constructor(directory: string, flushOptions: WriteBufferFlushOptions | undefined) {
    super(openLmdbDatabase(directory), new WriteBuffer());
    this.directory = directory;
    this.writer = new LmdbBackgroundWriter(this.database, flushOptions?.measureDisk);
    this.flushOptions = flushOptions;
    this.transaction = new LmdbWriter(this);
  }

  get backlogBytes(): number {
    return this.buffer.usedBytes;
  }

  get isDiskFull(): boolean {
    return this.diskFullError !== null;
  }

  /** The error that prevents flushes to disk; null while flushes succeed. */
  private get error(): Error | null {
    return this.failure ?? this.diskFullError;
  }

  write<T>(body: (writer: StoreWriter) => T): T {
    assert(!this.closing, 'the store is closed');
    if (this.failure !== null) throw this.failure;
    const { buffer, transaction } = this;
    transaction.begin();
    buffer.begin();
    let result: T;
    try {
      result = body(transaction);
    } catch (error) {
      buffer.rollBack();
      throw error;
    } finally {
      transaction.end();
    }
    buffer.commit();
    this.maybeFlush();
    return result;
  }

  snapshot(): StoreSnapshot {
    assert(!this.transaction.active, 'a snapshot inside a write transaction');
    return new LmdbSnapshot(this.database, this.buffer.copy(), this.snapshots);
  }

  whenDurable(done: (error: Error | null) => void): void {
    this.whenFlushed(() => done(this.error));
  }

  hotCopy(directory: string, done: (error: Error | null) => void): void {
    try {
      mkdirSync(directory);
    } catch (error) {
      done(error as Error);
      return;
    }
    const begin = (): void => {
      if (this.error !== null) {
        done(this.error);
        return;
      }
      assert(!this.writer.busy, 'a copy begins during a flush');
      const copy = copyLmdbFile(this.database, join(this.directory, LMDB_FILE), join(directory, LMDB_FILE));
      this.copying = Promise.allSettled([this.copying, copy]).then(() => undefined);
      copy.then(
        () => done(this.failure),
        (error: unknown) => done(error as Error),
      );
    };
    this.whenFlushed(begin, 'unshift');
  }

  exchange(other: LmdbStore, done: (error: Error | null) => void): void {
    assert(!this.transaction.active && !this.closing, 'an exchange of a store that is being written or closed');
    assert(other.backlogBytes === 0, 'an exchange for a store that was written');
    for (const snapshot of this.snapshots) snapshot.close();
    const { database, writer } = this;
    this.directory = other.directory;
    this.database = other.database;
    this.writer = new LmdbBackgroundWriter(this.database, this.flushOptions?.measureDisk);
    this.buffer = new WriteBuffer();
    this.forgetAbsentKeys();
    this.failure = null;
    this.diskFullError = null;
    this.stopTimer();
    this.notifyWaiters(true);
    closeBoth(writer, database, this.copying, done);
  }

  close(done: (error: Error | null) => void): void {
    this.closing = true;
    this.whenFlushed(() => {
      this.stopTimer();
      closeBoth(this.writer, this.database, this.copying, (error) => done(this.error ?? error));
    });
  }

  /** Gives the buffered rows to the writer if there are enough of them, or if they have waited long enough. */
  private maybeFlush(): void {
    const { flushOptions, buffer } = this;
    if (this.writer.busy || this.error !== null || buffer.activeRows === 0) return;
    if (
      flushOptions === undefined ||
      this.waiting.length > 0 ||
      buffer.activeBytes >= flushOptions.flushBytes ||
      this.writer.isShortOfRoom(buffer.activeRows, buffer.activeBytes)
    ) {
      this.beginFlush();
    } else if (this.timer === null) this.flushWithin(flushOptions.flushIntervalMs, flushOptions.clock);
  }

  private flushWithin(leftMs: number, clock: Clock): void {
    this.timer = clock.setTimer(Math.min(leftMs, EARLY_FLUSH_MS), () => {
      if (leftMs <= EARLY_FLUSH_MS || this.buffer.slowsReads) this.beginFlush();
      else this.flushWithin(leftMs - EARLY_FLUSH_MS, clock);
    });
  }

  private readonly beginFlush = (): void => {
    this.stopTimer();
    if (!this.writer.busy) this.flush(this.buffer.beginFlush());
  };

  private flush(rows: WriteBufferRowSet): void {
    const { writer, flushOptions } = this;
    writer.write(rows, (error) => {
      if (writer !== this.writer) return;
      if (error === null) {
        this.onFlushed();
        return;
      }
      if (flushOptions !== undefined && !this.closing && isDiskFullError(error, this.directory)) {
        this.diskFullError = error;
        rows.unseal();
        this.timer = flushOptions.clock.setTimer(FULL_RETRY_MS, () => {
          this.timer = null;
          this.flush(rows);
        });
      } else this.failure ??= error;
      this.notifyWaiters(true);
    });
  }

  /** The rows are in the tree on disk now, so reads no longer need them in memory. */
  private onFlushed(): void {
    // This event loop iteration may have a read transaction that is too old to see the new rows.
    this.database.resetReadTxn();
    this.buffer.endFlush();
    this.forgetAbsentKeys();
    this.diskFullError = null;
    this.notifyWaiters(false);
    this.maybeFlush();
  }

  private stopTimer(): void {
    this.timer?.cancel();
    this.timer = null;
  }

  /**
   * Calls `action` when everything that was written before is in the tree on disk. It does not wait for later writes.
   * @param add with `unshift`, it runs before other actions can begin the next flush
   */
  private whenFlushed(action: () => void, add: 'push' | 'unshift' = 'push'): void {
    const flushes = (this.writer.busy ? 1 : 0) + (this.buffer.activeRows > 0 ? 1 : 0);
    if (flushes === 0 || this.error !== null) {
      action();
      return;
    }
    this.waiting[add]({ flushes, action });
    this.maybeFlush();
  }

  /** Called when a flush has completed. With `all`, no more flushes will follow. */
  private notifyWaiters(all: boolean): void {
    const { waiting } = this;
    this.waiting = [];
    for (const one of waiting) {
      one.flushes--;
      if (all || one.flushes === 0) one.action();
      else this.waiting.push(one);
    }
  }
}

/** The writer and the copies use the database, so it is closed last. */
function closeBoth(
  writer: LmdbBackgroundWriter,
  database: LmdbNativeDatabase,
  copying: Promise<void>,
  done: (error: Error | null) => void,
): void {
  writer.close(() => {
    copying
      .then(() => database.close())
      .then(
        () => done(null),
        (error: unknown) => done(error as Error),
      );
  });
}

interface Waiting {
  flushes: number;
  readonly action: () => void;
}

/** The writer that the function of a transaction receives. */
class LmdbWriter implements StoreWriter {
  private readonly store: LmdbStore;
  active = false;

  constructor(store: LmdbStore) {
    this.store = store;
  }

  begin(): void {
    assert(!this.active, 'a write transaction inside another');
    this.active = true;
  }

  end(): void {
    this.active = false;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.store.get(key);
  }

  range(
    from: Uint8Array,
    to: Uint8Array,
    visit: (key: Uint8Array, value: Uint8Array) => boolean,
    reverse?: boolean,
  ): void {
    this.store.range(from, to, visit, reverse);
  }

  put(key: Uint8Array, value: Uint8Array): void {
    assert(this.active, 'put outside a write transaction');
    this.store.buffer.set(key, value);
  }

  delete(key: Uint8Array): void {
    assert(this.active, 'delete outside a write transaction');
    this.store.buffer.set(key, null);
  }
}
