// The tests of the bundled client. tools/testing/clients/native/node.sh runs them on other clusters too: it sets
// CLIENT_TESTS=environment, and with Kerberos BOB_KEYTAB.
import { after, describe } from 'node:test';
import { RFS_PROGRAM_PATH, saveClusterLogs } from '@rfs/testing/cluster';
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
