import { RingBuffer } from '@rfs/base/collections';
import type { Throttle, Timer } from '@rfs/base/env';

/** The estimate for a call of a user without a history. */
const MIN_CALL_MS = 0.005;
/** The average cost of a call covers about this many calls, or this much time if that is reached first. */
const RECENT_CALLS = 1024;
const RECENT_MS = 50;
/** Creating a directory takes about this long, and each second character of a path can name a new one. */
const DIRECTORY_MS = 0.005;
const LONG_PATH_LENGTH = 256;

/** What the call queue knows about one user. */
export class Account<Call = unknown> {
  readonly user: string;
  readonly waiting = new RingBuffer<Call>();
  /** The memory of the waiting calls. */
  waitingBytes = 0;
  /** The cost so far, divided by the weight. Of all users who wait, the one with the lowest value is next. */
  virtualMs = 0;
  /** The cost since this account exists, and the same with decay. */
  totalMs = 0;
  decayedMs = 0;
  level = 0;
  weight = 1;
  /** True for a superuser or service user. */
  isPrivileged = false;
  /** The estimated cost of the calls that have begun and have no answer. */
  reservedMs = 0;
  /** Counts how often all reservations have expired. */
  epoch = 0;
  /** Set while the user must wait for answers. It makes the reservations expire. */
  expiry: Timer | undefined = undefined;
  /** An operator's limit, in calls per second, and the timer that ends a pause for it. */
  throttle: Throttle | undefined = undefined;
  pause: Timer | undefined = undefined;
  private recentMs = 0;
  private recentCalls = 0;

  constructor(user: string) {
    this.user = user;
  }

  /** True when nothing would be lost with this account, apart from its cost. */
  get isIdle(): boolean {
    return this.waiting.length === 0 && this.throttle === undefined && this.expiry === undefined;
  }

  /** The namenode has worked for `ms` for this user, which costs `costMs`. */
  charge(ms: number, costMs: number): void {
    this.recentMs += ms;
    this.totalMs += costMs;
    this.decayedMs += costMs;
    this.virtualMs += costMs / this.weight;
  }

  /** Users who have just begun to wait have the same virtual time. Then the weight decides, and then the recent cost. */
  goesBefore(other: Account): boolean {
    return (other.virtualMs - this.virtualMs || this.weight - other.weight || other.decayedMs - this.decayedMs) > 0;
  }

  countAnswer(): void {
    if (++this.recentCalls < RECENT_CALLS && this.recentMs < RECENT_MS) return;
    this.recentCalls /= 2;
    this.recentMs /= 2;
  }

  /** The time that a call will probably take: the average of the user's recent ones, or more for a very long path. */
  estimateMs({ src }: { readonly src?: unknown }): number {
    const averageMs = Math.max(MIN_CALL_MS, this.recentMs / Math.max(1, this.recentCalls));
    if (typeof src !== 'string' || src.length < LONG_PATH_LENGTH) return averageMs;
    return Math.max(averageMs, (src.length / 2) * DIRECTORY_MS);
  }
}
