// Needs the features: backup
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  fetchRaftMembers,
  isProcessAlive,
  killHard,
  NamenodeProcess,
  ProcessCluster,
  requestProcessStop,
  runRfs,
  until,
} from './cluster/index.js';
import { AcknowledgedLoad, CrashTolerantNamenodeClient } from './load/index.js';
import { RecoveryGuideRunner } from './recovery/guide.fixture.js';

test('two of three namenodes are lost for good: the third continues alone, and a new one joins it', async () => {
  const cluster = await ProcessCluster.start('--namenodes', '3', '--datanodes', '0', '--no-restart');
  const started: NamenodeProcess[] = [];
  try {
    const { namenodes } = cluster.description;
    const leader = namenodes.find(({ state }) => state === 'active') as (typeof namenodes)[number];
    const [kept, lost] = namenodes.filter(({ state }) => state !== 'active') as [typeof leader, typeof leader];
    const confOf = ({ dir }: typeof leader) => ['--conf', join(dir, 'conf')];
    const caller = new CrashTolerantNamenodeClient(leader.rpc);
    const load = new AcknowledgedLoad(caller, '/load');
    const working = load.run();
    await until('enough is acknowledged', () => load.acknowledged >= 500);
    load.stop();
    await working;
    caller.close();
    // Entries that only a lost namenode had would be lost with it.
    await until('all have everything', async () => {
      const members = await fetchRaftMembers(cluster);
      return members.length === 3 && members.every(({ lag }) => lag === 0);
    });
    for (const { pid, dir } of [leader, lost]) {
      killHard(pid);
      rmSync(join(dir, 'name'), { recursive: true });
    }
    const guide = new RecoveryGuideRunner('A majority of the namenodes is lost');
    const environment = { HADOOP_CONF_DIR: join(kept.dir, 'conf') };
    assert.match(await guide.run('rfs haadmin', environment), /LAST/);
    const early = await runRfs(['restore', ...confOf(kept), '--in-place']);
    assert.equal(early.code, 1);
    assert.match(early.err, /is locked by/);
    requestProcessStop(kept.pid);
    await until('it has stopped', () => !isProcessAlive(kept.pid));
    assert.match(await guide.run('rfs restore', environment), new RegExp(`^${kept.id} is now the only member`));
    guide.checkAllRan();

    started.push(new NamenodeProcess(confOf(kept)));
    const own = new CrashTolerantNamenodeClient(kept.rpc);
    const forceExit = ['dfsadmin', '-fs', `hdfs://${kept.rpc}`, '-safemode', 'forceExit'];
    await until('it leaves safe mode', async () => (await runRfs(forceExit)).code === 0);
    await until('it takes changes', () => own.takesChanges());
    assert.deepEqual(await load.missing(own), []);
    own.close();
    started.push(new NamenodeProcess(confOf(lost)));
    await until('another one votes', async () => {
      const members = await fetchRaftMembers(cluster);
      return members.length === 2 && members.every(({ votes }) => votes);
    });
  } finally {
    for (const namenode of started) await namenode.end('SIGKILL');
    await cluster.stop();
  }
});

test('a single namenode starts although the port for members is in use, unless that port is configured', async (t) => {
  const cluster = await ProcessCluster.start('--datanodes', '0', '--no-restart');
  const started: NamenodeProcess[] = [];
  try {
    const { pid, dir, rpc } = cluster.description.namenodes[0]!;
    requestProcessStop(pid);
    await until('it has ended', () => !isProcessAlive(pid));
    const port = Number(rpc.split(':')[1]) + 1;
    const other = createServer().listen(port, '127.0.0.1');
    t.after(() => other.close());
    await once(other, 'listening');
    const conf = ['--conf', join(dir, 'conf')];
    const refused = await runRfs(['namenode', ...conf, '-D', `rfs.namenode.member-address=127.0.0.1:${port}`]);
    assert.equal(refused.code, 1);
    assert.match(refused.err, new RegExp(`${port}`));

    started.push(new NamenodeProcess(conf));
    const caller = new CrashTolerantNamenodeClient(await started[0]!.rpc());
    await until('it takes changes', () => caller.takesChanges());
    caller.close();
  } finally {
    for (const namenode of started) await namenode.end('SIGKILL');
    await cluster.stop();
  }
});
