// The files in testdata were made with Java 17 and Hadoop 3.4.1:
//   keytool -genkeypair -alias admin -keyalg EC -dname CN=localhost -ext san=ip:127.0.0.1 -startdate 2020/01/01 \
//     -validity 36500 -keystore admin.p12 -storepass adminpw
//   keytool -exportcert -alias admin -keystore admin.p12 -storepass adminpw |
//     keytool -importcert -noprompt -alias admin -keystore truststore.p12 -storepass trust-secret
//   hadoop credential create sslKeyStore -value key-secret -provider jceks://file$PWD/cred.jceks
//   hadoop credential create sslTrustStore -value trust-secret -provider jceks://file$PWD/cred.jceks
// The last command with HADOOP_CREDSTORE_PASSWORD=store-secret made protected.jceks.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, test } from 'node:test';
import { loadConfig, namenodeOptions, readConfigDirectory } from '@rfs/base/config';
import { rangerConfigRules, rangerOptions } from '../settings.js';
import { FilePolicySource } from '../sources/index.js';
import { pluginSettingsOf } from './plugin-settings.js';
import { policySourceOf } from './source.js';

const DATA = join(import.meta.dirname, '../../testdata');
const PLUGIN = 'ranger.plugin.hdfs';
const SSL = 'xasecure.policymgr.clientssl';
const AUTHORIZER = 'dfs.namenode.inode.attributes.provider.class';
const { signal } = new AbortController();

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'rfs-ranger-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

function write(name: string, settings: object): void {
  const properties = Object.entries(settings).map(
    ([key, value]) => `<property><name>${key}</name><value>${value}</value></property>`,
  );
  writeFileSync(join(directory, name), `<configuration>${properties.join('')}</configuration>`);
}

/** Loads the settings that Ranger's installer writes, and additional ones. */
function load(settings: object = {}, environment = {}) {
  write('ranger-hdfs-security.xml', {
    [AUTHORIZER]: 'org.apache.ranger.authorization.hadoop.RangerHdfsAuthorizer',
    [`${PLUGIN}.service.name`]: 'lake',
    [`${PLUGIN}.policy.source.impl`]: 'org.apache.ranger.admin.client.RangerAdminRESTClient',
    [`${PLUGIN}.policy.rest.url`]: 'https://ranger:6182',
    [`${PLUGIN}.policy.rest.ssl.config.file`]: join(directory, 'ranger-policymgr-ssl.xml'),
    [`${PLUGIN}.policy.cache.dir`]: '/etc/ranger/lake/policycache',
    [`${PLUGIN}.policy.rest.client.read.timeoutMs`]: 30000,
    ...settings,
  });
  return loadConfig(
    { ...namenodeOptions, ...rangerOptions },
    { xml: readConfigDirectory(directory, true), environment },
    rangerConfigRules,
  );
}

function sourceWith(provider: string, settings = {}, environment = {}) {
  write('ranger-policymgr-ssl.xml', {
    [`${SSL}.keystore`]: '/etc/hadoop/conf/ranger-plugin-keystore.jks',
    [`${SSL}.keystore.credential.file`]: provider,
    [`${SSL}.truststore`]: `${DATA}/truststore.p12`,
    [`${SSL}.truststore.credential.file`]: provider,
  });
  return policySourceOf(load(settings, environment), { user: 'hdfs' });
}

test('an unsupported or unknown key of the plugin stops the start, and the error names its file', () => {
  for (const key of ['chained.services', 'convert.emailToUser', 'policy.source.impl', 'use.rangergroups']) {
    const settings = { [`${PLUGIN}.${key}`]: 'true' };
    assert.throws(() => load(settings), new RegExp(`${key} = "true" .*ranger-hdfs-security.xml`));
    load({ ...settings, [AUTHORIZER]: '' });
  }
  load({ [`${PLUGIN}.convert.emailToUser`]: 'false', 'ranger.plugin.hive.service.name': 'hive' });
  assert.throws(() => load({ 'xasecure.audit.destination.solr': 'true' }), /rfs.ranger.audit.file/);
  write('ranger-hdfs-lake-security.xml', { [`${PLUGIN}.chained.services`]: 'hive' });
  assert.throws(load, /ranger-hdfs-lake-security.xml/);
});

test("as in Ranger, Ambari's cluster name applies, and use.only.rangerGroups alone does not drop a user's groups", () => {
  const settings = { [`${PLUGIN}.ambari.cluster.name`]: 'prod', [`${PLUGIN}.use.only.rangerGroups`]: true };
  const { clusterName, rangerGroups } = pluginSettingsOf(load(settings));
  assert.deepEqual([clusterName, rangerGroups], ['prod', 'none']);
});

test('Ranger Admin is trusted through a PKCS12 trust store whose password is in a credential file', async (t) => {
  const admin = createServer({ pfx: readFileSync(`${DATA}/admin.p12`), passphrase: 'adminpw' }, (_request, response) =>
    response.end('{"serviceName": "lake", "policyVersion": 7}'),
  );
  await once(admin.listen(0, '127.0.0.1'), 'listening');
  t.after(() => admin.close());
  const url = { [`${PLUGIN}.policy.rest.url`]: `https://127.0.0.1:${(admin.address() as AddressInfo).port}` };
  for (const source of [
    sourceWith(`jceks://file${DATA}/cred.jceks`, url),
    sourceWith(`localjceks://file${DATA}/protected.jceks`, url, { HADOOP_CREDSTORE_PASSWORD: 'store-secret' }),
  ])
    assert.equal((await source?.read('policies', undefined, signal))?.number('policyVersion', 0), 7);
});

test('an unusable credential file stops the start', () => {
  assert.throws(() => sourceWith(`jceks://file${DATA}/protected.jceks`), /protected.jceks.*HADOOP_CREDSTORE_PASSWORD/);
  assert.throws(() => sourceWith(`jceks://file${DATA}/admin.p12`), /not a JCEKS file/);
  assert.throws(() => sourceWith('jceks://hdfs/cred.jceks'), /only a local JCEKS file/);
});

test('an unusable trust store stops the start', () => {
  write('ranger-policymgr-ssl.xml', {
    [`${SSL}.truststore`]: `${DATA}/truststore.p12`,
    [`${SSL}.truststore.password`]: 'wrong',
  });
  assert.throws(() => policySourceOf(load(), { user: 'hdfs' }), /truststore\.p12.*Check its password/s);
});

test('a policy file with a repeated field is refused', async () => {
  const read = (text: string) => {
    writeFileSync(join(directory, 'policies.json'), text);
    return new FilePolicySource(join(directory, 'policies.json')).read('policies', undefined, signal);
  };
  await read('{"a": [{"a": "a", "b": "}\\"b\\":"}, {"a": 1}], "b": 1}');
  await assert.rejects(read('{"policies": [{"id": 1}], "policies": []}'), /line 1: .*"policies" twice/);
  await assert.rejects(read('{\n// sales\n"policies": []}'), /line 2: this is not valid JSON/);
  assert.equal((await read('\ufeff{"policies": []}')).has('policies'), true);
});
