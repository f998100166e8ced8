import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Config, ConfigError, loadConfig, namenodeOptions } from '@rfs/base/config';
import { StartRefused } from '@rfs/base/failure';
import { memberPortAddress, rpcAddress } from './addresses.js';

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

test('a setting that has the default member port is named, instead of a collision at the start', () => {
  const single = { 'fs.defaultFS': 'hdfs://single:9000' };
  for (const [key, value] of [
    ['dfs.namenode.http-address', '0.0.0.0:9001'],
    ['dfs.namenode.servicerpc-address', 'single:9001'],
    ['dfs.namenode.rpc-address.auxiliary-ports', '9005,9001'],
  ] as const) {
    assert.throws(() => memberPortAddress(configOf({ ...single, [key]: value })), new RegExp(`${key} has port 9001`));
    const moved = configOf({ ...single, [key]: value, 'rfs.namenode.member-address': 'single:9002' });
    assert.equal(memberPortAddress(moved).port, 9002);
  }
  assert.equal(memberPortAddress(configOf({ ...single, 'dfs.namenode.https-address': 'single:9001' })).port, 9001);
});
