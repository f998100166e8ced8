// The file was made with: hadoop credential create ssl.server.keystore.password -value secret -provider jceks://file$PWD/ssl.jceks
// The Java property jdk.jceks.iterationCount=10000 keeps its decryption short.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { loadConfig, namenodeOptions as options, readConfigDirectory } from '../config/index.js';
import { passwordOf } from './passwords.js';

test('a password comes from the credential provider of its own file, and otherwise from the setting', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-passwords-'));
  t.after(() => rmSync(directory, { recursive: true }));
  for (const [name, provider] of Object.entries({
    'ssl-server.xml': `localjceks://file${join(import.meta.dirname, '../../testdata/ssl.jceks')}`,
    'core-site.xml': 'jceks://hdfs/s3.jceks',
  })) {
    const property = `<name>${options.credentialProviders.key}</name><value>${provider}</value>`;
    writeFileSync(join(directory, name), `<configuration><property>${property}</property></configuration>`);
  }
  const properties = { [options.keystorePassword.key]: '********', [options.keystoreKeyPassword.key]: 'plain' };
  const config = loadConfig(options, {
    properties,
    xml: readConfigDirectory(directory, true),
    system: { 'user.name': 'u' },
  });
  assert.equal(passwordOf(config, options.keystorePassword, options.sslServerProviders), 'secret');
  assert.equal(passwordOf(config, options.keystoreKeyPassword, options.sslServerProviders), 'plain');
  assert.equal(passwordOf(config, options.truststorePassword, options.sslClientProviders), undefined);
  assert.throws(
    () => passwordOf(config, options.ldapBindPassword, options.credentialProviders),
    /core-site.xml.*only a local JCEKS/s,
  );
});

test('without the clear-text fallback, a password in the same configuration is not used', () => {
  const xml = [
    { name: options.clearTextFallback.key, value: 'false', source: 'core-site.xml' },
    { name: options.ldapBindPassword.key, value: 'plain', source: 'core-site.xml' },
    { name: options.keystorePassword.key, value: 'plain', source: 'ssl-server.xml' },
  ].map((property) => ({ ...property, final: false }));
  const config = loadConfig(options, { xml });
  assert.equal(passwordOf(config, options.ldapBindPassword, options.credentialProviders), undefined);
  assert.equal(passwordOf(config, options.keystorePassword, options.sslServerProviders), 'plain');
});
