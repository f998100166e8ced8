import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Clock } from '@rfs/base/env';
import { SteadyWallClock } from './steady-clock.js';

const DAY_MS = 86_400_000;

/** A clock whose wall-clock time is set by the test, independently of the monotonic time. */
class SetClock implements Pick<Clock, 'nowMs' | 'monotonicMs'> {
  passedMs = 0;
  wrongMs = 0;

  nowMs(): number {
    return 1_800_000_000_000 + this.passedMs + this.wrongMs;
  }

  monotonicMs(): number {
    return this.passedMs;
  }
}

/**
 * The error of the resulting time after each step. In each step some time passes, and the clock is wrong by some
 * amount.
 */
function errors(...steps: readonly (readonly [passedMs: number, wrongMs: number])[]): number[] {
  const clock = new SetClock();
  const time = new SteadyWallClock(clock as unknown as Clock);
  return steps.map(([passedMs, wrongMs]) => {
    clock.passedMs += passedMs;
    clock.wrongMs = wrongMs;
    return time.nowMs() - 1_800_000_000_000 - clock.passedMs;
  });
}

test('a clock that is wrong for a moment is ignored, forward or back', () => {
  assert.deepEqual(
    errors([10, 0], [10, DAY_MS], [30_000, DAY_MS], [10, 0], [10, -DAY_MS], [10, 0]),
    [0, 0, 0, 0, 0, 0],
  );
});

test('a clock that was set to a new time is used after a minute', () => {
  assert.deepEqual(errors([10, DAY_MS], [59_999, DAY_MS], [1, DAY_MS], [1, DAY_MS]), [0, 0, DAY_MS, DAY_MS]);
});

test('a clock that is corrected in small steps is followed at once', () => {
  assert.deepEqual(errors([1000, 900], [1000, 1800], [3_600_000, 5000]), [900, 1800, 5000]);
});
