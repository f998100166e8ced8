import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import { blake3 } from '@rfs/base/checksum';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { subdirOf } from '../../store/index.js';
import {
  readTestBlock,
  replicaDataPathOnNode,
  TestBlockWriter,
  testBlock,
  testClientContext,
  testData,
} from '../client.fixture.js';
import { TransferTestDatanode } from '../node.fixture.js';
import { SocketReadCoalescer } from './read-coalescer.js';

const PACKET = 64 * 1024;

/** A coalescer, and what it has told the socket, the writer and the timer. */
function observed(isOnlyReplica: boolean) {
  const now = { wakeBytes: 1, wholePages: false, timeoutMs: 0, timeOut: (): void => undefined };
  const coalescer = new SocketReadCoalescer(
    { wakeAfter: (bytes) => (now.wakeBytes = bytes) },
    {
      deadline(timeoutMs, timeOut) {
        Object.assign(now, { timeoutMs: timeoutMs, timeOut });
        return { renew: () => undefined, cancel: () => (now.timeoutMs = 0) };
      },
    },
    { writeWholePages: (only) => (now.wholePages = only) },
    isOnlyReplica,
  );
  /** Returns what the coalescer waits for after these packets. */
  const arrive = (count: number, aheadPackets: number, bytes = PACKET) => {
    for (let i = 0; i < count; i++) coalescer.received(bytes, aheadPackets * PACKET);
    coalescer.endOfRead();
    return [now.wakeBytes / PACKET, now.wholePages, now.timeoutMs];
  };
  return { now, arrive };
}
const NOTHING = [1 / PACKET, false, 0];

test('socket reads from a sender with a large window are coalesced after one megabyte, until a packet differs', () => {
  const { arrive } = observed(false);
  assert.deepEqual(arrive(16, 10), NOTHING);
  assert.deepEqual(arrive(1, 1), [4, true, 2]);
  assert.deepEqual(arrive(1, 1, 1000), NOTHING);
  assert.deepEqual(arrive(16, 1), NOTHING);
});

test('socket reads of short packets are never coalesced', () => {
  assert.deepEqual(observed(true).arrive(1000, 10, 4096), NOTHING);
});

test("socket reads are coalesced up to half of a sender's small window, but not in a pipeline", () => {
  assert.deepEqual(observed(true).arrive(20, 6), [3, false, 2]);
  assert.deepEqual(observed(false).arrive(20, 6), NOTHING);
});

test('the coalescing timeout grows for a stream that resumes after a pause, but not for the next stream', () => {
  const { now, arrive } = observed(false);
  arrive(20, 10);
  for (const timeoutMs of [4, 8, 16, 16]) {
    now.timeOut();
    assert.deepEqual([now.wakeBytes, now.wholePages], [1, false]);
    assert.deepEqual(arrive(2, 2), [4, true, timeoutMs]);
  }
  arrive(1, 1, 1000);
  assert.deepEqual(arrive(20, 1), [4, true, 2]);
});

test('read coalescing stops for a sender that flushes each packet, until it streams again', () => {
  const { now, arrive } = observed(false);
  arrive(20, 10);
  for (const expected of [[4, true, 4], [4, true, 8], NOTHING]) {
    now.timeOut();
    assert.deepEqual(arrive(1, 1), expected);
  }
  assert.deepEqual(arrive(1, 1), NOTHING);
  assert.deepEqual(arrive(2, 2), [4, true, 16]);
});

test('a stream is acknowledged wherever it stops, and its replica takes no more space than it needs', async (t) => {
  const nodes = [await TransferTestDatanode.start('first'), await TransferTestDatanode.start('second')];
  t.after(() => Promise.all(nodes.map((node) => node.end())));
  const client = testClientContext();
  const packetBytes = 65_024;
  const data = testData(150 * packetBytes);
  const infos = nodes.map(({ info }) => info);
  const writer = await TestBlockWriter.open(client, infos, testBlock(1));
  let sent = 0;
  for (const packets of [40, 41, 42, 43, 45, 150]) {
    await writer.send(data.subarray(0, packets * packetBytes), packetBytes, sent);
    sent = packets * packetBytes;
    assert.ok((await readTestBlock(client, nodes[1]!.port, testBlock(1), 0, sent)).data.equals(data.subarray(0, sent)));
  }
  await writer.finish(sent);
  for (const node of nodes) {
    const id = 1 as BlockId;
    const digest = await node.store.view(id)!.volume.catalog.find(subdirOf(id), id, 1001 as GenerationStamp);
    assert.deepEqual([...digest!], [...blake3(data)]);
    assert.ok(fs.statSync(replicaDataPathOnNode(node, 1)).blocks * 512 < data.length + 1024 * 1024);
  }
});
