// The tests of the bundled client. tools/testing/clients/native/node.sh runs them on other clusters too: it sets
// CLIENT_TESTS=environment, and with Kerberos BOB_KEYTAB.
import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { RFS_PROGRAM_PATH, runRfs, saveClusterLogs } from '@rfs/testing/cluster';
import { connect } from 'rfs-hdfs-client';
import { startCluster } from 'rfs-hdfs-client/testing';
import { cancellationTests, leaseReleaseTests } from './cancellation.suite.js';
import { contentTests } from './contents.suite.js';
import { differentialTests } from './differential.suite.js';
import { hdfsTests } from './hdfs.suite.js';
import { lifetimeTests } from './lifetime.suite.js';
import { nodeFsTests } from './node-fs.suite.js';

const { CLIENT_TESTS, BOB_KEYTAB } = process.env;
const cluster =
  CLIENT_TESTS === 'environment'
    ? undefined
    : await startCluster({ program: RFS_PROGRAM_PATH, config: { 'rfs.namenode.symlinks.enabled': true } });
if (cluster !== undefined) saveClusterLogs(cluster.env.HADOOP_CONF_DIR!);
const env = cluster?.env ?? process.env;
const fs = await connect(undefined, { env });
const bob = BOB_KEYTAB ? { keytab: { principal: 'bob@EXAMPLE.TEST', path: BOB_KEYTAB } } : { user: 'bob' };
const target = { fs, env, bob: { ...bob, env } };

after(async () => {
  await fs.close();
  await cluster?.stop();
});

describe('the published client', { concurrency: true }, () => {
  describe('the client returns the same results as node:fs', () => nodeFsTests(target));
  describe('the client differs from node:fs only as the guide says', () => differentialTests(target));
  describe('cancellation of client calls', () => cancellationTests(target));
  describe('reading and writing file contents', () => contentTests(target));
  describe('HDFS-specific client methods', () => hdfsTests(target));
  describe('connecting and closing the client', () => lifetimeTests(target));
});

describe('the published client releases leases', () => leaseReleaseTests(target));

test('cp succeeds under a space quota that has room for only two open files', async () => {
  for (let at = 0; at < 8; at++) await fs.writeFile(`/quota/source/${at}`, `${at}`);
  const { blockSize, replication } = await fs.stat('/quota/source/0');
  const quota = `${2.5 * blockSize * replication}`;
  assert.equal((await runRfs(['dfsadmin', '-setSpaceQuota', quota, '/quota'], env as Record<string, string>)).code, 0);
  await fs.cp('/quota/source', '/quota/copy', { recursive: true });
  for (let at = 0; at < 8; at++) assert.equal(await fs.readFile(`/quota/copy/${at}`, 'utf8'), `${at}`);
});
