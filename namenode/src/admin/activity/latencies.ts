/** Histogram buckets per power of two of the duration. The error of a percentile is thus at most about 10%. */
const SUB_BUCKETS = 8;
const SUB_BUCKET_BITS = 3;
/** Enough buckets for up to nine minutes. */
const BUCKETS = 29 * SUB_BUCKETS;

/** The durations of calls since the last reset. PERF: recording a call costs one addition. */
export class CallLatencies {
  private readonly buckets = new Uint32Array(BUCKETS);
  private count = 0;

  record(tookMs: number): void {
    // The highest set bit selects the power of two, and the following bits select the sub-bucket.
    const scaled = Math.min(tookMs * 1000 * SUB_BUCKETS + SUB_BUCKETS, 0xffff_ffff) >>> 0;
    const doubling = 31 - Math.clz32(scaled) - SUB_BUCKET_BITS;
    const bucket = doubling * SUB_BUCKETS + ((scaled >>> doubling) & (SUB_BUCKETS - 1));
    this.buckets[bucket] = (this.buckets[bucket] as number) + 1;
    this.count++;
  }

  /** The time in ms within which `share` of all calls completed; NaN when there were no calls. */
  percentile(share: number): number {
    if (this.count === 0) return Number.NaN;
    let left = Math.ceil(this.count * share);
    let bucket = 0;
    for (; bucket < BUCKETS - 1; bucket++) {
      left -= this.buckets[bucket] as number;
      if (left <= 0) break;
    }
    const doubling = Math.floor(bucket / SUB_BUCKETS);
    const upper = (SUB_BUCKETS + (bucket % SUB_BUCKETS) + 1) * 2 ** doubling;
    return (upper - SUB_BUCKETS) / SUB_BUCKETS / 1000;
  }

  reset(): void {
    this.buckets.fill(0);
    this.count = 0;
  }
}
