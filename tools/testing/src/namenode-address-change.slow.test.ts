import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { fetchRaftMembers, killHard, NamenodeProcess, ProcessCluster, runRfs, until } from './cluster/index.js';

test('a namenode moves to another address: datanodes report to it although their settings have the old one', async () => {
  const cluster = await ProcessCluster.start('--namenodes', '3', '--datanodes', '1', '--no-restart');
  let moved: NamenodeProcess | undefined;
  try {
    const { namenodes, conf } = cluster.description;
    const follower = namenodes.find(({ state }) => state !== 'active') as (typeof namenodes)[number];
    const put = (path: string) => runRfs(['fs', '--conf', conf, '-put', fileURLToPath(import.meta.url), path]);
    const first = await put('/before');
    assert.equal(first.code, 0, first.err);
    killHard(follower.pid);
    const port = `dfs.namenode.rpc-address.rfs.${follower.id}=127.0.0.1:0`;
    moved = new NamenodeProcess(['--conf', join(follower.dir, 'conf'), '-D', port]);
    const rpc = await moved.rpc();
    await until('the others know the new address', async () =>
      (await fetchRaftMembers(cluster)).some((member) => member.rpc === rpc && member.lag === 0),
    );
    await until('it leads', async () => {
      const { code } = await runRfs(['haadmin', '--conf', conf, '-transfer', follower.id]);
      return code === 0;
    });
    const second = await put('/after');
    assert.equal(second.code, 0, second.err);
  } finally {
    await moved?.end('SIGKILL');
    await cluster.stop();
  }
});
