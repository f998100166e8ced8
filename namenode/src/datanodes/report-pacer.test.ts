import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { IncrementalReportPacer } from './report-pacer.js';

function namenode(isLeader: boolean) {
  const clock = new VirtualClock();
  const state = { queued: 0, awaiting: 0, responses: 0 };
  const pacer = new IncrementalReportPacer(clock, {
    isLeader: () => isLeader,
    queuedCalls: () => state.queued,
    callsAwaitingReports: () => state.awaiting,
  });
  const report = (count: number): number => {
    for (let i = 0; i < count; i++) pacer.pace(() => state.responses++);
    return state.responses;
  };
  return { clock, state, pacer, report };
}

test('a follower responds at once to a few reports, and to all others within 100 ms', () => {
  const { clock, state, report } = namenode(false);
  assert.equal(report(50), 10);
  clock.advance(99);
  assert.equal(report(1), 10);
  clock.advance(1);
  assert.equal(state.responses, 51);
  assert.equal(report(10), 61);
});

test('the leader delays its responses only while calls are queued, and never beyond 100 ms', () => {
  const { clock, state, report } = namenode(true);
  assert.equal(report(1000), 1000);
  for (const [queued, delayMs] of [
    [200, 10],
    [1_000_000, 100],
  ] as const) {
    Object.assign(state, { queued, responses: 0 });
    report(5);
    clock.advance(delayMs - 1);
    assert.equal(state.responses, 0);
    clock.advance(1);
    assert.equal(state.responses, 5);
  }
});

test('the leader delays no response while a call waits for a report', () => {
  const { clock, state, pacer, report } = namenode(true);
  state.queued = 1000;
  assert.equal(report(5), 0);
  state.awaiting = 1;
  pacer.release();
  assert.equal(report(5), 10);
  clock.advance(100);
  assert.equal(state.responses, 10);
});
