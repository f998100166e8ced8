// PERF: the global `performance` is a getter, and the clock is read several times for each call.
import { performance } from 'node:perf_hooks';
import type { Clock, Timer } from '../env/index.js';

/** The longest delay that setTimeout supports. A longer one would fire at once. */
const LONGEST_DELAY_MS = 0x7fffffff;

class SystemTimer implements Timer {
  private readonly action: () => void;
  private handle: NodeJS.Timeout;

  constructor(delayMs: number, action: () => void) {
    this.action = action;
    this.handle = this.arm(delayMs);
  }

  cancel(): void {
    clearTimeout(this.handle);
  }

  private arm(delayMs: number): NodeJS.Timeout {
    if (delayMs <= LONGEST_DELAY_MS) return setTimeout(this.action, delayMs);
    return setTimeout(() => {
      this.handle = this.arm(delayMs - LONGEST_DELAY_MS);
    }, LONGEST_DELAY_MS);
  }
}

/** The clocks of this machine. A timer keeps the process running until it fires or is cancelled. */
export const systemClock: Clock = {
  nowMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  // Node.js wakes the process too early for a fraction of a millisecond, and then once more.
  setTimer: (delayMs, action) => new SystemTimer(Math.ceil(Math.max(0, delayMs)), action),
};
