import { RingBuffer } from '@rfs/base/collections';
import type { BandwidthThrottler, Timer } from '@rfs/base/env';
import type { ClientMethod, ReplySink } from '@rfs/protocol/service';

/** The minimum estimated duration of a call, which also applies to a user without a history. */
const MIN_CALL_MS = 0.005;
/**
 * The average duration of a user's calls covers about this many calls, or RECENT_MS of work if that is reached first.
 */
const RECENT_CALLS = 1024;
const RECENT_MS = 50;
/** The estimated time to create one directory. A path can name a new directory with every second character. */
const DIRECTORY_MS = 0.005;
const LONG_PATH_LENGTH = 256;

/** A read that has begun, has waited, and now waits for its user's turn again. */
export interface ResumedRead {
  readonly method: ClientMethod;
  readonly sink: ReplySink<unknown>;
  readonly run: () => void;
}

/** What the call queue knows about one user. */
export class CallQueueUserAccount<Call = unknown> {
  readonly user: string;
  readonly waiting = new RingBuffer<Call>();
  readonly resumed = new RingBuffer<ResumedRead>();
  /** The memory of the waiting calls. */
  waitingBytes = 0;
  /**
   * The user's virtual time: the cost so far, divided by the weight. The waiting user with the lowest value is served
   * next.
   */
  virtualMs = 0;
  /** The user's total cost since the account was created, without and with decay. */
  totalMs = 0;
  decayedMs = 0;
  /** On a worker: the part of `totalMs` that the main thread has been told of. */
  reportedMs = 0;
  level = 0;
  weight = 1;
  /** True for a superuser or service user. */
  isPrivileged = false;
  /** The estimated cost of the calls that have begun and have not completed. */
  reservedMs = 0;
  /** The recent peak of the estimated cost of the calls that wait or are in flight, at the time of the last call. */
  demandMs = 0;
  calledMs = 0;
  /**
   * The generation of `reservedMs`, incremented whenever the `expiry` timer resets it to 0. A call that began in an
   * earlier epoch does not subtract its reservation when it completes.
   */
  epoch = 0;
  /** Set while the user's calls in flight block the next call. The timer resets `reservedMs`. */
  expiry: Timer | undefined = undefined;
  /** The rate limit set by an operator, in calls per second, and the timer that resumes the throttled user. */
  throttle: BandwidthThrottler | undefined = undefined;
  pause: Timer | undefined = undefined;
  private recentMs = 0;
  private recentCalls = 0;

  constructor(user: string) {
    this.user = user;
  }

  /** True if the account has no waiting calls, throttle or expiry timer, so that discarding it loses only its cost. */
  get isIdle(): boolean {
    return this.waiting.length + this.resumed.length === 0 && this.throttle === undefined && this.expiry === undefined;
  }

  /** Charges the user for `ms` of work at a cost of `costMs`. */
  charge(ms: number, costMs: number): void {
    this.recentMs += ms;
    this.totalMs += costMs;
    this.decayedMs += costMs;
    this.virtualMs += costMs / this.weight;
  }

  /**
   * Whether this user is served before `other`. The lower virtual time goes first; ties go to the higher weight, and
   * then to the lower recent cost.
   */
  precedes(other: CallQueueUserAccount): boolean {
    return (other.virtualMs - this.virtualMs || this.weight - other.weight || other.decayedMs - this.decayedMs) > 0;
  }

  countResponse(): void {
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
