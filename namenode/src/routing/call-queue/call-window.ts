import type { CallQueueUserAccount } from './user-account.js';

/** Each user has at least this window. */
const MIN_WINDOW_MS = 3;
/** The highest demand that counts, and so the largest useful `CallWindowLimits.maxWindowMs`. */
export const MAX_WINDOW_MS = 160;
/** The limits of the time for calls in one event-loop iteration, and its share of the window. */
const MIN_SLICE_MS = 1;
const MAX_SLICE_MS = 5;
const SLICE_SHARE = 0.1;
/** A change waits for the running journal write and then for its own, so a window covers two, up to this time. */
const MAX_COVERED_WRITES_MS = 20;
/** A user's demand fades at this rate, in ms per ms. So a pause delays the user's next call by a tenth of its length. */
const FADING_RATE = 0.1;

type Account = CallQueueUserAccount;

/** What the windows of a thread depend on. */
export interface CallWindowLimits {
  /** The most estimated work that all users together have in flight, beyond the minimum of each. */
  readonly maxWindowMs: number;
  /** The duration of a write to the journal; 0 if calls never wait for one. */
  readonly journalWriteMs: () => number;
}

/**
 * Limits the estimated work that each user has in flight. Changes cannot overtake each other in the log, so that work
 * delays the other users. But large batches cost less. So a user's window is as large as the demand of the lightest
 * other user, who then waits about as long for others as for their own calls.
 */
export class CallWindows {
  /** The estimated work of all users' calls in flight. */
  reservedMs = 0;
  private readonly limits: CallWindowLimits;
  /** The two users who tolerate the least delay. */
  private lightest: Account | undefined;
  private second: Account | undefined;
  /** The time of the newest call. */
  private nowMs = 0;

  constructor(limits: CallWindowLimits) {
    this.limits = limits;
  }

  /** Records a call. `demandMs` is the estimated work of its user's earlier calls that wait or are in flight. */
  onCall(account: Account, demandMs: number, nowMs: number): void {
    this.nowMs = Math.max(this.nowMs, nowMs);
    // The calls of one batch get their responses together, so the demand comes in waves, and its peak counts.
    const fadedMs = account.demandMs - FADING_RATE * (this.nowMs - account.calledMs);
    account.demandMs = Math.min(MAX_WINDOW_MS, Math.max(demandMs, fadedMs));
    account.calledMs = this.nowMs;
    if (account !== this.lightest && account.demandMs < this.toleratedMs(this.second)) this.second = account;
    const { lightest, second } = this;
    if (this.toleratedMs(second) >= this.toleratedMs(lightest)) return;
    this.lightest = second;
    this.second = lightest;
  }

  /** True if another call of this user may begin. */
  hasRoom(account: Account): boolean {
    const { reservedMs } = account;
    if (reservedMs < MIN_WINDOW_MS) return true;
    const { maxWindowMs, journalWriteMs } = this.limits;
    const writesMs = Math.min(MAX_COVERED_WRITES_MS, 2 * journalWriteMs());
    return this.reservedMs < maxWindowMs && reservedMs < Math.max(writesMs, this.toleratedByOthersMs(account));
  }

  /** The time for calls in one event-loop iteration, after which this user's next call must wait. */
  sliceMs(account: Account): number {
    return Math.max(MIN_SLICE_MS, Math.min(MAX_SLICE_MS, SLICE_SHARE * this.toleratedByOthersMs(account)));
  }

  private toleratedByOthersMs(account: Account): number {
    return this.toleratedMs(account === this.lightest ? this.second : this.lightest);
  }

  private toleratedMs(account: Account | undefined): number {
    if (account === undefined) return Number.POSITIVE_INFINITY;
    return account.demandMs + FADING_RATE * (this.nowMs - account.calledMs);
  }
}
