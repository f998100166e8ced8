import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '../system/index.js';
import { EventLoopDelay, LATENCY_BUCKETS, Metrics } from './index.js';

test('a table declares instruments, and one call reads all their values', async () => {
  const metrics = new Metrics();
  const instruments = metrics.declare({
    calls: { kind: 'counter', name: 'rfs_calls_total', help: 'Calls', labels: ['method'] },
    queue: { kind: 'gauge', name: 'rfs_queue_length', help: 'Waiting' },
    latency: { kind: 'histogram', name: 'rfs_latency_seconds', help: 'Latency', buckets: LATENCY_BUCKETS },
  });
  instruments.calls.labels('mkdirs').inc(2);
  instruments.queue.set(7);
  instruments.latency.observe(0.002);
  let waiting = 1;
  metrics.measure('rfs_read_gauge', 'Read late', () => waiting);
  metrics.measureTotal('rfs_read_total', 'Counted elsewhere', () => waiting * 10);
  waiting = 3;
  for (let scrape = 0; scrape < 2; scrape++) {
    const text = await metrics.text();
    for (const line of [
      'rfs_calls_total{method="mkdirs"} 2',
      'rfs_queue_length 7',
      'rfs_latency_seconds_bucket{le="0.0025"} 1',
      'rfs_read_gauge 3',
      'rfs_read_total 30',
    ]) {
      assert.ok(text.includes(`${line}\n`), line);
    }
  }
  assert.match(metrics.contentType, /^text\/plain/);
});

test('the metrics of two nodes in one process stay separate, and declaring a name twice is an error', async () => {
  const table = { calls: { kind: 'counter', name: 'rfs_same_total', help: 'Calls' } } as const;
  const one = new Metrics();
  const two = new Metrics();
  one.declare(table).calls.inc();
  two.declare(table);
  assert.match(await two.text(), /rfs_same_total 0/);
  assert.throws(() => one.declare(table), /rfs_same_total/);
});

test('series with one label are counted without a look-up, and appear with the other metrics', async () => {
  const metrics = new Metrics();
  const calls = metrics.counters('rfs_failed_total', 'Failed', 'method');
  const latency = metrics.histograms('rfs_call_seconds', 'Latency', 'method', [0.001, 0.01]);
  calls.of('mkdirs').count += 2;
  assert.equal(calls.of('mkdirs'), calls.of('mkdirs'));
  for (const seconds of [0.0005, 0.001, 0.005, 3]) latency.of('a"b').observe(seconds);
  metrics.measure('rfs_other', 'Other', () => 1);
  const text = await metrics.text();
  for (const line of [
    '# TYPE rfs_failed_total counter',
    'rfs_failed_total{method="mkdirs"} 2',
    '# TYPE rfs_call_seconds histogram',
    'rfs_call_seconds_bucket{method="a\\"b",le="0.001"} 2',
    'rfs_call_seconds_bucket{method="a\\"b",le="0.01"} 3',
    'rfs_call_seconds_bucket{method="a\\"b",le="+Inf"} 4',
    'rfs_call_seconds_sum{method="a\\"b"} 3.0065',
    'rfs_call_seconds_count{method="a\\"b"} 4',
    'rfs_other 1',
  ]) {
    assert.ok(text.includes(`${line}\n`), line);
  }
  assert.throws(() => metrics.counters('rfs_other', 'Again', 'method'), /rfs_other/);
  assert.throws(() => metrics.counters('rfs_call_seconds', 'Again', 'method'), /rfs_call_seconds/);
});

test('a pause of the event loop is its longest delay for one to two minutes, and stays in the sum', async () => {
  const clock = new VirtualClock();
  let pausedMs = 0;
  const delay = new EventLoopDelay({
    nowMs: () => clock.nowMs(),
    monotonicMs: () => clock.monotonicMs() + pausedMs,
    setTimer: (delayMs, action) => clock.setTimer(delayMs, action),
  });
  const metrics = new Metrics();
  delay.publish(metrics);
  const secondsAfter = async (elapsedMs: number): Promise<number[]> => {
    clock.advance(elapsedMs);
    const samples = (await metrics.text()).matchAll(/^rfs_event_loop_delay_(?:max_seconds|seconds_total) (.*)/gm);
    return Array.from(samples, ([, value]) => Math.round(Number(value)));
  };
  assert.deepEqual(await secondsAfter(30_000), [0, 0]);
  pausedMs = 2000;
  assert.deepEqual(await secondsAfter(60_000), [2, 2]);
  assert.deepEqual(await secondsAfter(60_000), [0, 2]);
  delay.close();
});
