import assert from 'node:assert/strict';
import { basename } from 'node:path';
import { test } from 'node:test';
import { OpWriteBlockProto_BlockConstructionStage as Stage, Status } from '@rfs/protocol/messages';
import { ConnectionLost, HEARTBEAT_SEQNO } from '@rfs/protocol/transfer';
import { TestBlockWriter, testBlock, testClientContext, testData } from '../client.fixture.js';
import { TransferTestDatanode } from '../node.fixture.js';

const client = testClientContext();

test('the first hsync is acknowledged after the directory was synced too', async (t) => {
  const node = await TransferTestDatanode.start();
  t.after(() => node.end());
  const syncDirectory = t.mock.method(node.diskSets[1].files, 'syncDirectory');
  const writer = await TestBlockWriter.open(client, [node.info], testBlock(1));
  for (const offset of [0, 512]) {
    writer.packet(offset, testData(512), { sync: true });
    await writer.ack();
  }
  assert.deepEqual(
    syncDirectory.mock.calls.map((call) => basename(call.arguments[0])),
    ['rbw'],
  );

  syncDirectory.mock.mockImplementation(() => Promise.reject(new Error('the disk refuses')));
  const failingWriter = await TestBlockWriter.open(client, [node.info], testBlock(2));
  failingWriter.packet(0, testData(512), { sync: true });
  await assert.rejects(failingWriter.ack(), ConnectionLost);
});

test('a writer that does not read its acks does not hold up the recovery of its block', async (t) => {
  const node = await TransferTestDatanode.start();
  t.after(() => node.end());
  const stuck = await TestBlockWriter.open(client, [node.info], testBlock(1));
  t.after(() => stuck.connection.destroy());
  // These bytes stand for more acks than the kernel takes.
  for (const connection of node.context.connections) connection.send(Buffer.alloc(32 * 1024 * 1024));
  const recovery = { stage: Stage.PIPELINE_SETUP_STREAMING_RECOVERY, newStamp: 1002 };
  const next = await TestBlockWriter.open(client, [node.info], testBlock(1), recovery);
  assert.equal(next.reply?.status, Status.SUCCESS);
});

test('a datanode that may not return sends the restart ack only to writers that have sent nothing but heartbeats', async (t) => {
  const node = await TransferTestDatanode.start();
  t.after(() => node.end());
  const idle = await TestBlockWriter.open(client, [node.info], testBlock(1));
  const busy = await TestBlockWriter.open(client, [node.info], testBlock(2));
  for (const { connection } of [idle, busy]) t.after(() => connection.destroy());
  idle.packet(0, new Uint8Array(0), { seqno: HEARTBEAT_SEQNO });
  await idle.ack();
  await busy.send(testData(512));
  node.worker.calls.announceRestart(false);
  assert.deepEqual((await idle.ack()).reply, [Status.OOB_RESTART]);
  await busy.send(testData(1024), 512, 512);
  node.worker.calls.announceRestart(true);
  assert.deepEqual((await busy.ack()).reply, [Status.OOB_RESTART]);
});
