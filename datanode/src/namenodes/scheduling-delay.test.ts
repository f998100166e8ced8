import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Clock } from '@rfs/base/env';
import { seededRandom, VirtualClock } from '@rfs/base/system';
import { SchedulingDelayMonitor } from './scheduling-delay.js';

/** The delay after 20 s in a process whose timers fire at `runsAt` of their due time. */
function measured(runsAt: (dueMs: number) => number): number {
  const time = new VirtualClock();
  const clock: Clock = {
    nowMs: () => time.nowMs(),
    monotonicMs: () => time.monotonicMs(),
    setTimer: (delayMs, action) => time.setTimer(runsAt(time.monotonicMs() + delayMs) - time.monotonicMs(), action),
  };
  const delay = new SchedulingDelayMonitor(clock, seededRandom(1));
  time.advance(20_000);
  return delay.medianMs;
}

test('a process that gets a tenth of the CPU time measures a scheduling delay, whatever the throttling period is', () => {
  for (const periodMs of [100, 1000]) {
    const delayMs = measured((ms) => (ms % periodMs < periodMs / 10 ? ms : Math.ceil(ms / periodMs) * periodMs));
    assert.ok(delayMs > periodMs / 4, `${delayMs} ms`);
  }
});

test('a single long pause does not count as scheduling delay', () => {
  assert.equal(
    measured((ms) => Math.max(ms, 19_000)),
    0,
  );
});
