import { AssertionFailure } from '@rfs/base/assert';
import { ByteWriter } from '@rfs/base/bytes';
import { asLocalFault } from '@rfs/base/failure';
import {
  type RowMissScope,
  type Store,
  StoreCorruption,
  type StoreReader,
  type StoreSnapshot,
  type StoreWriter,
} from '@rfs/base/store';
import {
  addToStoreDigest,
  DIGEST_RANGE_END_KEY,
  DIGEST_RANGE_START_KEY,
  encodeDigestRow,
  MAX_ROW_KEY_BYTES,
  readRecordedScrubPosition,
  readRecordedStoreDigest,
  type ScrubPosition,
  STORE_DIGEST_KEY,
  storeDigestMismatchError,
} from './digest.js';
import {
  appendRowChecksum,
  damagedRowError,
  isRowChecksumValid,
  ROW_CHECKSUM_BYTES,
  readRowChecksum,
  verifyAndStripRowChecksum,
} from './row-checksum.js';

/** The reads of an engine, whose values end with their checksums. */
export interface StoreEngineReader extends StoreReader {
  /** Called after `get` has found nothing. Throws StoreCorruption if damage may have misled the search. */
  confirmAbsent?(key: Uint8Array): void;
  /** A key about `rows` rows after `from`, for an engine that reads narrow ranges faster. */
  keyAhead?(from: Uint8Array, rows: number): Uint8Array | undefined;
}

/** What an engine caches and buffers differs between members, so its errors must never become a command's result. */
const ENGINE = 'the store engine';

type Visit = Parameters<StoreReader['range']>[2];
type Report = (error: unknown) => void;

/** Verifies each row that is read from an engine. Ranges omit the row of the digest. */
class VerifiedReader implements StoreReader {
  private readonly engine: StoreEngineReader;
  private readonly report: Report;

  constructor(engine: StoreEngineReader, report: Report) {
    this.engine = engine;
    this.report = report;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    if (key.length > MAX_ROW_KEY_BYTES) return undefined;
    try {
      const stored = this.engine.get(key);
      if (stored !== undefined) return verifyAndStripRowChecksum(key, stored);
      this.engine.confirmAbsent?.(key);
      return undefined;
    } catch (error) {
      this.report(error);
      throw asLocalFault(ENGINE, error);
    }
  }

  range(from: Uint8Array, to: Uint8Array, visit: Visit, reverse = false, skipsDamage = false): void {
    let isVisiting = false;
    const verify: Visit = (key, stored) => {
      if (isRowChecksumValid(key, stored)) {
        isVisiting = true;
        const continues = visit(key, stored.subarray(0, stored.length - ROW_CHECKSUM_BYTES));
        isVisiting = false;
        return continues;
      }
      if (!skipsDamage) throw damagedRowError(key);
      this.report(damagedRowError(key));
      return true;
    };
    try {
      const start = from.length <= 1 && !from[0] ? DIGEST_RANGE_START_KEY : copyBound(from);
      this.engine.range(start, copyBound(to), verify, reverse, skipsDamage);
    } catch (error) {
      this.report(error);
      throw isVisiting ? error : asLocalFault(ENGINE, error);
    }
  }
}

/**
 * Copies a bound of a range, because the visitor may build the keys of its own reads in that memory. An engine may fail
 * on a long bound, so the bytes that cannot affect the result are omitted.
 */
function copyBound(bound: Uint8Array): Buffer {
  return Buffer.from(bound.length > MAX_ROW_KEY_BYTES ? bound.subarray(0, MAX_ROW_KEY_BYTES + 1) : bound);
}

/** A snapshot of an engine whose reads throw StoreCorruption instead of returning a damaged row. */
export function verifiedStoreSnapshot(
  snapshot: StoreSnapshot & StoreEngineReader,
  report: Report = () => undefined,
): StoreSnapshot {
  const reader = new VerifiedReader(snapshot, report);
  return { get: reader.get.bind(reader), range: reader.range.bind(reader), close: () => snapshot.close() };
}

/**
 * A store that detects damage in its engine. A checksum in each row finds changed bytes when the row is read. The
 * digest of all rows finds missing and outdated rows when the store is scrubbed.
 */
export class VerifiedStore<Engine extends Store & StoreEngineReader = Store> implements Store {
  /** Rows must not be read or written through this. */
  readonly engine: Engine;
  damage: StoreCorruption | undefined;
  /** Called each time that damage is found, before the error is thrown. It must not use the store. */
  onDamage: (damage: StoreCorruption) => void = () => undefined;
  /** The number of rows that were added ahead of a scrub, less those that were deleted there. */
  rowsAddedAhead = 0;
  private readonly reader: VerifiedReader;
  private readonly memory = new ByteWriter(64 << 10);
  private transaction: StoreWriter | undefined;
  /** The digest with the changes of the running transaction. */
  private pendingDigest = 0;
  /** Null before the first row; undefined until the recorded position has been read. */
  private position: ScrubPosition | null | undefined;
  private readonly writer: StoreWriter = {
    get: (key) => this.reader.get(key),
    range: (from, to, visit, reverse) => this.reader.range(from, to, visit, reverse),
    put: (key, value) => this.replace(key, appendRowChecksum(key, value, this.memory)),
    delete: (key) => this.replace(key, undefined),
  };

