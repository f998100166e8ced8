/**
 * What a read does when its row is in a remote store and not in memory. A local store never has such a miss.
 * - `WAIT`: the thread waits for the row, as for a page of a file. This is right for all code, so it is the default.
 * - `WAIT_BRIEFLY`: like `WAIT` while the store responds quickly. Otherwise the read throws a {@link RowMiss}.
 * - `THROW`: the read throws at once.
 */
export type RowMissPolicy = 'WAIT' | 'WAIT_BRIEFLY' | 'THROW';

/** A row is not in memory. This is neither a defect nor a result: the same read may succeed later. */
export class RowMiss extends Error {
  override readonly name: string = 'RowMiss';

  constructor(whenFetched?: RowMiss['whenFetched']) {
    super('a row of the namespace could not be read from the remote store');
    // Without a function in a field, the error can be sent to another thread.
    if (whenFetched !== undefined) this.whenFetched = whenFetched;
  }

  /**
   * Calls `done(true)` when it is worth reading again, or `done(false)`, maybe at once, if the store does not respond.
   */
  whenFetched(done: (isFetched: boolean) => void): void {
    done(false);
  }
}

/** The first attempt of some work waits for this many rows. Each later attempt waits for 10% more. */
const FIRST_WAITS = 128;
const MAX_MISSES_TOGETHER = 1024;

/**
 * The policy for the misses of one member's store. The store reads it, and the code that reads from the store sets it
 * for the duration of some synchronous work.
 */
export class RowMissScope {
  private current: RowMissPolicy = 'WAIT';
  private waitsLeft = Number.POSITIVE_INFINITY;

  /** The policy of the innermost running `orMiss`. */
  get policy(): RowMissPolicy {
    return this.current;
  }

  /** The store calls this each time that it makes the thread wait for a row. */
  countWait(): void {
    if (--this.waitsLeft <= 0) this.current = 'THROW';
  }

  /**
   * Runs synchronous work that may be abandoned at any read of the store. Returns its result, or the miss that ended it.
   * @param attempt for work that is repeated after a miss, counted from 0. Then it waits only for some rows, so that it does
   * not hold up the event loop for long. Their number grows, so it also ends if the cache is too small for its rows
   */
  orMiss<T>(work: () => T, policy: RowMissPolicy = 'WAIT_BRIEFLY', attempt = Number.POSITIVE_INFINITY): T | RowMiss {
    const { current, waitsLeft } = this;
    this.current = policy;
    this.waitsLeft = FIRST_WAITS * 1.1 ** attempt;
    try {
      return work();
    } catch (error) {
      if (error instanceof RowMiss) return error;
      throw error;
    } finally {
      this.current = current;
      this.waitsLeft = waitsLeft;
    }
  }

  /**
   * Runs independent reads. If misses throw, the remaining reads are still attempted first, so that many rows are
   * fetched together.
   */
  readEach<T>(items: readonly T[], read: (item: T) => void): void {
    const misses: RowMiss[] = [];
    for (const item of items) {
      const result = this.current === 'THROW' ? this.orMiss(() => read(item), 'THROW') : read(item);
      if (result instanceof RowMiss && misses.push(result) === MAX_MISSES_TOGETHER) break;
    }
    if (misses.length > 0) throw misses.at(-1);
  }
}
