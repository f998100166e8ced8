import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32c } from '@rfs/base/checksum';
import { seededRandom } from '@rfs/base/system';
import { dfsClientOf, killHard, ProcessCluster, runRfs, until } from '../cluster/index.js';

const MB = 1024 * 1024;
const POLICY = 'XOR-2-1-1024k';
const SETTINGS = [
  `dfs.namenode.ec.system.default.policy=${POLICY}`,
  'dfs.block.access.token.enable=true',
  'dfs.heartbeat.interval=200ms',
  'dfs.namenode.redundancy.interval.seconds=200ms',
  'dfs.namenode.redundancy.considerLoad=false',
  'dfs.namenode.heartbeat.recheck-interval=500',
  'dfs.namenode.reconstruction.pending.timeout-sec=3',
  'rfs.namenode.parity-scan.period=1s',
];

test('a datanode dies while an erasure-coded file is written; its internal block is reconstructed, and the parity is checked', async (t) => {
  const cluster = await ProcessCluster.start(
    '--no-restart',
    '--datanodes',
    '4',
    ...SETTINGS.flatMap((each) => ['-D', each]),
  );
  const client = dfsClientOf(cluster);
  t.after(() => {
    client.close();
    return cluster.stop();
  });
  const bytes = seededRandom('striped').bytes(5 * MB + 100);
  const internalBlocksOf = async () => (await client.blockLocations('/file', 0, 1)).blocks[0]!;
  const out = await client.create('/file', { ecPolicyName: POLICY });
  await out.write(bytes.subarray(0, 2 * MB));
  const { lastBlock } = await client.blockLocations('/file', 0, 1);
  const victim = cluster.description.datanodes.find(({ data }) =>
    data.endsWith(`:${lastBlock!.locs[0]!.id.xferPort}`),
  )!;
  killHard(victim.pid);
  await out.write(bytes.subarray(2 * MB));
  await out.close();

  const read = Buffer.alloc(bytes.length);
  await (await client.open('/file')).read(0, read);
  assert.ok(read.equals(bytes));
  const checksum = await client.fileChecksum('/file', { mode: 'COMPOSITE_CRC' });
  assert.equal(Buffer.from(checksum.bytes).readUInt32BE(), crc32c(bytes));

  await until('the group has all its internal blocks', async () => (await internalBlocksOf()).locs.length === 3);
  const { code, out: output } = await runRfs(['debug', 'verifyEC', '-file', `hdfs://${cluster.rpc}/file`]);
  assert.deepEqual([code, output.trim().split('\n').at(-1)], [0, 'All EC block group status: OK']);
  const survivors = cluster.description.datanodes.filter((datanode) => datanode !== victim);
  await until('a datanode has checked the parity', async () => {
    const pages = await Promise.all(survivors.map(async ({ http }) => (await fetch(`http://${http}/metrics`)).text()));
    return /^rfs_datanode_parity_checks_total [1-9]/m.test(pages.join('\n'));
  });
});
