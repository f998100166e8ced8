/** How adjacent values are aggregated into one point. `most` is the maximum. */
type Join = 'mean' | 'most' | 'last';

/** The length of a step, and the number of steps that are kept. */
type Resolution = readonly [stepMs: number, steps: number];

/** One value for each series; NaN when nothing was measured. */
type Values<Name extends string> = Readonly<Record<Name, number>>;

/** Values at equal time intervals. */
export interface TimeSeriesColumns<Name extends string> {
  readonly stepMs: number;
  /** The wall-clock time of the first values, in ms. */
  readonly startMs: number;
  /** The oldest value comes first. Null when nothing was measured. */
  readonly series: Readonly<Record<Name, readonly (number | null)[]>>;
}

/** A ring buffer of samples: the newest replace the oldest. */
class Ring<Name extends string> {
  private readonly joins: Readonly<Record<Name, Join>>;
  private readonly names: readonly Name[];
  private readonly stepMs: number;
  private readonly length: number;
  private readonly values: Float64Array;
  /** The number of the newest step: the wall-clock time divided by the step. */
  private newest = 0;
  /** The number of samples aggregated into the newest step. */
  private joined = 0;

  constructor(joins: Readonly<Record<Name, Join>>, [stepMs, length]: Resolution) {
    this.joins = joins;
    this.names = Object.keys(joins) as Name[];
    this.stepMs = stepMs;
    this.length = length;
    this.values = new Float64Array(length * this.names.length).fill(Number.NaN);
  }

  record(atMs: number, sample: Values<Name>): void {
    this.moveTo(atMs);
    for (const [column, name] of this.names.entries()) {
      const at = this.indexOf(this.newest, column);
      this.values[at] = joined(this.joins[name], this.values[at] as number, this.joined, sample[name]);
    }
    this.joined++;
  }

  /** Returns all values, or joins neighbouring ones so that there are at most `points`. */
  columns(nowMs: number, points: number): TimeSeriesColumns<Name> {
    const each = Math.max(1, Math.ceil(this.length / points));
    return this.last(nowMs, Math.floor(this.length / each), each);
  }

  /** The steps from the one that contains `sinceMs`. */
  since(sinceMs: number, nowMs: number): TimeSeriesColumns<Name> {
    const steps = Math.floor(nowMs / this.stepMs) - Math.floor(sinceMs / this.stepMs) + 1;
    return this.last(nowMs, Math.max(0, Math.min(steps, this.length)), 1);
  }

  /** Merges the result of another ring's `since`. Steps that are too old or in the future are skipped. */
  merge({ stepMs, startMs, series }: TimeSeriesColumns<Name>, nowMs: number, overwrite: boolean): void {
    if (stepMs !== this.stepMs) return;
    this.moveTo(nowMs);
    const first = Math.floor(startMs / stepMs);
    for (const [column, name] of this.names.entries()) {
      for (const [offset, value] of series[name].entries()) {
        if (value === null || !this.holds(first + offset)) continue;
        const at = this.indexOf(first + offset, column);
        if (overwrite || Number.isNaN(this.values[at])) this.values[at] = value;
      }
    }
  }

  /** The newest `count` points, each aggregated from `each` steps. The last point ends at `nowMs`. */
  private last(nowMs: number, count: number, each: number): TimeSeriesColumns<Name> {
    const first = Math.floor(nowMs / this.stepMs) + 1 - count * each;
    const series = Object.fromEntries(
      this.names.map((name, column) => [
        name,
        Array.from({ length: count }, (_, point) => this.joinedAt(name, column, first + point * each, each)),
      ]),
    ) as Record<Name, (number | null)[]>;
    return { stepMs: each * this.stepMs, startMs: first * this.stepMs, series };
  }

  private holds(step: number): boolean {
    return step <= this.newest && step > this.newest - this.length;
  }

  private indexOf(step: number, column: number): number {
    return (step % this.length) * this.names.length + column;
  }

