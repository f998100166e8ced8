import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadConfig, namenodeOptions } from '@rfs/base/config';
import { storagePolicyById } from '../namespace/index.js';
import { serviceConfig } from './config.js';

test('files without a storage policy use the configured one', () => {
  const unset = (properties: Record<string, string>) => {
    const config = serviceConfig(loadConfig(namenodeOptions, { properties, system: { 'user.name': 'rfs' } }));
    return storagePolicyById(0, config.defaultStoragePolicy).name;
  };
  assert.equal(unset({}), 'HOT');
  assert.equal(unset({ 'dfs.storage.default.policy': 'ONE_SSD' }), 'ONE_SSD');
});

test('purges are smaller with a remote store', () => {
  const entries = (properties: Record<string, string>) =>
    serviceConfig(loadConfig(namenodeOptions, { properties, system: { 'user.name': 'rfs' } })).purgeEntries;
  assert.deepEqual([entries({}), entries({ 'rfs.store': 'tikv://pd/main' })], [1000, 100]);
});
