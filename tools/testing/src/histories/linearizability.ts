/** A request on one object, as its client has seen it. Times are in any unit, from one clock. */
export interface HistoryOperation<State> {
  readonly start: number;
  /** Infinity if the outcome is unknown. Then the request may take effect at any later time, or never. */
  readonly end: number;
  /** The state after the request, or undefined if the object cannot have given the observed response in this state. */
  apply(state: State): State | undefined;
}

/**
 * True if the operations have an order that explains all responses, and in which none comes before one that had ended at its
 * start. This is the search of Wing and Gong with a cache of the visited configurations (Lowe, "Testing for linearizability", 2017).
 * Its time is exponential in the number of concurrent operations, so check each object alone.
 * @param initial states are compared by their JSON
 */
export function isLinearizable<State>(initial: State, history: readonly HistoryOperation<State>[]): boolean {
  const operations = history.toSorted((a, b) => a.start - b.start);
  const visited = new Set<string>();
  /** A configuration has applied all operations before `next`, except those that are `pending`. */
  const stack = [{ state: initial, next: 0, pending: [] as number[] }];
  const at = (index: number) => operations[index] as HistoryOperation<State>;
  for (let top = stack.pop(); top !== undefined; top = stack.pop()) {
    let { next } = top;
    const pending = [...top.pending];
    let firstEnd = Math.min(...pending.map((index) => at(index).end));
    for (; next < operations.length && at(next).start <= firstEnd; next++) {
      pending.push(next);
      firstEnd = Math.min(firstEnd, at(next).end);
    }
    if (firstEnd === Number.POSITIVE_INFINITY) return true;
    for (const index of pending) {
      const state = at(index).apply(top.state);
      if (state === undefined) continue;
      const successor = { state, next, pending: pending.filter((other) => other !== index) };
      const key = JSON.stringify(successor);
      if (!visited.has(key)) stack.push(successor);
      visited.add(key);
    }
  }
  return false;
}
