import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatAddress } from '@rfs/base/address';
import { clientOptions, loadConfig } from '@rfs/base/config';
import { isConfiguredAuthority, namenodesOf, nameserviceOf, ownNameservice } from './addresses.js';

const config = loadConfig(clientOptions, {
  system: { 'user.name': 'ann' },
  properties: {
    'fs.defaultFS': 'hdfs://lake:8020',
    'dfs.nameservices': 'pond,lake',
    'dfs.ha.namenodes.lake': 'a,b',
    'dfs.namenode.rpc-address.lake.a': 'one:9000',
    'dfs.namenode.rpc-address.lake.b': 'two:9000',
  },
});

test('a nameservice means the same with the default port as without it', () => {
  for (const authority of ['lake', 'lake:8020']) {
    assert.equal(nameserviceOf(authority, config), 'lake');
    assert.deepEqual(namenodesOf(authority, config).map(formatAddress), ['one:9000', 'two:9000']);
    assert.ok(isConfiguredAuthority(authority, config));
  }
  assert.equal(ownNameservice(config), 'lake');
});

test('with another port, the name is that of a host', () => {
  assert.equal(nameserviceOf('lake:9000', config), undefined);
  assert.deepEqual(namenodesOf('lake:9000', config), [{ host: 'lake', port: 9000 }]);
  assert.ok(!isConfiguredAuthority('lake:9000', config));
});
