import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defineOption, listEffectiveSettings, loadConfig, renderConfServlet, types } from './index.js';

const TABLE = {
  copies: defineOption({ key: 'dfs.copies', type: types.stringSetting(), default: '3', help: 'Copies' }),
};
const GIVEN = { 'dfs.copies': '2', 'other.password': 'x', 'a.text': '<&>' };
const SETTINGS = listEffectiveSettings(loadConfig(TABLE, { properties: GIVEN }), TABLE);

test('/conf shows the settings as XML or JSON, like HDFS, but no secrets', () => {
  const xml = renderConfServlet(SETTINGS);
  assert.equal(xml.type, 'text/xml;charset=utf-8');
  assert.match(xml.body, /^<\?xml version="1.0" encoding="UTF-8" standalone="no"\?><configuration>\n<property>/);
  assert.match(
    xml.body,
    /<name>a.text<\/name><value>&lt;&amp;&gt;<\/value><final>false<\/final><source>[^<]+<\/source>/,
  );
  const json = JSON.parse(renderConfServlet(SETTINGS, 'application/json').body);
  assert.deepEqual(
    json.properties.map(({ key, value }: { key: string; value: string }) => [key, value]),
    [
      ['a.text', '<&>'],
      ['dfs.copies', '2'],
      ['other.password', '<redacted>'],
    ],
  );
});

test('/conf shows one setting by its name', () => {
  const { status, body } = renderConfServlet(SETTINGS, 'application/json', 'dfs.copies');
  assert.deepEqual([status, JSON.parse(body).property.value], [200, '2']);
  assert.equal(renderConfServlet(SETTINGS, '', 'dfs.none').status, 404);
});

test('no secret is shown, not even when it was changed', () => {
  const secrets = ['fs.s3a.session.token', 'fs.s3a.encryption.key', 'fs.azure.oauth2.client.id', 'our.pin', 'our.code'];
  const configOf = (value: string, patterns: string) => {
    const given = Object.fromEntries([...secrets, 'dfs.copies'].map((name) => [name, value]));
    return loadConfig(TABLE, { properties: { ...given, 'hadoop.security.sensitive-config-keys': patterns } });
  };
  const [old, newer] = [configOf('1', 'pin$, ^our.c'), configOf('2', 'pin$, ^our.c')];
  const facts = new Map(listEffectiveSettings(old, TABLE).map(({ name, value }) => [name, value]));
  for (const name of secrets) assert.equal(facts.get(name), '<redacted>', name);
  assert.equal(facts.get('dfs.copies'), '1');
  const changes = new Map(
    old.changesTo(newer).map(({ name, oldValue, newValue }) => [name, `${oldValue} ${newValue}`]),
  );
  for (const name of secrets) assert.equal(changes.get(name), '<redacted> <redacted>', name);
  assert.equal(changes.get('dfs.copies'), '1 2');
  assert.equal(configOf('1', '(?i)PIN').redacted('dfs.copies'), '<redacted>', 'a pattern that only Java understands');
});
