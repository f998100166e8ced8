import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LDAP_GROUP_MAPPING_CLASS } from '@rfs/base/config';
import { ProcessCluster, runRfs } from './cluster/index.js';

test('doctor names an unreachable LDAP server, and does not call the namenode down', async (t) => {
  const ldap = [
    `hadoop.security.group.mapping=${LDAP_GROUP_MAPPING_CLASS}`,
    'hadoop.security.group.mapping.ldap.url=ldap://127.0.0.1:1',
  ].flatMap((setting) => ['-D', setting]);
  const cluster = await ProcessCluster.start('--secure', '--datanodes', '0', '--no-flight', ...ldap);
  t.after(() => cluster.stop());
  const { conf, tls = assert.fail('the cluster is insecure') } = cluster.description;
  const superuser = { HADOOP_CONF_DIR: conf, RFS_TLS_DIRECTORY: tls.directory };
  assert.match((await runRfs(['doctor', ...ldap], superuser)).out, /^ERROR +The namenode at \S+ cannot search LDAP/m);

  const { out: ofUser } = await runRfs(['doctor', ...ldap], { ...superuser, HADOOP_USER_NAME: 'ann' });
  assert.match(ofUser, /is running, but refuses to report its state: .*LDAP lookup failed/);
  const { out: withoutLogin } = await runRfs(['doctor'], { HADOOP_CONF_DIR: conf });
  assert.match(withoutLogin, /is running, but refuses to report its state: Authentication required.*\n +Log in/);
  assert.doesNotMatch(ofUser + withoutLogin, /Start the namenode/);
});

test('fsck and backup name a missing login, and do not call the namenodes down', async (t) => {
  const cluster = await ProcessCluster.start('--secure', '--namenodes', '3', '--datanodes', '0', '--no-flight');
  t.after(() => cluster.stop());
  for (const words of [
    ['fsck', '/'],
    ['backup', '-'],
  ]) {
    const { err } = await runRfs(words, { HADOOP_CONF_DIR: cluster.description.conf });
    assert.match(err, /Client cannot authenticate via:\[TOKEN\].*RFS_TLS_DIRECTORY/);
  }
});
