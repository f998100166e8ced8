import { ScratchBuffer } from '@rfs/base/bytes';
import { catchStoreCorruption, type StoreCorruption } from '@rfs/base/store';
import type { Transaction } from 'lmdb';
import { damagedRowError, isRowChecksumValid } from './integrity/row-checksum.js';
import type { StoreEngineReader } from './integrity/verified-store.js';
import type { LmdbNativeDatabase } from './lmdb-database.js';
import { classifyLmdbError } from './lmdb-database.js';
import { compareKey } from './write-buffer/first-rows-selector.js';
import { SortedWriteBufferRows } from './write-buffer/ordered-rows.js';
import type { WriteBuffer } from './write-buffer/write-buffer.js';

const VIEWS = 1024;

/**
 * lmdb returns a fast read in one shared buffer whose `length` property it overrides. Copying functions ignore that.
 * This class returns real views of that buffer: one for each length, created once.
 */
class SharedValues {
  private views: (Buffer | undefined)[] = [];
  private source: Buffer | null = null;

  view(raw: Buffer | undefined): Uint8Array | undefined {
    if (raw === undefined) return undefined;
    const length = raw.length;
    if (length >= VIEWS) return Buffer.from(raw.buffer, raw.byteOffset, length);
    if (raw !== this.source) {
      this.source = raw;
      this.views = new Array<Buffer | undefined>(VIEWS);
    }
    let view = this.views[length];
    if (view === undefined) {
      view = Buffer.from(raw.buffer, raw.byteOffset, length);
      this.views[length] = view;
    }
    return view;
  }
}

type Visit = (key: Uint8Array, value: Uint8Array) => boolean;

/**
 * Reads the rows on disk and the rows in memory as one sequence. A search that a damaged key has misled ends beside
 * that key, or between two rows that do not enclose the wanted key. So the rows on both sides of each gap are verified.
 */
export class LmdbReader implements StoreEngineReader {
  database: LmdbNativeDatabase;
  buffer: WriteBuffer;
  /** PERF: a command looks up a new key several times. */
  private lastAbsent: Uint8Array | undefined;
  /**
   * By the first byte of a key: a bound that no key of that table on disk exceeds. PERF: ids grow, so most new keys are
   * above it.
   */
  private tableEnds: (Uint8Array | undefined)[] = [];
  private readonly absentBytes = new ScratchBuffer();
  private readonly values = new SharedValues();
  private readonly scope: { transaction: Transaction } | undefined;

  /** @param transaction by default, each read sees the newest transaction */
  constructor(database: LmdbNativeDatabase, buffer: WriteBuffer, transaction?: Transaction) {
    this.database = database;
    this.buffer = buffer;
    this.scope = transaction && { transaction };
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const value = this.buffer.get(key);
    if (value !== undefined) return value ?? undefined;
    if (this.isKnownAbsent(key)) return undefined;
    let stored: Buffer | undefined;
    try {
      stored = this.database.getBinaryFast(key, this.scope);
    } catch (error) {
      throw classifyLmdbError(error as Error);
    }
    if (stored === undefined) this.tableEnds[key[0]!] ??= this.readTableEnd(key[0]!);
    return this.values.view(stored);
  }

  confirmAbsent(key: Uint8Array): void {
    if (this.isKnownAbsent(key) || this.buffer.get(key) !== undefined) return;
    if (this.confirmNeighbour(key, false) || this.confirmNeighbour(key, true)) throw misplaced(key);
    this.lastAbsent = this.absentBytes.copy(key, 0, key.length);
  }

  /** Must be called when the rows on disk have changed. */
  protected forgetAbsentKeys(): void {
    this.lastAbsent = undefined;
    this.tableEnds = [];
  }

  /**
   * The last key on disk before the next table, if the rows on both sides of that gap are intact. Otherwise the start
   * of the next table, so that the damage fails only the reads that need those rows.
   */
  private readTableEnd(table: number): Uint8Array {
    const next = Uint8Array.of(table + 1);
    const read = (): Uint8Array => {
      let last: Uint8Array = Uint8Array.of(table);
      this.confirmNeighbour(next, false);
      this.confirmNeighbour(next, true, (key) => (last = Uint8Array.from(key)));
      return last;
    };
    return catchStoreCorruption(read) ?? next;
  }

  /** True if the key is known not to be on disk. */
  private isKnownAbsent(key: Uint8Array): boolean {
    const end = this.tableEnds[key[0]!];
    if (end !== undefined && compareKey(key, 0, key.length, end) > 0) return true;
    return this.lastAbsent?.length === key.length && compareKey(key, 0, key.length, this.lastAbsent) === 0;
  }

  keyAhead(from: Uint8Array, rows: number): Uint8Array | undefined {
    let ahead: Uint8Array | undefined;
    this.scan(from, false, rows, (key) => {
      if (Buffer.compare(key, from) > 0) ahead = Uint8Array.from(key);
      return false;
    });
    return ahead;
  }

  range(from: Uint8Array, to: Uint8Array, visit: Visit, reverse = false, skipsDamage = false): void {
    if (Buffer.compare(from, to) >= 0) return;
    const [start, direction] = reverse ? [to, -1] : [from, 1];
    const buffered = new SortedWriteBufferRows(this.buffer, from, to, reverse);
    let isFirst = true;
    const confirmStart = (order: number): void => {
      isFirst = false;
      if (skipsDamage || order === 0) return;
      if (order < 0 || this.confirmNeighbour(start, !reverse)) throw misplaced(start);
    };
    this.scan(start, reverse, 0, (key, value) => {
      // The key of a damaged row says nothing about its position. The visitor rejects or skips that row.
      if (!isRowChecksumValid(key, value)) return visit(key, value);
      if (isFirst) {
        const order = Buffer.compare(key, start) * direction;
        confirmStart(order);
        if (reverse && order === 0) return true;
      }
      if (reverse ? compareKey(key, 0, key.length, from) < 0 : compareKey(key, 0, key.length, to) >= 0) return false;
      return buffered.merge(key, value, visit);
    });
    if (isFirst) confirmStart(1);
    buffered.finish(visit);
  }

  /** Verifies the nearest row on disk at `key` or in one direction from it. Returns true if that row has the key. */
  private confirmNeighbour(key: Uint8Array, reverse: boolean, onFound?: (key: Uint8Array) => void): boolean {
    let order = 1;
    this.scan(key, reverse, 0, (found, value) => {
      if (!isRowChecksumValid(found, value)) throw damagedRowError(found);
      order = reverse ? Buffer.compare(key, found) : Buffer.compare(found, key);
      onFound?.(found);
      return false;
    });
    if (order < 0) throw misplaced(key);
    return order === 0;
  }

  /** Visits the rows on disk from `start` (included) on, without the first `offset`, until `visit` returns false. */
  private scan(start: Uint8Array, reverse: boolean, offset: number, visit: Visit): void {
    const { database } = this;
    // Without the explicit end, a reverse scan would omit the lowest keys.
    const options = { start, end: undefined, reverse, offset, transaction: this.scope?.transaction };
    let isVisiting = false;
    database.encoder.begin();
    try {
      for (const { key, value } of database.getRange(options as object)) {
        isVisiting = true;
        if (!visit(key, value)) break;
        isVisiting = false;
      }
    } catch (error) {
      throw isVisiting ? error : classifyLmdbError(error as Error);
    } finally {
      database.encoder.end();
    }
  }
}

function misplaced(key: Uint8Array): StoreCorruption {
  return damagedRowError(key, 'cannot be found by its key');
}
