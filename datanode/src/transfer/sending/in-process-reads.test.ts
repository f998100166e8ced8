import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import type { BlockId } from '@rfs/base/ids';
import { EMPTY_TOKEN } from '@rfs/protocol/tokens';
import { checksumsOf } from '../../store/index.js';
import {
  TEST_CLIENT_CHECKSUM_FORMAT,
  TestBlockWriter,
  testBlock,
  testClientContext,
  testData,
} from '../client.fixture.js';
import { TransferTestDatanode } from '../node.fixture.js';
import { blockToProto } from '../proto-conversions.js';
import { InProcessReads } from './in-process-reads.js';

const DATA = testData(1_500_001);
const noDial = () => assert.fail('no test here writes a file');

async function nodeWithBlock(): Promise<{ node: TransferTestDatanode; reads: InProcessReads }> {
  const node = await TransferTestDatanode.start();
  const writer = await TestBlockWriter.open(testClientContext(), [node.info], testBlock(1));
  await writer.send(DATA);
  await writer.finish(DATA.length);
  return { node, reads: new InProcessReads(() => node.service, noDial) };
}

async function range(reads: InProcessReads, offset: number, lengthBytes: number): Promise<Buffer> {
  const pieces: Buffer[] = [];
  for await (const piece of (await reads.open(
    { b: blockToProto(testBlock(1)), blockToken: EMPTY_TOKEN },
    offset,
    lengthBytes,
  ))!) {
    assert.ok(piece.length <= 1024 * 1024);
    pieces.push(Buffer.from(piece));
  }
  return Buffer.concat(pieces);
}

test("any range of the datanode's own replicas is read without the data port, and counted", async () => {
  const { node, reads } = await nodeWithBlock();
  let total = 0;
  for (const [offset, length] of [
    [0, DATA.length],
    [511, 2],
    [65_535, 300_000],
    [DATA.length - 1, 1],
  ] as const) {
    assert.ok((await range(reads, offset, length)).equals(DATA.subarray(offset, offset + length)));
    total += length;
  }
  assert.equal(node.counters.webLocalBytes, total);
  assert.equal(node.counters.bytesRead, 0);
  reads.countRemote(5);
  assert.equal(node.counters.webRemoteBytes, 5);
  await node.end();
});

for (const bytesPerChecksum of [1536, 100_000, 1024 * 1024]) {
  test(`a local read returns the data of a replica with ${bytesPerChecksum} bytes in each chunk`, async () => {
    const node = await TransferTestDatanode.start();
    const writer = await TestBlockWriter.open(testClientContext(), [node.info], testBlock(1), { bytesPerChecksum });
    writer.packet(0, DATA, { checksums: checksumsOf({ ...TEST_CLIENT_CHECKSUM_FORMAT, bytesPerChecksum }, DATA) });
    await writer.finish(DATA.length);
    const reads = new InProcessReads(() => node.service, noDial);
    assert.ok((await range(reads, 0, DATA.length)).equals(DATA));
    assert.ok((await range(reads, 130_000, 1_200_000)).equals(DATA.subarray(130_000, 1_330_000)));
    assert.deepEqual([node.bad, node.suspects], [[], []]);
    await node.end();
  });
}

test('a local read returns nothing when the block is not here or when no namenode is known yet', async () => {
  const { node, reads } = await nodeWithBlock();
  assert.equal(await reads.open({ b: blockToProto(testBlock(2)), blockToken: EMPTY_TOKEN }, 0, 1), undefined);
  assert.equal(
    await new InProcessReads(() => null, noDial).open({ b: blockToProto(testBlock(1)), blockToken: EMPTY_TOKEN }, 0, 1),
    undefined,
  );
  await node.end();
});

test('reading a damaged replica stops before the damaged bytes, and the replica is reported', async () => {
  const { node, reads } = await nodeWithBlock();
  const view = node.store.view(1 as BlockId)!;
  const path = node.store.pathsAt(view.volume, view.blockId, view.generationStamp).data;
  const file = fs.openSync(path, 'r+');
  fs.writeSync(file, Buffer.from([DATA[1_000_000]! ^ 1]), 0, 1, 1_000_000);
  fs.closeSync(file);
  const before = await range(reads, 0, 64 * 1024);
  assert.ok(before.equals(DATA.subarray(0, 64 * 1024)));
  await assert.rejects(range(reads, 0, DATA.length), { name: 'CorruptReplica' });
  assert.equal(node.bad.length, 1);
  await node.end();
});
