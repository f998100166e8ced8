import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { ByteWriter } from '@rfs/base/bytes';
import type { BlockId } from '@rfs/base/ids';
import { BlockOpResponseProto, PipelineAckProto, Status } from '@rfs/protocol/messages';
import { ConnectionLost, type DataConnection, makeAck, writeDelimitedMessage } from '@rfs/protocol/transfer';
import {
  readTestBlock,
  TestBlockWriter,
  type TestWriteOptions,
  testBlock,
  testClientContext,
  testData,
} from '../client.fixture.js';
import { TransferTestDatanode } from '../node.fixture.js';

const MB = 1024 * 1024;
const PACKET_BYTES = 64 * 1024;
const NOTHING = new Uint8Array(0);
const client = testClientContext();

async function stalledServer() {
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return { server, port: (server.address() as AddressInfo).port };
}

/** A write through a datanode to a socket of the test, which reads nothing unless the test does. */
async function writeThrough(t: TestContext, options: TestWriteOptions = {}) {
  const node = await TransferTestDatanode.start();
  const { server, port } = await stalledServer();
  const target = { id: { ...node.info.id, xferPort: port } };
  const opening = TestBlockWriter.open(client, [node.info, target], testBlock(1), options);
  const [next] = (await once(server, 'connection')) as [Socket];
  // The datanode may reset the connection.
  next.on('error', () => next.destroy());
  if (options.clientName !== '') {
    const reply = new ByteWriter();
    writeDelimitedMessage(reply, BlockOpResponseProto, { status: Status.SUCCESS, firstBadLink: '' });
    next.write(reply.copy());
  }
  const writer = await opening;
  t.after(async () => {
    writer.connection.destroy();
    next.destroy();
    server.close();
    await node.end();
  });
  return { node, writer, next };
}

/** How much the kernel takes for a connection that nobody reads. */
async function kernelBytes(): Promise<number> {
  const { server, port } = await stalledServer();
  const socket = connect(port, '127.0.0.1');
  const [[other]] = await Promise.all([once(server, 'connection'), once(socket, 'connect')]);
  let bytes = 0;
  for (; socket.writableLength === 0; bytes += PACKET_BYTES) socket.write(Buffer.alloc(PACKET_BYTES));
  socket.destroy();
  other.destroy();
  server.close();
  return bytes;
}

function lost(connection: DataConnection): Promise<unknown> {
  return new Promise((resolve) => connection.whenLost(resolve));
}

test('a slow datanode gets the whole of a copy that another one forwards', async (t) => {
  const { node, writer, next } = await writeThrough(t, { clientName: '' });
  // The last megabyte still waits in the first datanode when its own replica is complete.
  const data = testData((await kernelBytes()) + MB);
  for (let at = 0; at < data.length; at += PACKET_BYTES) writer.packet(at, data.subarray(at, at + PACKET_BYTES));
  writer.packet(data.length, NOTHING, { last: true });
  await node.awaitEvent(`received 1_1001 ${data.length}`);
  assert.ok((await readTestBlock(client, node.port, testBlock(1), 0, data.length)).data.equals(data));
  const received = (await buffer(next)).length;
  // The data, its checksums, and the headers.
  assert.ok(received > data.length + data.length / 128, `only ${received} bytes`);
});

test('a datanode does not buffer bytes that arrive after the last packet', async (t) => {
  const { node, writer } = await writeThrough(t);
  writer.packet(0, NOTHING, { last: true });
  await new Promise((resolve) => writer.connection.send(Buffer.alloc(32 * MB), resolve));
  for (const { inbound } of node.context.connections) assert.ok(inbound.buffered < MB, `${inbound.buffered} bytes`);
});

test('a sender that never waits for its acks is disconnected', async (t) => {
  const { writer, next } = await writeThrough(t);
  next.resume();
  writer.connection.hold();
  for (let i = 0; i < 21_000; i++) writer.packet(0, NOTHING);
  writer.connection.flush();
  await assert.rejects(writer.ack(), ConnectionLost);
});

test('a datanode that acknowledges packets that it never got is disconnected', async (t) => {
  const { writer, next } = await writeThrough(t);
  const ack = new ByteWriter();
  writeDelimitedMessage(ack, PipelineAckProto, makeAck(0, [Status.SUCCESS]));
  next.write(ack.copy());
  assert.ok((await lost(writer.connection)) instanceof ConnectionLost);
});

test('a write with a block id or generation stamp that is invalid in a file name leaves no files behind', async () => {
  const node = await TransferTestDatanode.start();
  const writes = [
    [testBlock(2 ** 60), 0],
    [testBlock(1, 2 ** 60), 0],
    [testBlock(1), 2 ** 60],
  ] as const;
  for (const [block, newStamp] of writes) {
    await assert.rejects(TestBlockWriter.open(client, [node.info], block, { newStamp }), ConnectionLost);
  }
  assert.deepEqual([node.store.view(Number.NaN as BlockId), node.store.view(1 as BlockId)], [null, null]);
  await node.end();
});

test('a read with a block id that is out of range is refused', async (t) => {
  const node = await TransferTestDatanode.start();
  t.after(() => node.end());
  assert.equal((await readTestBlock(client, node.port, testBlock(2 ** 60), 0, 1)).status, Status.ERROR);
});

test('the response names a hung datanode before a client with a short timeout blames the first', async (t) => {
  const node = await TransferTestDatanode.start();
  node.settings.clientTimeoutMs = 1;
  const { server, port } = await stalledServer();
  const opening = TestBlockWriter.open(client, [node.info, { id: { ...node.info.id, xferPort: port } }], testBlock(1));
  const [hung] = (await once(server, 'connection')) as [Socket];
  t.after(async () => {
    hung.destroy();
    server.close();
    await node.end();
  });
  const startMs = performance.now();
  const { reply } = await opening;
  assert.deepEqual([reply?.status, reply?.firstBadLink], [Status.ERROR, `127.0.0.1:${port}`]);
  assert.ok(performance.now() - startMs < node.settings.readTimeoutMs);
});
