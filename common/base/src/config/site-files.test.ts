// The expected values are those of Hadoop 3.4.1. tools/testing/clients/hadoop/site_files.sh compares many more files.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { type Config, findUnusedSettings, loadConfig, readConfigDirectory } from './index.js';

const root = mkdtempSync(join(tmpdir(), 'rfs-site-'));
after(() => rmSync(root, { recursive: true }));

const property = (value: string, name = 'k', more = '') =>
  `<property><name>${name}</name><value>${value}</value>${more}</property>`;
const document = (body: string) => `<configuration xmlns:xi="http://www.w3.org/2001/XInclude">${body}</configuration>`;
const ref = (name: string) => `$\{${name}}`;
const FINAL = '<final>true</final>';

function configOf(files: Readonly<Record<string, string | Buffer>>): Config {
  const directory = mkdtempSync(join(root, 'conf'));
  mkdirSync(join(directory, 'more'));
  for (const [name, content] of Object.entries(files)) writeFileSync(join(directory, name), content);
  return loadConfig({}, { xml: readConfigDirectory(directory), environment: { WORD: 'w' } });
}

const valueIn = (body: string, key = 'k') => configOf({ 'hdfs-site.xml': document(body) }).raw(key);

test('a property counts at any depth, and its text is decoded once', () => {
  assert.equal(valueIn(`<configuration><group>${property('v')}</group></configuration>`), 'v');
  assert.equal(valueIn(property('outer', 'other', property('v'))), 'v');
  assert.equal(valueIn(property('&#39;&#x2B;&amp;lt;<![CDATA[&amp;]]><!-- c --><b>x</b>')), "'+&lt;&amp;x");
  assert.equal(valueIn('<property name="k" value="a\nb&#10;c"/>'), 'a b\nc');
});

test('an empty value changes nothing, but can be final', () => {
  assert.equal(valueIn(property('v') + property('')), 'v');
  assert.equal(valueIn(property('v') + property(' ')), '');
  assert.equal(valueIn(property('', 'k', FINAL) + property('v')), undefined);
  assert.equal(valueIn(property('v', 'k', '<final>TRUE</final>') + property('later')), 'later');
});

test('passwords and access lists keep their white space', () => {
  for (const key of ['x.password', 'security.client.protocol.acl', 'hadoop.kms.blacklist.DECRYPT_EEK'])
    assert.equal(valueIn(property(' v ', key), key), ' v ');
});

test('variables are replaced from the left, up to the first without a value', () => {
  assert.equal(valueIn(property(ref('env.WORD') + ref('none') + ref('env.WORD'))), `w${ref('none')}${ref('env.WORD')}`);
  assert.equal(valueIn(property(ref(`env.NONE:-${ref('dfs.replication')}`))), '3');
  assert.equal(valueIn(property(`${ref('k')}:more`)), `${ref('k')}:more`);
});

test('an include is relative to the configuration directory, and its fallback applies only without the file', () => {
  const include = (href: string, fallback: string) =>
    `<xi:include href="${href}"><xi:fallback>${fallback}</xi:fallback></xi:include>`;
  const config = configOf({
    'core-site.xml': document(include('more/a.xml', property('unused')) + include('absent.xml', property('used', 'f'))),
    'more/a.xml': '<include xmlns="http://www.w3.org/2001/XInclude" href="more/b.xml"/>',
    'more/b.xml': property('v'),
  });
  assert.deepEqual([config.raw('k'), config.raw('f')], ['v', 'used']);
  writeFileSync(join(root, 'a b.xml'), property('v'));
  assert.equal(valueIn(`<xi:include href="file://${root}/a%20b.xml"/>`), 'v');
  assert.throws(() => valueIn('<xi:include href="absent.xml"/>'), /absent\.xml does not exist/);
  assert.throws(() => valueIn(include('http://host/a.xml', '')), /copy it to a local file/);
});

test('a file has the encoding that it declares', () => {
  const valueOfBytes = (bytes: Buffer) => configOf({ 'core-site.xml': bytes }).raw('k');
  assert.equal(valueOfBytes(Buffer.from(`<?xml version="1.0" encoding="ISO-8859-1"?>${property('é')}`, 'latin1')), 'é');
  assert.equal(valueOfBytes(Buffer.from(`\ufeff${property('é')}`, 'utf16le')), 'é');
  assert.throws(() => valueOfBytes(Buffer.from(property('é'), 'latin1')), /cannot be read as UTF-8/);
});

test('an entity is replaced if it is plain text, and refused otherwise', () => {
  const valueWith = (declaration: string) =>
    configOf({ 'core-site.xml': `<!DOCTYPE configuration [${declaration}]>${document(property('&e;'))}` }).raw('k');
  assert.equal(valueWith('<!ENTITY e "v">'), 'v');
  for (const declaration of ['', '<!ENTITY e SYSTEM "e.xml">', '<!ENTITY e "<b/>">', '<!ENTITY e "&amp;">'])
    assert.throws(() => valueWith(declaration), { name: 'ConfigError' }, declaration);
});

test("HDFS's defaults override core-site.xml, with a warning, and hadoop-policy.xml overrides service ACLs", () => {
  const acl = 'security.client.protocol.acl';
  const config = configOf({
    'core-site.xml': document(
      property('false', 'dfs.permissions') + property('2', 'dfs.replication', FINAL) + property('*', acl),
    ),
    'hadoop-policy.xml': document(property('ann', acl)),
  });
  assert.deepEqual(
    ['dfs.permissions.enabled', 'dfs.replication', acl].map((key) => config.raw(key)),
    ['true', '2', 'ann'],
  );
  assert.deepEqual([...findUnusedSettings(config).missing.values()], [['dfs.permissions.enabled']]);
});
