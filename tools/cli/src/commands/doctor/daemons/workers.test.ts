import assert from 'node:assert/strict';
import { test } from 'node:test';
import { workerThreadFindings } from './workers.js';

/** The next steps for a daemon that has run for 100 s. */
function stepsOf(workers: number, cores: number, busySeconds: number, lost = 0): string {
  const metrics = [
    ...[`rfs_workers ${workers}`, `rfs_usable_cores ${cores}`, `rfs_workers_lost_total ${lost}`],
    ...Array.from({ length: workers }, (_, index) => `rfs_worker_busy_seconds_total{worker="${index}"} ${busySeconds}`),
    'process_start_time_seconds 900',
  ].join('\n');
  const found = workerThreadFindings({ name: 'The datanode', key: 'KEY' }, metrics, 1_000_000);
  return found.map(({ next }) => next).join();
}

test('doctor warns of crashed workers, of too many workers, and of too few workers that are busy', () => {
  assert.match(stepsOf(4, 8, 1, 2), /a worker thread is lost/);
  assert.match(stepsOf(32, 2, 1), /Lower or remove KEY/);
  assert.match(stepsOf(4, 32, 70), /Raise KEY/);
});

test('few workers get no advice if they are idle, or if no core is left', () => {
  assert.equal(stepsOf(4, 32, 10), '');
  assert.equal(stepsOf(7, 8, 90), '');
});
