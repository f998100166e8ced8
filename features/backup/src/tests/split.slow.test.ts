import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { NamenodeProcess, ProcessCluster, resumeProcess, runRfs, suspendProcess, until } from '@rfs/testing/cluster';

/** Three stopped namenodes, and a backup that has /old and lacks /new. */
async function stoppedGroup(t: TestContext) {
  const root = mkdtempSync(join(tmpdir(), 'rfs-split-'));
  const cluster = await ProcessCluster.start(
    '--dir',
    join(root, 'up'),
    '--namenodes',
    '3',
    '--datanodes',
    '0',
    '--no-flight',
    '--no-restart',
  );
  const started: NamenodeProcess[] = [];
  t.after(async () => {
    await Promise.all([cluster.stop(), ...started.map((namenode) => namenode.end('SIGKILL'))]);
    rmSync(root, { recursive: true });
  });
  const { conf, namenodes } = cluster.description;
  const run = (command: string) => runRfs(command.split(' '), { HADOOP_CONF_DIR: conf });
  const rfs = async (command: string): Promise<string> => {
    const { code, out, err } = await run(command);
    assert.equal(code, 0, `${command}: ${err}`);
    return out;
  };
  const backup = join(root, 'backup');
  for (const command of ['fs -mkdir /old', `backup ${backup}`, 'fs -mkdir /new']) await rfs(command);
  await cluster.stopNamenodes();
  const confOf = (index: number) => join(namenodes[index]!.dir, 'conf');
  return {
    run,
    rfs,
    backup: () => rfs(`backup ${backup}`),
    /** Runs a command of `fs`, `dfsadmin` or `haadmin` against one namenode. */
    runAt: async (namenode: NamenodeProcess, command: string) =>
      run(command.replace(' ', ` -fs hdfs://${await namenode.rpc()} `)),
    directoryOf: (index: number) => namenodes[index]!.dir,
    untilAllVote: () =>
      until(
        'all three vote',
        async () => (await run('haadmin -status --json')).out.match(/"votes": ?true/g)?.length === 3,
      ),
    restore: (index: number) => rfs(`restore ${backup} --overwrite --conf ${confOf(index)}`),
    start: (index: number, ...more: string[]): NamenodeProcess => {
      started.push(new NamenodeProcess(['--conf', confOf(index), ...more]));
      return started.at(-1)!;
    },
    /** Starts a fourth namenode, which joins the group of the member with this RPC address. */
    startAdditional: (member: string): NamenodeProcess => {
      const addresses = ['--rpc-address', '127.0.0.1:0', '--http-address', '127.0.0.1:0'];
      const settings = [
        `rfs.raft.peers=${member},127.0.0.1:0`,
        `rfs.cluster.secret-file=${join(root, 'up', 'cluster-secret')}`,
      ];
      started.push(
        new NamenodeProcess(['--name-dir', join(root, 'fourth'), ...addresses, ...settings.map((each) => `-D${each}`)]),
      );
      return started.at(-1)!;
    },
  };
}

test('a backup that is restored on every member gives one group, which survives a failover', async (t) => {
  const { rfs, restore, start, untilAllVote } = await stoppedGroup(t);
  for (const index of [0, 1, 2]) assert.match(await restore(index), /^ {2}lost +\/new: created after/m);
  const namenodes = [0, 1, 2].map((index) => start(index));
  const addresses = await Promise.all(namenodes.map((namenode) => namenode.rpc()));
  await untilAllVote();
  await rfs('dfsadmin -safemode forceExit');
  await rfs('fs -mkdir /newest');
  const port = /(:\d+) +active/.exec(await rfs('haadmin -getAllServiceState'))?.[1];
  await namenodes[addresses.findIndex((address) => address.endsWith(port!))]!.end('SIGKILL');
  await rfs('fs -mkdir /after-failover');
  assert.equal(await rfs('fs -ls -C /'), '/after-failover\n/newest\n/old\n');
});

const FORCE_EXIT = 'dfsadmin -safemode forceExit';

/** Runs `action` while these namenodes are frozen. */
async function without<T>(namenodes: readonly NamenodeProcess[], action: () => Promise<T>): Promise<T> {
  for (const { pid } of namenodes) await suspendProcess(pid);
  return action().finally(() => {
    for (const { pid } of namenodes) resumeProcess(pid);
  });
}

const serving = (namenode: NamenodeProcess) => namenode.rpc().then(() => namenode);
const untilLogged = (namenode: NamenodeProcess, text: RegExp) =>
  until(`${text} is logged`, () => text.test(namenode.log));

