import type { Clock } from '@rfs/base/env';

/** The longest delay for a timer. Node's timers fire at once when the delay is too long. */
const LONGEST_TIMER_MS = 2 ** 30;

/** Controls when a scan continues. The scan can sleep, be woken and be stopped. Only one scan may wait at a time. */
export class ScanPacer {
  private readonly clock: Clock;
  private readonly ended = new AbortController();
  private endTimer: (() => void) | null = null;
  private isPaused = false;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  get stopped(): boolean {
    return this.signal.aborted;
  }

  /** Aborted when the scan must stop. */
  get signal(): AbortSignal {
    return this.ended.signal;
  }

  /** Resolves after `ms`, or when the scan must stop. */
  async sleep(ms: number): Promise<void> {
    const untilMs = this.clock.monotonicMs() + ms;
    for (let leftMs = ms; leftMs > 0 && !this.stopped; leftMs = untilMs - this.clock.monotonicMs()) {
      await this.timer(Math.min(leftMs, LONGEST_TIMER_MS));
    }
  }

  /** Resolves after `ms`, when the scan is woken, or when it must stop. */
  async rest(ms: number): Promise<void> {
    if (this.stopped || ms <= 0) return;
    this.isPaused = true;
    await this.timer(Math.min(ms, LONGEST_TIMER_MS));
    this.isPaused = false;
  }

  /** Ends a `rest` early, because there is work to do. */
  wake(): void {
    if (this.isPaused) this.endTimer?.();
  }

  stop(): void {
    this.ended.abort(new Error('the datanode is stopping'));
    this.endTimer?.();
  }

  private timer(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.clock.setTimer(ms, () => this.endTimer?.());
      this.endTimer = () => {
        timer.cancel();
        this.endTimer = null;
        resolve();
      };
    });
  }
}
