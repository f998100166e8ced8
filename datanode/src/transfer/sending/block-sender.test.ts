import assert from 'node:assert/strict';
import fs from 'node:fs';
import { type TestContext, test } from 'node:test';
import type { GenerationStamp } from '@rfs/base/ids';
import { DataConnection } from '@rfs/protocol/transfer';
import { DiskFile } from '../../store/disk/disk-file.js';
import { initReplicaRecovery, updateReplicaUnderRecovery } from '../../store/index.js';
import {
  readTestBlock,
  replicaDataPathOnNode,
  testBlock,
  testClientContext,
  testData,
  writeTestBlock,
} from '../client.fixture.js';
import { TransferTestDatanode } from '../node.fixture.js';

const client = testClientContext();
const data = testData(12_000_001);

async function nodeWithBlock(t: TestContext): Promise<TransferTestDatanode> {
  const node = await TransferTestDatanode.start('node');
  t.after(() => node.end());
  await writeTestBlock(client, [node], 1, data);
  return node;
}

test('many readers at the same time get the right data', async (t) => {
  const node = await nodeWithBlock(t);
  await Promise.all(
    [0, 1, 4096, 1_000_003].map(async (from) => {
      const got = await readTestBlock(client, node.port, testBlock(1), from, data.length - from);
      assert.ok(got.data.equals(data.subarray(from)));
    }),
  );
});

test('after a partial zero-copy send, the rest of the packet is sent from memory, at any offset', async (t) => {
  const node = await nodeWithBlock(t);
  const { sendFile } = DataConnection.prototype;
  // Head and checksums of a large packet have 4127 bytes.
  const limits = [0, 1, 30, 4127, 4128, 100_000, 1_000_000];
  let calls = 0;
  const limited: typeof sendFile = function (this: DataConnection, head, descriptor, position, length) {
    const most = limits[calls++ % limits.length]!;
    const fromFile = Math.max(0, Math.min(length, most - head.length));
    return sendFile.call(this, head.subarray(0, most), descriptor, position, fromFile);
  };
  t.mock.method(DataConnection.prototype, 'sendFile', limited);
  assert.ok((await readTestBlock(client, node.port, testBlock(1), 0, data.length)).data.equals(data));
});

test("data that is not cached is prefetched in windows, as the client's caching strategy says", async (t) => {
  const node = await nodeWithBlock(t);
  t.mock.method(DiskFile.prototype, 'readCached', () => 0);
  const advise = t.mock.method(DiskFile.prototype, 'advise');
  const got = await readTestBlock(client, node.port, testBlock(1), 1000, data.length - 1000, {
    readahead: 5_000_000,
    dropBehind: true,
  });
  assert.ok(got.data.equals(data.subarray(1000)));
  const ofData = advise.mock.calls.filter((call) => (call.this as DiskFile).openedBytes === data.length);
  const advice = ofData.map(({ arguments: [kind, position] }) => `${kind} ${position}`);
  assert.deepEqual(advice.slice(0, 4), ['prefetch 512', 'prefetch 5000512', 'evict 512', 'prefetch 10000512']);
});

test("a writer's request for drop-behind applies to its data file", async (t) => {
  const node = await TransferTestDatanode.start('node');
  t.after(() => node.end());
  const borrow = t.mock.method(node.diskSets[1], 'borrow');
  await writeTestBlock(client, [node], 1, data.subarray(0, 1000));
  await writeTestBlock(client, [node], 2, data, { cachingStrategy: { dropBehind: true } });
  assert.deepEqual(
    borrow.mock.calls.map((call) => call.arguments[2] === true),
    [false, false, true, false],
  );
  assert.ok(fs.readFileSync(replicaDataPathOnNode(node, 2)).equals(data));
});

async function truncate({ store }: TransferTestDatanode, lengthBytes: number): Promise<void> {
  const block = testBlock(1, 1001, data.length);
  await initReplicaRecovery(store, block, 1002);
  await updateReplicaUnderRecovery(store, block, 1002 as GenerationStamp, block.blockId, lengthBytes);
}

test('a truncation does not change the file whose pages may wait in sockets', async (t) => {
  const node = await nodeWithBlock(t);
  const sent = fs.openSync(replicaDataPathOnNode(node, 1), 'r');
  t.after(() => fs.closeSync(sent));
  await truncate(node, 5000);
  assert.ok(fs.readFileSync(sent).equals(data));
  assert.deepEqual(fs.readFileSync(replicaDataPathOnNode(node, 1)), data.subarray(0, 5000));
});

test('a truncation also works without space for a copy', async (t) => {
  const node = await nodeWithBlock(t);
  const full = Object.assign(new Error('full'), { code: 'ENOSPC' });
  const runJob = node.store.runJob.bind(node.store);
  const withoutCopies: typeof runJob = (name, input) =>
    name === 'copyContent' ? Promise.reject(full) : runJob(name, input);
  t.mock.method(node.store, 'runJob', withoutCopies);
  await truncate(node, 5000);
  assert.deepEqual((await readTestBlock(client, node.port, testBlock(1, 1002), 0, 5000)).data, data.subarray(0, 5000));
});
