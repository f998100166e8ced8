/** Chooses a limited number of candidates at a time, so that each one is chosen before any is chosen again. */
export class RoundRobinSelector<T> {
  private readonly limit: number;
  /** The candidates that were chosen in this pass. */
  private readonly chosen = new Set<T>();

  constructor(limit: number) {
    this.limit = limit;
  }

  /** The first candidates that were not chosen in this pass. The list may differ from call to call. */
  next(candidates: readonly T[]): T[] {
    const waiting = candidates.filter((candidate) => !this.chosen.has(candidate));
    const batch = (waiting.length > 0 ? waiting : candidates).slice(0, this.limit);
    if (waiting.length <= this.limit) this.chosen.clear();
    else for (const candidate of batch) this.chosen.add(candidate);
    return batch;
  }
}
