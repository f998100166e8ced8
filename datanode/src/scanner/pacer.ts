import type { Clock } from '@rfs/base/env';

/** The longest delay for a timer. Node's timers fire at once when the delay is too long. */
const LONGEST_TIMER_MS = 2 ** 30;

/** Controls when a scan continues. The scan can sleep, be woken and be stopped. Only one scan may wait at a time. */
export class ScanPacer {
  private readonly clock: Clock;
  private readonly ended = new AbortController();
  private wake: (() => void) | null = null;
  private rouse: (() => void) | null = null;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  get stopped(): boolean {
    return this.signal.aborted;
  }

  /** Is aborted when the scan must stop. */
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

  /** Resolves after `ms`, when the scan is nudged, or when it must stop. */
  async rest(ms: number): Promise<void> {
    if (this.stopped || ms <= 0) return;
    this.rouse = () => this.wake?.();
    await this.timer(Math.min(ms, LONGEST_TIMER_MS));
    this.rouse = null;
  }

  /** Ends a rest, because there is something to do. */
  nudge(): void {
    this.rouse?.();
  }

  stop(): void {
    this.ended.abort(new Error('the datanode stops'));
    this.wake?.();
  }

  private timer(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.clock.setTimer(ms, () => this.wake?.());
      this.wake = () => {
        timer.cancel();
        this.wake = null;
        resolve();
      };
    });
  }
}
