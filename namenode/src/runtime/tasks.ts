import { assert } from '@rfs/base/assert';
import type { Clock, Timer } from '@rfs/base/env';
import { type Failure, FailureError, isDefect, isFailure, orThrow } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import { StoreCorruption } from '@rfs/base/store';
import { failure, refusalForInternalError } from '@rfs/protocol/exceptions';
import { storeUnavailableRefusal } from './row-miss-retry.js';

/**
 * Work with several steps that wait for callbacks, written like an async function with `yield*` for `await`. Unlike a
 * promise, a task resumes synchronously inside the callback, so the simulator, which has no microtasks, can run it. A
 * task throws FailureError for a refusal.
 */
export type Task<T> = Generator<(resume: (value: unknown) => void) => void, T, unknown>;

const CLOSED = failure('StandbyException', 'This namenode is stopping, or is no longer the leader');

/** Waits until `start` has called its callback, which it may do at once. A second call throws AssertionFailure. */
export function* waitForCallback<T>(start: (done: (value: T) => void) => void): Task<T> {
  let hasResponse = false;
  return (yield (resume) =>
    start((value) => {
      // A second callback would be mistaken for the result of a later step.
      assert(!hasResponse, 'a step of a task is answered once');
      hasResponse = true;
      resume(value);
    })) as T;
}

/**
 * Starts a task. `done` receives its result or the refusal that it throws. An unexpected error also becomes a refusal.
 */
export function runTask<T>(task: Task<T>, done: (result: T | Failure) => void): void {
  let isRunning = false;
  const inputs: unknown[] = [];
  const resume = (value: unknown): void => {
    inputs.push(value);
    if (isRunning) return;
    isRunning = true;
    while (inputs.length > 0) {
      const step = advance(task, inputs.pop());
      if (step.done) done(step.value);
      else step.value(resume);
    }
    isRunning = false;
  };
  resume(undefined);
}

/** Starts a task that runs until it returns or its `SleepingTasks` are closed. Any other end is a bug, and is logged. */
export function runTaskLoop(name: string, task: Task<void>, logger: Pick<Logger, 'error'>): void {
  runTask(task, (result) => {
    if (isFailure(result) && result !== CLOSED)
      logger.error('a background task has failed', { task: name, reason: result.message });
  });
}

function advance<T>(
  task: Task<T>,
  input: unknown,
): IteratorResult<(resume: (value: unknown) => void) => void, T | Failure> {
  try {
    return task.next(input);
  } catch (error) {
    if (error instanceof FailureError) return { done: true, value: error.failure };
    if (error instanceof StoreCorruption) return { done: true, value: storeUnavailableRefusal(error) };
    if (!isDefect(error)) throw error;
    return { done: true, value: refusalForInternalError(error) };
  }
}

/** The result of a task, or its refusal. */
export function settleTask<T>(task: Task<T>): Task<T | Failure> {
  return waitForCallback((done) => runTask(task, done));
}

/** Runs tasks concurrently, and waits for all of them. */
export function settleAllTasks<T>(tasks: readonly Task<T>[]): Task<(T | Failure)[]> {
  return waitForCallback((done) => {
    const results: (T | Failure)[] = [];
    let left = tasks.length;
    if (left === 0) done(results);
    for (const [at, task] of tasks.entries()) {
      runTask(task, (result) => {
        results[at] = result;
        if (--left === 0) done(results);
      });
    }
  });
}

/** Runs tasks concurrently, all of which must succeed. Throws the first refusal after all tasks have finished. */
export function* runAllTasks<T>(tasks: readonly Task<T>[]): Task<T[]> {
  return (yield* settleAllTasks(tasks)).map((result) => orThrow(result));
}

/** Lets tasks sleep until a time has passed, or until they are woken. */
export class SleepingTasks {
  private readonly clock: Clock;
  private readonly sleeping = new Map<Timer, () => void>();
  private closed = false;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  get count(): number {
    return this.sleeping.size;
  }

  /** Sleeps for `delayMs` or until woken. Throws StandbyException once the `SleepingTasks` are closed. */
  *sleep(delayMs: number): Task<void> {
    if (!this.closed) {
      yield* waitForCallback<void>((done) => {
        const timer = this.clock.setTimer(delayMs, () => {
          this.sleeping.delete(timer);
          done();
        });
        this.sleeping.set(timer, done);
      });
    }
    if (this.closed) throw new FailureError(CLOSED);
  }

  wakeAll(): void {
    for (const [timer, done] of [...this.sleeping]) {
      if (!this.sleeping.delete(timer)) continue;
      timer.cancel();
      done();
    }
  }

  close(): void {
    this.closed = true;
    this.wakeAll();
  }
}
