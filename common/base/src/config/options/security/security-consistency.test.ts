import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadConfig } from '../../config.js';
import { datanodeConfigRules, datanodeOptions } from '../datanode.js';
import { namenodeConfigRules, namenodeOptions } from '../namenode.js';

const CLOSED = {
  'hadoop.security.authentication': 'token',
  'hadoop.rpc.protection': 'privacy',
  'rfs.tls.directory': '/tls',
  'dfs.block.access.token.enable': 'true',
  'dfs.encrypt.data.transfer': 'true',
  'dfs.http.policy': 'HTTPS_ONLY',
};

for (const [daemon, table, rules] of [
  ['namenode', namenodeOptions, namenodeConfigRules],
  ['datanode', datanodeOptions, datanodeConfigRules],
] as const) {
  test(`a ${daemon} that is only half secure names the setting that is missing`, () => {
    const load = (properties: Record<string, string>) =>
      loadConfig(table, { properties, system: { 'user.name': 'u' } }, rules);
    load(CLOSED);
    load({
      ...CLOSED,
      'hadoop.security.saslproperties.resolver.class': 'org.apache.hadoop.security.IngressPortBasedResolver',
    });
    const overwriting = { ...CLOSED, 'dfs.encrypt.data.overwrite.downstream.derived.qop': 'true' };
    for (const [key, value] of [
      ['hadoop.security.saslproperties.resolver.class', 'org.apache.hadoop.security.WhitelistBasedResolver'],
      ['dfs.encrypt.data.overwrite.downstream.new.qop', 'auth-conf'],
      ['dfs.client.https.need-auth', 'true'],
      ['hadoop.ssl.require.client.cert', 'true'],
    ] as const) {
      assert.throws(() => load({ ...overwriting, [key]: value }), new RegExp(`${key}.*remove this setting`, 's'));
    }
    for (const key of Object.keys(CLOSED).filter((name) => name !== 'hadoop.rpc.protection')) {
      const rest = Object.entries(CLOSED).filter(([name]) => name !== key);
      assert.throws(() => load(Object.fromEntries(rest)), new RegExp(`set ${key}`));
    }
  });
}

test('an insecure namenode cannot be configured to put a SASL protection level into its block tokens', () => {
  const sources = { properties: { 'dfs.namenode.send.qop.enabled': 'true' }, system: { 'user.name': 'u' } };
  assert.throws(() => loadConfig(namenodeOptions, sources, namenodeConfigRules), /set hadoop.security.authentication/);
});

test("a datanode refuses a data port on which Hadoop's clients would skip SASL", () => {
  const load = (port: number, encrypts: boolean) => {
    const properties = {
      ...CLOSED,
      'hadoop.security.authentication': 'kerberos',
      'dfs.data.transfer.protection': 'authentication',
      'dfs.encrypt.data.transfer': `${encrypts}`,
      'dfs.datanode.address': `0.0.0.0:${port}`,
    };
    loadConfig(datanodeOptions, { properties, system: { 'user.name': 'u' } }, datanodeConfigRules);
  };
  assert.throws(() => load(1023, false), /privileged port/);
  load(1023, true);
  for (const port of [0, 1024]) load(port, false);
});

test("a namenode refuses Sentry's plugins for CDH 5 and 6", () => {
  for (const [key, name] of [
    ['dfs.namenode.authorization.provider.class', 'SentryAuthorizationProvider'],
    ['dfs.namenode.inode.attributes.provider.class', 'SentryINodeAttributesProvider'],
  ] as const) {
    const sources = { properties: { [key]: `org.apache.sentry.hdfs.${name}` }, system: { 'user.name': 'u' } };
    assert.throws(() => loadConfig(namenodeOptions, sources, namenodeConfigRules), /such as Sentry's/);
  }
});
