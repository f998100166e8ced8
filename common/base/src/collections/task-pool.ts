/**
 * A limit that nested pools share. The first task of a pool takes the place of the task that waits for that pool, so nested
 * pools cannot deadlock.
 */
export class ConcurrencyLimit {
  /** How many further tasks may run beside the first one of each pool. */
  spare: number;

  constructor(maxTasks: number) {
    this.spare = maxTasks - 1;
  }
}

/** Runs a limited number of tasks at a time. A caller with another task waits until one has ended. */
class TaskPool {
  private readonly limit: ConcurrencyLimit;
  private readonly running = new Set<Promise<void>>();
  private readonly waiting: (() => void)[] = [];
  private failure: { error: unknown } | undefined;

  constructor(limit: number | ConcurrencyLimit) {
    this.limit = typeof limit === 'number' ? new ConcurrencyLimit(limit) : limit;
  }

  /** Resolves when the task has started. If an earlier task has failed, it throws that error instead. */
  async run(work: () => Promise<unknown>): Promise<void> {
    const { limit, running } = this;
    while (running.size > 0 && limit.spare <= 0) await new Promise<void>((resume) => this.waiting.push(resume));
    this.rethrow();
    if (running.size > 0) limit.spare--;
    const task: Promise<void> = this.attempt(work).then(() => {
      running.delete(task);
      if (running.size > 0) limit.spare++;
      for (const resume of this.waiting.splice(0)) resume();
    });
    running.add(task);
  }

  /** Waits for the running tasks. */
  async drain(): Promise<void> {
    await Promise.all(this.running);
  }

  /** Waits for the running tasks, and throws the first error of any task. */
  async finish(): Promise<void> {
    await this.drain();
    this.rethrow();
  }

  private async attempt(work: () => Promise<unknown>): Promise<void> {
    try {
      await work();
    } catch (error) {
      this.failure ??= { error };
    }
  }

  private rethrow(): void {
    if (this.failure !== undefined) throw this.failure.error;
  }
}

/**
 * Works on up to `limit` items at a time. After an error it starts no more work, and throws the first error. It returns or
 * throws only when no work is running.
 */
export async function forEachConcurrently<T>(
  items: Iterable<T> | AsyncIterable<T>,
  limit: number | ConcurrencyLimit,
  work: (item: T) => Promise<unknown>,
): Promise<void> {
  const pool = new TaskPool(limit);
  try {
    for await (const item of items) await pool.run(() => work(item));
  } finally {
    await pool.finish();
  }
}
