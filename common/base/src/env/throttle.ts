import type { Clock } from './clock.js';

/** Unused bandwidth can be used later, but only within this time. */
const BURST_MS = 500;

/**
 * Limits the bandwidth for all its users together, in bytes per second.
 * (DataTransferThrottler).
 */
export class Throttle {
  private readonly clock: Clock;
  private rate: number;
  /** The time at which everything taken so far would be sent at this rate. */
  private busyUntilMs = 0;

  constructor(clock: Clock, bytesPerSecond: number) {
    this.clock = clock;
    this.rate = Math.max(1, bytesPerSecond);
  }

  get bytesPerSecond(): number {
    return this.rate;
  }

  set bytesPerSecond(value: number) {
    this.rate = Math.max(1, value);
  }

  /** Counts bytes. Returns how long to wait before continuing; 0 means no wait. */
  take(bytes: number): number {
    const nowMs = this.clock.monotonicMs();
    this.busyUntilMs = Math.max(this.busyUntilMs, nowMs - BURST_MS) + (bytes / this.rate) * 1000;
    return Math.max(0, this.busyUntilMs - nowMs);
  }

  /** Counts bytes and waits as long as the limit requires. */
  wait(bytes: number): Promise<void> {
    const delayMs = this.take(bytes);
    if (delayMs === 0) return Promise.resolve();
    return new Promise((resolve) => {
      this.clock.setTimer(delayMs, resolve);
    });
  }
}
