import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import { blake3 } from '@rfs/base/checksum';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import {
  BlockOpResponseProto,
  OpTransferBlockProto,
  OpWriteBlockProto_BlockConstructionStage as Stage,
  Status,
  StorageTypeProto,
} from '@rfs/protocol/messages';
import { ConnectionLost, DataConnection, Op, UNKNOWN_SEQNO } from '@rfs/protocol/transfer';
import { checksumsOf, type FileSystem, formatBlock, subdirOf } from '../store/index.js';
import {
  readBlockOverConnection,
  readTestBlock,
  replicaDataPathOnNode,
  TEST_CLIENT_CHECKSUM_FORMAT,
  TestBlockWriter,
  testBlock,
  testClientContext,
  testData,
  writeTestBlock,
} from './client.fixture.js';
import { TransferTestDatanode } from './node.fixture.js';
import { blockToProto } from './proto-conversions.js';

const client = testClientContext();

async function nodes(count: number): Promise<TransferTestDatanode[]> {
  const started: TransferTestDatanode[] = [];
  for (let i = 0; i < count; i++) started.push(await TransferTestDatanode.start(`node${i}`));
  return started;
}

test('a block written through three datanodes is finalized on all before the last ack, and readable', async () => {
  const all = await nodes(3);
  const data = testData(3_000_001);
  await writeTestBlock(client, all, 1, data);
  for (const node of all) {
    const view = node.store.view(1 as BlockId)!;
    assert.deepEqual([view.state, view.lengthBytes], ['FINALIZED', data.length]);
    const digest = await view.volume.catalog.find(subdirOf(view.blockId), view.blockId, view.generationStamp);
    assert.deepEqual(digest, Buffer.from(blake3(data)));
    assert.deepEqual(node.events, ['receiving 1_1001', `received 1_1001 ${data.length}`]);
    for (const [offset, length] of [
      [0, data.length],
      [1, 1],
      [511, 2],
      [1_234_567, 700_000],
      [data.length - 1, 1],
      [data.length, 0],
    ] as const) {
      const result = await readTestBlock(client, node.port, testBlock(1), offset, length);
      assert.deepEqual(result.data, data.subarray(offset, offset + length), `${length} bytes at ${offset}`);
    }
    assert.equal((await readTestBlock(client, node.port, testBlock(1), 0, data.length + 1)).status, Status.ERROR);
    assert.equal((await readTestBlock(client, node.port, testBlock(2), 0, 1)).status, Status.ERROR);
  }
  for (const node of all) await node.end();
});

test('one connection serves several reads', async () => {
  const [node] = await nodes(1);
  const data = testData(200_000);
  await writeTestBlock(client, [node!], 1, data);
  const connection = await DataConnection.connect(client, '127.0.0.1', node!.port, 60_000);
  for (const offset of [0, 100_000, 199_999]) {
    const result = await readBlockOverConnection(connection, testBlock(1), offset, 1);
    assert.deepEqual(result.data, data.subarray(offset, offset + 1));
  }
  connection.end();
  await node!.end();
});

test('acknowledged data can be read while the block is being written', async () => {
  const [first, second] = await nodes(2);
  const data = testData(5000);
  const writer = await TestBlockWriter.open(client, [first!.info, second!.info], testBlock(3));
  for (const [from, end] of [
    [0, 700],
    [512, 701],
    [512, 5000],
  ] as const) {
    writer.packet(from, data.subarray(from, end), { sync: end === 701 });
    assert.deepEqual((await writer.ack()).reply, [Status.SUCCESS, Status.SUCCESS]);
    for (const node of [first!, second!]) {
      assert.equal(node.store.view(3 as BlockId)?.visibleBytes, end);
      assert.deepEqual((await readTestBlock(client, node.port, testBlock(3), 0, end)).data, data.subarray(0, end));
    }
  }
  writer.packet(0, new Uint8Array(0), { seqno: -1 });
  const heartbeat = await writer.ack();
  assert.deepEqual([heartbeat.seqno, heartbeat.reply], [-1, [Status.SUCCESS, Status.SUCCESS]]);
  await writer.finish(data.length);
  assert.deepEqual(fs.readFileSync(replicaDataPathOnNode(second!, 3)), data);
  for (const node of [first!, second!]) await node.end();
});

