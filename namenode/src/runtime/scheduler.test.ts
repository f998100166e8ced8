import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RowMissScope } from '@rfs/base/store';
import { VirtualClock } from '@rfs/base/system';
import { CooperativeScheduler } from './scheduler.js';

test('work that takes longer than a slice is continued in later iterations, in order', () => {
  const clock = new VirtualClock();
  const turns: (() => void)[] = [];
  const slices = new CooperativeScheduler(new RowMissScope(), clock, (action) => turns.push(action), {
    error: assert.fail,
  });
  const seen: string[] = [];
  const work = (name: string, steps: number) => ({
    step(): boolean {
      seen.push(name);
      clock.advance(3);
      steps--;
      return steps === 0;
    },
  });
  slices.add(work('a', 3));
  slices.add(work('b', 1));
  assert.deepEqual(seen, [], 'nothing runs in the turn in which it was added');
  turns.shift()?.();
  assert.deepEqual(seen, ['a', 'a'], 'a slice ends once its time is used up');
  turns.shift()?.();
  assert.deepEqual(seen, ['a', 'a', 'a', 'b']);
  assert.equal(slices.length, 0);
  assert.equal(turns.length, 0, 'an empty queue requests no further turn');
});

test('work for a client is refused when too much waits, and a bug in it affects only that client', () => {
  const turns: (() => void)[] = [];
  const logged: string[] = [];
  const slices = new CooperativeScheduler(new RowMissScope(), new VirtualClock(), (action) => turns.push(action), {
    error: (text) => logged.push(text),
  });
  const refusals: string[] = [];
  let done = 0;
  const add = (step: () => boolean): void => slices.addForClient({ step }, ({ code }) => refusals.push(code));
  add(() => 'x'.repeat(2 ** 30) === '');
  for (let i = 0; i < 10_000; i++) add(() => ++done > 0);
  turns.shift()?.();
  assert.deepEqual([refusals, done, logged.length], [['RetriableException', 'IOException'], 9999, 1]);
});

test('users are served round-robin, also when one of them has as much waiting as they may', () => {
  const turns: (() => void)[] = [];
  const slices = new CooperativeScheduler(new RowMissScope(), new VirtualClock(), (action) => turns.push(action), {
    error: assert.fail,
  });
  const served: string[] = [];
  const add = (user: string): void => slices.addForClient({ step: () => served.push(user) > 0 }, () => undefined, user);
  for (let i = 0; i < 10_000; i++) add('eve');
  add('ann');
  turns.shift()?.();
  assert.deepEqual([served.indexOf('ann'), slices.length], [1, 0]);
});
