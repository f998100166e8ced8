/**
 * Processes the entries of a tree concurrently. Loops may be nested: they share one concurrency limit, and never wait
 * for a free worker.
 */
export class ConcurrentTreeWorkers {
  private spare: number;
  private readonly stop: AbortSignal;

  constructor(count: number, stop: AbortSignal) {
    this.spare = count - 1;
    this.stop = stop;
  }

  /** Resolves when all work has finished. After an error it starts no more work, and throws the first error. */
  async each<T>(items: Iterable<T>, work: (item: T) => Promise<void>): Promise<void> {
    const waiting = [...items];
    const helpers: Promise<void>[] = [];
    const errors: unknown[] = [];
    let next = 0;
    const run = async (): Promise<void> => {
      while (next < waiting.length && errors.length === 0) {
        const item = waiting[next++]!;
        if (next < waiting.length && this.spare > 0) {
          this.spare--;
          helpers.push(run().then(() => void this.spare++));
        }
        try {
          this.stop.throwIfAborted();
          await work(item);
        } catch (error) {
          errors.push(error);
        }
      }
    };
    await run();
    await Promise.all(helpers);
    if (errors.length > 0) throw errors[0];
  }
}