  /**
   * Makes the step that contains `nowMs` the newest, and clears the steps in between. The clock may have moved either
   * way.
   */
  private moveTo(nowMs: number): void {
    const step = Math.floor(nowMs / this.stepMs);
    // If the clock was set back only a little, new samples are added to the newest step.
    if (step === this.newest || step === this.newest - 1) return;
    const last = Math.max(step, this.newest);
    const skipped = Math.min(Math.abs(step - this.newest), this.length);
    for (let at = last - skipped + 1; at <= last; at++) {
      this.values.fill(Number.NaN, this.indexOf(at, 0), this.indexOf(at, this.names.length));
    }
    this.newest = step;
    this.joined = 0;
  }

  private joinedAt(name: Name, column: number, first: number, count: number): number | null {
    let value = Number.NaN;
    let found = 0;
    for (let step = first; step < first + count; step++) {
      const next = this.holds(step) ? (this.values[this.indexOf(step, column)] as number) : Number.NaN;
      if (Number.isNaN(next)) continue;
      value = joined(this.joins[name], value, found, next);
      found++;
    }
    return found === 0 ? null : value;
  }
}

/** Adds one value to `before`, which is the aggregate of `count` values. */
function joined(how: Join, before: number, count: number, next: number): number {
  if (Number.isNaN(next)) return before;
  if (Number.isNaN(before)) return next;
  if (how === 'mean') return before + (next - before) / (count + 1);
  return how === 'most' ? Math.max(before, next) : next;
}

/** Several series over several ranges of time. Each value takes 8 bytes, and the size never changes. */
export class TimeSeriesHistory<Name extends string, Range extends string> {
  private readonly rings: Readonly<Record<Range, Ring<Name>>>;
  private readonly ranges: readonly Range[];

  constructor(joins: Readonly<Record<Name, Join>>, resolutions: Readonly<Record<Range, Resolution>>) {
    this.ranges = Object.keys(resolutions) as Range[];
    this.rings = this.byRange((range) => new Ring(joins, resolutions[range]));
  }

  /** @param atMs wall-clock time */
  record(atMs: number, sample: Values<Name>): void {
    for (const range of this.ranges) this.rings[range].record(atMs, sample);
  }

  /** One range for a chart, in at most `points` points. */
  columns(range: Range, nowMs: number, points: number): TimeSeriesColumns<Name> {
    return this.rings[range].columns(nowMs, points);
  }

  /** All that was recorded since a time, for {@link merge}. */
  since(sinceMs: number, nowMs: number): Record<Range, TimeSeriesColumns<Name>> {
    return this.byRange((range) => this.rings[range].since(sinceMs, nowMs));
  }

  /** Merges the values of another history. Without `overwrite`, they only fill gaps. */
  merge(other: Readonly<Record<Range, TimeSeriesColumns<Name>>>, nowMs: number, overwrite: boolean): void {
    for (const range of this.ranges) this.rings[range].merge(other[range], nowMs, overwrite);
  }

  private byRange<T>(make: (range: Range) => T): Record<Range, T> {
    return Object.fromEntries(this.ranges.map((range) => [range, make(range)])) as Record<Range, T>;
  }
}

const CLUSTER_SERIES = {
  /** Completed calls per second. */
  operations: 'mean',
  /** Bytes per second that datanodes sent to readers. */
  bytesRead: 'mean',
  /** Bytes per second that datanodes received from writers and from other datanodes. */
  bytesWritten: 'mean',
  latencyP50Ms: 'mean',
  latencyP99Ms: 'most',
  usedBytes: 'last',
  capacityBytes: 'last',
  underReplicated: 'last',
  missing: 'most',
  files: 'last',
} as const;

/** What a namenode measures of itself and of the cluster. */
export type MetricsSample = Values<keyof typeof CLUSTER_SERIES>;

/** The time between two samples. */
export const METRICS_SAMPLE_INTERVAL_MS = 2000;

export type ClusterMetricsHistory = TimeSeriesHistory<keyof MetricsSample, 'hour' | 'day' | 'month'>;

/** An empty history for the last hour, day and month. It uses 320 KB of memory. */
export function createClusterMetricsHistory(): ClusterMetricsHistory {
  return new TimeSeriesHistory(CLUSTER_SERIES, {
    hour: [METRICS_SAMPLE_INTERVAL_MS, 1800],
    day: [60_000, 1440],
    month: [3_600_000, 720],
  });
}
