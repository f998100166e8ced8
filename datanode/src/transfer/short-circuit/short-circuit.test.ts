import assert from 'node:assert/strict';
import fs from 'node:fs';
import net from 'node:net';
import { type TestContext, test } from 'node:test';
import type { BlockId } from '@rfs/base/ids';
import { systemClock } from '@rfs/base/system';
import * as messages from '@rfs/protocol/messages';
import { Status } from '@rfs/protocol/messages';
import { BlockKeys } from '@rfs/protocol/tokens';
import { DataConnection, NodeTransferSocket, Op } from '@rfs/protocol/transfer';
import { COMPRESSIBLE_TEST_DATA, compressTestReplica } from '../../compress-dedup/rewrites.fixture.js';
import { initReplicaRecovery, invalidateReplica, openReplicaForAppend } from '../../store/index.js';
import {
  asGenerationStamp,
  createTestReplica,
  makeTestBlock,
  seededBytes,
  storeTestReplica,
  TestReplicaWriter,
} from '../../store/store.fixture.js';
import { TEST_BLOCK_KEYS, type TestSecuritySettings } from '../access.fixture.js';
import { readBlockOverConnection, testClientContext } from '../client.fixture.js';
import { toHandedOffConnection } from '../handoff.fixture.js';
import { TransferTestDatanode } from '../node.fixture.js';
import { blockToProto } from '../proto-conversions.js';
import { listenOnDomainSocket, openDomainSocketPeer } from './domain-socket.js';

const DATA = seededBytes(70_000);
const BLOCK = makeTestBlock(1, 1001, DATA.length);
const ID = BLOCK.blockId;
type Request = Partial<messages.OpRequestShortCircuitAccessProto>;

/**
 * A datanode with one replica. Node.js cannot receive descriptors, so the test opens the files that are sent once more.
 * tools/testing/clients/hadoop/short_circuit.sh receives them with Hadoop's client.
 */
async function start(t: TestContext, security: TestSecuritySettings = {}) {
  const node = await TransferTestDatanode.start('node', ['DISK'], {}, security);
  await storeTestReplica(node.store, BLOCK, DATA);
  node.settings.maxConnections = 12;
  const server = { registry: node.registry, counters: node.counters };
  const path = `${node.root}/socket`;
  const sent: number[] = [];
  const users: number[] = [];
  const listener = await listenOnDomainSocket(path, (socket) => {
    const userId = users.shift();
    openDomainSocketPeer(toHandedOffConnection(socket), (peer) =>
      node.worker.domainSocket.accept({
        socket: peer.socket,
        get userId() {
          return userId ?? peer.userId;
        },
        sendDescriptors(byte, descriptors) {
          for (const descriptor of descriptors) sent.push(fs.openSync(`/proc/self/fd/${descriptor}`, 'r+'));
          peer.sendDescriptors(byte, descriptors);
        },
      }),
    );
  });
  const client = testClientContext();
  t.after(async () => {
    for (const connection of client.connections) connection.destroy();
    for (const descriptor of sent) fs.closeSync(descriptor);
    listener.close();

    await node.end();
  });
  const connect = async (userId = 1000): Promise<DataConnection> => {
    users.push(userId);
    const connection = new DataConnection(client, 60_000);
    const wrapper = new NodeTransferSocket((socket) => connection.attach(socket));
    const socket = net.connect({ path, onread: wrapper.onread() } as net.NetConnectOpts);
    await new Promise((resolve) => socket.once('connect', resolve));
    wrapper.attach(socket);
    return connection;
  };
  /** A segment in which the client has marked slot 3 as valid. */
  const segment = async (userId?: number) => {
    const connection = await connect(userId);
    connection.sendOp(Op.REQUEST_SHORT_CIRCUIT_SHM, messages.ShortCircuitShmRequestProto, { clientName: 'test' });
    const { id } = await connection.nextMessage(messages.ShortCircuitShmResponseProto);
    await connection.nextByte();
    const descriptor = sent.at(-1)!;
    const flags = Buffer.of(0x80);
    fs.writeSync(descriptor, flags, 0, 1, 3 * 64 + 7);
    const isValid = () => fs.readSync(descriptor, flags, 0, 1, 3 * 64 + 7) === 1 && flags[0] === 0x80;
    return { connection, descriptor, slotId: { shmId: id!, slotIdx: 3 }, isValid };
  };
  return { node, server, path, sent, connect, segment };
}

