import type { Clock, Timer } from '@rfs/base/env';

/** Lets a loop sleep until a certain time or until somebody calls `wakeUp`. */
export class WakeableSleep {
  private readonly clock: Clock;
  private isWakeRequested = false;
  private timer: Timer | null = null;
  private resume: (() => void) | null = null;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** Ends the current sleep. If there is none, the next sleep ends immediately. */
  wakeUp(): void {
    this.isWakeRequested = true;
    this.wake();
  }

  /** Resolves after `delayMs` or at the next `wakeUp`. Resolves at once if `wakeUp` was called since the last sleep. */
  sleep(delayMs: number): Promise<void> {
    if (this.isWakeRequested || delayMs <= 0) {
      this.isWakeRequested = false;
      return Promise.resolve();
    }
    return new Promise((resolve) => {
      this.resume = resolve;
      this.timer = this.clock.setTimer(delayMs, () => this.wake());
    });
  }

  private wake(): void {
    if (this.resume === null) return;
    const { resume } = this;
    this.resume = null;
    this.isWakeRequested = false;
    this.timer?.cancel();
    resume();
  }
}
