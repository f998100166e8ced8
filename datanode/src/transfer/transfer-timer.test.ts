import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type SlowOperation, Step } from '@rfs/base/slow-operations';
import { VirtualClock } from '@rfs/base/system';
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

/** The reports of a write with these intervals. `queued` is the queue's fraction of the disk's latency. */
function reportsOf(intervals: readonly Interval[], clientName = 'client', queued = 0): SlowOperation[] {
  const clock = new VirtualClock();
  const reports: SlowOperation[] = [];
  const main = { notify: (_: string, report: SlowOperation) => void reports.push(report) };
  const deps = { clock, main, settings: { slowIoMs: 300 } } as ConstructorParameters<typeof TransferTimer>[0];
  const header = { baseHeader: { block: blockToProto(testBlock(1)) }, clientName };
  const timer = new TransferTimer(deps, 'writeBlock', '10.0.0.9', header);
  const disk = { directory: '/data/2', latencyMs: 0, queuedMs: 0 };
  timer.useDisk(disk);
  Object.assign(disk, { latencyMs: 1, queuedMs: queued });
  for (const interval of intervals) {
    for (const [step, ms] of interval) {
      timer.enter(step);
      clock.advance(ms);
    }
    timer.endInterval();
  }
  timer.finish();
  clock.advance(60_000);
  return reports;
}

const reportOf = (...write: Parameters<typeof reportsOf>) => reportsOf(...write).at(-1);

const verdictOf = (report: SlowOperation | undefined) => [report?.step, report?.slowMs, report?.isBelowThreshold];

test('neither many short waits nor a slow client make a transfer slow', () => {
  assert.equal(reportOf([...repeat(1000, HEALTHY), [[Step.client, 60_000]]]), undefined);
});

test('one long sync is the cause, although the next datanode has more time in total', () => {
  const report = reportOf([...repeat(100, HEALTHY), [[Step.sync, 900]]]);
  assert.deepEqual(verdictOf(report), ['sync', 900, undefined]);
  assert.deepEqual(report?.timesMs, { client: 2000, disk: 100, sync: 900, nextDatanode: 1000 });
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

test('a hang is reported while it lasts, always with the same start', () => {
  const reports = reportsOf([[[Step.sync, 12_000]]]);
  assert.deepEqual(
    reports.map(verdictOf),
    [5000, 10_000, 12_000].map((ms) => ['sync', ms, undefined]),
  );
  assert.equal(new Set(reports.map(({ startMs }) => startMs)).size, 1);
});

test('a call to the store that is still pending counts for the disk', () => {
  assert.deepEqual(verdictOf(reportsOf([[[Step.mainThread, 6000]]])[0]), ['disk', 5000, undefined]);
});

test('each delay of a stream that stays open is reported once, with the time around it', () => {
  const idle: Interval = [[Step.client, 3_600_000]];
  const reports = reportsOf([idle, [[Step.sync, 400]], idle, [[Step.nextDatanode, 700]], idle]);
  assert.deepEqual(
    reports.map(({ step, slowMs, tookMs }) => [step, slowMs, tookMs]),
    [
      ['sync', 400, 5000],
      ['nextDatanode', 700, 5000],
    ],
  );
  assert.equal(reports[1]!.startMs - reports[0]!.startMs, 3_600_000);
});
