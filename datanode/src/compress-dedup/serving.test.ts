import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import { BlockOpResponseProto, OpReplaceBlockProto, Status, StorageTypeProto } from '@rfs/protocol/messages';
import { Op } from '@rfs/protocol/transfer';
import { HOUR_MS, ScannedStore } from '../scanner/scanner.fixture.js';
import { block, stored } from '../store/store.fixture.js';
import { clientContext, read } from '../transfer/client.fixture.js';
import { TestNode } from '../transfer/node.fixture.js';
import { blockToProto } from '../transfer/peers.js';
import { Connection } from '../transfer/wire/connection.js';
import { assertContent, compress, dataPath, share, TEXT } from './rewrites.fixture.js';

const client = clientContext();

async function replace(
  to: TestNode,
  from: TestNode,
  id: number,
  storageType: StorageTypeProto = StorageTypeProto.DISK,
): Promise<Status> {
  const connection = await Connection.connect(client, '127.0.0.1', to.port, 60_000);
  const header = { block: blockToProto(block(id, 1001, TEXT.length)) };
  connection.sendOp(Op.REPLACE_BLOCK, OpReplaceBlockProto, {
    header,
    delHint: from.uuid,
    source: from.info,
    storageType,
  });
  return (await connection.nextMessage(BlockOpResponseProto)).status;
}

test('a compressed replica is read and moved like any other, and a deduplicated one is pinned', async () => {
  const [from, to] = [await TestNode.start('from', ['DISK', 'ARCHIVE']), await TestNode.start('to')];
  for (const id of [1, 2, 3]) await stored(from.store, block(id), TEXT);
  for (const id of [1, 2]) await compress(from.store, id);
  await share(from.store, 3, 2);
  assert.ok(TEXT.equals((await read(client, from.port, block(1), 0, TEXT.length)).data));
  assert.equal(await replace(to, from, 1), Status.SUCCESS);
  await assertContent(to.store, 1, TEXT);
  assert.equal(await replace(to, from, 2), Status.ERROR_BLOCK_PINNED);
  for (const id of [1, 2]) assert.equal(await replace(from, from, id, StorageTypeProto.ARCHIVE), Status.SUCCESS);
  for (const id of [1, 2, 3]) await assertContent(from.store, id, TEXT);
  assert.equal(await replace(to, from, 3), Status.SUCCESS, 'it is the last one with its file');
  for (const node of [from, to]) await node.end();
});

test('a reader of a damaged frame gets an error, and the replica is reported', async () => {
  const node = await TestNode.start();
  await stored(node.store, block(1), TEXT);
  await compress(node.store, 1);
  const path = dataPath(node.store, 1);
  fs.writeFileSync(path, fs.readFileSync(path).fill(0, 200, 300));
  const { data, isInconclusive } = await read(client, node.port, block(1), 0, 1000);
  assert.deepEqual([data.length, isInconclusive], [0, false]);
  await node.store.serialized(block(1).blockId, async () => undefined);
  assert.equal(node.bad.length, 1);
  await node.end();
});

test('the scanners accept compressed and shared replicas, and find all that have a damaged file', async () => {
  const node = await ScannedStore.open(1);
  for (const id of [1, 2, 3]) await stored(node.store, block(id), TEXT);
  for (const id of [1, 2]) await compress(node.store, id);
  await share(node.store, 3, 2);
  const { counters } = node.scan({ periodMs: 1000 * HOUR_MS, directoryIntervalMs: HOUR_MS });
  node.scanners.start();
  await node.until(() => counters.verified === 3 && node.clock.monotonicMs() > 3 * HOUR_MS);
  assert.deepEqual([node.bad, counters.mismatched], [[], 0]);
  node.flipByte(2);
  node.scanners.suspectSharers(block(2), node.store.volumes[0]!);
  await node.until(() => node.bad.length > 0);
  assert.deepEqual(node.bad, [3]);
  await node.end();
});