async function request(connection: DataConnection, more: Request = {}): Promise<messages.BlockOpResponseProto> {
  const usual = { header: { block: blockToProto(BLOCK) }, maxVersion: 1, supportsReceiptVerification: true };
  connection.sendOp(Op.REQUEST_SHORT_CIRCUIT_FDS, messages.OpRequestShortCircuitAccessProto, { ...usual, ...more });
  const response = await connection.nextMessage(messages.BlockOpResponseProto);
  if (response.status !== Status.SUCCESS) return response;
  assert.equal(await connection.nextByte(), 1);
  connection.send(Buffer.of(0));
  return response;
}

async function release(connection: DataConnection, slotId: messages.ShortCircuitShmSlotProto): Promise<Status> {
  connection.sendOp(Op.RELEASE_SHORT_CIRCUIT_FDS, messages.ReleaseShortCircuitAccessRequestProto, { slotId });
  return (await connection.nextMessage(messages.ReleaseShortCircuitAccessResponseProto)).status;
}

test('a local client gets the files of a replica, releases them, and can also read through the socket', async (t) => {
  const { sent, connect, segment } = await start(t);
  const { slotId, isValid } = await segment();
  const connection = await connect();
  assert.equal((await request(connection, { slotId })).status, Status.SUCCESS);
  assert.deepEqual(fs.readFileSync(sent[1]!), DATA);
  assert.equal(fs.fstatSync(sent[2]!).size, 7 + Math.ceil(DATA.length / 512) * 4);
  assert.ok(isValid());
  assert.deepEqual([await release(connection, slotId), isValid()], [Status.SUCCESS, false]);
  assert.equal(await release(connection, slotId), Status.ERROR_INVALID);
  assert.deepEqual((await readBlockOverConnection(connection, BLOCK, 0, DATA.length)).data, DATA);
});

const CHANGES: Readonly<Record<string, (node: TransferTestDatanode) => unknown>> = {
  'is deleted': ({ store }) => invalidateReplica(store, ID, BLOCK.generationStamp),
  'is appended to': ({ store }) =>
    openReplicaForAppend(store, BLOCK, asGenerationStamp(1002), DATA.length, new TestReplicaWriter()),
  'is recovered or truncated': ({ store }) => initReplicaRecovery(store, BLOCK, asGenerationStamp(1002)),
  'is on a disk that fails': ({ store }) => store.failVolume(store.volumes[0]!, new Error('broken')),
};
for (const [what, change] of Object.entries(CHANGES)) {
  test(`the shared memory slot becomes invalid when the replica ${what}`, async (t) => {
    const { node, connect, segment } = await start(t);
    const { slotId, isValid } = await segment();
    const connection = await connect();
    await request(connection, { slotId });
    await storeTestReplica(node.store, makeTestBlock(2), DATA);
    await invalidateReplica(node.store, 2 as BlockId, BLOCK.generationStamp);
    assert.ok(isValid(), 'another block does not matter');
    await change(node);
    assert.deepEqual([isValid(), await release(connection, slotId)], [false, Status.SUCCESS]);
  });
}

