import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { StoreCorruption } from '../store/index.js';
import { VirtualClock } from '../system/index.js';
import { type PeriodicRun, PeriodicTask } from './index.js';
import type { PeriodicTaskOptions, PeriodicWork } from './periodic-task.js';

/** A stopped task with an interval of 100 ms, and the times at which it has run. */
function setUp(work: PeriodicWork = () => undefined, options?: PeriodicTaskOptions) {
  const clock = new VirtualClock();
  const times: number[] = [];
  const record = (run: PeriodicRun): unknown => {
    times.push(clock.monotonicMs());
    return work(run);
  };
  return { clock, times, task: new PeriodicTask(clock, 100, record, options) };
}

test('a task runs once per interval, however often it is started, and leaves no timer when it stops itself', () => {
  const { clock, times, task } = setUp((): unknown => times.length === 3 && task.stop());
  task.start();
  clock.advance(50);
  task.start();
  clock.advance(1000);
  assert.deepEqual(times, [100, 200, 300]);
  assert.equal(clock.nextDueMs(), undefined);
});

test('an aligned task runs at multiples of its interval', () => {
  const { clock, times, task } = setUp(undefined, { isAligned: true });
  clock.advance(30);
  task.start();
  clock.advance(200);
  assert.deepEqual(times, [100, 200]);
});

test('runs do not overlap, and requests during a run cause one more', () => {
  const ends: (() => void)[] = [];
  const { clock, times, task } = setUp((run) => ends.push(run.defer()));
  task.runNow().runNow().runNow();
  clock.advance(250);
  ends[0]!();
  ends[1]!();
  clock.advance(1000);
  assert.deepEqual(times, [0, 250, 350]);
});

test('a run from before a stop is aborted, and its end does not affect the restarted task', async () => {
  const failures: Error[] = [];
  const { clock, times, task } = setUp(
    ({ signal }) => new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason))),
    { onFailure: (error) => failures.push(error) },
  );
  task.runNow().stop();
  task.runNow();
  await setImmediate();
  clock.advance(1000);
  assert.deepEqual([times, failures], [[0, 0], []]);
});

test('failures are reported, and back off until a run succeeds', async () => {
  let failures = 0;
  const { clock, times, task } = setUp(async () => assert.equal(failures, 3), {
    onFailure: () => failures++,
    backoff: { firstMs: 10, maxMs: 30 },
  });
  task.start();
  while (times.length < 5 && clock.fireNext()) await setImmediate();
  assert.deepEqual(times, [100, 110, 130, 160, 260]);
});

test('without a handler, a damaged row ends only the run, and any other error is thrown', () => {
  const errors = [new StoreCorruption('a row'), new Error('a bug')];
  const { clock, times, task } = setUp(() => assert.fail(errors.shift()));
  task.start();
  assert.throws(() => clock.advance(1000), /a bug/);
  assert.deepEqual(times, [100, 200]);
});
