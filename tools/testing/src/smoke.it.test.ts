// The real cluster of `npm test`. The integration tests (*.ci.test.ts) cover each of these steps in depth.
import assert from 'node:assert/strict';
import { userInfo } from 'node:os';
import { after, test } from 'node:test';
import { dfsClientOf, killHard, ProcessCluster, runRfs, until } from './cluster/index.js';

const CONTENT = Buffer.alloc(2_500_000, 'three blocks ');

const cluster = await ProcessCluster.start(
  '--namenodes',
  '3',
  '--datanodes',
  '3',
  '--no-restart',
  '-D',
  'dfs.blocksize=1m',
);
const client = dfsClientOf(cluster, 'rfs');
after(async () => {
  client.close();
  await cluster.stop();
});

async function assertContent(path: string): Promise<void> {
  const input = await client.open(path);
  const bytes = Buffer.alloc(input.lengthBytes);
  await input.read(0, bytes);
  assert.ok(bytes.equals(CONTENT), `${path} has other content`);
}

function webHdfs(path: string, op: string, init?: RequestInit): Promise<Response> {
  return fetch(`${cluster.description.webhdfs}/webhdfs/v1${path}?op=${op}&user.name=${userInfo().username}`, init);
}

test('a file that is written over hdfs:// is read over WebHDFS', async () => {
  const output = await client.create('/rpc');
  await output.write(CONTENT);
  await output.close();
  assert.equal(await (await webHdfs('/rpc', 'OPEN')).text(), CONTENT.toString());
});

test('a file that is written over WebHDFS is read over hdfs://', async () => {
  const { Location } = (await (await webHdfs('/web', 'CREATE&noredirect=true', { method: 'PUT' })).json()) as {
    Location: string;
  };
  assert.equal((await fetch(Location, { method: 'PUT', body: CONTENT })).status, 201);
  await client.msync();
  await assertContent('/web');
});

test('a writer continues when the leader is killed, and no byte is lost', async () => {
  const output = await client.create('/failover');
  await output.write(CONTENT.subarray(0, 1000));
  await output.hflush();
  await until('the leader is killed', () => {
    const leader = cluster.now().namenodes.find(({ state }) => state === 'active');
    if (leader !== undefined) killHard(leader.pid);
    return leader !== undefined;
  });
  await output.write(CONTENT.subarray(1000));
  await output.close();
  for (const path of ['/rpc', '/web', '/failover']) await assertContent(path);
});

test('fsck finds all files healthy after the failover', async () => {
  const { code, out, err } = await runRfs(['fsck', '/', '--json'], { HADOOP_CONF_DIR: cluster.description.conf });
  assert.equal(code, 0, out + err);
  const { status, replicatedBlocks } = JSON.parse(out);
  assert.deepEqual([status, replicatedBlocks.totalFiles], ['HEALTHY', 3]);
});
