import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listEffectiveSettings, loadConfig, namenodeOptions, parseStoreUrl, redactUrlPassword } from './index.js';

const load = (url: string) => loadConfig({ store: namenodeOptions.store }, { properties: { 'rfs.store': url } });

test('the URL of a store names its servers, its namespace and its certificates', () => {
  assert.deepEqual(parseStoreUrl('tikv://a,[::1]:9/main?ca=/ca&cert=/c&key=/k'), {
    engine: 'tikv',
    pd: ['a:2379', '[::1]:9'],
    name: 'main',
    tls: { ca: '/ca', cert: '/c', key: '/k' },
  });
  const url = 'postgresql://u@h/db?sslmode=verify-full&table=t1';
  assert.deepEqual(parseStoreUrl(url), { engine: 'postgres', url, table: 't1' });
  const wrong = ['tikv://a', 'tikv://a,/n', 'tikv://a/n/m', 'tikv://a/n?CA=x', 'tikv://a/n?cert=c&key=k', 'etcd://a/n'];
  for (const each of [...wrong, 'postgres://h/db?table=a"b']) assert.equal(parseStoreUrl(each), undefined, each);
});

test('a password is hidden in URLs of other programs too, which share the files of settings', () => {
  for (const url of [
    'jdbc:mysql://u:hunter2@h/db',
    'a://h/x,b+c://u:hunter2@h',
    'jdbc:sqlserver://h;password=hunter2',
  ]) {
    assert.doesNotMatch(redactUrlPassword(url), /hunter2/);
  }
});

test('a password in the URL is not shown, also if the URL is wrong', () => {
  for (const url of [
    'postgres://u:hunter2@h/db',
    'postgres://u:a@hunter2@h/db',
    'postgres://h/db?password=hunter2&a=b',
  ]) {
    assert.doesNotMatch(JSON.stringify(listEffectiveSettings(load(url), {})), /hunter2/);
  }
  for (const url of ['postgress://u:hunter2@h/db', 'postgres://u:1/hunter2@h/db', 'postgres://u:1#hunter2@h/db']) {
    assert.throws(() => load(url), /"postgress?:\/\/u:\*\*\*@h\/db"/);
  }
});
