import { setMaxListeners } from 'node:events';

/** Runs `work` with a signal that SIGINT and SIGTERM abort. The result is undefined if `work` was aborted that way. */
export async function interruptible<T>(work: (stop: AbortSignal) => Promise<T>): Promise<T | undefined> {
  const interrupt = new AbortController();
  // Every running move adds a listener, and there may be a thousand.
  setMaxListeners(0, interrupt.signal);
  const stop = (): void => interrupt.abort();
  process.once('SIGINT', stop).once('SIGTERM', stop);
  try {
    return await work(interrupt.signal);
  } catch (error) {
    if (error === interrupt.signal.reason) return undefined;
    throw error;
  } finally {
    process.removeListener('SIGINT', stop).removeListener('SIGTERM', stop);
  }
}
