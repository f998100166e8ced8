/**
 * What a read does when its row is in a remote store and not in memory. A local store never has such a miss.
 * - `WAIT`: the thread waits for the row, as for a page of a file. This is right for all code, so it is the default.
 * - `WAIT_BRIEFLY`: the same while the store answers quickly. Otherwise the read throws a {@link RowMiss}.
 * - `THROW`: the read throws at once.
 */
export type MissPolicy = 'WAIT' | 'WAIT_BRIEFLY' | 'THROW';

/** A row is not in memory. It is neither a defect nor an answer: the same read may succeed later. */
export class RowMiss extends Error {
  override readonly name = 'RowMiss';
  /** Calls `done(true)` when it is worth reading again, or `done(false)`, maybe at once, if the store does not answer. */
  readonly whenFetched: (done: (isFetched: boolean) => void) => void;

  constructor(whenFetched: RowMiss['whenFetched'] = (done) => done(false)) {
    super('a row of the namespace could not be read from the remote store');
    this.whenFetched = whenFetched;
  }
}

let current: MissPolicy = 'WAIT';

/** The policy of the innermost running {@link orMiss}. */
export function missPolicy(): MissPolicy {
  return current;
}

/** Runs synchronous work that may be abandoned at any read of the store. Returns its result, or the miss that ended it. */
export function orMiss<T>(work: () => T, policy: MissPolicy = 'WAIT_BRIEFLY'): T | RowMiss {
  const outer = current;
  current = policy;
  try {
    return work();
  } catch (error) {
    if (error instanceof RowMiss) return error;
    throw error;
  } finally {
    current = outer;
  }
}
