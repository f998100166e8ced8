import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { clientOptions, loadConfig } from '@rfs/base/config';
import { isFailure } from '@rfs/base/failure';
import { seededRandom, systemClock } from '@rfs/base/system';
import type { DfsClient } from '@rfs/client/dfs';
import type { LocatedBlockProto } from '@rfs/protocol/messages';
import { Credentials, callAsync, protocols, ReconnectingRpcClient, RpcClientIdentity } from '@rfs/protocol/rpc';
import { dfsClientOf, ProcessCluster, rpcClientOf, until } from './cluster/index.js';

const BLOCK_BYTES = 1024 * 1024;
const DATA = Buffer.from(seededRandom(1).bytes(2.5 * BLOCK_BYTES));
const LIFETIME_MS = 4000;
const SETTINGS = {
  'dfs.block.access.token.enable': 'true',
  'dfs.encrypt.data.transfer': 'true',
  'dfs.block.access.token.lifetime': `${LIFETIME_MS}ms`,
  'dfs.block.access.key.update.interval': '2s',
  'dfs.heartbeat.interval': '200ms',
  'dfs.blocksize': `${BLOCK_BYTES}`,
  'dfs.replication': '2',
};

let cluster: ProcessCluster;
let client: DfsClient;
let otherClient: ReconnectingRpcClient;

before(async () => {
  const words = Object.entries(SETTINGS).flatMap(([name, value]) => ['-D', `${name}=${value}`]);
  cluster = await ProcessCluster.start('--datanodes', '2', ...words);
  client = dfsClientOf(cluster);
  otherClient = rpcClientOf(cluster, cluster.rpc, 'mallory');
});

after(async () => {
  client.close();
  otherClient.close();
  await cluster.stop();
});

function must<Answer>(answer: Answer) {
  assert.ok(!isFailure(answer), JSON.stringify(answer));
  return answer as Exclude<Answer, { code: string }>;
}

test('a reader and a writer continue after their block tokens and block keys have expired', async () => {
  const writer = await client.create('/long');
  await writer.write(DATA.subarray(0, BLOCK_BYTES + 1000));
  await writer.hflush();
  const reader = await client.open('/long');
  assert.equal(reader.lengthBytes, BLOCK_BYTES + 1000);
  const expiredMs = systemClock.nowMs() + LIFETIME_MS;
  await until('the tokens have expired', async () => systemClock.nowMs() > expiredMs);
  const read = Buffer.alloc(reader.lengthBytes);
  await reader.read(0, read);
  assert.ok(read.equals(DATA.subarray(0, read.length)));
  await writer.write(DATA.subarray(read.length));
  await writer.close();
  const response = await fetch(`${cluster.description.webhdfs}/webhdfs/v1/long?op=OPEN`);
  assert.ok(Buffer.from(await response.arrayBuffer()).equals(DATA));
});

