import { BandwidthThrottler, type Clock } from '@rfs/base/env';
import { type Failure, isDefect } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import { Step } from '@rfs/base/slow-operations';
import { failure, refusalForInternalError } from '@rfs/protocol/exceptions';
import { type CallContext, type ClientMethod, MAX_HTTP_HEAD_BYTES, type ReplySink } from '@rfs/protocol/service';
import type { ServeCall } from '../../clients/index.js';
import { type CallWindowLimits, CallWindows } from './call-window.js';
import { DecayScheduler } from './decay-scheduler.js';
import { QueuedCall } from './queued-call.js';
import type { CallQueueSettings } from './settings.js';
import { isThrottleAdminCall } from './throttles.js';
import type { CallQueueUserAccount as AccountOf, ResumedRead } from './user-account.js';

/** The selected user is served for this long, so that selections are infrequent. */
const QUANTUM_MS = 0.1;
/** A call that is in flight for this long is waiting for something other than the CPU, such as a datanode. */
const RESERVATION_MS = 50;
/** The most time in one iteration for calls that have begun earlier. Their estimated cost may be far too low. */
const OVERRUN_MS = 50;
/**
 * The maximum debt that a user carries when they begin to wait. A pause of the whole process is charged to the user
 * being served, and would otherwise delay that user for as long again.
 */
const MAX_DEBT_MS = 100;
/**
 * Memory limits for the waiting calls of one user and of all users. Beyond either limit, a call is queued only if its
 * user has no waiting call.
 */
const MAX_USER_BYTES = 64 << 20;
const MAX_BYTES = 512 << 20;

const STOPPING = failure('StandbyException', 'This namenode is stopping; use another one');

type Account = AccountOf<QueuedCall>;

export interface CallQueueDeps extends CallWindowLimits {
  readonly clock: Clock;
  readonly defer: (action: () => void) => void;
  readonly logger: Pick<Logger, 'error'>;
  /** May be false while the user's groups are unknown. */
  readonly isSuperuser: (user: string) => boolean;
}

/** The statistics of one priority level since startup. */
export interface CallQueueCounts {
  /** The calls that have begun, the ms that they waited, and the ms that it took to begin them. */
  calls: number;
  waitedMs: number;
  ranMs: number;
  /** The calls that were refused because too many were waiting. */
  refused: number;
}

/** What a worker thread's queue has done since its last report. */
export interface CallQueueUsage {
  /** The number of calls that wait now. */
  readonly length: number;
  /** By priority level; some may be missing. */
  readonly counts: readonly CallQueueCounts[];
  readonly users: readonly (readonly [user: string, ms: number])[];
}

/**
 * Shares the namenode's time between users by weighted fair queueing on the measured cost of their calls
 * (docs/contributing/requests.md#the-fair-call-queue). A call begins at once if no call is waiting and the time
 * slice is not used up.
 */
export class FairCallQueue {
  /** The number of waiting calls. */
  length = 0;
  /** The number of calls that wait in the queues of the worker threads, by their last reports. */
  lengthOnWorkers = 0;
  /** Incremented whenever the settings are applied. */
  revision = 1;
  /** The calls per second of the throttled users. */
  throttles: ReadonlyMap<string, number> = new Map();
  private readonly scheduler: DecayScheduler<QueuedCall>;
  private readonly deps: CallQueueDeps;
  private readonly counts: CallQueueCounts[] = [];
  /** The users who have a waiting call that may begin. */
  private readonly ready = new Set<Account>();
  private waitingBytes = 0;
  /**
   * The `virtualMs` of the user who was selected last. A user who was idle starts no lower, so idle time earns no
   * credit.
   */
  private virtualMs = 0;
  /** The time charged in this event-loop iteration. */
  private iterationMs = 0;
  private isIterationEndDeferred = false;
  /** The account that is charged from `sinceMs` on, and the price per ms. */
  private chargedAccount: Account | undefined;
  private price = 1;
  private isApplyingAsFollower = false;
  private sinceMs = 0;
  private readonly windows: CallWindows;

  constructor(deps: CallQueueDeps, settings: CallQueueSettings) {
    this.deps = deps;
    this.scheduler = new DecayScheduler(settings, deps.isSuperuser);
    this.windows = new CallWindows(deps);
  }

  get settings(): CallQueueSettings {
    return this.scheduler.settings;
  }

  /** True if `metered` steps have taken so long in this iteration that further ones would starve other users. */
  get isOverrun(): boolean {
    return this.iterationMs > OVERRUN_MS;
  }

  /** The users who have called recently. */
  accounts(): Readonly<Account>[] {
    this.scheduler.decay(this.deps.clock.monotonicMs());
    return [...this.scheduler.accounts];
  }

