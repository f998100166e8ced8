import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadConfig, namenodeOptions } from '@rfs/base/config';
import { rpcWorkerCount } from './rpc-workers.js';

test('the number of workers follows the cores and the memory, unless it is set', () => {
  const count = (cores: number, forMemory: number, properties = {}): number =>
    rpcWorkerCount(loadConfig(namenodeOptions, { properties }), cores, forMemory);
  assert.deepEqual(
    [1, 2, 3, 4, 8, 64].map((cores) => count(cores, 100)),
    [0, 0, 0, 2, 6, 8],
  );
  assert.deepEqual([count(64, 1), count(64, 4)], [0, 4]);
  assert.equal(count(2, 1, { 'rfs.namenode.rpc.workers': '3' }), 3);
  assert.equal(count(64, 100, { 'rfs.namenode.rpc.workers': '0' }), 0);
});
