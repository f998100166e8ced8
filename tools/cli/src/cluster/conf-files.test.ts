import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { withoutDaemonSecrets, writeConfigDirectory } from './conf-files.js';

test('a secret is written only to a file that others cannot read, and clients do not get those of daemons', (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-conf-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const plain = { 'fs.defaultFS': 'hdfs://here', 'dfs.replication': '1' };
  const modeOf = (file: string): number => statSync(join(directory, file)).mode & 0o777;
  for (const secret of [
    { 'rfs.oidc.client-secret': 'sesame' },
    { 'rfs.store': 'postgres://rfs:sesame@db/rfs' },
    { 'own.word': 'sesame', 'hadoop.security.sensitive-config-keys': 'word$' },
  ] as Record<string, string>[]) {
    writeConfigDirectory(directory, withoutDaemonSecrets({ ...plain, ...secret }));
    assert.doesNotMatch(readFileSync(join(directory, 'hdfs-site.xml'), 'utf8'), /sesame/);
    assert.equal(modeOf('hdfs-site.xml'), modeOf('core-site.xml'));
    writeConfigDirectory(directory, { ...plain, ...secret });
    assert.equal(modeOf('hdfs-site.xml'), 0o600);
  }
  writeConfigDirectory(directory, withoutDaemonSecrets({ 'ssl.client.truststore.password': 'sesame' }));
  assert.equal(modeOf('ssl-client.xml'), 0o600);
});