  /**
   * Passes a call to `proceed`, now or when it is scheduled. Refuses it with RetriableException if too many calls wait.
   */
  admit(method: ClientMethod, request: unknown, context: CallContext, sink: ReplySink<unknown>, proceed: ServeCall) {
    // A lease renewal is a client's heartbeat. It bypasses the queue, because serving it costs no more than queueing
    // it.
    if (method === 'renewLease') return proceed(method, request, context, sink);
    const account = this.scheduler.accountOf(context.user);
    if (account.throttle !== undefined && isThrottleAdminCall(method, request) && this.deps.isSuperuser(account.user)) {
      return proceed(method, request, context, sink);
    }
    const call = new QueuedCall(account, method, request as object, context, sink, proceed, this.onResponse);
    const estimateMs = account.estimateMs(call.request);
    const demandMs = account.reservedMs + account.waiting.length * estimateMs;
    this.windows.onCall(account, demandMs, context.receivedMs ?? this.deps.clock.monotonicMs());
    const isFree = this.ready.size === 0 && this.iterationMs < this.windows.sliceMs(account);
    if (isFree && account.waiting.length === 0 && this.mayBegin(account)) this.begin(call, estimateMs);
    else if (this.hasRoomFor(account)) this.enqueue(call);
    else {
      this.countsOf(account.level).refused++;
      sink.fail(failure('RetriableException', `Server too busy: this user has ${account.waiting.length} queued calls`));
    }
  }

  /** Wraps a function so that its time is charged to the caller. For the steps of a call that may run after a wait. */
  metered(serve: ServeCall): ServeCall {
    return this.afterWait(serve, (method, request, context, sink) => {
      const { chargedAccount, price } = this;
      this.chargeTo(this.scheduler.accountOf(context.user), 1);
      try {
        serve(method, request, context, sink);
      } finally {
        this.chargeTo(chargedAccount, price);
      }
    });
  }

  /**
   * Wraps a step of a read that may run after a wait. One read index can end the wait of thousands, whose estimates may
   * be far too low. So they run in their users' turns again, before the calls that have not begun.
   */
  resuming(serve: ServeCall): ServeCall {
    return this.afterWait(serve, (method, request, context, sink) => {
      const run = (): void => {
        // The hold would end the call of a client that is gone without a response, which the earlier stages wait for.
        if (context.isGone?.() !== true && context.holdWhileUnread?.(schedule) === true) return;
        context.timer?.enter(Step.handler);
        serve(method, request, context, sink);
      };
      const schedule = (): void => {
        const account = this.scheduler.accountOf(context.user);
        context.timer?.enter(Step.fairQueue);
        account.resumed.push({ method, sink, run });
        if (account.resumed.length === 1) this.review(account);
      };
      const account = this.scheduler.accountOf(context.user);
      if (account.resumed.length === 0 && this.iterationMs < this.windows.sliceMs(account)) run();
      else schedule();
    });
  }

  /**
   * Calls `done` when the caller is scheduled, for an HTTP request outside ClientProtocol. The request counts as one
   * call.
   */
  awaitAdmission(context: CallContext, isAbandoned: () => boolean, done: (refusal?: Failure) => void): void {
    const sink = { reply: () => done(), fail: done, isAbandoned };
    const sized = { ...context, requestBytes: MAX_HTTP_HEAD_BYTES };
    this.admit('msync', {}, sized, sink, (_method, _request, _context, call) => call.reply({}));
  }

  /** Charges a user for work outside the queue, such as a slice of a long read. */
  charge(user: string, ms: number): void {
    this.scheduler.accountOf(user).charge(0, ms);
  }

  /**
   * Charges the following apply time to this user. `user` is empty for the namenode's own changes, and when applying
   * ends.
   * @param isLeader a follower also applies the changes of other namenodes' callers. If that time were divided by its own
   * responses, fewer responses would raise the estimate of a call, and so allow still fewer.
   */
  applying(user: string, isLeader: boolean): void {
    this.chargeTo(user === '' ? undefined : this.scheduler.accountOf(user), this.settings.changeCost);
    this.isApplyingAsFollower = user !== '' && !isLeader;
  }

  /** On a worker: the usage since the last call. The counts start at 0 again. */
  takeUsage(): CallQueueUsage {
    const users: [string, number][] = [];
    for (const account of this.scheduler.accounts) {
      if (account.totalMs > account.reportedMs) users.push([account.user, account.totalMs - account.reportedMs]);
      account.reportedMs = account.totalMs;
    }
    return { length: this.length, counts: this.counts.splice(0), users };
  }

