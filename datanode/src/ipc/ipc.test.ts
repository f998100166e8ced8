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

const NO_TOKEN = { identifier: new Uint8Array(), password: new Uint8Array(), kind: '', service: '' };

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
  node.isLongestReplica = async () => false;
  assert.deepEqual(await visible(5, 1002), { length: 3000 });
  await node.replicas.crash();
  assert.deepEqual(await visible(5, 1002), { length: -1 });
  node.isLongestReplica = async () => true;
  assert.deepEqual(await visible(5, 1002), { length: 3000 });
  await node.end();
});

test('one reader causes few calls to the namenodes at a time, and does not delay another reader', async () => {
  const node = await IpcFixture.start();
  const data = seededBytes(3000);
  const writer = await createTestReplica(node.replicas.store, makeTestBlock(5));
  await writer.write(data, checksumsOf(TEST_CHECKSUM_FORMAT, data));
  await node.replicas.crash();
  let respond!: (isLongest: boolean) => void;
  const response = new Promise<boolean>((resolve) => {
    respond = resolve;
  });
  let checks = 0;
  node.isLongestReplica = () => {
    checks++;
    return response;
  };
  const [eve, request] = [node.client('eve'), { block: blockToProto(makeTestBlock(5)) }];
  const flood = Array.from({ length: 40 }, () =>
    callAsync(eve, protocols.clientDatanode, 'getReplicaVisibleLength', request),
  );
  // The calls of one connection begin in order.
  await callAsync(eve, protocols.clientDatanode, 'getDatanodeInfo', {});
  const floodChecks = checks;
  node.isLongestReplica = async () => true;
  assert.deepEqual(await send(node, 'getReplicaVisibleLength', request, 'ann'), { length: 3000 });
  respond(true);
  assert.deepEqual(await Promise.all(flood), new Array(40).fill({ length: 3000 }));
  await node.end();
  assert.equal(floodChecks, 16);
});

test('a recovery call with an impossible stamp, length or new block changes no replica', async () => {
  const node = await IpcFixture.start();
  const { store } = node.replicas;
  const client = node.client();
  const blockOf = (id: number) => ({ ...blockToProto(makeTestBlock(id)), numBytes: 1024 });
  const codeOf = (response: unknown) => (response instanceof Failure ? response.code : 'done');
  const init = (id: number, newGenStamp: number) => {
    const block = {
      b: blockOf(id),
      offset: 0,
      locs: [],
      corrupt: false,
      blockToken: NO_TOKEN,
      isCached: [],
      storageTypes: [],
      storageIDs: [],
      blockTokens: [],
    };
    return callAsync(client, protocols.interDatanode, 'initReplicaRecovery', { block: { block, newGenStamp } }).then(
      codeOf,
    );
  };
  const update = (id: number, newLength: number, newBlockId = id) =>
    callAsync(client, protocols.interDatanode, 'updateReplicaUnderRecovery', {
      block: blockOf(id),
      recoveryId: 2000,
      newLength,
      newBlockId,
    }).then(codeOf);
  for (const id of [7, 8]) {
    await storeTestReplica(store, makeTestBlock(id), seededBytes(1024));
    assert.deepEqual([await init(id, 2 ** 60), await init(id, 2000)], ['IOException', 'done']);
  }
  assert.equal(await update(7, -512), 'IOException');
  assert.deepEqual(await Promise.all([update(7, 512, 8), update(8, 512, 7)]), ['IOException', 'IOException']);
  assert.deepEqual([await update(7, 1024), await update(8, 1024)], ['done', 'done']);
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
