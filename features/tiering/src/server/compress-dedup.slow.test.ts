import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { crc32c } from '@rfs/base/checksum';
import { isFailure } from '@rfs/base/failure';
import type { BlockId } from '@rfs/base/ids';
import { internalBlockId } from '@rfs/protocol/erasure-coding';
import { type DatanodeInfoProto, RfsCodecProto, RfsRewriteOutcomeProto } from '@rfs/protocol/messages';
import { callAsync, protocols } from '@rfs/protocol/rpc';
import { dfsClientOf, ProcessCluster, rpcClientOf, until } from '@rfs/testing/cluster';

const POLICY = 'XOR-2-1-1024k';
const SETTINGS = [
  `dfs.namenode.ec.system.default.policy=${POLICY}`,
  'dfs.block.access.token.enable=true',
  'dfs.heartbeat.interval=200ms',
  'dfs.namenode.redundancy.interval.seconds=200ms',
  'dfs.namenode.redundancy.considerLoad=false',
  'dfs.namenode.reconstruction.pending.timeout-sec=3',
];
const TEXT = Buffer.from(Array.from({ length: 90_000 }, (_, i) => `INFO request ${i} was served\n`).join(''));

test('compressed and shared replicas and internal blocks are served, and a damaged frame is repaired in all that have it', async (t) => {
  const cluster = await ProcessCluster.start('--datanodes', '3', ...SETTINGS.flatMap((each) => ['-D', each]));
  const client = dfsClientOf(cluster);
  t.after(() => {
    client.close();
    return cluster.stop();
  });
  const write = async (path: string, ecPolicyName?: string) => {
    const out = await client.create(path, ecPolicyName === undefined ? {} : { ecPolicyName });
    await out.write(TEXT);
    await out.close();
    const located = async () => (await client.blockLocations(path, 0, 1)).blocks[0]!;
    await until(`${path} is on all datanodes`, async () => (await located()).locs.length === 3);
    return located();
  };
  const rewrite = async ({ id }: DatanodeInfoProto, method: 'rfsSetCodec' | 'rfsShareReplica', request: object) => {
    const datanode = rpcClientOf(cluster, `${id.ipAddr}:${id.ipcPort}`);
    await until(method, async () => {
      const answer = await callAsync(datanode, protocols.clientDatanode, method, request as never);
      assert.ok(!isFailure(answer), JSON.stringify(answer));
      return answer.outcome !== RfsRewriteOutcomeProto.RUNNING;
    }).finally(() => datanode.close());
  };
  const [one, other, group] = await Promise.all([write('/one'), write('/other'), write('/group', POLICY)]);
  const codec = RfsCodecProto.LZ4;
  for (const [at, holder] of group.locs.entries()) {
    await rewrite(holder, 'rfsSetCodec', { block: one.b, codec });
    await rewrite(holder, 'rfsShareReplica', { block: other.b, source: one.b });
    await rewrite(holder, 'rfsSetCodec', {
      block: { ...group.b, blockId: internalBlockId(group.b.blockId as BlockId, group.blockIndices![at]!) },
      codec,
    });
  }
  const { datanodes } = cluster.description;
  const metric = async (name: string, at = 0) =>
    Number(
      new RegExp(`^rfs_datanode_${name} (.*)`, 'm').exec(
        await (await fetch(`http://${datanodes[at]!.http}/metrics`)).text(),
      )![1],
    );
  assert.ok((await metric('sharing_saved_bytes')) >= TEXT.length);
  assert.ok((await metric('compression_saved_bytes')) > TEXT.length / 2);
  const assertServed = async (path: string): Promise<void> => {
    const read = Buffer.alloc(TEXT.length);
    await (await client.open(path)).read(0, read);
    assert.ok(read.equals(TEXT), path);
    const checksum = await client.fileChecksum(path, { mode: 'COMPOSITE_CRC' });
    assert.equal(Buffer.from(checksum.bytes).readUInt32BE(), crc32c(TEXT), path);
  };
  for (const path of ['/one', '/other', '/group']) await assertServed(path);

  const { dir } = datanodes[0]!;
  const filesOf = (blockId: number) =>
    readdirSync(dir, { recursive: true, encoding: 'utf8' })
      .filter((name) => new RegExp(`/finalized/.*/blk_${blockId}$`).test(name))
      .map((name) => join(dir, name));
  const [damaged] = filesOf(one.b.blockId) as [string];
  writeFileSync(damaged, readFileSync(damaged).fill(0, 5000, 5100));
  await until('a reader has met the damage', async () => {
    await assertServed('/one');
    return (await metric('corrupt_total')) > 0;
  });
  await until('both replicas are repaired', async () =>
    [one, other].every(({ b }) => filesOf(b.blockId).some((path) => readFileSync(path).equals(TEXT))),
  );
});