test('the response names an unreachable datanode with its exact address', async () => {
  const [first, second, third] = await nodes(3);
  await second!.die();
  const writer = await TestBlockWriter.open(client, [first!.info, second!.info, third!.info], testBlock(4));
  assert.deepEqual([writer.reply?.status, writer.reply?.firstBadLink], [Status.ERROR, `127.0.0.1:${second!.port}`]);
  for (const node of [first!, second!, third!]) await node.end();
});

for (const [dying, reply] of [
  [1, [Status.SUCCESS, Status.ERROR]],
  [2, [Status.SUCCESS, Status.SUCCESS, Status.ERROR]],
] as const) {
  test(`when datanode ${dying} of a pipeline dies, the client continues with the others`, async () => {
    const all = await nodes(3);
    const data = testData(400_000);
    const writer = await TestBlockWriter.open(
      client,
      all.map((node) => node.info),
      testBlock(5),
    );
    await writer.send(data.subarray(0, 200_000));
    await all[dying]!.die();
    const bad = await writer.ack();
    assert.deepEqual([bad.seqno, bad.reply], [UNKNOWN_SEQNO, reply]);
    writer.connection.destroy();
    const others = all.toSpliced(dying, 1);
    const again = await TestBlockWriter.open(
      client,
      others.map((node) => node.info),
      testBlock(5),
      { stage: Stage.PIPELINE_SETUP_STREAMING_RECOVERY, newStamp: 1002, minBytes: 200_000, maxBytes: 400_000 },
    );
    assert.equal(again.reply?.status, Status.SUCCESS);
    // The client sends data again if it has no ack for it. Here it sends even more.
    await again.send(data, 65_024, 130_048);
    await again.finish(data.length);
    for (const node of others) {
      assert.deepEqual(fs.readFileSync(replicaDataPathOnNode(node, 5)), data);
      assert.equal(node.store.view(5 as BlockId)?.generationStamp, 1002);
    }
    for (const node of all) await node.end();
  });
}

test('recovery completes a failed close before it responds to the request', async () => {
  const all = await nodes(2);
  const data = testData(1000);
  const writer = await TestBlockWriter.open(
    client,
    all.map((node) => node.info),
    testBlock(6),
  );
  await writer.send(data);
  writer.connection.destroy();
  const again = await TestBlockWriter.open(
    client,
    all.map((node) => node.info),
    testBlock(6),
    {
      stage: Stage.PIPELINE_CLOSE_RECOVERY,
      newStamp: 1002,
      minBytes: 1000,
      maxBytes: 1000,
    },
  );
  assert.equal(again.reply?.status, Status.SUCCESS);
  for (const node of all) assert.deepEqual(fs.readFileSync(replicaDataPathOnNode(node, 6)), data);
  again.connection.end();
  for (const node of all) await node.end();
});

test('append continues after the last byte, even within a chunk', async () => {
  const all = await nodes(2);
  const data = testData(3000);
  await writeTestBlock(client, all, 7, data.subarray(0, 700));
  const writer = await TestBlockWriter.open(
    client,
    all.map((node) => node.info),
    testBlock(7),
    {
      stage: Stage.PIPELINE_SETUP_APPEND,
      newStamp: 1002,
      minBytes: 700,
      maxBytes: 700,
    },
  );
  writer.packet(700, data.subarray(700, 1024));
  writer.packet(1024, data.subarray(1024));
  await writer.ack();
  await writer.ack();
  await writer.finish(data.length);
  for (const node of all) {
    const result = await readTestBlock(client, node.port, testBlock(7, 1002), 0, data.length);
    assert.deepEqual(result.data, data);
  }
  for (const node of all) await node.end();
});

