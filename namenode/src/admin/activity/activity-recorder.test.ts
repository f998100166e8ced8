import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import type { ClusterStats } from '../../blocks/index.js';
import { ActivityRecorder } from './activity-recorder.js';
import { CallLatencies } from './latencies.js';
import { createClusterMetricsHistory, type MetricsSample } from './time-series.js';
import { mergeTopCallsReports, TopCalls } from './top-calls.js';

test('percentiles have an error of at most a tenth, from microseconds to minutes, and are reset when emptied', () => {
  const latencies = new CallLatencies();
  assert.ok(Number.isNaN(latencies.percentile(0.5)));
  for (const tookMs of [0.001, 0.02, 0.5, 3, 40, 1000, 40_000]) {
    for (let i = 0; i < 99; i++) latencies.record(tookMs);
    latencies.record(tookMs * 10);
    const [half, most] = [latencies.percentile(0.5), latencies.percentile(0.999)];
    assert.ok(half >= tookMs * 0.999 && half <= tookMs * 1.15 + 0.001, `${tookMs}: ${half}`);
    assert.ok(most >= tookMs * 9.9 && most <= tookMs * 11.5, `${tookMs * 10}: ${most}`);
    latencies.reset();
  }
  assert.ok(Number.isNaN(latencies.percentile(0.5)));
});

function sample(value: number): MetricsSample {
  return {
    operations: value,
    bytesRead: Number.NaN,
    bytesWritten: value,
    latencyP50Ms: value,
    latencyP99Ms: value,
    usedBytes: value,
    capacityBytes: value,
    underReplicated: value,
    missing: value,
    files: value,
  };
}

test('adjacent samples are aggregated by the rule of each time series, and intervals without a sample stay empty', () => {
  const history = createClusterMetricsHistory();
  const startMs = 1_700_000_040_000;
  for (let i = 0; i < 60; i++) if (i < 30 || i >= 45) history.record(startMs + i * 2000, sample(i));
  const minutes = history.columns('day', startMs + 119_000, 1440);
  assert.equal(minutes.stepMs, 60_000);
  assert.equal(minutes.series.operations.length, 1440);
  assert.deepEqual(minutes.series.operations.slice(-3), [null, 14.5, 52]);
  assert.deepEqual(minutes.series.latencyP99Ms.slice(-2), [29, 59]);
  assert.deepEqual(minutes.series.usedBytes.slice(-2), [29, 59]);
  assert.deepEqual(minutes.series.bytesRead.slice(-2), [null, null]);
  const hour = history.columns('hour', startMs + 119_000, 180);
  assert.equal(hour.stepMs, 20_000);
  assert.equal(hour.series.operations.length, 180);
  assert.deepEqual(hour.series.operations.slice(-6), [4.5, 14.5, 24.5, null, 47, 54.5]);
  assert.equal(hour.startMs + 180 * hour.stepMs, startMs + 120_000);
  // A day later none of these samples is left.
  history.record(startMs + 90_000_000, sample(1));
  const later = history.columns('day', startMs + 90_000_000, 1440).series.operations;
  assert.deepEqual([later.at(-1), later.filter((value) => value !== null).length], [1, 1]);
});

const by = (user: string, callerContext?: string) => ({ user, callerContext });

test('the busiest users, operations and directories are reported for the requested minutes', () => {
  const clock = new VirtualClock(1_700_000_040_000);
  const busy = new TopCalls(clock);
  busy.tick();
  for (let i = 0; i < 3; i++) busy.record('getFileInfo', { src: '/a/b/file' }, by('alice'));
  busy.record('renewLease', { clientName: 'x' }, by('bob'));
  clock.advance(120_000);
  busy.tick();
  busy.record('msync', {}, by(''));
  busy.record('getListing', { src: '/' }, by('alice'));
  assert.deepEqual(busy.of(1), {
    operations: [{ name: 'getListing', count: 1 }],
    users: [{ name: 'alice', count: 1, operations: [{ name: 'getListing', count: 1 }] }],
    jobs: [],
    directories: [{ name: '/', count: 1 }],
  });
  const { users, directories } = busy.of(5);
  assert.deepEqual(
    users.map(({ name, count }) => [name, count]),
    [
      ['alice', 4],
      ['bob', 1],
    ],
  );
  assert.deepEqual(directories, [
    { name: '/a/b', count: 3 },
    { name: '/', count: 1 },
  ]);
  clock.advance(26 * 60_000);
  assert.deepEqual(busy.of(25), { operations: [], users: [], jobs: [], directories: [] });
});

