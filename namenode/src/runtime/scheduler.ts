import type { Clock } from '@rfs/base/env';
import { type Failure, isDefect } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import { RowMiss, type RowMissScope } from '@rfs/base/store';
import { failure, refusalForInternalError } from '@rfs/protocol/exceptions';
import { storeUnavailableRefusal } from './row-miss-retry.js';

/** Long work that is divided into steps of well under a millisecond. */
export interface TimeSlicedWork {
  /** Runs one step. Returns true when the work is finished, or a RowMiss if the work must be resumed after a pause. */
  step(): boolean | RowMiss;
}

/** How the work in a queue shares the event loop. */
interface Slicing {
  /** The longest time that a task may use the event loop before other work runs. */
  readonly sliceMs: number;
  /** This many tasks at the head of the queue run round-robin, one time slice each. The others have not begun. */
  readonly concurrency: number;
}

const ONE_AFTER_ANOTHER: Slicing = { sliceMs: 5, concurrency: 1 };
const MISS_PAUSE_MS = 200;
/** The queue limit. Beyond it, only users without queued work may add work, up to twice the limit in total. */
const MAX_WAITING = 10_000;

/** The scheduler interface for call handlers. It exposes only `addForClient`, which isolates errors. */
export type ClientWorkScheduler = Pick<CooperativeScheduler, 'addForClient' | 'length'>;

/** Long work as a generator. Each `yield` ends a step of about a millisecond. */
export type Steps<T> = Generator<void, T, void>;

/**
 * Runs the first step at once, and any others in time slices. `done` gets the result before anything else can run.
 * See `addForClient` for `refuse` and `user`.
 */
export function runInSlices<T>(
  scheduler: Pick<ClientWorkScheduler, 'addForClient'>,
  steps: Steps<T>,
  done: (result: T) => void,
  refuse: (refusal: Failure) => void,
  user?: string,
): void {
  const step = (): boolean => {
    const next = steps.next();
    if (next.done) done(next.value);
    return next.done === true;
  };
  if (!step()) scheduler.addForClient({ step }, refuse, user);
}

/**
 * Runs long work (full block reports, rebuilding the block map, fsck) one after another. This is cooperative
 * scheduling: it uses a few ms in each iteration of the event loop, so that calls are served in between.
 */
export class CooperativeScheduler {
  /** Receives the duration of each step of a user's work, in ms. */
  onWork: ((user: string, ms: number) => void) | undefined;
  private readonly queue: TimeSlicedWork[] = [];
  /** For each user with work in the queue, that user's additional work. Users are therefore served round-robin. */
  private readonly behind = new Map<string, TimeSlicedWork[]>();
  private behindCount = 0;
  private readonly misses: RowMissScope;
  private readonly clock: Clock;
  private readonly defer: (action: () => void) => void;
  private readonly logger: Pick<Logger, 'error'>;
  private readonly slicing: Slicing;
  private readonly runIteration = (): void => this.run();
  private scheduled = false;
  private closed = false;

  constructor(
    misses: RowMissScope,
    clock: Clock,
    defer: (action: () => void) => void,
    logger: Pick<Logger, 'error'>,
    slicing = ONE_AFTER_ANOTHER,
  ) {
    this.slicing = slicing;
    this.misses = misses;
    this.logger = logger;
    this.clock = clock;
    this.defer = defer;
  }

  /** The number of tasks that are waiting or running. */
  get length(): number {
    return this.queue.length + this.behindCount;
  }

  /**
   * Adds work that a client has requested. Errors are caught, so a bug in the work affects only that client.
   * @param refuse called at most once, when too much work is queued, or a step hits a bug or an unavailable store. The
   * work then ends
   * @param user the requesting user. Work that needs a superuser, or has its own limit, is attributed to a single
   * shared user
   */
  addForClient(work: TimeSlicedWork, refuse: (refusal: Failure) => void, user = ''): void {
    const own = this.behind.get(user);
    if (this.length >= (own === undefined ? 2 * MAX_WAITING : MAX_WAITING)) {
      refuse(failure('RetriableException', `${this.length} long reads are waiting at this namenode; try again later`));
      return;
    }
    const guardedStep = (): boolean => {
      try {
        const isDone = this.misses.orMiss(() => work.step());
        if (isDone instanceof RowMiss) refuse(storeUnavailableRefusal(isDone));
        return isDone !== false;
      } catch (error) {
        if (!isDefect(error)) throw error;
        this.logger.error('a call failed because of a bug in this program', { error });
        refuse(refusalForInternalError(error));
        return true;
      }
    };
    const step = (): boolean => {
      const onWork = user === '' ? undefined : this.onWork;
      const beganMs = onWork && this.clock.monotonicMs();
      const isDone = guardedStep();
      onWork?.(user, this.clock.monotonicMs() - (beganMs as number));
      if (isDone) this.addNextOf(user);
      return isDone;
    };
    if (own === undefined) {
      this.behind.set(user, []);
      this.add({ step });
    } else {
      own.push({ step });
      this.behindCount++;
    }
  }

  private addNextOf(user: string): void {
    const next = this.behind.get(user)?.shift();
    if (next === undefined) this.behind.delete(user);
    else {
      this.behindCount--;
      this.add(next);
    }
  }

  /**
   * Adds the namenode's own work. An error in the work stops the namenode, because its state could be wrong afterwards.
   */
  add(work: TimeSlicedWork): void {
    this.queue.push(work);
    this.schedule();
  }

  /** Drops the remaining work. */
  close(): void {
    this.closed = true;
    this.queue.length = 0;
    this.behind.clear();
    this.behindCount = 0;
  }

  private schedule(): void {
    if (this.scheduled || this.closed) return;
    this.scheduled = true;
    this.defer(this.runIteration);
  }

  private run(): void {
    this.scheduled = false;
    const { queue, clock } = this;
    const { sliceMs, concurrency } = this.slicing;
    const endMs = clock.monotonicMs() + sliceMs;
    while (queue.length > 0) {
      const work = queue[0] as TimeSlicedWork;
      const isDone = work.step();
      if (isDone !== false) queue.shift();
      if (isDone instanceof RowMiss) clock.setTimer(MISS_PAUSE_MS, () => this.add(work));
      if (clock.monotonicMs() < endMs) continue;
      if (isDone === false && !this.closed) {
        queue.shift();
        queue.splice(concurrency - 1, 0, work);
      }
      break;
    }
    if (queue.length > 0) this.schedule();
  }
}
