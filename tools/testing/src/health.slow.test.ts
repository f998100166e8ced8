import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { test } from 'node:test';
import { ProcessCluster, RFS_PROGRAM_PATH, resumeProcess, runRfs, suspendProcess, until } from './cluster/index.js';

const rfs = ({ description }: ProcessCluster, ...words: readonly string[]) =>
  runRfs(words, { HADOOP_CONF_DIR: description.conf });

test('rfs doctor does not call a single replica safe', async (t) => {
  const cluster = await ProcessCluster.start('--no-flight');
  t.after(() => cluster.stop());
  await rfs(cluster, 'fs', '-put', import.meta.filename, '/file');
  const { out } = await rfs(cluster, 'doctor');
  assert.match(out, /^advice +All data is available, but the failure of one datanode can make some of it unreadable/m);
  assert.match(out, /can tolerate now: 0 namenodes, 0 datanodes, 0 racks/);
});

test('rfs doctor names a datanode that counts as live but cannot store a block, exits, and cleans up after Ctrl-C', async (t) => {
  const cluster = await ProcessCluster.start(
    '--datanodes',
    '2',
    '--no-flight',
    '-D',
    'dfs.namenode.avoid.write.stale.datanode=false',
    ...['-D', 'dfs.client.socket-timeout=3600000', '-D', 'dfs.namenode.heartbeat.recheck-interval=300000'],
  );
  const { pid, data } = cluster.description.datanodes[1]!;
  suspendProcess(pid);
  t.after(() => {
    resumeProcess(pid);
    return cluster.stop();
  });
  const hasDirectory = async () => (await rfs(cluster, 'fs', '-ls', '-R', '/')).out.includes('.rfs-doctor-');
  const interrupted = spawn(process.execPath, [RFS_PROGRAM_PATH, 'doctor', '--conf', cluster.description.conf]);
  const exited = once(interrupted, 'exit');
  await until('the directory exists', hasDirectory);
  interrupted.kill('SIGINT');
  const { code, out } = await rfs(cluster, 'doctor');
  assert.deepEqual([await exited, await hasDirectory()], [[null, 'SIGINT'], false]);
  assert.equal(code, 1);
  assert.match(out, new RegExp(`^ERROR +A block could not be written and read on the datanode ${data}`, 'm'));
  assert.match(out, /A block was written and read on 1 of 2 datanodes/);
});

test('rfs doctor finds namenodes that each lead a cluster of their own', async (t) => {
  const clusters = await Promise.all([0, 1, 2].map(() => ProcessCluster.start('--datanodes', '0', '--no-flight')));
  t.after(() => Promise.all(clusters.map((cluster) => cluster.stop())));
  const settings = clusters.flatMap(({ description: { namenodes } }, at) => [
    `dfs.namenode.rpc-address.ns.nn${at}=${namenodes[0]?.rpc}`,
    `dfs.namenode.http-address.ns.nn${at}=${namenodes[0]?.http}`,
  ]);
  settings.push('fs.defaultFS=hdfs://ns', 'dfs.nameservices=ns', 'dfs.ha.namenodes.ns=nn0,nn1,nn2');
  const { code, out } = await runRfs(['doctor', ...settings.flatMap((setting) => ['-D', setting])], {});
  assert.equal(code, 1);
  assert.match(out, /^ERROR +The namenodes are not one Raft group/m);
});
