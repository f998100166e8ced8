import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Clock } from '@rfs/base/env';
import { type SlowOperation, Step } from '@rfs/base/slow-operations';
import { testBlock } from './client.fixture.js';
import { blockToProto } from './proto-conversions.js';
import { TransferTimer } from './transfer-timer.js';

type Interval = readonly (readonly [Step, number])[];
const HEALTHY: Interval = [
  [Step.client, 20],
  [Step.disk, 1],
  [Step.nextDatanode, 10],
];
const repeat = (count: number, interval: Interval): Interval[] => Array.from({ length: count }, () => interval);

/** The report of a write with these intervals, if there is one. `queued` is the queue's fraction of the disk's latency. */
function reportOf(intervals: readonly Interval[], clientName = 'client', queued = 0): SlowOperation | undefined {
  let nowMs = 0;
  const clock: Clock = { nowMs: () => nowMs, monotonicMs: () => nowMs, setTimer: () => assert.fail() };
  const timer = new TransferTimer(clock, 300);
  const disk = { directory: '/data/2', latencyMs: 0, queuedMs: 0 };
  timer.useDisk(disk);
  for (const interval of intervals) {
    for (const [step, ms] of interval) {
      timer.enter(step);
      nowMs += ms;
    }
    timer.endInterval();
  }
  Object.assign(disk, { latencyMs: 1, queuedMs: queued });
  const reports: SlowOperation[] = [];
  const main = { notify: (_: string, report: SlowOperation) => void reports.push(report) };
  const header = { baseHeader: { block: blockToProto(testBlock(1)) }, clientName };
  timer.finish(main as Parameters<TransferTimer['finish']>[0], 'writeBlock', '10.0.0.9', header);
  return reports[0];
}

const verdictOf = (report: SlowOperation | undefined) => [report?.step, report?.slowMs, report?.isBelowThreshold];

test('neither many short waits nor a slow client make a transfer slow', () => {
  assert.equal(reportOf([...repeat(1000, HEALTHY), [[Step.client, 60_000]]]), undefined);
});

test('one long sync is the cause, although the next datanode has more time in total', () => {
  const report = reportOf([...repeat(1000, HEALTHY), [[Step.sync, 4100]]]);
  assert.deepEqual(verdictOf(report), ['sync', 4100, undefined]);
  assert.deepEqual(report?.timesMs, { client: 20_000, disk: 1000, sync: 4100, nextDatanode: 10_000 });
  assert.equal(report?.volume, '/data/2');
});

test("the waits for a bandwidth limit add up for a client's transfer, but not for background work", () => {
  const intervals = repeat(100, [[Step.bandwidthLimit, 10]]);
  assert.deepEqual(verdictOf(reportOf(intervals)), ['bandwidthLimit', 1000, undefined]);
  assert.equal(reportOf(intervals, ''), undefined);
});

test('a transfer that its disk holds back is kept to explain the previous datanode', () => {
  assert.deepEqual(verdictOf(reportOf(repeat(100, [[Step.disk, 50]]), 'client', 0.8)), ['diskQueue', 4000, true]);
});
