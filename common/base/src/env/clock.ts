/** A timer that was set. Cancelling it twice, or after it fired, does nothing. */
export interface Timer {
  cancel(): void;
}

/** Time is always passed in as an argument, so that a simulator can control it. */
export interface Clock {
  /** The wall clock in ms since the epoch. It may jump. Used for the log and for times that users see. */
  nowMs(): number;
  /** Ms since an arbitrary start. It never goes back. Used for intervals and deadlines. */
  monotonicMs(): number;
  /** Calls `action` once after `delayMs`. If it throws, the node stops. */
  setTimer(delayMs: number, action: () => void): Timer;
}

/**
 * The delay for a timer that repeats: until the clock is at the next multiple of `periodMs`. All such timers of a process
 * then fire together, and an idle daemon wakes up once a second. Waking up costs more than the work of most timers.
 */
export function msUntilNextPeriod(clock: Clock, periodMs: number): number {
  // A timer may fire a little early.
  const earlyMs = periodMs / 10;
  return periodMs + earlyMs - ((clock.monotonicMs() + earlyMs) % periodMs);
}

/** Resolves after `ms`, or as soon as `stop` is aborted. */
export function pause(clock: Pick<Clock, 'setTimer'>, ms: number, stop?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      timer.cancel();
      stop?.removeEventListener('abort', done);
      resolve();
    };
    const timer = clock.setTimer(ms, done);
    stop?.addEventListener('abort', done);
    if (stop?.aborted) done();
  });
}
