import { type Clock, pause } from '@rfs/base/env';
import { type Backoff, backoffDelayMs } from '@rfs/base/failure';

const BACKOFF: Backoff = { firstMs: 2, maxMs: 500 };

/** The time that one operation has, with all its calls and retries. */
export class Deadline {
  readonly timeoutMs: number;
  private readonly clock: Clock;
  private readonly endMs: number;
  /** Why the first attempt failed. The last attempt has little time left, so it often fails only with a timeout. */
  private firstCause: string | undefined;

  constructor(clock: Clock, timeoutMs: number) {
    this.clock = clock;
    this.timeoutMs = timeoutMs;
    this.endMs = clock.monotonicMs() + timeoutMs;
  }

  /** The time since the start of the operation. */
  get elapsedMs(): number {
    return this.timeoutMs - this.remainingMs;
  }

  /** The timeout of one call. If a server hangs, enough time remains to try its replacement. */
  get callTimeoutMs(): number {
    return Math.min(this.timeoutMs / 2, this.remainingMs);
  }

  /** Throws if the deadline has expired. `cause` says what the time was spent on. */
  check(cause: string, neededMs = 0): void {
    if (this.remainingMs > neededMs) return;
    const first = (this.firstCause ?? cause) === cause ? '' : ` (first failure: ${this.firstCause})`;
    throw new Error(`TiKV: gave up after ${this.timeoutMs} ms: ${cause}${first}`);
  }

  /** Exponential backoff after `attempt`, which counts from 0. The first retry is immediate. Throws like `check`. */
  async backOff(attempt: number, cause: string): Promise<void> {
    this.firstCause ??= cause;
    const delayMs = backoffDelayMs(BACKOFF, attempt);
    this.check(cause, delayMs);
    if (delayMs > 0) await pause(this.clock, delayMs);
  }

  private get remainingMs(): number {
    return this.endMs - this.clock.monotonicMs();
  }
}