  /** Adds the usage of a worker. Its calls are not counted again, because each has passed this queue too. */
  addUsage({ counts, users }: CallQueueUsage): void {
    for (const [user, ms] of users) this.charge(user, ms);
    counts.forEach(({ waitedMs, ranMs, refused }, level) => {
      const own = this.countsOf(level);
      own.waitedMs += waitedMs;
      own.ranMs += ranMs;
      own.refused += refused;
    });
  }

  /** Replaces the settings. Waiting calls keep their places. */
  configure(settings: CallQueueSettings): void {
    this.scheduler.settings = settings;
    this.scheduler.rankAll();
    this.revision++;
  }

  /** Sets the limits in calls per second of these users, and removes all other limits. */
  setThrottles(rates: ReadonlyMap<string, number>): void {
    if (rates.size === 0 && this.throttles.size === 0) return;
    this.throttles = rates;
    for (const user of rates.keys()) this.scheduler.accountOf(user);
    for (const account of this.scheduler.accounts) {
      const rate = rates.get(account.user);
      if (rate === account.throttle?.bytesPerSecond) continue;
      account.throttle = rate === undefined ? undefined : new BandwidthThrottler(this.deps.clock, rate);
      account.pause?.cancel();
      account.pause = undefined;
      this.review(account);
    }
  }

  countsOf(level: number): CallQueueCounts {
    this.counts[level] ??= { calls: 0, waitedMs: 0, ranMs: 0, refused: 0 };
    return this.counts[level];
  }

  /** The sum over all levels. */
  total(name: keyof CallQueueCounts): number {
    return this.counts.reduce((sum, counts) => sum + counts[name], 0);
  }

  /** Refuses the waiting calls, so that their clients go to another namenode. */
  close(): void {
    this.ready.clear();
    for (const account of this.scheduler.accounts) {
      account.pause?.cancel();
      account.expiry?.cancel();
      while (account.resumed.length > 0) account.resumed.shift()?.sink.fail(STOPPING);
      while (account.waiting.length > 0) this.dequeue(account).sink.fail(STOPPING);
    }
  }

  /** Passes a call to `resume` if it has waited since `begin`. Any other runs in its user's turn, and is being charged. */
  private afterWait(serve: ServeCall, resume: ServeCall): ServeCall {
    return (method, request, context, sink) => {
      if (this.chargedAccount?.user === context.user) serve(method, request, context, sink);
      else resume(method, request, context, sink);
    };
  }

  private mayBegin(account: Account): boolean {
    return this.windows.hasRoom(account) && account.pause === undefined;
  }

  private hasRoomFor({ waiting, waitingBytes, isPrivileged }: Account): boolean {
    if (waiting.length === 0) return true;
    if (waitingBytes >= MAX_USER_BYTES || this.waitingBytes >= MAX_BYTES) return false;
    return isPrivileged || waiting.length < this.settings.backoffAtCalls;
  }

  private readonly enqueue = (call: QueuedCall): void => {
    const { account, bytes } = call;
    if (Number.isNaN(call.queuedMs)) call.queuedMs = call.context.receivedMs ?? this.deps.clock.monotonicMs();
    account.waiting.push(call);
    account.waitingBytes += bytes;
    this.waitingBytes += bytes;
    this.length++;
    if (account.waiting.length > 1) return;
    this.scheduler.rank(account);
    account.virtualMs = Math.min(account.virtualMs, this.virtualMs + MAX_DEBT_MS / account.weight);
    this.review(account);
  };

  private dequeue(account: Account): QueuedCall {
    const call = account.waiting.shift() as QueuedCall;
    account.waitingBytes -= call.bytes;
    this.waitingBytes -= call.bytes;
    this.length--;
    return call;
  }

  /** Adds a user to the `ready` set or removes the user from it, depending on whether the next call may begin. */
  private review(account: Account): void {
    if (account.resumed.length > 0 || (account.waiting.length > 0 && this.mayBegin(account))) {
      account.expiry?.cancel();
      account.expiry = undefined;
      account.virtualMs = Math.max(account.virtualMs, this.virtualMs);
      this.ready.add(account);
      this.deferIterationEnd();
      return;
    }
    this.ready.delete(account);
    if (account.waiting.length === 0 || account.pause !== undefined) return;
    account.expiry ??= this.deps.clock.setTimer(RESERVATION_MS, () => {
      account.expiry = undefined;
      this.reserve(account, -account.reservedMs);
      account.epoch++;
      this.review(account);
    });
  }

