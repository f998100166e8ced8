import assert from 'node:assert/strict';
import { test } from 'node:test';
import { datanodeOptions, loadConfig } from '@rfs/base/config';
import { workerCount } from './settings.js';

function workers(cores: number, disks: number, given: Readonly<Record<string, string>> = {}): number {
  const directories = Array.from({ length: disks }, (_, disk) => `/disk${disk}`).join(',');
  const properties = { 'dfs.datanode.data.dir': directories, ...given };
  return workerCount(loadConfig(datanodeOptions, { properties, system: { 'user.name': 'hdfs' } }), cores);
}

test('the number of workers follows the cores and the disks, unless it is set', () => {
  assert.deepEqual(
    [workers(1, 1), workers(2, 12), workers(16, 1), workers(32, 12), workers(128, 24)],
    [1, 1, 4, 31, 32],
  );
  assert.equal(workers(2, 1, { 'rfs.datanode.workers': '8' }), 8);
});
