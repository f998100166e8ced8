import type { Clock } from '@rfs/base/env';
import { backoffDelayMs, type Failure, FailureError } from '@rfs/base/failure';
import { SleepingTasks, type Task } from '../../runtime/index.js';

/** The initial and the maximum backoff between attempts. Most freezes last a few milliseconds. */
const FIRST_PAUSE_MS = 2;
const LONGEST_PAUSE_MS = 50;

export interface CallBackoffLimits {
  /** How long a call is retried after its first failure. */
  readonly heldCallMs: number;
  readonly maxWaiting: number;
}

/** How a failed call is retried. */
export interface CallRetryOptions {
  readonly longestPauseMs?: number | undefined;
  /** True if the attempt spent its time working, not waiting, so that the time does not count towards the deadline. */
  readonly hasWorked?: boolean;
}

/** The calls that are backing off before their next attempt. One user may occupy at most half of the slots. */
export class CallBackoffQueue {
  private readonly sleepers: SleepingTasks;
  private readonly clock: Clock;
  private readonly limits: CallBackoffLimits;
  private readonly byUser = new Map<string, number>();

  constructor(clock: Clock, limits: CallBackoffLimits) {
    this.sleepers = new SleepingTasks(clock);
    this.clock = clock;
    this.limits = limits;
  }

  /**
   * Retries until an attempt succeeds. Throws the last error if `retryAfter` returns undefined for it, if the deadline
   * has passed, or if no slot is free. Throws StandbyException after `close`.
   */
  *repeat<T>(
    user: string,
    attempt: () => Task<T>,
    retryAfter: (refusal: Failure) => CallRetryOptions | undefined,
  ): Task<T> {
    const { clock, limits } = this;
    let deadlineMs: number | undefined;
    for (let failures = 1; ; failures++) {
      const beganMs = clock.monotonicMs();
      try {
        return yield* attempt();
      } catch (error) {
        const retry = error instanceof FailureError ? retryAfter(error.failure) : undefined;
        if (retry === undefined) throw error;
        const nowMs = clock.monotonicMs();
        if (deadlineMs !== undefined && retry.hasWorked) deadlineMs += nowMs - beganMs;
        deadlineMs ??= nowMs + limits.heldCallMs;
        if (nowMs >= deadlineMs || !this.hasRoomFor(user)) throw error;
        const backoff = { firstMs: FIRST_PAUSE_MS, maxMs: retry.longestPauseMs ?? LONGEST_PAUSE_MS };
        yield* this.pause(user, backoffDelayMs(backoff, failures));
      }
    }
  }

  close(): void {
    this.sleepers.close();
  }

  private hasRoomFor(user: string): boolean {
    const { maxWaiting } = this.limits;
    return this.sleepers.count < maxWaiting && (this.byUser.get(user) ?? 0) < maxWaiting / 2;
  }

  private *pause(user: string, delayMs: number): Task<void> {
    const { byUser } = this;
    byUser.set(user, (byUser.get(user) ?? 0) + 1);
    try {
      yield* this.sleepers.sleep(delayMs);
    } finally {
      const left = (byUser.get(user) as number) - 1;
      if (left === 0) byUser.delete(user);
      else byUser.set(user, left);
    }
  }
}
