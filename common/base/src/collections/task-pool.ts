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

/**
 * Works on up to `limit` items at a time. After an error it starts no more work, and throws the first error. It returns or
 * throws only when no work is running.
 */
export async function forEachConcurrently<T>(
  items: Iterable<T> | AsyncIterable<T>,
  limit: number | ConcurrencyLimit,
  work: (item: T) => Promise<unknown>,
): Promise<void> {
  const shared = typeof limit === 'number' ? new ConcurrencyLimit(limit) : limit;
  const running = new Set<Promise<void>>();
  const errors: unknown[] = [];
  let onEnded: (() => void) | undefined;
  const attempt = async (item: T): Promise<void> => {
    try {
      await work(item);
    } catch (error) {
      errors.push(error);
    }
  };
  try {
    for await (const item of items) {
      while (running.size > 0 && shared.spare <= 0)
        await new Promise<void>((resume) => {
          onEnded = resume;
        });
      if (errors.length > 0) break;
      if (running.size > 0) shared.spare--;
      const task: Promise<void> = attempt(item).then(() => {
        running.delete(task);
        if (running.size > 0) shared.spare++;
        onEnded?.();
      });
      running.add(task);
    }
  } catch (error) {
    errors.push(error);
  }
  await Promise.all(running);
  if (errors.length > 0) throw errors[0];
}
