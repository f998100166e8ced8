import { type Backoff, backoffDelayMs } from '../failure/index.js';
import { RowMiss } from '../store/index.js';
import { type Clock, msUntilNextPeriod, type Timer } from './clock.js';

/** One run of a `PeriodicTask`. */
export interface PeriodicRun {
  /** Aborted if the task is stopped during this run. */
  readonly signal: AbortSignal;
  /** For work with callbacks: the run lasts until the returned function is called, with an error if it has failed. */
  defer(): (error?: Error | null) => void;
}

/** If it returns a promise, the run lasts until that settles. Other results are ignored. */
export type PeriodicWork = (run: PeriodicRun) => unknown;

export interface PeriodicTaskOptions {
  /** Runs at multiples of the interval, together with the other tasks of the process (see `msUntilNextPeriod`). */
  readonly isAligned?: boolean;
  /** For work that is expected to fail at times. It is not called for a run during which the task was stopped. */
  readonly onFailure?: (error: Error) => void;
  /** Replaces the interval after failed runs. */
  readonly backoff?: Backoff;
}

/**
 * Runs work repeatedly between `start` and `stop`. A run begins an interval after the previous one has ended. It creates no
 * promises, so the simulator can run it.
 *
 * The rule for errors: `onFailure` receives them, and the task continues. Without `onFailure`, a `RowMiss` ends only the
 * run, because the store reports its own damage and outages. Any other error is a bug, and stops the node.
 */
export class PeriodicTask {
  private readonly clock: Clock;
  private readonly intervalMs: number | (() => number);
  private readonly work: PeriodicWork;
  private readonly options: PeriodicTaskOptions;
  private timer: Timer | undefined;
  private run: Run | undefined;
  private failures = 0;
  private latestEnd: Promise<void> | undefined;

  /** @param intervalMs a function is called each time that a run is scheduled */
  constructor(
    clock: Clock,
    intervalMs: number | (() => number),
    work: PeriodicWork,
    options: PeriodicTaskOptions = {},
  ) {
    this.clock = clock;
    this.intervalMs = intervalMs;
    this.work = work;
    this.options = options;
  }

  get isStarted(): boolean {
    return this.timer !== undefined || this.run !== undefined;
  }

  /** For work that returns a promise: resolves when the latest run has ended, even if it has failed or the task was stopped. */
  get settled(): Promise<void> | undefined {
    return this.latestEnd;
  }

  /** Schedules the first run after one interval. Does nothing if the task is started. */
  start(): this {
    if (!this.isStarted) this.timer = this.clock.setTimer(this.delayMs(), () => this.runNow());
    return this;
  }

  /** Runs the work at once, or directly after the current run. Starts the task if it is stopped. */
  runNow(): this {
    if (this.run !== undefined) {
      this.run.isRepeated = true;
      return this;
    }
    this.timer?.cancel();
    this.timer = undefined;
    const run: Run = new Run((error) => this.ended(run, error));
    this.run = run;
    this.latestEnd = run.execute(this.work) ?? this.latestEnd;
    return this;
  }

  /** Cancels the next run, and aborts the current one without waiting for it. The task can be started again. */
  stop(): void {
    const { run } = this;
    this.timer?.cancel();
    this.timer = undefined;
    this.run = undefined;
    this.failures = 0;
    run?.abort();
  }

  private delayMs(): number {
    const { backoff, isAligned } = this.options;
    if (backoff !== undefined && this.failures > 0) return backoffDelayMs(backoff, this.failures);
    const intervalMs = typeof this.intervalMs === 'number' ? this.intervalMs : this.intervalMs();
    return isAligned ? msUntilNextPeriod(this.clock, intervalMs) : intervalMs;
  }

  private ended(run: Run, error?: Error | null): void {
    const { onFailure } = this.options;
    if (error && onFailure === undefined && !(error instanceof RowMiss)) throw error;
    if (error && run === this.run) onFailure?.(error);
    if (run !== this.run) return;
    this.run = undefined;
    this.failures = error ? this.failures + 1 : 0;
    if (run.isRepeated) this.runNow();
    else this.start();
  }
}

class Run implements PeriodicRun {
  /** True if another run was requested during this one. */
  isRepeated = false;
  private readonly end: (error?: Error | null) => void;
  /** PERF: most work never asks for the signal, which is expensive to create and to abort. */
  private controller: AbortController | undefined;
  private isAborted = false;
  private isDeferred = false;

  constructor(end: Run['end']) {
    this.end = end;
  }

  get signal(): AbortSignal {
    this.controller ??= new AbortController();
    if (this.isAborted) this.controller.abort();
    return this.controller.signal;
  }

  defer(): Run['end'] {
    this.isDeferred = true;
    return this.end;
  }

  abort(): void {
    this.isAborted = true;
    this.controller?.abort();
  }

  execute(work: PeriodicWork): Promise<void> | undefined {
    let result: unknown;
    try {
      result = work(this);
    } catch (error) {
      this.end(error as Error);
      return undefined;
    }
    if (result instanceof Promise) return result.then(() => this.end(), this.end);
    if (!this.isDeferred) this.end();
    return undefined;
  }
}
