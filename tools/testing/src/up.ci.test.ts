import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { isProcessAlive, killHard, ProcessCluster, runRfs, until } from './cluster/index.js';

test('rfs up runs a cluster, prints its addresses, and leaves nothing behind', async () => {
  const cluster = await ProcessCluster.start('--datanodes', '3');
  const { description, pids } = cluster;
  const ending = await cluster.stop('SIGINT');
  assert.equal(ending.code, 0);
  assert.equal(description.datanodes.length, 3);
  assert.equal(description.namenodes[0]?.state, 'active');
  assert.match(description.hdfs, /^hdfs:\/\/127\.0\.0\.1:\d+$/);
  assert.match(description.webhdfs, /^http:\/\/127\.0\.0\.1:\d+$/);
  assert.deepEqual(pids.filter(isProcessAlive), []);
  assert.equal(existsSync(dirname(description.conf)), false, 'the scratch directory is removed');
});

test('when rfs up is killed with SIGKILL, its daemons stop on their own', async () => {
  const cluster = await ProcessCluster.start('--datanodes', '1');
  await cluster.stop('SIGKILL');
  await until('every daemon is gone', () => !cluster.pids.some(isProcessAlive));
  rmSync(dirname(cluster.description.conf), { recursive: true });
});

test('a daemon that dies is restarted', async () => {
  const cluster = await ProcessCluster.start('--datanodes', '1');
  const pid = (): number => cluster.now().datanodes[0]?.pid as number;
  const first = pid();
  killHard(first);
  await until('another process serves', () => pid() !== first && isProcessAlive(pid()));
  assert.equal((await cluster.stop()).code, 0);
});

test('with --no-restart, a daemon that dies is not restarted', async () => {
  const cluster = await ProcessCluster.start('--datanodes', '1', '--no-restart');
  const pid = cluster.now().datanodes[0]?.pid as number;
  killHard(pid);
  await until('rfs up says so', () => cluster.complaints.includes('datanode1 was terminated by SIGKILL'));
  assert.equal((await cluster.stop()).code, 0);
});

test('a cluster with --dir has the same data and addresses after a restart', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-up-'));
  try {
    const first = await ProcessCluster.start('--dir', directory, '--datanodes', '1');
    const { conf, hdfs, datanodes } = first.description;
    const again = await runRfs(['up', '--dir', directory]);
    const put = await runRfs(['fs', '-put', join(directory, 'ports.json'), '/kept'], { HADOOP_CONF_DIR: conf });
    await first.stop();
    assert.match(again.err, /^rfs up: Cannot lock storage .* Stop that process first/);
    assert.equal(put.code, 0, `a second rfs up leaves the configuration alone: ${put.err}`);
    const second = await ProcessCluster.start('--dir', directory, '--datanodes', '1');
    const got = await runRfs(['fs', '-cat', '/kept'], { HADOOP_CONF_DIR: conf });
    await second.stop();
    assert.equal(got.out, readFileSync(join(directory, 'ports.json'), 'utf8'), got.err);
    assert.equal(second.description.hdfs, hdfs);
    assert.equal(second.description.datanodes[0]?.data, datanodes[0]?.data);
  } finally {
    rmSync(directory, { recursive: true });
  }
});

test('a port that is in use is told in one line, and no directory is left', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-up-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const other = createServer().listen(0, '127.0.0.1');
  t.after(() => other.close());
  await once(other, 'listening');
  const { port } = other.address() as AddressInfo;
  const found = await runRfs(['up', '--http-port', String(port)], { TMPDIR: directory });
  assert.equal(found.err, `rfs up: port ${port} is in use. Choose another one\n`);
  assert.equal(found.code, 1);
  assert.deepEqual(
    readdirSync(directory).filter((name) => /^rfs-\w{6}$/.test(name)),
    [],
  );
});

test('with --hosts each datanode has its own IP address', async () => {
  const cluster = await ProcessCluster.start('--datanodes', '2', '--hosts');
  const hosts = cluster.description.datanodes.map(({ data }) => data.split(':')[0]);
  await cluster.stop();
  assert.deepEqual(hosts, ['127.0.0.2', '127.0.0.3']);
});

test('rfs up runs a command on the cluster and ends with its exit code', async () => {
  const found = await runRfs(['up', '--', 'bash', '-c', 'rfs dfsadmin -safemode get; exit 7']);
  assert.equal(found.out, 'Safe mode is OFF\n');
  assert.equal(found.code, 7);
});

test('rfs up refuses unknown options and wrong values, and names them', async () => {
  const quorum = await runRfs(['up', '--namenodes', '2']);
  assert.equal(quorum.code, 2);
  assert.match(quorum.err, /"1", "3", "2\+1"/);
  const unknown = await runRfs(['up', '--datanode', '3']);
  assert.equal(unknown.code, 2);
  assert.match(unknown.err, /datanode/);
  const directory = await runRfs(['up', '--dir', '/dev/null/data']);
  assert.equal(directory.code, 2);
  assert.match(directory.err, /^rfs up: --dir: .*\/dev\/null\/data/);
});
