import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MetricsHistory, MetricsSample } from '../api/index.js';
import { appendSample, historyToTimeSeries, type TimeSeriesData } from './time-series.js';

const NAMES = ['operations', 'missing'] as const;

function at(seconds: number, value: number): MetricsSample {
  return { atMs: seconds * 1000, operations: value, missing: null } as MetricsSample;
}

test('the history appends a new sample and drops samples older than an hour', () => {
  const empty = { times: [], series: Object.fromEntries(NAMES.map((name) => [name, []])) } as unknown as TimeSeriesData;
  const some = [at(10, 1), at(12, 2), at(3611, 3)].reduce(appendSample, empty);
  assert.deepEqual(some.times, [12, 3611]);
  assert.deepEqual(some.series.operations, [2, 3]);
  assert.deepEqual(some.series.missing, [null, null]);
  assert.equal(appendSample(some, at(3611, 9)), some, 'a moment that is there already changes nothing');
});

test('the time before a namenode started is not shown as a gap in the history', () => {
  const series = {
    operations: [null, null, 5, null],
    missing: [null, null, null, 0],
  } as unknown as MetricsHistory['series'];
  const found = historyToTimeSeries({ startMs: 1000, stepMs: 2000, series });
  assert.deepEqual(found.times, [5, 7]);
  assert.deepEqual(found.series.operations, [5, null]);
});
