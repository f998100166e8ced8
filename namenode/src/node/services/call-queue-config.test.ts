import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findUnusedSettings, loadConfig, namenodeOptions } from '@rfs/base/config';
import { callQueueSettings } from './call-queue-config.js';

const configOf = (properties: Record<string, string>) =>
  loadConfig(namenodeOptions, { properties: { 'dfs.namenode.rpc-address': 'localhost:9000', ...properties } });

test("a site's settings for FairCallQueue apply, if they name the port of this namenode", () => {
  const config = configOf({
    'ipc.9000.callqueue.impl': 'org.apache.hadoop.ipc.FairCallQueue',
    'ipc.9000.scheduler.priority.levels': '3',
    'ipc.9000.faircallqueue.multiplexer.weights': '99,10,1',
    'ipc.9000.decay-scheduler.service-users': 'hive,hbase',
    'ipc.9000.cost-provider.impl': 'org.apache.hadoop.ipc.WeightedTimeCostProvider',
    'ipc.backoff.enable': 'true',
    'ipc.8020.decay-scheduler.period-ms': '1',
  });
  assert.deepEqual(callQueueSettings(config), {
    weights: [99, 10, 1],
    thresholds: [0.25, 0.5],
    decayPeriodMs: 5000,
    decayFactor: 0.5,
    serviceUsers: ['hive', 'hbase'],
    changeCost: 10,
    backoffAtCalls: 1000,
    shownUsers: 10,
  });
  assert.equal(findUnusedSettings(config).missing.size, 0);
});

test('weights that do not fit the levels are refused', () => {
  const config = configOf({ 'ipc.9000.faircallqueue.multiplexer.weights': '2,1' });
  assert.throws(() => callQueueSettings(config), /4 numbers, because ipc.9000.scheduler.priority.levels is 4/);
});
