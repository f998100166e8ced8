import type { Clock, Timer } from '@rfs/base/env';

/** Reports when nothing has arrived for too long. */
export class IdleTimeout {
  private readonly clock: Clock;
  private readonly lost: (error: Error) => void;
  private timer: Timer | null = null;
  private lastActivityMs = 0;
  private limitMs = 0;

  /** @param lost called when nothing arrived in time */
  constructor(clock: Clock, lost: (error: Error) => void) {
    this.clock = clock;
    this.lost = lost;
  }

  /** From now on, something must arrive every `ms`. 0 switches this off. */
  expect(ms: number): void {
    this.limitMs = ms;
    this.lastActivityMs = this.clock.monotonicMs();
    if (ms === 0) this.end();
    else if (this.timer === null) this.watch(ms);
  }

  recordActivity(): void {
    if (this.limitMs > 0) this.lastActivityMs = this.clock.monotonicMs();
  }

  end(): void {
    this.timer?.cancel();
    this.timer = null;
  }

  private watch(ms: number): void {
    this.timer = this.clock.setTimer(ms, () => {
      this.timer = null;
      const leftMs = this.lastActivityMs + this.limitMs - this.clock.monotonicMs();
      if (leftMs > 0) this.watch(leftMs);
      else this.lost(new Error(`no data received for ${this.limitMs} ms`));
    });
  }
}
