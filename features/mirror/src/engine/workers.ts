import { ConcurrencyLimit, forEachConcurrently } from '@rfs/base/collections';

/** Processes the entries of a tree concurrently, until `stop` is aborted. Nested loops share one limit. */
export class ConcurrentTreeWorkers {
  private readonly limit: ConcurrencyLimit;
  private readonly stop: AbortSignal;

  constructor(count: number, stop: AbortSignal) {
    this.limit = new ConcurrencyLimit(count);
    this.stop = stop;
  }

  each<T>(items: Iterable<T>, work: (item: T) => Promise<void>): Promise<void> {
    return forEachConcurrently([...items], this.limit, (item) => {
      this.stop.throwIfAborted();
      return work(item);
    });
  }
}