test('the first datanode refuses a damaged packet, which is not written to any disk', async () => {
  const all = await nodes(2);
  const data = testData(2000);
  const writer = await TestBlockWriter.open(
    client,
    all.map((node) => node.info),
    testBlock(8),
  );
  const damaged = Buffer.from(data);
  damaged[700]! ^= 1;
  writer.packet(0, damaged, { checksums: checksumsOf(TEST_CLIENT_CHECKSUM_FORMAT, data) });
  assert.deepEqual((await writer.ack()).reply, [Status.ERROR_CHECKSUM]);
  await assert.rejects(writer.ack(), ConnectionLost);
  for (const node of all) {
    assert.equal(node.store.view(8 as BlockId)?.onDiskBytes, 0);
    await node.end();
  }
});

test('damaged data on disk is reported and never sent', async () => {
  const [node] = await nodes(1);
  const data = testData(1_000_000);
  await writeTestBlock(client, [node!], 9, data);
  const file = fs.openSync(replicaDataPathOnNode(node!, 9), 'r+');
  fs.writeSync(file, Buffer.from([data[700_000]! ^ 0x10]), 0, 1, 700_000);
  fs.closeSync(file);
  assert.deepEqual((await readTestBlock(client, node!.port, testBlock(9), 0, 1000)).data, data.subarray(0, 1000));
  assert.deepEqual(node!.bad, []);
  await assert.rejects(readTestBlock(client, node!.port, testBlock(9), 0, data.length), ConnectionLost);
  assert.deepEqual(node!.bad, ['BP-1-127.0.0.1-1:blk_9_1001']);
  // An administrator puts a good file in its place.
  fs.writeFileSync(`${node!.root}/good`, data);
  fs.renameSync(`${node!.root}/good`, replicaDataPathOnNode(node!, 9));
  assert.deepEqual((await readTestBlock(client, node!.port, testBlock(9), 0, data.length)).data, data);
  await node!.end();
});

test('a replica that is truncated during a read is not reported as damaged', async () => {
  const [node] = await nodes(1);
  const data = testData(100_000);
  await writeTestBlock(client, [node!], 9, data);
  const id = 9 as BlockId;
  const { store } = node!;
  let finish = (): void => undefined;
  const truncation = store.serialized(id, async (locked) => {
    fs.truncateSync(replicaDataPathOnNode(node!, 9), 1000);
    await new Promise<void>((resolve) => {
      finish = resolve;
    });
    locked.restamp(store.view(id)!, 1002 as GenerationStamp);
  });
  const { status } = await readTestBlock(client, node!.port, testBlock(9), 0, data.length).finally(() => finish());
  assert.equal(status, Status.ERROR);
  await truncation;
  await store.serialized(id, () => Promise.resolve());
  assert.deepEqual(node!.bad, []);
  await node!.end();
});

test('a read is refused when the file of the replica is missing, and this is reported', async () => {
  const [node] = await nodes(1);
  await writeTestBlock(client, [node!], 9, testData(1000));
  fs.unlinkSync(replicaDataPathOnNode(node!, 9));
  const { status, isInconclusive } = await readTestBlock(client, node!.port, testBlock(9), 0, 1000);
  assert.deepEqual([status, isInconclusive], [Status.ERROR, true], 'the disk may only be unmounted');
  assert.deepEqual([node!.missing, node!.bad], [[9], []]);
  await node!.end();
});

test('when a client says that a replica is damaged, it is checked before it is reported', async () => {
  const [node] = await nodes(1);
  const data = testData(10_000);
  await writeTestBlock(client, [node!], 19, data);
  const connection = await DataConnection.connect(client, '127.0.0.1', node!.port, 60_000);
  await readBlockOverConnection(connection, testBlock(19), 0, data.length, Status.ERROR_CHECKSUM);
  // The response to the next request is sent after the client's status was handled.
  await readBlockOverConnection(connection, testBlock(19), 0, data.length);
  connection.end();
  assert.deepEqual([node!.suspects, node!.bad], [['BP-1-127.0.0.1-1:blk_19_1001'], []]);
  await node!.end();
});

