import { RowMiss, type RowMissScope } from '@rfs/base/store';
import { bytesToLatin1, lowerBound } from '../sorted-map.js';
import { parseCheckpointHead, type RemoteCheckpointHead } from './checkpoint-head.js';
import { type AppliedEntry, RemoteCheckpointVerifier } from './checkpoint-verifier.js';
import type { RemoteRangeRows, RemoteStoreQuery, RemoteStoreQueryResult } from './connection.js';
import type { RemoteStoreOptions } from './options.js';
import { type KeyRange, type OverlayRowVisitor, visitRowsWithOverlay } from './overlay.js';
import { type CachedRowPage, RemoteStorePageCache } from './page-cache.js';
import type { RemoteStoreCounters } from './status.js';
import { CheckpointUndoLog, NAMESPACE_KEY_UPPER_BOUND } from './undo-log.js';

/** How long a read blocks under the policy WAIT_BRIEFLY. After a read that took longer, such reads throw at once. */
const BRIEF_WAIT_MS = 500;
/** How long a read blocks under the policy WAIT. The read then throws, which stops the namenode. */
const LONG_WAIT_MS = 120_000;
/** A miss fetches this many rows starting at its key, and a quarter as many before the key. */
const FETCH_ROWS = 32;
/** A scan that runs off the end of a page fetches four times as many rows as last time, up to this number. */
const MAX_FETCH_ROWS = 2048;
const BYTES_PER_ROW = 512;
const MISSES_PER_READ = 64;
/** The maximum number of pending misses. Additional misses are not fetched. */
const MAX_PENDING = 10_000;

const UNDO_LOST = new Error('too much has changed in it since the checkpoint that is being read');

interface Miss {
  readonly key: string;
  readonly reverse: boolean;
  readonly waiting: ((isFetched: boolean) => void)[];
}

/**
 * Reads the rows of the remote store through the page cache. The result is correct for every key that this member has
 * not written since the base checkpoint; the write buffer has all other keys. Rows from a checkpoint between the base
 * and the applied index are used unchanged. Rows from a later checkpoint are rolled back to the base with the undo log.
 */
export class RemoteStorePageReader {
  readonly checkpoints: RemoteCheckpointVerifier;
  readonly cache: RemoteStorePageCache;
  /** Why the last non-blocking read failed. */
  error: Error | undefined;
  /** True if the last read failed or was slow. Reads then block only if they must. */
  isSlow = false;
  /** The undo log no longer leads back to the base. Only cached pages can be read until this member catches up. */
  isUndoLost = false;
  private readonly options: RemoteStoreOptions;
  private readonly counters: RemoteStoreCounters;
  private readonly misses: RowMissScope;
  private undo: CheckpointUndoLog;
  /** The misses that are being fetched, and those among them that are not sent yet. */
  private readonly pending = new Map<string, Miss>();
  private readonly unsent: Miss[] = [];
  private failure: Error | undefined;

  /** Opens the newest checkpoint. May throw a RowMiss, or the errors of `parseCheckpointHead`. */
  constructor(options: RemoteStoreOptions, counters: RemoteStoreCounters, misses: RowMissScope) {
    this.misses = misses;
    this.options = options;
    this.counters = counters;
    const waits = misses.policy === 'WAIT';
    const result = options.connection.readSync({ keys: [], ranges: [] }, waits ? LONG_WAIT_MS : BRIEF_WAIT_MS);
    if (result instanceof Error) throw waits ? unreadable(result) : new RowMiss();
    this.checkpoints = new RemoteCheckpointVerifier(parseCheckpointHead(result.head));
    this.undo = new CheckpointUndoLog(this.checkpoints.base);
    const resident = options.resident.map(([from, to]) => ({
      from: bytesToLatin1(from),
      to: bytesToLatin1(to),
      reverse: false,
    }));
    this.cache = new RemoteStorePageCache(options.cacheBytes, resident);
    for (const range of resident) this.range(range, () => true);
  }

  get(key: string): string | undefined {
    const { keys, values } = this.page(key, false);
    const at = lowerBound(keys, key);
    return keys[at] === key ? values[at] : undefined;
  }

  range({ from, to, reverse }: KeyRange, visit: OverlayRowVisitor): void {
    const end = to < NAMESPACE_KEY_UPPER_BOUND ? to : NAMESPACE_KEY_UPPER_BOUND;
    for (let at = reverse ? end : from; reverse ? at > from : at < end;) {
      const page = this.page(at, reverse);
      const { keys, values } = page;
      const step = reverse ? -1 : 1;
      for (let i = lowerBound(keys, at) - Number(reverse); i >= 0 && i < keys.length; i += step) {
        const key = keys[i] as string;
        if (key < from || key >= end || !visit(key, values[i] as string)) return;
      }
      at = reverse ? page.from : page.to;
    }
  }

