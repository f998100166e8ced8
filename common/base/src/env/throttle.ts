import { type Clock, pause, type Timer } from './clock.js';

/** Unused bandwidth can be used later, but only within this time. */
const BURST_MS = 500;
/** How often a long wait checks whether the rate has changed, which another thread may do. */
const RATE_CHECK_MS = 1000;
/** The cells of the state: bytes per second, and the time at which everything taken so far would be sent at this rate. */
const [RATE, BUSY_UNTIL_MS] = [0, 1];

/** Limits the bandwidth for all its users together, in bytes per second (DataTransferThrottler). */
export class BandwidthThrottler {
  /**
   * The state in shared memory. A throttle that another thread creates from it shares the same limit. There is no lock,
   * so if two threads take bytes simultaneously, one packet may go uncounted.
   */
  readonly state: Float64Array;
  private readonly clock: Clock;

  /** @param limit bytes per second, or the state of another throttle */
  constructor(clock: Clock, limit: number | Float64Array) {
    this.clock = clock;
    this.state = typeof limit === 'number' ? new Float64Array(new SharedArrayBuffer(16)) : limit;
    if (typeof limit === 'number') this.bytesPerSecond = limit;
  }

  get bytesPerSecond(): number {
    return this.state[RATE]!;
  }

  /** A new rate starts without the backlog of the old one, which may be hours after a very low rate. */
  set bytesPerSecond(value: number) {
    const rate = Math.max(1, value);
    if (rate !== this.state[RATE]) this.state[BUSY_UNTIL_MS] = 0;
    this.state[RATE] = rate;
  }

  /** Counts bytes. Returns how long to wait before continuing; 0 means no wait. */
  take(bytes: number): number {
    const { state } = this;
    const nowMs = this.clock.monotonicMs();
    const busyUntilMs = Math.max(state[BUSY_UNTIL_MS]!, nowMs - BURST_MS) + (bytes / state[RATE]!) * 1000;
    state[BUSY_UNTIL_MS] = busyUntilMs;
    return Math.max(0, busyUntilMs - nowMs);
  }

  /** Calls `resume` after a delay that `take` has returned, or earlier if the rate is raised. */
  resumeAfter(delayMs: number, resume: () => void): Timer {
    const { clock, bytesPerSecond } = this;
    const endMs = clock.monotonicMs() + delayMs;
    let timer: Timer;
    const wait = (leftMs: number): void => {
      timer =
        leftMs > RATE_CHECK_MS ? clock.setTimer(RATE_CHECK_MS, check) : clock.setTimer(Math.max(0, leftMs), resume);
    };
    const check = (): void => (this.bytesPerSecond > bytesPerSecond ? resume() : wait(endMs - clock.monotonicMs()));
    wait(delayMs);
    return { cancel: () => timer.cancel() };
  }

  /** Counts bytes and waits as long as the limit requires, or until `signal` is aborted. */
  wait(bytes: number, signal?: AbortSignal): Promise<void> {
    const delayMs = this.take(bytes);
    if (delayMs === 0) return Promise.resolve();
    return pause({ setTimer: (ms, resume) => this.resumeAfter(ms, resume) }, delayMs, signal);
  }
}
