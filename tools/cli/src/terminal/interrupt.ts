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

/** Delays the first SIGINT or SIGTERM until `work` has ended, and calls `onDeferred` for it. A second one acts at once. */
export async function withDeferredSignals<T>(work: () => Promise<T>, onDeferred: () => void): Promise<T> {
  let deferred: NodeJS.Signals | undefined;
  const stopListening = () => process.off('SIGINT', defer).off('SIGTERM', defer);
  const defer = (signal: NodeJS.Signals): void => {
    deferred = signal;
    stopListening();
    onDeferred();
  };
  process.on('SIGINT', defer).on('SIGTERM', defer);
  try {
    return await work();
  } finally {
    stopListening();
    if (deferred !== undefined) process.kill(process.pid, deferred);
  }
}
