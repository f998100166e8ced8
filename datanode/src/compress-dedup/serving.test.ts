import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import { BlockOpResponseProto, OpReplaceBlockProto, Status, StorageTypeProto } from '@rfs/protocol/messages';
import { DataConnection, Op } from '@rfs/protocol/transfer';
import { HOUR_MS, ScannerFixture } from '../scanner/scanner.fixture.js';
import { makeTestBlock, storeTestReplica } from '../store/store.fixture.js';
import { readTestBlock, testClientContext } from '../transfer/client.fixture.js';
import { TransferTestDatanode } from '../transfer/node.fixture.js';
import { blockToProto } from '../transfer/proto-conversions.js';
import {
  assertReplicaContent,
  COMPRESSIBLE_TEST_DATA,
  compressTestReplica,
  deduplicateTestReplica,
  testReplicaDataPath,
} from './rewrites.fixture.js';

const client = testClientContext();

async function replace(
  to: TransferTestDatanode,
  from: TransferTestDatanode,
  id: number,
  storageType: StorageTypeProto = StorageTypeProto.DISK,
): Promise<Status> {
  const connection = await DataConnection.connect(client, '127.0.0.1', to.port, 60_000);
  const header = { block: blockToProto(makeTestBlock(id, 1001, COMPRESSIBLE_TEST_DATA.length)) };
  connection.sendOp(Op.REPLACE_BLOCK, OpReplaceBlockProto, {
    header,
    delHint: from.uuid,
    source: from.info,
    storageType,
  });
  return (await connection.nextMessage(BlockOpResponseProto)).status;
}

test('a compressed replica is read and moved like any other, and a deduplicated one is pinned', async () => {
  const [from, to] = [
    await TransferTestDatanode.start('from', ['DISK', 'ARCHIVE']),
    await TransferTestDatanode.start('to'),
  ];
  for (const id of [1, 2, 3]) await storeTestReplica(from.store, makeTestBlock(id), COMPRESSIBLE_TEST_DATA);
  for (const id of [1, 2]) await compressTestReplica(from.store, id);
  await deduplicateTestReplica(from.store, 3, 2);
  assert.ok(
    COMPRESSIBLE_TEST_DATA.equals(
      (await readTestBlock(client, from.port, makeTestBlock(1), 0, COMPRESSIBLE_TEST_DATA.length)).data,
    ),
  );
  assert.equal(await replace(to, from, 1), Status.SUCCESS);
  await assertReplicaContent(to.store, 1, COMPRESSIBLE_TEST_DATA);
  assert.equal(await replace(to, from, 2), Status.ERROR_BLOCK_PINNED);
  for (const id of [1, 2]) assert.equal(await replace(from, from, id, StorageTypeProto.ARCHIVE), Status.SUCCESS);
  for (const id of [1, 2, 3]) await assertReplicaContent(from.store, id, COMPRESSIBLE_TEST_DATA);
  assert.equal(await replace(to, from, 3), Status.SUCCESS, 'it is the last one with its file');
  for (const node of [from, to]) await node.end();
});

test('a reader of a damaged frame gets an error, and the replica is reported', async () => {
  const node = await TransferTestDatanode.start();
  await storeTestReplica(node.store, makeTestBlock(1), COMPRESSIBLE_TEST_DATA);
  await compressTestReplica(node.store, 1);
  const path = testReplicaDataPath(node.store, 1);
  fs.writeFileSync(path, fs.readFileSync(path).fill(0, 200, 300));
  const { data, isInconclusive } = await readTestBlock(client, node.port, makeTestBlock(1), 0, 1000);
  assert.deepEqual([data.length, isInconclusive], [0, false]);
  await node.store.serialized(makeTestBlock(1).blockId, async () => undefined);
  assert.equal(node.bad.length, 1);
  await node.end();
});

test('the scanners accept compressed and shared replicas, and find all that have a damaged file', async () => {
  const node = await ScannerFixture.open(1);
  for (const id of [1, 2, 3]) await storeTestReplica(node.store, makeTestBlock(id), COMPRESSIBLE_TEST_DATA);
  for (const id of [1, 2]) await compressTestReplica(node.store, id);
  await deduplicateTestReplica(node.store, 3, 2);
  const { counters } = node.scan({ periodMs: 1000 * HOUR_MS, directoryIntervalMs: HOUR_MS });
  node.scanners.start();
  await node.until(() => counters.verified === 3 && node.clock.monotonicMs() > 3 * HOUR_MS);
  assert.deepEqual([node.bad, counters.mismatched], [[], 0]);
  node.flipByte(2);
  node.scanners.suspectSharers(makeTestBlock(2), node.store.volumes[0]!);
  await node.until(() => node.bad.length > 0);
  assert.deepEqual(node.bad, [3]);
  await node.end();
});