  /** See `RemoteCheckpointVerifier.apply`. */
  apply(entries: readonly AppliedEntry[]): void {
    this.follow(() => this.checkpoints.apply(entries));
  }

  /** See `RemoteCheckpointVerifier.observe`. Undefined if the store must not be used any more. */
  observe(text: string | undefined, known: RemoteCheckpointHead): RemoteCheckpointHead | undefined {
    return this.follow(() => this.checkpoints.observe(text, known));
  }

  /** Reads the head. That also finds out whether a failing store has recovered. */
  poll(done: () => void): void {
    this.fetch([], done);
  }

  /** Fetches the misses of this event loop iteration now, in one blocking read. Returns false if there was nothing to do. */
  fetchMissedSync(): boolean {
    return (
      this.unsent.length > 0 &&
      !this.isSlow &&
      this.fetchSync(this.unsent.slice(-MISSES_PER_READ), BRIEF_WAIT_MS) === undefined
    );
  }

  private page(key: string, reverse: boolean): CachedRowPage {
    let page = this.cache.find(key, reverse);
    if (page === undefined) this.counters.misses++;
    else this.counters.hits++;
    for (; page === undefined; page = this.cache.find(key, reverse)) {
      const miss: Miss = { key, reverse, waiting: [] };
      const policy = this.misses.policy;
      if (policy === 'THROW' || (policy === 'WAIT_BRIEFLY' && this.isSlow)) throw this.fetchLater(miss);
      this.misses.countWait();
      const error = this.fetchSync([miss], policy === 'WAIT' ? LONG_WAIT_MS : BRIEF_WAIT_MS);
      if (error !== undefined) throw policy === 'WAIT' ? unreadable(error) : this.fetchLater(miss);
    }
    page.isReferenced = true;
    return page;
  }

  private fetchLater(miss: Miss): RowMiss {
    const { pending, unsent } = this;
    if (pending.size >= MAX_PENDING || this.isUndoLost) return new RowMiss();
    const { waiting } = pending.get(idOf(miss)) ?? miss;
    if (waiting === miss.waiting) {
      pending.set(idOf(miss), miss);
      if (unsent.push(miss) === 1) this.options.defer(() => this.sendMisses());
    }
    return new RowMiss((done) => (this.error === undefined ? waiting.push(done) : done(false)));
  }

  private sendMisses(): void {
    while (this.unsent.length > 0) {
      const misses = this.unsent.splice(0, MISSES_PER_READ);
      this.fetch(misses, (isFetched) => {
        for (const miss of misses) this.pending.delete(idOf(miss));
        for (const { waiting } of misses) for (const done of waiting) done(isFetched);
      });
    }
  }

  private fetch(misses: readonly Miss[], done: (isFetched: boolean) => void): void {
    const { query, receive } = this.prepare(misses);
    this.options.connection.read(query, (result) => {
      this.error = result instanceof Error ? result : undefined;
      done(receive(result) === undefined);
    });
  }

  private fetchSync(misses: readonly Miss[], waitMs: number): Error | undefined {
    if (this.isUndoLost) return UNDO_LOST;
    const { query, receive } = this.prepare(misses);
    const result = this.options.connection.readSync(query, waitMs);
    if (!(result instanceof Error)) this.error = undefined;
    return receive(result);
  }