/** Asks for a copy as a client does that adds a datanode to its pipeline. */
async function transfer(
  from: TransferTestDatanode,
  to: TransferTestDatanode,
  id: number,
  ackedBytes = 0,
): Promise<Status> {
  const connection = await DataConnection.connect(client, '127.0.0.1', from.port, 60_000);
  connection.sendOp(Op.TRANSFER_BLOCK, OpTransferBlockProto, {
    header: { baseHeader: { block: blockToProto(testBlock(id, 1001, ackedBytes)) }, clientName: 'client' },
    targets: [to.info],
    targetStorageTypes: [StorageTypeProto.DISK],
    targetStorageIds: [],
  });
  return (await connection.nextMessage(BlockOpResponseProto)).status;
}

test('a client can copy a replica that is being written to a new datanode of its pipeline', async () => {
  const all = await nodes(2);
  const [from, to] = all as [TransferTestDatanode, TransferTestDatanode];
  const data = testData(100_000);
  const writer = await TestBlockWriter.open(client, [from.info], testBlock(10));
  await writer.send(data.subarray(0, 70_001), 65_024);
  writer.connection.destroy();
  await assert.rejects(transfer(from, to, 10, 70_002), ConnectionLost, 'the source lacks an acknowledged byte');
  assert.equal(to.store.view(10 as BlockId), null);
  assert.equal(await transfer(from, to, 10, 70_001), Status.SUCCESS);
  const copy = to.store.view(10 as BlockId)!;
  assert.deepEqual([copy.state, copy.visibleBytes], ['RBW', 70_001]);
  const again = await TestBlockWriter.open(client, [from.info, to.info], testBlock(10), {
    stage: Stage.PIPELINE_SETUP_STREAMING_RECOVERY,
    newStamp: 1002,
    minBytes: 70_001,
    maxBytes: 70_001,
  });
  assert.equal(again.reply?.status, Status.SUCCESS);
  await again.send(data, 65_024, 70_001 - (70_001 % 512));
  await again.finish(data.length);
  for (const node of all) assert.deepEqual(fs.readFileSync(replicaDataPathOnNode(node, 10)), data);
  for (const node of all) await node.end();
});

// The longer block does not fit into the buffers of the connection, so the refusal comes while it is sent.
for (const length of [1024, 32 << 20]) {
  test(`an append to ${length} bytes adds a datanode that has the replica, but has not reported it yet`, async () => {
    const all = await nodes(2);
    const [from, to] = all as [TransferTestDatanode, TransferTestDatanode];
    const data = testData(length + 100);
    await writeTestBlock(client, all, 10, data.subarray(0, length));
    assert.equal(await transfer(from, to, 10), Status.SUCCESS);
    const options = { stage: Stage.PIPELINE_SETUP_APPEND, newStamp: 1002, minBytes: length, maxBytes: length };
    const writer = await TestBlockWriter.open(client, [from.info, to.info], testBlock(10), options);
    await writer.send(data, 65_024, length);
    await writer.finish(data.length);
    for (const node of all) assert.ok(fs.readFileSync(replicaDataPathOnNode(node, 10)).equals(data));
    for (const node of all) await node.end();
  });
}

test('a datanode that has refused a copy and has another replica is named as bad by the next pipeline', async () => {
  const all = await nodes(2);
  const [from, to] = all as [TransferTestDatanode, TransferTestDatanode];
  await writeTestBlock(client, [from], 10, testData(1024));
  await writeTestBlock(client, [to], 10, testData(512));
  assert.equal(await transfer(from, to, 10), Status.SUCCESS);
  const options = { stage: Stage.PIPELINE_SETUP_APPEND, newStamp: 1002, minBytes: 1024, maxBytes: 1024 };
  const { reply } = await TestBlockWriter.open(client, [from.info, to.info], testBlock(10), options);
  assert.deepEqual([reply?.status, reply?.firstBadLink], [Status.ERROR, `127.0.0.1:${to.port}`]);
  for (const node of all) await node.end();
});

