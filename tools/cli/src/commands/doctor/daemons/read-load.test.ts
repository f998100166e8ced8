import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readLoadFindings } from './read-load.js';

const SATURATED = { busySeconds: 1.9, reads: 40_000, changes: 2000, cores: 6, workers: 0 };

/** The findings after two seconds with this load. */
function findingsOf(load: Partial<typeof SATURATED>): string {
  const { busySeconds, reads, changes, cores, workers } = { ...SATURATED, ...load };
  const page = (factor: number): string =>
    [
      `rfs_main_thread_busy_seconds_total ${factor * busySeconds}`,
      `rfs_rpc_call_seconds_count{method="ClientProtocol.getFileInfo"} ${(factor * reads) / 2}`,
      `rfs_rpc_call_seconds_count{method="ClientProtocol.getListing"} ${(factor * reads) / 2}`,
      `rfs_rpc_call_seconds_count{method="ClientProtocol.create"} ${factor * changes}`,
      `rfs_usable_cores ${cores}`,
      `rfs_workers ${workers}`,
    ].join('\n');
  return readLoadFindings('nn1:9870', page(5), page(6), 2)
    .map(({ text, next }) => `${text} ${next}`)
    .join();
}

test('doctor names the number of workers for a namenode that reads saturate', () => {
  assert.match(findingsOf({}), /nn1:9870: it is 95 % busy with 20000 reads per second\. .*rpc\.workers to 4,/);
  assert.match(findingsOf({ cores: 64 }), /rpc\.workers to 8,/);
  assert.match(findingsOf({ cores: 3 }), /at least 4 cores instead of 3/);
});

test('doctor advises no workers if the main thread has time, is busy with other work, or already has workers', () => {
  for (const load of [{ busySeconds: 1 }, { changes: 20_000 }, { reads: 100, changes: 0 }, { workers: 2 }])
    assert.equal(findingsOf(load), '');
});