test('nobody gets a token for a block of a file that they may not read', async () => {
  for (const [path, mode] of [
    ['/d/private', 0o600],
    ['/d/public', 0o644],
  ] as const) {
    const writer = await client.create(path, { mode });
    await writer.write(DATA.subarray(0, 10));
    await writer.close();
  }
  await client.setPermission('/d', 0o777);
  const hasToken = (block: LocatedBlockProto | undefined) => block!.blockToken.password.length > 0;
  const locate = async (src: string, needBlockToken: boolean) => {
    const { fs } = must(await callAsync(otherClient, protocols.client, 'getLocatedFileInfo', { src, needBlockToken }));
    return fs?.locations?.lastBlock;
  };
  assert.equal(hasToken(await locate('/d/public', true)), true);
  assert.equal(hasToken(await locate('/d/public', false)), false);
  assert.equal(hasToken(await locate('/d/private', true)), false);
  const listing = { src: '/d', startAfter: new Uint8Array(0), needLocation: true };
  const { dirList } = must(await callAsync(otherClient, protocols.client, 'getListing', listing));
  assert.deepEqual(
    dirList?.partialListing.map(({ locations }) => hasToken(locations?.lastBlock)),
    [false, false],
  );

  const own = { src: '/d/own', clientName: 'mallory' };
  const file = { masked: { perm: 0o644 }, createFlag: 1, createParent: false, replication: 1, blockSize: BLOCK_BYTES };
  must(await callAsync(otherClient, protocols.client, 'create', { ...own, ...file, cryptoProtocolVersion: [] }));
  const placement = { excludeNodes: [], favoredNodes: [], flags: [] };
  const { block } = must(await callAsync(otherClient, protocols.client, 'addBlock', { ...own, ...placement }));
  const foreign = (await locate('/d/private', false))!.b;
  for (const blk of [block.b, foreign]) {
    const request = { ...own, blk, existings: [], excludes: [], existingStorageUuids: [], numAdditionalNodes: 1 };
    const added = must(await callAsync(otherClient, protocols.client, 'getAdditionalDatanode', request));
    assert.equal(hasToken(added.block), blk !== foreign);
    const updated = await callAsync(otherClient, protocols.client, 'updateBlockForPipeline', { ...own, block: blk });
    assert.equal(!isFailure(updated) && hasToken(updated.block), blk !== foreign);
  }

  // The superuser's token opens its own block at the RPC port of a datanode, and nothing else.
  const { b, blockToken, locs } = (await client.blockLocations('/d/private', 0, 1)).blocks[0]!;
  const port = { host: locs[0]!.id.ipAddr, port: locs[0]!.id.ipcPort, protocol: protocols.clientDatanode };
  const caller = { ...port, user: client.user, identity: new RpcClientIdentity(seededRandom(2)), clock: systemClock };
  const credentials = Credentials.ofClient(loadConfig(clientOptions, {})).withToken(blockToken);
  const [holder, without] = [new ReconnectingRpcClient({ ...caller, credentials }), new ReconnectingRpcClient(caller)];
  const answers = await Promise.all([
    callAsync(holder, protocols.clientDatanode, 'getReplicaVisibleLength', { block: b }),
    callAsync(holder, protocols.clientDatanode, 'getReplicaVisibleLength', { block: block.b }),
    callAsync(without, protocols.clientDatanode, 'getReplicaVisibleLength', { block: b }),
    callAsync(holder, protocols.clientDatanode, 'evictWriters', {}),
  ]);
  holder.close();
  without.close();
  assert.deepEqual(
    answers.map((answer) => (isFailure(answer) ? answer.code : answer)),
    [{ length: 10 }, 'InvalidToken', 'InvalidToken', 'AccessControlException'],
  );

  const keys = await callAsync(otherClient, protocols.namenode, 'getBlockKeys', {});
  assert.equal(isFailure(keys) && keys.code, 'AccessControlException');
});

test("the name of a client is not enough to use its lease, and ids tell nothing about another user's files", async () => {
  const alice = rpcClientOf(cluster, cluster.rpc, 'alice');
  const [src, clientName] = ['/home/hidden/open', 'DFSClient_1'];
  await client.setPermission('/', 0o777);
  const create = { createFlag: 1, createParent: true, replication: 1, blockSize: BLOCK_BYTES };
  const request = { src, clientName, masked: { perm: 0o600 }, cryptoProtocolVersion: [], ...create };
  const { fileId } = must(await callAsync(alice, protocols.client, 'create', request)).fs!;
  const file = { src: '/guess', fileId, clientName };
  const nodes = { excludeNodes: [], favoredNodes: [], flags: [] };
  const { block } = must(await callAsync(alice, protocols.client, 'addBlock', { ...file, ...nodes }));
  await client.setPermission('/home', 0o700);
  const more = { existings: [], excludes: [], existingStorageUuids: [], numAdditionalNodes: 1 };
  const refusals = await Promise.all([
    callAsync(otherClient, protocols.client, 'updateBlockForPipeline', { block: block.b, clientName }),
    callAsync(otherClient, protocols.client, 'getAdditionalDatanode', { ...file, blk: block.b, ...more }),
    callAsync(otherClient, protocols.client, 'addBlock', { ...file, ...nodes, previous: block.b }),
    callAsync(otherClient, protocols.client, 'abandonBlock', { ...file, holder: clientName, b: block.b }),
    callAsync(otherClient, protocols.client, 'fsync', { ...file, client: clientName, lastBlockLength: 9 }),
    callAsync(otherClient, protocols.client, 'complete', { ...file, last: block.b }),
  ]);
  for (const refusal of refusals) {
    assert.ok(isFailure(refusal) && refusal.code === 'LeaseExpiredException', JSON.stringify(refusal));
    assert.doesNotMatch(refusal.message, /hidden/);
  }
  const report = await callAsync(otherClient, protocols.client, 'reportBadBlocks', { blocks: [block] });
  assert.equal(isFailure(report) && report.code, 'AccessControlException');
  // The writer keeps the lease, also when the file is no longer hers and she cannot reach it.
  await client.setOwner(src, 'bob', '');
  await client.setOwner('/home', 'bob', '');
  must(await callAsync(alice, protocols.client, 'updateBlockForPipeline', { block: block.b, clientName }));
  must(await callAsync(alice, protocols.client, 'abandonBlock', { ...file, holder: clientName, b: block.b }));
  assert.equal(must(await callAsync(alice, protocols.client, 'complete', file)).result, true);
  alice.close();
});
