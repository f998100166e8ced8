import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Failure } from '@rfs/base/failure';
import { callAsync, type MessageOf, protocols } from '@rfs/protocol/rpc';
import { checksumsOf } from '../store/index.js';
import {
  createTestReplica,
  makeTestBlock,
  seededBytes,
  storeTestReplica,
  TEST_CHECKSUM_FORMAT,
} from '../store/store.fixture.js';
import { blockToProto } from '../transfer/index.js';
import { IpcFixture, TEST_DATANODE_USER } from './ipc.fixture.js';

type Methods = typeof protocols.clientDatanode.methods;

/** The response, or the code of the refusal. */
async function send<Name extends keyof Methods & string>(
  node: IpcFixture,
  name: Name,
  request: MessageOf<Methods[Name]['request']>,
  user?: string,
): Promise<MessageOf<Methods[Name]['response']> | string> {
  const result = await callAsync(node.client(user), protocols.clientDatanode, name, request);
  return result instanceof Failure ? result.code : result;
}

test('the visible length of an open block is what the pipeline has acknowledged', async () => {
  const node = await IpcFixture.start();
  const data = seededBytes(3000);
  const writer = await createTestReplica(node.replicas.store, makeTestBlock(5, 1002));
  await writer.write(data, checksumsOf(TEST_CHECKSUM_FORMAT, data));
  const visible = (id: number, stamp: number) =>
    send(node, 'getReplicaVisibleLength', { block: blockToProto(makeTestBlock(id, stamp)) });
  assert.deepEqual(await visible(5, 1002), { length: 3000 });
  assert.deepEqual(await visible(5, 1001), { length: 3000 });
  assert.equal(await visible(5, 1003), 'IOException');
  assert.equal(await visible(6, 1002), 'ReplicaNotFoundException');
  const foreign = { ...blockToProto(makeTestBlock(5, 1002)), poolId: 'BP-other' };
  assert.equal(await send(node, 'getReplicaVisibleLength', { block: foreign }), 'ReplicaNotFoundException');
  node.registered = false;
  assert.equal(await visible(5, 1002), 'RetriableException');
  node.registered = true;
  // After a restart, another datanode may have bytes that this one's file system has lost.
  node.hasLongestReplicas = false;
  assert.deepEqual(await visible(5, 1002), { length: 3000 });
  await node.replicas.crash();
  assert.deepEqual(await visible(5, 1002), { length: -1 });
  node.hasLongestReplicas = true;
  assert.deepEqual(await visible(5, 1002), { length: 3000 });
  await node.end();
});

test('operators can see the version and the volumes', async () => {
  const node = await IpcFixture.start();
  await storeTestReplica(node.replicas.store, makeTestBlock(7), seededBytes(600));
  await storeTestReplica(node.replicas.store, makeTestBlock(8), seededBytes(400));
  const localInfo = { softwareVersion: '3.4.1', configVersion: 'core-3.0.0,hdfs-1', uptime: 61 };
  assert.deepEqual(await send(node, 'getDatanodeInfo', {}), { localInfo });
  const report = await send(node, 'getVolumeReport', {});
  assert.ok(typeof report !== 'string');
  const [volume] = node.replicas.store.volumes;
  assert.equal(report.volumeInfo.length, 1);
  const { path, numBlocks, reservedSpace, usedSpace } = report.volumeInfo[0]!;
  assert.deepEqual([path, numBlocks, reservedSpace, usedSpace], [volume?.directory, 2, 0, volume?.usedBytes]);
  assert.deepEqual(await send(node, 'getBalancerBandwidth', {}), { bandwidth: 12_345 });
  await node.end();
});

test('only superusers may send admin commands to the datanode', async () => {
  const node = await IpcFixture.start();
  const orders = async (user?: string) => [
    await send(node, 'triggerBlockReport', { incremental: false }, user),
    await send(node, 'triggerBlockReport', { incremental: true, nnAddress: 'stranger:1' }, user),
    await send(node, 'refreshNamenodes', {}, user),
    await send(node, 'deleteBlockPool', { blockPool: 'BP-1', force: true }, user),
    await send(node, 'shutdownDatanode', { forUpgrade: true }, user),
    await send(node, 'evictWriters', {}, user),
    await send(node, 'getVolumeReport', {}, user),
  ];
  assert.deepEqual(await orders('joe'), Array(7).fill('AccessControlException'));
  assert.deepEqual(node.orders, []);
  assert.deepEqual((await orders()).slice(0, 6), [{}, 'IOException', {}, 'IOException', {}, {}]);
  assert.deepEqual(node.orders, ['report false undefined', 'report true stranger:1', 'refresh', 'end true']);
  await node.end();
});

test('evictWriters stops the writer of every open replica', async () => {
  const node = await IpcFixture.start();
  const { replica } = await createTestReplica(node.replicas.store, makeTestBlock(9));
  assert.notEqual(replica.owner, null);
  assert.deepEqual(await send(node, 'evictWriters', {}), {});
  assert.equal(replica.owner, null);
  await node.end();
});

test('only datanodes may ask other datanodes to recover blocks', async () => {
  const node = await IpcFixture.start();
  await storeTestReplica(node.replicas.store, makeTestBlock(7), seededBytes(600));
  const recover = async (user: string) => {
    const request = { block: blockToProto(makeTestBlock(7)), recoveryId: 2000, newLength: 0 };
    const response = await callAsync(node.client(user), protocols.interDatanode, 'updateReplicaUnderRecovery', request);
    return response instanceof Failure ? response.code : 'done';
  };
  assert.equal(await recover('joe'), 'AccessControlException');
  assert.notEqual(await recover(TEST_DATANODE_USER), 'AccessControlException');
  assert.equal(
    await send(node, 'shutdownDatanode', { forUpgrade: false }, TEST_DATANODE_USER),
    'AccessControlException',
  );
  await node.end();
});