  private begin(call: QueuedCall, estimateMs: number): void {
    const { account } = call;
    const { chargedAccount, price } = this;
    call.reservedMs = estimateMs;
    call.epoch = account.epoch;
    this.reserve(account, call.reservedMs);
    if (account.throttle !== undefined) this.pace(account, account.throttle);
    this.chargeTo(account, 1);
    const beganMs = this.sinceMs;
    try {
      call.proceed(call.method, call.request, call.context, call);
    } finally {
      this.chargeTo(chargedAccount, price);
      const counts = this.countsOf(account.level);
      counts.calls++;
      counts.ranMs += this.sinceMs - beganMs;
      if (call.queuedMs < beganMs) counts.waitedMs += beganMs - call.queuedMs;
    }
  }

  private pace(account: Account, throttle: BandwidthThrottler): void {
    const delayMs = throttle.take(1);
    if (delayMs === 0) return;
    account.pause = this.deps.clock.setTimer(delayMs, () => {
      account.pause = undefined;
      this.review(account);
    });
  }

  private reserve(account: Account, ms: number): void {
    account.reservedMs += ms;
    this.windows.reservedMs += ms;
  }

  private readonly onResponse = ({ account, epoch, reservedMs }: QueuedCall): void => {
    account.countResponse();
    if (epoch === account.epoch) this.reserve(account, -reservedMs);
    if (account.expiry !== undefined) this.review(account);
  };

  /** Charges the elapsed time to the currently charged account, and then switches charging to `account`. */
  private chargeTo(account: Account | undefined, price: number): void {
    const { chargedAccount, sinceMs } = this;
    if (account === chargedAccount) return;
    this.sinceMs = this.deps.clock.monotonicMs();
    const ms = this.sinceMs - sinceMs;
    chargedAccount?.charge(this.isApplyingAsFollower ? 0 : ms, ms * this.price);
    this.chargedAccount = account;
    this.price = price;
    if (chargedAccount === undefined || ms === 0) return;
    this.iterationMs += ms;
    // Time that no other user competed for does not count as debt.
    if (this.length === 0) this.virtualMs = Math.max(this.virtualMs, chargedAccount.virtualMs);
    this.deferIterationEnd();
  }

  private deferIterationEnd(): void {
    if (this.isIterationEndDeferred) return;
    this.isIterationEndDeferred = true;
    this.deps.defer(this.endIteration);
  }

  /** Runs after the input of an event-loop iteration was read, so all users who have called by then compete. */
  private readonly endIteration = (): void => {
    this.iterationMs = 0;
    this.scheduler.decay(this.sinceMs);
    if (this.ready.size > 0) this.serveSlice();
    this.isIterationEndDeferred = false;
    if (this.ready.size > 0 || this.iterationMs > 0) this.deferIterationEnd();
  };

  /**
   * The search for the next user is charged to no user. It counts toward the time slice, because it is slow when
   * thousands of users wait.
   */
  private serveSlice(): void {
    const { clock } = this.deps;
    const beganMs = clock.monotonicMs();
    let account: Account;
    do {
      account = this.next();
      this.serveQuantum(account);
    } while (this.ready.size > 0 && clock.monotonicMs() - beganMs < this.windows.sliceMs(account));
  }

  private next(): Account {
    let best: Account | undefined;
    for (const account of this.ready) if (best === undefined || account.precedes(best)) best = account;
    return best as Account;
  }

  private serveQuantum(account: Account): void {
    this.virtualMs = Math.max(this.virtualMs, account.virtualMs);
    const endMs = this.iterationMs + QUANTUM_MS;
    while (account.resumed.length > 0 && this.iterationMs < endMs) {
      const { method, sink, run } = account.resumed.shift() as ResumedRead;
      try {
        run();
      } catch (error) {
        sink.fail(this.refusalForDefect(method, error));
      }
    }
    while (account.waiting.length > 0 && this.mayBegin(account) && this.iterationMs < endMs) {
      const call = this.dequeue(account);
      if (call.sink.holdWhileUnread?.(() => this.enqueue(call)) === true) continue;
      if (call.sink.isAbandoned?.() === true) {
        call.sink.fail(failure('IOException', 'The client has disconnected'));
        continue;
      }
      try {
        // The calls that have ended since this one arrived have improved the estimate.
        this.begin(call, account.estimateMs(call.request));
      } catch (error) {
        const refusal = this.refusalForDefect(call.method, error);
        if (!call.hasResponse) call.fail(refusal);
      }
    }
    this.review(account);
  }

  /** Logs a bug that one call has met. Throws any other error. */
  private refusalForDefect(method: ClientMethod, error: unknown): Failure {
    if (!isDefect(error)) throw error;
    this.deps.logger.error('a call failed because of a bug in this program', { method, error });
    return refusalForInternalError(error);
  }
}
