import { createHistogram, type EventLoopUtilization, performance } from 'node:perf_hooks';
import { type Clock, msUntilNextPeriod, PeriodicTask } from '../env/index.js';
import type { Metrics } from './metrics.js';

const NS_PER_MS = 1e6;
/** The time between two samples of a busy daemon. */
const SHORTEST_MS = 20;
/** The time between two samples of an idle daemon. */
const LONGEST_MS = 1000;
/** A daemon is idle while its event loop works for less than this share of the time. */
const IDLE = 0.25;
/** The percentiles and the maximum cover between one and two times this period. */
const WINDOW_MS = 60_000;
/** The thresholds of Hadoop's JvmPauseMonitor. */
const INFO_PAUSE_MS = 1000;
const WARN_PAUSE_MS = 10_000;

/**
 * Measures how late the event loop runs its timers. A pause may be underestimated by the time between two samples,
 * because it may begin between them. Measuring starts with the constructor and ends with `close`.
 *
 * PERF: `monitorEventLoopDelay` of Node.js measures the same, but always wakes up at the same rate. With a sample every
 * 20 ms, an idle daemon needed 0.3 % of a CPU core for it. So samples are rare here while there is no work.
 */
export class EventLoopDelay {
  /** The delays above one second, those above ten seconds among them, and their sum. */
  readonly pauses = { count: 0, longCount: 0, totalMs: 0 };
  /** Both get each sample. The first is reported, and the second replaces it at the end of a window. */
  private histograms = [createHistogram({ figures: 2 }), createHistogram({ figures: 2 })] as const;
  private windowEndMs = Number.NEGATIVE_INFINITY;
  private sumMs = 0;
  private intervalMs = SHORTEST_MS;
  private dueMs = 0;
  private work: EventLoopUtilization = performance.eventLoopUtilization();
  private readonly clock: Clock;
  private readonly sampler: PeriodicTask;

  constructor(clock: Clock) {
    this.clock = clock;
    this.sampler = new PeriodicTask(clock, () => this.planSample(), this.sample).start();
  }

  close(): void {
    this.sampler.stop();
  }

  /** Adds the recent median, 99th percentile and maximum, and the sum since the start, to `metrics`, in seconds. */
  publish(metrics: Metrics): void {
    const percentiles = [
      ['p50', 50, 'Median delay'],
      ['p99', 99, '99th percentile of the delay'],
      ['max', 100, 'Longest delay'],
    ] as const;
    for (const [name, percent, text] of percentiles) {
      metrics.measure(
        `rfs_event_loop_delay_${name}_seconds`,
        `${text} of the event loop in the last one to two minutes`,
        () => {
          const [histogram] = this.histograms;
          return histogram.count === 0 ? 0 : histogram.percentile(percent) / NS_PER_MS / 1000;
        },
      );
    }
    metrics.measureTotal(
      'rfs_event_loop_delay_seconds_total',
      'Sum of the delays of the event loop',
      () => this.sumMs / 1000,
    );
  }

  /** Returns the delay until the next sample, in ms. */
  private planSample(): number {
    const delayMs = this.intervalMs === LONGEST_MS ? msUntilNextPeriod(this.clock, LONGEST_MS) : this.intervalMs;
    this.dueMs = this.clock.monotonicMs() + delayMs;
    return delayMs;
  }

  private readonly sample = (): void => {
    const nowMs = this.clock.monotonicMs();
    const delayMs = Math.max(0, nowMs - this.dueMs);
    if (nowMs >= this.windowEndMs) {
      const [older, newer] = this.histograms;
      older.reset();
      this.histograms = [newer, older];
      this.windowEndMs = nowMs + WINDOW_MS;
    }
    // A histogram only takes whole numbers from 1 on.
    for (const histogram of this.histograms) histogram.record(Math.max(1, Math.round(delayMs * NS_PER_MS)));
    this.sumMs += delayMs;
    if (delayMs > INFO_PAUSE_MS) {
      this.pauses.count++;
      this.pauses.totalMs += delayMs;
      if (delayMs > WARN_PAUSE_MS) this.pauses.longCount++;
    }
    const work = performance.eventLoopUtilization();
    const { utilization } = performance.eventLoopUtilization(work, this.work);
    this.work = work;
    this.intervalMs = utilization < IDLE ? Math.min(LONGEST_MS, this.intervalMs * 2) : SHORTEST_MS;
  };
}

/** How long the event loop of this thread has worked since its start. */
export function eventLoopBusyMs(): number {
  return performance.eventLoopUtilization().active;
}
