import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadConfig, namenodeOptions } from '@rfs/base/config';
import { findVendorWarnings, saslConversionFor } from './vendor-cluster.js';

const load = (properties: Record<string, string>) =>
  loadConfig(namenodeOptions, { properties, system: { 'user.name': 'u' } });

test("the check names the steps for Ambari's Kerberos cluster of Hadoop 2", () => {
  const config = load({
    'hadoop.security.authentication': 'kerberos',
    'dfs.ha.automatic-failover.enabled.ns': 'true',
    'dfs.datanode.address': '0.0.0.0:1019',
  });
  const disk = { exists: (path: string) => path === '/etc/ambari-agent' };
  assert.match(
    findVendorWarnings(config, disk, -63).join(),
    /Ambari.*ZKFC.*50070.*50470, dfs.datanode.ipc.*audit log.*jmx/,
  );
  assert.match(saslConversionFor(config, new Set(['dfs.http.policy']))[0]!.why, /convert the whole/);
  assert.deepEqual(saslConversionFor(config, new Set()), []);
});

test('a cluster that needs no such step gets no warning', () => {
  assert.deepEqual(findVendorWarnings(load({ 'rfs.audit.file': '/audit' }), { exists: () => false }, -64), []);
});