test('the original group stops for good when it meets the restored group', async (t) => {
  const { runAt, restore, start } = await stoppedGroup(t);
  await restore(0);
  const restored = await serving(start(0));
  await assert.rejects(start(1).rpc(), /two Raft groups of cluster CID-.*belongs to the original group/);
  await runAt(restored, FORCE_EXIT);
  // A later safe mode does not undo the operator's choice.
  await runAt(restored, 'dfsadmin -safemode enter');
  const originals = await without([restored], async () => {
    const started = await Promise.all([serving(start(1)), serving(start(2))]);
    await until('the original group works', async () => (await runAt(started[0], 'fs -mkdir -p /split')).code === 0);
    return started;
  });
  for (const original of originals) await untilLogged(original, /which supersedes it.*exiting/);
  await runAt(restored, 'dfsadmin -safemode leave');
  assert.equal((await runAt(restored, 'fs -mkdir /kept')).code, 0);
  await restored.end('SIGTERM');
  await assert.rejects(start(1).rpc(), /which supersedes it.*remove \S+superseded/);
});

test('a member that was restored by mistake exits, and the working group continues', async (t) => {
  const { runAt, restore, start } = await stoppedGroup(t);
  await restore(0);
  const stray = await serving(start(0));
  const [original] = await without([stray], () => Promise.all([serving(start(1)), serving(start(2))]));
  await untilLogged(stray, /leads the original group.*exiting/);
  assert.equal((await runAt(original, 'fs -mkdir /new/kept')).code, 0);
});

test('a restored group with two voters does not supersede the working group before the restore is accepted', async (t) => {
  const { runAt, restore, start, startAdditional } = await stoppedGroup(t);
  await restore(0);
  const first = await serving(start(0));
  const restored = [first, await serving(startAdditional(await first.rpc()))];
  await until('both vote', async () => {
    const { out } = await runAt(first, 'haadmin -status --json');
    return out.match(/"votes": ?true/g)?.length === 2;
  });
  const originals = await without(restored, () => Promise.all([1, 2].map((index) => serving(start(index)))));
  await until('the restored leader exits', () =>
    restored.some(({ log }) => /leads the original group.*exiting/.test(log)),
  );
  assert.equal((await runAt(originals[0]!, 'fs -mkdir /new/kept')).code, 0);
  for (const { log } of originals) assert.doesNotMatch(log, /supersedes/);
});

test('two restores of one backup refuse changes until one is stopped, and a restore of their own backup supersedes them', async (t) => {
  const { run, runAt, backup, restore, start } = await stoppedGroup(t);
  const takeOver = async (index: number): Promise<NamenodeProcess> => {
    await restore(index);
    const namenode = await serving(start(index));
    assert.equal((await runAt(namenode, FORCE_EXIT)).code, 0);
    return namenode;
  };
  const first = await takeOver(0);
  const second = await without([first], () => takeOver(1));
  for (const namenode of [first, second]) {
    await untilLogged(namenode, /another Raft group serves/);
    assert.match((await runAt(namenode, 'fs -mkdir /split')).err, /has two Raft groups/);
    assert.equal((await runAt(namenode, 'fs -ls -C /')).out, '/old\n');
  }
  assert.match(
    (await run('doctor')).out,
    /^ERROR +Cluster CID-\S+ is split into 2 Raft groups.*a restore of the backup/m,
  );
  assert.match((await runAt(first, 'haadmin -status')).out, /has two Raft groups/);
  await second.end('SIGTERM');
  await untilLogged(first, /changes are accepted again/);
  assert.equal((await runAt(first, 'fs -mkdir /kept')).code, 0);

  await backup();
  await without([first], () => takeOver(1));
  await untilLogged(first, /which supersedes it.*exiting/);
});

test('a first member that is rolled back to the time before the others joined gives way to them', async (t) => {
  const { run, runAt, restore, start, directoryOf, untilAllVote } = await stoppedGroup(t);
  for (const index of [0, 1, 2]) await restore(index);
  const alone = await serving(start(0));
  await runAt(alone, FORCE_EXIT);
  await alone.end('SIGTERM');
  const [directory, copy] = [directoryOf(0), `${directoryOf(0)}.old`];
  cpSync(directory, copy, { recursive: true });
  const first = await serving(start(0));
  const address = await first.rpc();
  const others = [start(1), start(2)];
  await untilAllVote();
  await first.end('SIGTERM');
  const rollBack = (): void => {
    rmSync(directory, { recursive: true });
    cpSync(copy, directory, { recursive: true });
  };
  rollBack();
  await assert.rejects(start(0).rpc(), /was rolled back/);
  await untilLogged(await without(others, () => serving(start(0))), /was rolled back.*exiting/);
  rollBack();
  // Without other members in its configuration, it learns of them when they connect.
  await untilLogged(start(0, '-D', `rfs.raft.peers=${address}`), /was rolled back.*exiting/);
  assert.equal((await run('fs -mkdir /kept')).code, 0);
});
