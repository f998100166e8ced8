import { type Clock, PeriodicTask, type Random } from '@rfs/base/env';

/** The interval is random, because a fixed one, as in `EventLoopDelay`, can stay in phase with a CPU quota's period. */
const MAX_INTERVAL_MS = 1000;
const SAMPLES = 15;

/**
 * Measures how long work that arrives at a random time waits until this process runs. A CPU quota, swapping or an
 * overloaded host raise this delay. Unlike the latencies that peers measure, it needs no writes.
 */
export class SchedulingDelayMonitor {
  private readonly samplesMs = new Array<number>(SAMPLES).fill(0);
  private readonly sampler: PeriodicTask;

  constructor(clock: Clock, random: Random) {
    let dueMs = 0;
    const planSample = (): number => {
      const intervalMs = 1 + random.below(MAX_INTERVAL_MS);
      dueMs = clock.monotonicMs() + intervalMs;
      return intervalMs;
    };
    this.sampler = new PeriodicTask(clock, planSample, () => {
      this.samplesMs.shift();
      this.samplesMs.push(Math.max(0, Math.floor(clock.monotonicMs() - dueMs)));
    }).start();
  }

  /** The median of the recent samples. A single pause is one sample, however long it is. */
  get medianMs(): number {
    return this.samplesMs.toSorted((a, b) => a - b)[SAMPLES >> 1] as number;
  }

  close(): void {
    this.sampler.stop();
  }
}
