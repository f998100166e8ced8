import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import { dfsClientOf, fetchJmxBean, ProcessCluster, runRfs, until } from '../cluster/index.js';

const SETTINGS = {
  'rfs.namenode.placement.policy': 'ring',
  'dfs.heartbeat.interval': '200ms',
  'dfs.namenode.redundancy.interval.seconds': '200ms',
  'dfs.namenode.safemode.extension': '0',
  'dfs.namenode.fs-limits.min-block-size': '1024',
  'dfs.replication': '2',
};
const BLOCKS = 40;
const CONTENT = Buffer.from(seededRandom(1).bytes(BLOCKS * 1024));

/** Runs `work` on a cluster with so many datanodes, whose data stays in the directory. */
async function withCluster(directory: string, datanodes: number, work: (cluster: ProcessCluster) => Promise<void>) {
  const settings = Object.entries(SETTINGS).flatMap(([name, value]) => ['-D', `${name}=${value}`]);
  const cluster = await ProcessCluster.start(
    '--dir',
    directory,
    '--datanodes',
    `${datanodes}`,
    '--no-flight',
    ...settings,
  );
  await work(cluster).finally(() => cluster.stop());
}

test('with ring placement, the balancer moves replicas only to a datanode that has joined', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-ring-'));
  t.after(() => rmSync(directory, { recursive: true }));
  await withCluster(directory, 2, async (cluster) => {
    const client = dfsClientOf(cluster);
    t.after(() => client.close());
    const output = await client.create('/f', { blockSizeBytes: 1024, replication: 1 });
    await output.write(CONTENT);
    await output.close();
  });
  await withCluster(directory, 3, async (cluster) => {
    const { conf, namenodes, datanodes } = cluster.description;
    const client = dfsClientOf(cluster);
    t.after(() => client.close());
    // Until then the namenode refuses to list misplaced replicas.
    await until('the restarted datanodes have confirmed their blocks', async () => {
      const state = await fetchJmxBean(namenodes[0]!.http, 'Hadoop:service=NameNode,name=FSNamesystemState');
      return state.NumStaleStorages === 0;
    });
    const { code, out, err } = await runRfs(['balancer', '--conf', conf, '--json']);
    assert.equal(code, 0, out + err);
    const { blocksMoved } = JSON.parse(out.trim().split('\n').at(-1) as string) as { blocksMoved: number };
    const holders = async () =>
      (await client.blockLocations('/f', 0, CONTENT.length)).blocks.flatMap(({ locs }) => locs);
    await until('the old replicas are deleted', async () => (await holders()).length === BLOCKS);
    const onNew = (await holders()).filter(({ id }) => `${id.ipAddr}:${id.xferPort}` === datanodes[2]?.data);
    assert.ok(blocksMoved > 0);
    assert.equal(onNew.length, blocksMoved);
    const bytes = Buffer.alloc(CONTENT.length);
    await (await client.open('/f')).read(0, bytes);
    assert.deepEqual(bytes, CONTENT);
  });
});