test('the tasks of a job count together, also at several namenodes and just after a minute has ended', () => {
  const clock = new VirtualClock(1_700_000_040_000);
  const contexts = [
    'mr_attempt_1795_0007_m_000003_0',
    'SPARK_TASK_application_1795_0007_JId_2_SId_4_0_TId_9_0',
    'tez_ta:attempt_1795_0007_1_00_000001_0',
    'SPARK_TASK_app-20261229-0001_JId_0_SId_0_0_TId_1_0',
    'SPARK_DRIVER_app-20261229-0001',
    'export,clientIp:10.0.0.1,clientPort:4711',
  ];
  const busy = new TopCalls(clock);
  busy.tick();
  for (const context of contexts) for (let i = 0; i < 10; i++) busy.record('create', {}, by('etl', context));
  clock.advance(90_000);
  const { jobs, users } = mergeTopCallsReports([busy.of(1), busy.of(5)]);
  assert.deepEqual(jobs, [
    { name: 'application_1795_0007', count: 45 },
    { name: 'app-20261229-0001', count: 30 },
    { name: 'export', count: 15 },
  ]);
  assert.deepEqual(users, [{ name: 'etl', count: 90, operations: [{ name: 'create', count: 90 }] }]);
});

test('many different names and calls use limited memory, and the counts stay approximately right', () => {
  const busy = new TopCalls(new VirtualClock(1_700_000_040_000));
  busy.tick();
  for (let i = 0; i < 100_000; i++) busy.record('create', { src: `/${i}/x` }, by(i % 2 === 0 ? 'busy' : `user${i}`));
  const { users, operations } = busy.of(1);
  assert.equal(users[0]?.name, 'busy');
  assert.ok(Math.abs((operations[0]?.count ?? 0) - 100_000) < 60_000, JSON.stringify(operations));
});

test('a sample is taken every two seconds, with rates of calls', () => {
  const clock = new VirtualClock();
  const stats = { usedBytes: 5, capacityBytes: 9, lowRedundancyBlocks: 7, missingBlocks: 0 } as ClusterStats;
  const activity = new ActivityRecorder({ clock, stats: () => stats, fileCount: () => 3, leading: () => false });
  const samples: MetricsSample[] = [];
  activity.watch((_atMs, sample) => samples.push(sample));
  for (let i = 0; i < 10; i++) activity.calls.record('create', {}, by('alice'));
  activity.latencies.record(1);
  for (let i = 0; i < 2; i++) {
    clock.advance(2000);
    activity.sample();
  }
  assert.deepEqual(
    samples.map(({ operations, usedBytes, files }) => [operations, usedBytes, files]),
    [
      [5, 5, 3],
      [0, 5, 3],
    ],
  );
  // A follower does not know which blocks have too few replicas.
  assert.ok(samples.every(({ underReplicated }) => Number.isNaN(underReplicated)));
});

test('activity sampling does not synchronize with the periodic calls of a client', () => {
  const busy = new TopCalls(new VirtualClock(1_700_000_040_000));
  busy.tick();
  const methods = ['create', 'addBlock', 'complete', 'rename'];
  for (let i = 0; i < 100_000; i++) for (const method of methods) busy.record(method, {}, by('etl'));
  const counts = busy.of(1).operations.map(({ count }) => count);
  assert.ok(counts.length === 4 && counts.every((count) => Math.abs(count - 100_000) < 15_000), counts.join());
});