test('a replica that the client cannot read by itself is refused for this one read', async (t) => {
  const { node, sent, connect, segment } = await start(t);
  await createTestReplica(node.store, makeTestBlock(2));
  await storeTestReplica(node.store, makeTestBlock(4), COMPRESSIBLE_TEST_DATA);
  await compressTestReplica(node.store, 4);
  const { slotId } = await segment();
  const connection = await connect();
  const blocks = [
    makeTestBlock(2, 1001, 0),
    makeTestBlock(3),
    makeTestBlock(1, 1002, 1),
    makeTestBlock(1, 1001, DATA.length + 1),
    makeTestBlock(4, 1001, COMPRESSIBLE_TEST_DATA.length),
  ];
  for (const more of [{ maxVersion: 0 }, ...blocks.map((one) => ({ header: { block: blockToProto(one) } }))]) {
    const { status, shortCircuitAccessVersion } = await request(connection, { slotId, ...more });
    assert.deepEqual([status, shortCircuitAccessVersion], [Status.ERROR_UNSUPPORTED, 1]);
  }
  assert.equal(sent.length, 1, 'only the segment was sent');
});

test('with block tokens, files are passed only for a token that allows reading the block', async (t) => {
  const { sent, connect } = await start(t, { keys: TEST_BLOCK_KEYS, encrypts: true });
  const keys = new BlockKeys(TEST_BLOCK_KEYS, { encoding: 'legacy' }, systemClock);
  const connection = await connect();
  const own = blockToProto(BLOCK);
  const { READ, WRITE } = messages.AccessModeProto;
  for (const token of [
    undefined,
    keys.issue('ann', own, [WRITE]),
    keys.issue('ann', blockToProto(makeTestBlock(2)), [READ]),
  ]) {
    assert.equal((await request(connection, { header: { block: own, token } })).status, Status.ERROR_ACCESS_TOKEN);
  }
  assert.equal((await readBlockOverConnection(await connect(), BLOCK, 0, 1)).status, Status.ERROR_ACCESS_TOKEN);
  assert.deepEqual(sent, []);
  const token = keys.issue('ann', own, [READ]);
  assert.equal((await request(connection, { header: { block: own, token } })).status, Status.SUCCESS);
});

test("a hostile user cannot touch another one's slots, resize a segment, or keep others out", async (t) => {
  const { server, connect, segment } = await start(t);
  const victim = await segment(1000);
  await request(await connect(1000), { slotId: victim.slotId });
  const own = await segment(666);
  const hostile = await connect(666);
  assert.equal(await release(hostile, victim.slotId), Status.ERROR_INVALID);
  const outside = [-1, 128, 2 ** 31 - 1].map((slotIdx) => ({ ...own.slotId, slotIdx }));
  for (const slotId of [{ ...victim.slotId, slotIdx: 4 }, ...outside]) {
    assert.equal((await request(hostile, { slotId })).status, Status.ERROR);
  }
  assert.equal((await request(hostile, { slotId: own.slotId })).status, Status.SUCCESS);
  assert.equal((await request(hostile, { slotId: own.slotId })).status, Status.ERROR, 'the slot is in use');
  for (const length of [0, 1 << 30]) assert.throws(() => fs.ftruncateSync(own.descriptor, length), { code: 'EPERM' });
  await segment(666);
  await assert.rejects(segment(666));
  assert.equal((await request(await connect(1000))).status, Status.SUCCESS);
  hostile.send(Buffer.of(0, 28, Op.WRITE_BLOCK));
  await assert.rejects(hostile.nextByte());
  own.connection.send(Buffer.of(1));
  await assert.rejects(own.connection.nextByte());
  assert.deepEqual([server.registry.segmentCount, server.counters.localDropped], [2, 1]);
  assert.deepEqual([own.isValid(), victim.isValid()], [false, true]);
});

test('a domain socket path that is in use is not taken over', async (t) => {
  const { node, path } = await start(t);
  const listen = (at: string) => listenOnDomainSocket(at, (socket) => socket.destroy());
  await assert.rejects(listen(path), /another process listens there/);
  await assert.rejects(listen(`${node.root}/data0`), /it exists and is not a socket/);
  assert.equal(fs.statSync(path).mode & 0o666, 0o666);
});
