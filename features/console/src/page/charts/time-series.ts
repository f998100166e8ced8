import type { MetricName, MetricsHistory, MetricsSample } from '../api/index.js';

/** Times in seconds, and the values of each series at these times. */
export interface TimeSeriesData {
  readonly times: readonly number[];
  readonly series: MetricsHistory['series'];
}

const HOUR_S = 3600;

/** Converts the API's history to timestamped series, starting at the first available value. */
export function historyToTimeSeries({ startMs, stepMs, series }: MetricsHistory): TimeSeriesData {
  const columns = Object.values(series);
  const times = (columns[0] ?? []).map((_value, index) => (startMs + index * stepMs) / 1000);
  const first = times.findIndex((_time, index) => columns.some((values) => values[index] !== null));
  const since = Object.entries(series).map(([name, values]) => [name, first === -1 ? [] : values.slice(first)]);
  return { times: first === -1 ? [] : times.slice(first), series: Object.fromEntries(since) };
}

/** Appends a sample, and drops samples older than an hour. */
export function appendSample(before: TimeSeriesData, newest: MetricsSample): TimeSeriesData {
  const time = newest.atMs / 1000;
  if (time <= (before.times.at(-1) ?? 0)) return before;
  const old = before.times.findIndex((each) => each > time - HOUR_S);
  const from = old === -1 ? before.times.length : old;
  const series = Object.entries(before.series).map(([name, values]) => [
    name,
    [...values.slice(from), newest[name as MetricName]],
  ]);
  return { times: [...before.times.slice(from), time], series: Object.fromEntries(series) };
}