test('a copy of a damaged replica fails, so the client tries another source', async () => {
  const all = await nodes(2);
  const [from, to] = all as [TransferTestDatanode, TransferTestDatanode];
  await writeTestBlock(client, [from], 10, testData(1024));
  fs.writeFileSync(replicaDataPathOnNode(from, 10), testData(1024, 2));
  await assert.rejects(transfer(from, to, 10), ConnectionLost);
  for (const node of all) await node.end();
});

test('a source that cannot open its replica reports it, unless the error proves nothing about the replica', async (t) => {
  const all = await nodes(2);
  const [from, to] = all as [TransferTestDatanode, TransferTestDatanode];
  const files = from.diskSets[1].files as Required<FileSystem>;
  for (const [at, code] of ['EIO', 'ENOENT', 'EACCES', 'EMFILE', 'EBUSY'].entries()) {
    await writeTestBlock(client, [from], at + 1, testData(1024));
    const { mock } = t.mock.method(files, 'inOrder', () => Promise.reject(Object.assign(new Error(code), { code })));
    await assert.rejects(transfer(from, to, at + 1), ConnectionLost);
    mock.restore();
  }
  await writeTestBlock(client, [from], 9, testData(1024));
  fs.truncateSync(`${replicaDataPathOnNode(from, 9)}_1001.meta`);
  await assert.rejects(transfer(from, to, 9), ConnectionLost);
  assert.deepEqual([from.bad, from.missing], [[1, 9].map((id) => formatBlock(testBlock(id))), [2]]);
  for (const node of all) await node.end();
});

test('a copy whose digest differs from its source is deleted', async () => {
  const [node] = await nodes(1);
  const data = testData(5000);
  const options = { clientName: '', digest: blake3(data.subarray(1)) };
  const writer = await TestBlockWriter.open(client, [node!.info], testBlock(11), options);
  writer.packet(0, data);
  writer.packet(data.length, new Uint8Array(0), { last: true });
  await assert.rejects(writer.ack(), ConnectionLost);
  while (node!.store.copyOf(11 as BlockId) !== undefined) await new Promise(setImmediate);
  const good = await TestBlockWriter.open(client, [node!.info], testBlock(11), {
    clientName: '',
    digest: blake3(data),
  });
  good.packet(0, data);
  good.packet(data.length, new Uint8Array(0), { last: true });
  good.connection.end();
  await node!.awaitEvent('received 11_1001 5000');
  await node!.end();
});

test('a damaged copy is deleted, and its source is reported if it has named itself', async () => {
  const [node] = await nodes(1);
  const data = testData(5000);
  const source = { id: { ...node!.info.id, datanodeUuid: 'careless' } };
  for (const options of [{ clientName: '' }, { clientName: '', source }]) {
    const writer = await TestBlockWriter.open(client, [node!.info], testBlock(14), options);
    writer.packet(0, data, {
      checksums: checksumsOf(
        TEST_CLIENT_CHECKSUM_FORMAT,
        data.map((byte) => byte ^ 1),
      ),
    });
    await assert.rejects(writer.ack(), ConnectionLost);
    while (node!.store.copyOf(14 as BlockId) !== undefined) await new Promise(setImmediate);
  }
  assert.deepEqual(node!.bad, [`${formatBlock(testBlock(14))} at careless`]);
  const again = await TestBlockWriter.open(client, [node!.info], testBlock(14), { clientName: '' });
  again.packet(0, data);
  again.packet(data.length, new Uint8Array(0), { last: true });
  await node!.awaitEvent('received 14_1001 5000');
  again.connection.end();
  await node!.end();
});

test('invalid bytes close the connection of their sender, and affect nobody else', async () => {
  const [node] = await nodes(1);
  for (const bytes of [
    Buffer.alloc(100, 0xff),
    Buffer.from([0, 28, 81, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 1]),
    Buffer.from([0, 28, 5]),
  ]) {
    const connection = await DataConnection.connect(client, '127.0.0.1', node!.port, 60_000);
    connection.send(bytes);
    await connection.gone();
  }
  await writeTestBlock(client, [node!], 14, testData(10));
  await node!.end();
});
