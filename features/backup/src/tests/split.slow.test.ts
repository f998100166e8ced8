import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { hang, NamenodeProcess, ProcessCluster, resume, runRfs, until } from '@rfs/testing/cluster';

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
  await cluster.stop();
  const confOf = (index: number) => join(namenodes[index]!.dir, 'conf');
  return {
    run,
    rfs,
    restore: (index: number) => rfs(`restore ${backup} --overwrite --conf ${confOf(index)}`),
    start: (index: number): NamenodeProcess => {
      started.push(new NamenodeProcess(['--conf', confOf(index)]));
      return started.at(-1)!;
    },
  };
}

test('a backup that is restored on every member gives one group, which survives a failover', async (t) => {
  const { run, rfs, restore, start } = await stoppedGroup(t);
  for (const index of [0, 1, 2]) assert.match(await restore(index), /^ {2}lost +\/new: created after/m);
  const namenodes = [0, 1, 2].map((index) => start(index));
  const addresses = await Promise.all(namenodes.map((namenode) => namenode.rpc()));
  await until(
    'all three vote',
    async () => (await run('haadmin -status --json')).out.match(/"votes": ?true/g)?.length === 3,
  );
  await rfs('dfsadmin -safemode forceExit');
  await rfs('fs -mkdir /newest');
  const active = /^(\S+) +active/m.exec(await rfs('haadmin -getAllServiceState'))?.[1];
  await namenodes[addresses.indexOf(active ?? '')]!.end('SIGKILL');
  await rfs('fs -mkdir /after-failover');
  assert.equal(await rfs('fs -ls -C /'), '/after-failover\n/newest\n/old\n');
});

test('a member with its old directory does not start beside the restored group, and doctor finds one that could not ask', async (t) => {
  const { run, restore, start } = await stoppedGroup(t);
  await restore(0);
  const restored = start(0);
  await restored.rpc();
  await assert.rejects(start(1).rpc(), /two Raft groups of cluster CID-.*belongs to the original group/);

  await hang(restored.pid);
  await start(1).rpc();
  resume(restored.pid);
  const { code, out } = await run('doctor');
  assert.equal(code, 1);
  assert.match(
    out,
    /^ERROR +Cluster CID-\S+ is split into 2 Raft groups.*a restore of the backup.*the original group/m,
  );
});
