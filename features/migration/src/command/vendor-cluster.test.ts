import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadConfig, namenodeOptions } from '@rfs/base/config';
import { findVendorIssues } from './vendor-cluster.js';

const load = (properties: Record<string, string>) =>
  loadConfig(namenodeOptions, { properties, system: { 'user.name': 'u' } });

test("the check names the steps for Ambari's Kerberos cluster of Hadoop 2", () => {
  const config = load({
    'hadoop.security.authentication': 'kerberos',
    'dfs.ha.automatic-failover.enabled.ns': 'true',
    'dfs.datanode.address': '0.0.0.0:1019',
  });
  const disk = { exists: (path: string) => path === '/etc/ambari-agent' };
  const issues = findVendorIssues(config, disk, -63, [{ fate: 'refused', keys: ['dfs.http.policy'], why: '' }]);
  assert.match(
    issues.map(({ why }) => why).join(),
    /convert the whole.*Ambari.*ZKFC.*50070, 50470, 50020.*audit log.*jmx/,
  );
});

test('a cluster that needs no such step gets no warning', () => {
  assert.deepEqual(findVendorIssues(load({ 'rfs.audit.file': '/audit' }), { exists: () => false }, -64, []), []);
});
