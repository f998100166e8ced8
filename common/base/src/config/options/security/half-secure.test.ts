import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadConfig } from '../../config.js';
import { datanodeOptions, datanodeRules } from '../datanode.js';
import { namenodeOptions, namenodeRules } from '../namenode.js';

const CLOSED = {
  'hadoop.security.authentication': 'token',
  'hadoop.rpc.protection': 'privacy',
  'rfs.tls.directory': '/tls',
  'dfs.block.access.token.enable': 'true',
  'dfs.encrypt.data.transfer': 'true',
  'dfs.http.policy': 'HTTPS_ONLY',
};

for (const [daemon, table, rules] of [
  ['namenode', namenodeOptions, namenodeRules],
  ['datanode', datanodeOptions, datanodeRules],
] as const) {
  test(`a ${daemon} that is only half secure names the setting that is missing`, () => {
    const load = (properties: Record<string, string>) =>
      loadConfig(table, { properties, system: { 'user.name': 'u' } }, rules);
    load(CLOSED);
    for (const [key, value] of [
      ['hadoop.security.saslproperties.resolver.class', 'org.apache.hadoop.security.WhitelistBasedResolver'],
      ['dfs.client.https.need-auth', 'true'],
      ['hadoop.ssl.require.client.cert', 'true'],
    ] as const) {
      assert.throws(() => load({ ...CLOSED, [key]: value }), new RegExp(`${key}.*remove this setting`, 's'));
    }
    for (const key of Object.keys(CLOSED).filter((name) => name !== 'hadoop.rpc.protection')) {
      const rest = Object.entries(CLOSED).filter(([name]) => name !== key);
      assert.throws(() => load(Object.fromEntries(rest)), new RegExp(`set ${key}`));
    }
  });
}
