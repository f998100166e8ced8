/** Hadoop's metrics are renewed at most this often. */
const WINDOW_MS = 10_000;

/**
 * The average of recent observations, as Hadoop's metrics show it. It stays constant for ten seconds, and is then
 * recomputed from the observations since the last update.
 */
export class RecentAverage {
  /** The number of observations that the average covers. */
  recentCount = 0;
  private count = 0;
  private sum = 0;
  private fromMs = Number.NEGATIVE_INFINITY;
  private average = 0;

  /** Takes the number and the sum of all observations since the start. Returns 0 when there were none. */
  next(count: number, sum: number, nowMs: number): number {
    if (nowMs - this.fromMs < WINDOW_MS) return this.average;
    this.average = count === this.count ? 0 : (sum - this.sum) / (count - this.count);
    this.recentCount = count - this.count;
    this.count = count;
    this.sum = sum;
    this.fromMs = nowMs;
    return this.average;
  }
}
