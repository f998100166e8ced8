import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Clock } from '../env/index.js';
import { type LogFields, silentLogger } from '../log/index.js';
import { longestStep, type SlowOperation, SlowOperationLog, Step, StepTimer } from './index.js';

const ALL_TIME = { sinceMs: 0, untilMs: Number.POSITIVE_INFINITY };

function setUp() {
  const time = { nowMs: 0 };
  const clock: Clock = { nowMs: () => time.nowMs, monotonicMs: () => time.nowMs, setTimer: () => assert.fail() };
  const lines: [string, LogFields | undefined][] = [];
  const log = new SlowOperationLog(clock, { ...silentLogger, warn: (message, facts) => lines.push([message, facts]) });
  const record = (facts: Partial<SlowOperation>) =>
    log.record({
      operation: 'create',
      startMs: time.nowMs,
      tookMs: 1,
      timesMs: {},
      step: 'handler',
      slowMs: 1,
      ...facts,
    });
  return { time, clock, lines, log, record };
}

test('a timer divides the duration among the steps, and the wait for the client is not slowness', () => {
  const { time, clock } = setUp();
  const timer = new StepTimer(clock, Step.client);
  time.nowMs = 5000;
  timer.enter(Step.mainThread);
  time.nowMs = 5400;
  assert.equal(timer.update(), 400);
  timer.move(Step.mainThread, Step.disk, 300);
  assert.deepEqual(timer.summary(), {
    startMs: 0,
    tookMs: 5400,
    timesMs: { client: 5000, disk: 300, mainThread: 100 },
  });
  assert.deepEqual(longestStep(timer.times), { step: 'disk', slowMs: 300 });
});

test("the lines match searches for HDFS's warnings, and count the lines that the rate limit has omitted", () => {
  const { time, lines, record } = setUp();
  record({ operation: 'writeBlock', step: 'disk', isBelowThreshold: true });
  for (let i = 0; i < 25; i++) record({ operation: 'writeBlock', step: 'nextDatanode' });
  assert.equal(lines.length, 10);
  assert.match(lines[0]![0], /^Slow BlockReceiver write packet to mirror took/);
  time.nowMs = 10_000;
  record({ operation: 'writeBlock', step: 'sync' });
  assert.match(lines[10]![0], /^Slow flushOrSync took/);
  assert.equal(lines[10]![1]?.omittedLines, 15);
});

test('the record keeps the slowest operations of each period, and a rare cause among many victims', () => {
  const { time, log, record } = setUp();
  record({ operation: 'journalWrite', step: 'sync', slowMs: 5, path: 'x'.repeat(8000) });
  for (let slowMs = 100; slowMs < 200; slowMs++) record({ slowMs });
  const kept = log.list(ALL_TIME).operations;
  assert.deepEqual([kept.length, kept[0]?.slowMs, kept[30]?.slowMs], [32, 199, 169]);
  assert.deepEqual([kept[31]?.step, kept[31]?.path?.length], ['sync', 1024]);
  for (let period = 1; period <= 200; period++) {
    time.nowMs = period * 600_000;
    record({});
  }
  assert.equal(log.list(ALL_TIME).operations.length, 144);
  assert.equal(log.list({ sinceMs: time.nowMs - 600_000, untilMs: time.nowMs - 1 }).operations.length, 1);
});

test('a running transfer keeps one record, and is logged again only when its delay has about doubled', () => {
  const { time, lines, log, record } = setUp();
  for (let slowMs = 5000; slowMs <= 700_000; slowMs += 5000) {
    time.nowMs = slowMs;
    record({ operation: 'writeBlock', block: 'BP-1:blk_1_1', startMs: 0, step: 'disk', slowMs });
  }
  assert.deepEqual(
    log.list(ALL_TIME).operations.map(({ slowMs }) => slowMs),
    [700_000],
  );
  assert.deepEqual(
    lines.map(([, facts]) => Number(facts?.slowMs) / 1000),
    [5, 10, 20, 35, 70, 135, 265, 525],
  );
});

test('a busy user displaces no other user or client, and the dropped records of a range are counted', () => {
  const { time, log, record } = setUp();
  record({ user: 'ann' });
  record({ clientName: 'DFSClient_1' });
  for (let period = 0; period < 20; period++) {
    time.nowMs = period * 600_000;
    for (let i = 0; i < 40; i++) record({ user: 'bulk', slowMs: 100 });
  }
  const { operations, droppedCount } = log.list(ALL_TIME);
  assert.deepEqual(
    operations
      .slice(0, 3)
      .map(({ user, clientName }) => user ?? clientName)
      .sort(),
    ['DFSClient_1', 'ann', 'bulk'],
  );
  assert.deepEqual([operations.length, droppedCount], [500, 302]);
  assert.equal(log.list({ sinceMs: 0, untilMs: 1 }).droppedCount, 10);
  assert.equal(log.list({ sinceMs: 2, untilMs: 3 }).droppedCount, 0);
});
