import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Config, ConfigError, loadConfig, namenodeOptions } from '@rfs/base/config';
import { StartRefused } from '@rfs/base/failure';
import { rpcAddress } from './addresses.js';

const GROUP = {
  'fs.defaultFS': 'hdfs://ns',
  'dfs.nameservices': 'ns',
  'dfs.ha.namenodes.ns': 'nn1,nn2',
  'dfs.namenode.rpc-address.ns.nn1': 'host1:8020',
};

function configOf(properties: Readonly<Record<string, string>>, node?: string): Config {
  const scope = node === undefined ? {} : { scope: { nameservice: 'ns', node } };
  return loadConfig(namenodeOptions, { properties, ...scope });
}

test('the address is that of this node, or of the file system when there is no nameservice', () => {
  assert.equal(rpcAddress(configOf(GROUP, 'nn1')).host, 'host1');
  assert.equal(rpcAddress(configOf({ 'fs.defaultFS': 'hdfs://single' })).host, 'single');
});

test('a namenode that cannot determine its own id reports that, and does not resolve the nameservice as a host name', () => {
  assert.throws(
    () => rpcAddress(configOf(GROUP)),
    (error) =>
      error instanceof StartRefused && /^cannot determine which namenode this is:.*nn1, nn2/.test(error.message),
  );
  assert.throws(
    () => rpcAddress(configOf({ ...GROUP, 'dfs.ha.namenode.id': 'nn7' }, 'nn7')),
    (error) => error instanceof ConfigError && /"nn7" .*one of nn1, nn2 is expected/.test(error.message),
  );
});
