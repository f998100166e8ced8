/** The abort callbacks of each signal. Node.js warns above ten listeners per signal, and many calls may share one. */
const waiting = new WeakMap<AbortSignal, Set<() => void>>();

/** Calls `action` when the signal aborts. Returns the function that undoes this. */
export function onAbort(signal: AbortSignal, action: () => void): () => void {
  const actions = waiting.get(signal) ?? listenTo(signal);
  actions.add(action);
  return () => actions.delete(action);
}

/** Settles like `result`, or rejects as soon as the signal aborts. */
export function raceWithAbort<T>(result: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const forget = onAbort(signal, () => reject(abortError(signal)));
    result.then(resolve, reject).finally(forget);
  });
}

/** Throws the AbortError of Node.js if the signal is aborted. */
export function throwIfAborted(signal: AbortSignal | undefined): void {
  if (signal?.aborted) throw abortError(signal);
}

function listenTo(signal: AbortSignal): Set<() => void> {
  const actions = new Set<() => void>();
  waiting.set(signal, actions);
  signal.addEventListener('abort', () => {
    for (const action of actions) action();
  });
  return actions;
}

function abortError({ reason }: AbortSignal): Error {
  const error = new Error('The operation was aborted', { cause: reason });
  return Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' });
}
