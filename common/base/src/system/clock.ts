// PERF: the global `performance` is a getter, and the clock is read several times for each call.
import { performance } from 'node:perf_hooks';
import type { Clock, Timer } from '../env/index.js';

/** The longest delay that setTimeout supports. A longer one would fire at once. */
const LONGEST_DELAY_MS = 0x7fffffff;

class SystemTimer implements Timer {
  private readonly action: () => void;
  private readonly unref: boolean;
  private handle: NodeJS.Timeout;

  constructor(delayMs: number, action: () => void, unref: boolean) {
    this.action = action;
    this.unref = unref;
    // Node.js wakes the process too early for a fraction of a millisecond, and then once more.
    this.handle = this.arm(Math.ceil(Math.max(0, delayMs)));
  }

  cancel(): void {
    clearTimeout(this.handle);
  }

  private arm(delayMs: number): NodeJS.Timeout {
    const handle =
      delayMs <= LONGEST_DELAY_MS
        ? setTimeout(this.action, delayMs)
        : setTimeout(() => {
            this.handle = this.arm(delayMs - LONGEST_DELAY_MS);
          }, LONGEST_DELAY_MS);
    return this.unref ? handle.unref() : handle;
  }
}

/** The clocks of this machine. A timer keeps the process running until it fires or is cancelled. */
export const systemClock: Clock = {
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  setTimer: (delayMs, action) => new SystemTimer(delayMs, action, false),
};

/** Like `systemClock`, but its timers do not keep the process running. */
export const unrefClock: Clock = {
  ...systemClock,
  setTimer: (delayMs, action) => new SystemTimer(delayMs, action, true),
};
