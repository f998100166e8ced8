import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { fetchRaftMembers, killHard, NamenodeProcess, ProcessCluster, runRfs, until } from './cluster/index.js';
import { AcknowledgedLoad, CrashTolerantNamenodeClient } from './load/index.js';

/** More entries than a leader sends in one message (`appendCount`), so that a new member gets an old part first. */
const ENTRIES = 5000;

test('two namenodes lose their disks one after the other, and the second one catches up with the first as leader', async () => {
  const cluster = await ProcessCluster.start('--namenodes', '3', '--datanodes', '0', '--no-restart');
  const started: NamenodeProcess[] = [];
  try {
    const { namenodes, conf } = cluster.description;
    const leader = namenodes.find(({ state }) => state === 'active') as (typeof namenodes)[number];
    const [first, second] = namenodes.filter(({ state }) => state !== 'active') as [typeof leader, typeof leader];
    const caller = new CrashTolerantNamenodeClient(leader.rpc);
    const load = new AcknowledgedLoad(caller, '/load');
    const working = load.run();
    await until('the log is long enough', () => load.acknowledged >= ENTRIES);
    load.stop();
    await working;
    caller.close();
    const replace = async ({ pid, dir }: typeof leader, newId: number): Promise<void> => {
      killHard(pid);
      const directory = join(dir, 'name');
      rmSync(join(directory, 'journal'), { recursive: true });
      rmSync(join(directory, 'store'), { recursive: true });
      started.push(new NamenodeProcess(['--conf', join(dir, 'conf')]));
      await until('it votes under its new id', async () => {
        const members = await fetchRaftMembers(cluster);
        return members.some(({ id, votes, lag }) => id === newId && votes && lag === 0);
      });
    };
    await replace(first, 4);
    // Its id is higher than those in the old part of the log.
    await until('it leads', async () => {
      const { code } = await runRfs(['haadmin', '--conf', conf, '-transfer', first.id]);
      return code === 0;
    });
    await replace(second, 5);
  } finally {
    for (const namenode of started) await namenode.end('SIGKILL');
    await cluster.stop();
  }
});
