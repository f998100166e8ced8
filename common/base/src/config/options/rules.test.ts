import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  clientConfigRules,
  clientOptions,
  datanodeConfigRules,
  datanodeOptions,
  loadConfig,
  namenodeConfigRules,
  namenodeOptions,
} from '../index.js';

test('only clients refuse a block size that is not a multiple of a chunk, as in HDFS', () => {
  const sources = { system: { 'user.name': 'rfs' }, properties: { 'dfs.blocksize': '16' } };
  assert.equal(loadConfig(namenodeOptions, sources, namenodeConfigRules).get(namenodeOptions.blockSizeBytes), 16);
  assert.doesNotThrow(() => loadConfig(datanodeOptions, sources, datanodeConfigRules));
  assert.throws(() => loadConfig(clientOptions, sources, clientConfigRules), /multiple/);
});
