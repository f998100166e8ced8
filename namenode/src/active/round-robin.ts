import type { Steps } from '../runtime/index.js';

/** A step ends between two lists, once it has passed this many candidates. */
const CANDIDATES_PER_STEP = 1000;

/** Chooses a limited number of candidates at a time, so that each one is chosen before any is chosen again. */
export class RoundRobinSelector<T> {
  private readonly limit: number;
  /** The candidates that were chosen in this pass. */
  private readonly chosen = new Set<T>();

  constructor(limit: number) {
    this.limit = limit;
  }

  /**
   * The first candidates that were not chosen in this pass. The lists may differ from call to call. They are read only
   * as far as needed, and each within one step.
   */
  *next(lists: Iterable<Iterable<T>>): Steps<T[]> {
    const first: T[] = [];
    const waiting: T[] = [];
    let passed = 0;
    for (const candidates of lists) {
      if (passed >= CANDIDATES_PER_STEP) {
        passed = 0;
        yield;
      }
      for (const candidate of candidates) {
        passed++;
        if (first.length < this.limit) first.push(candidate);
        if (this.chosen.has(candidate)) continue;
        if (waiting.length === this.limit) {
          for (const each of waiting) this.chosen.add(each);
          return waiting;
        }
        waiting.push(candidate);
      }
    }
    this.chosen.clear();
    return waiting.length > 0 ? waiting : first;
  }
}