  constructor(engine: Engine) {
    this.engine = engine;
    this.reader = new VerifiedReader(engine, this.report);
  }

  get misses(): RowMissScope | undefined {
    return this.engine.misses;
  }

  get backlogBytes(): number {
    return this.engine.backlogBytes;
  }

  /** Equal for stores to which the same rows were written. Throws like a read. */
  get digest(): number {
    return readRecordedStoreDigest(this.reader);
  }

  /** Where `scrub` continues; null if it begins with the first row. Throws like a read. */
  get scrubPosition(): Readonly<ScrubPosition> | null {
    if (this.position === undefined) this.position = readRecordedScrubPosition(this.reader);
    return this.position;
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.reader.get(key);
  }

  range(from: Uint8Array, to: Uint8Array, visit: Visit, reverse?: boolean, skipsDamage?: boolean): void {
    this.reader.range(from, to, visit, reverse, skipsDamage);
  }

  write<T>(body: (writer: StoreWriter) => T): T {
    const position = this.scrubPosition;
    this.position = position && { ...position };
    try {
      return this.engine.write((transaction) => {
        const before = this.digest;
        this.transaction = transaction;
        this.pendingDigest = before;
        const result = body(this.writer);
        if (this.pendingDigest !== before)
          transaction.put(STORE_DIGEST_KEY, encodeDigestRow(this.pendingDigest, this.position));
        return result;
      });
    } catch (error) {
      this.position = position;
      this.report(error);
      throw error;
    }
  }

  snapshot(): StoreSnapshot {
    return verifiedStoreSnapshot(this.engine.snapshot(), this.report);
  }

  whenDurable(done: (error: Error | null) => void): void {
    this.engine.whenDurable((error) => {
      this.report(error);
      done(error);
    });
  }

  close(done: (error: Error | null) => void): void {
    this.engine.close(done);
  }

  /** Records `error` as damage of this store if it is a StoreCorruption. */
  readonly report: Report = (error) => {
    if (!(error instanceof StoreCorruption)) return;
    this.damage ??= error;
    this.onDamage(error);
  };

  /** Must be called when the engine's content has been replaced. */
  onReplaced(): void {
    this.damage = undefined;
    this.restartScrub();
  }

  /** Makes the next call of `scrub` begin with the first row. */
  restartScrub(): void {
    this.position = null;
  }

  /** Records the position of the scrub, as each change of a row does too. Throws like a write. */
  saveScrubPosition(): void {
    const row = encodeDigestRow(this.digest, this.scrubPosition);
    this.engine.write((transaction) => transaction.put(STORE_DIGEST_KEY, row));
  }

  /**
   * Verifies up to `maxRows` more rows. Returns true when all rows were verified and add up to the digest. Throws
   * StoreCorruption, or another RowMiss, after which the call can be repeated.
   */
  scrub(maxRows: number): boolean {
    const from = this.scrubPosition?.key ?? DIGEST_RANGE_START_KEY;
    let digest = this.scrubPosition?.digest ?? 0;
    let left = maxRows;
    try {
      let next = this.engine.keyAhead?.(from, maxRows);
      this.engine.range(from, next ?? DIGEST_RANGE_END_KEY, (key, stored) => {
        if (!isRowChecksumValid(key, stored)) throw damagedRowError(key);
        if (left-- === 0) {
          next = Uint8Array.from(key);
          return false;
        }
        digest = addToStoreDigest(digest, readRowChecksum(stored));
        // A scan does not use the keys in the inner nodes of a tree, but a lookup does.
        if (this.engine.get(key) === undefined) throw damagedRowError(key, 'cannot be found by its key');
        return true;
      });
      if (next === undefined && digest !== this.digest) throw storeDigestMismatchError();
      this.position = next === undefined ? null : { key: next, digest };
      return next === undefined;
    } catch (error) {
      this.report(error);
      throw error;
    }
  }

  /** The old row is not verified. If damage hides it or has changed its checksum, the next scrub finds a wrong digest. */
  private replace(key: Uint8Array, stored: Uint8Array | undefined): void {
    const transaction = this.transaction as StoreWriter;
    // PERF: this does not use `assert`, because the message would be built on every call.
    if (key.length > MAX_ROW_KEY_BYTES || (key.length <= 1 && !key[0]))
      throw new AssertionFailure(`an invalid key of ${key.length} bytes`);
    let change = stored === undefined ? 0 : readRowChecksum(stored);
    let old: Uint8Array | undefined;
    try {
      old = transaction.get(key);
      if (old !== undefined) change -= readRowChecksum(old);
      if (stored === undefined) transaction.delete(key);
      else transaction.put(key, stored);
    } catch (error) {
      throw asLocalFault(ENGINE, error);
    }
    this.pendingDigest = addToStoreDigest(this.pendingDigest, change);
    const { position } = this;
    if (!position) return;
    if (Buffer.compare(key, position.key) < 0) position.digest = addToStoreDigest(position.digest, change);
    else this.rowsAddedAhead += Number(old === undefined) - Number(stored === undefined);
  }
}