  /**
   * Builds the query for some misses. `receive` returns an error if a retry is useless for now. Even without an error,
   * the pages may still be missing.
   */
  private prepare(misses: readonly Miss[]): {
    query: RemoteStoreQuery;
    receive(result: RemoteStoreQueryResult | Error): Error | undefined;
  } {
    const { checkpoints, counters, undo } = this;
    const { clock, bufferBytes } = this.options;
    const ranges = misses.filter(({ key, reverse }) => !this.cache.find(key, reverse)).map((miss) => this.around(miss));
    const undoRange = ranges.length > 0 && checkpoints.isBehind ? [undo.nextRange] : [];
    const query = { keys: [], ranges: [...ranges.flat(), ...undoRange] };
    const known = checkpoints.newest;
    const startMs = clock.monotonicMs();
    const receive = (result: RemoteStoreQueryResult | Error): Error | undefined => {
      const tookMs = clock.monotonicMs() - startMs;
      counters.reads++;
      counters.readMs += tookMs;
      this.isSlow = result instanceof Error || tookMs > BRIEF_WAIT_MS;
      if (result instanceof Error) {
        counters.errors++;
        return result;
      }
      const head = this.observe(result.head, known);
      if (head === undefined) return this.failure;
      const isAhead = head.index > checkpoints.applied.index;
      if (isAhead && undoRange.length > 0 && undo === this.undo) {
        this.isUndoLost ||= !undo.add(result.ranges.at(-1) as RemoteRangeRows) || undo.bytes > bufferBytes;
      }
      // A checkpoint before the base lacks rows that have left the write buffer meanwhile.
      const isUsable = isAhead ? this.undo.end >= head.undoEnd : head.index >= checkpoints.base.index;
      if (isUsable) this.fill(ranges, result, isAhead);
      return this.isUndoLost ? UNDO_LOST : undefined;
    };
    return { query, receive };
  }

  /** The ranges to fetch for a miss: one downwards from its key, and one upwards. One of them may be left out. */
  private around({ key, reverse }: Miss): RemoteStoreQuery['ranges'] {
    const { from, to } = this.cache.gapAt(key, reverse);
    const previous = this.cache.find(key, !reverse)?.fetchedRows ?? 0;
    const rows = Math.max(
      FETCH_ROWS,
      Math.min(4 * previous, MAX_FETCH_ROWS, Math.floor(this.options.cacheBytes / BYTES_PER_ROW)),
    );
    const limited = (range: KeyRange) => {
      const maxRows = range.reverse === reverse ? rows : FETCH_ROWS / 4;
      return { ...range, maxRows, maxBytes: maxRows * BYTES_PER_ROW };
    };
    const both = [limited({ from, to: key, reverse: true }), limited({ from: key, to, reverse: false })];
    return both.filter((range) => range.from < range.to);
  }

  private fill(
    requests: readonly RemoteStoreQuery['ranges'][],
    result: RemoteStoreQueryResult,
    isAhead: boolean,
  ): void {
    this.cache.evict();
    let next = 0;
    for (const ranges of requests) {
      const results = ranges.map(() => result.ranges[next++] as RemoteRangeRows);
      const page = joined(ranges, results);
      this.cache.fill(isAhead ? this.undone(page) : page);
    }
  }

  private undone(page: FetchedRows): FetchedRows {
    const keys: string[] = [];
    const values: string[] = [];
    visitRowsWithOverlay(
      this.undo.beforeImages,
      { ...page, reverse: false },
      (visit) => page.keys.every((key, at) => visit(key, page.values[at] as string)),
      (key, value) => keys.push(key) === values.push(value),
    );
    return { ...page, keys, values };
  }

  /** Runs a step of `checkpoints`, which may move the base or find the store unusable. */
  private follow<T>(step: () => T): T | undefined {
    if (this.failure !== undefined) return undefined;
    const { base } = this.checkpoints;
    try {
      return step();
    } catch (error) {
      this.failure = error as Error;
      this.options.fatal(this.failure);
      return undefined;
    } finally {
      if (this.checkpoints.base !== base) {
        this.undo = new CheckpointUndoLog(this.checkpoints.base);
        this.isUndoLost = false;
      }
    }
  }
}

type FetchedRows = Parameters<RemoteStorePageCache['fill']>[0];

/** Joins the results of the ranges from `around` into one range, limited to the keys whose rows are known. */
function joined(ranges: RemoteStoreQuery['ranges'], results: readonly RemoteRangeRows[]): FetchedRows {
  let { from, to } = ranges[0] as KeyRange;
  let keys: string[] = [];
  let values: string[] = [];
  for (const [at, range] of ranges.entries()) {
    const found = results[at] as RemoteRangeRows;
    const last = found.hasMore ? found.keys.at(-1) : undefined;
    if (range.reverse) from = last ?? from;
    else to = last === undefined ? range.to : `${last}\0`;
    keys = keys.concat(range.reverse ? found.keys.toReversed() : found.keys);
    values = values.concat(range.reverse ? found.values.toReversed() : found.values);
  }
  return { from, to, keys, values, fetchedRows: ranges.reduce((most, { maxRows }) => Math.max(most, maxRows), 0) };
}

function idOf({ key, reverse }: Miss): string {
  return (reverse ? '<' : '=') + key;
}

function unreadable({ message }: Error): Error {
  return new Error(`the remote store cannot be read: ${message}`);
}
