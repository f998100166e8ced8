import assert from 'node:assert/strict';
import fs from 'node:fs';
import { type TestContext, test } from 'node:test';
import { BlockOpResponseProto, OpRfsMerkleNodesProto, Status, StorageTypeProto } from '@rfs/protocol/messages';
import { Op } from '@rfs/protocol/transfer';
import { compressTestReplica } from '../../compress-dedup/rewrites.fixture.js';
import { formatBlock, invalidateReplica, isPinned, pinReplica } from '../../store/index.js';
import { makeTestBlock, readTestReplicaContent, seededBytes, storeTestReplica } from '../../store/store.fixture.js';
import { ReplicaPullDispatcher } from '../../workers/index.js';
import { TEST_BLOCK_KEYS, type TestSecuritySettings } from '../access.fixture.js';
import { connectToPeer } from '../handshake.js';
import { TransferTestDatanode } from '../node.fixture.js';
import { blockToProto } from '../proto-conversions.js';

/** It can be compressed. */
const DATA = Buffer.alloc(3_000_001, seededBytes(10_007));
const BLOCK = makeTestBlock(5, 1001, DATA.length);

/** The first datanode pulls from the others, which have the block. */
async function start(t: TestContext, count: number, security: TestSecuritySettings = {}) {
  const nodes = await Promise.all(
    Array.from({ length: count }, (_, at) => TransferTestDatanode.start(`dn${at}`, ['DISK', 'DISK'], {}, security)),
  );
  t.after(() => Promise.all(nodes.map((node) => node.end())));
  const [target, ...sources] = nodes as [TransferTestDatanode, ...TransferTestDatanode[]];
  for (const { store } of sources) await storeTestReplica(store, BLOCK, DATA);
  /** Resolves to what the namenodes are told, and the bytes that were fetched. */
  const pull = async () => {
    const worker = new ReplicaPullDispatcher(target.pool);
    const succeeded = await worker.run(orderFor(sources), t.signal);
    const reported = succeeded ? (target.pulled.pop() ?? 'received') : 'failed';
    for (const { directories } of target.store.volumes) assert.deepEqual(fs.readdirSync(directories.tmp), []);
    if (reported !== 'failed') assert.ok(DATA.equals(await readTestReplicaContent(target.store, 5)));
    return [reported, worker.counters.fetchedBytes];
  };
  return { target, sources, pull };
}

function orderFor(sources: readonly TransferTestDatanode[]) {
  const datanodes = sources.map(({ info }) => info);
  return { block: blockToProto(BLOCK), sources: { datanodes }, storageType: StorageTypeProto.DISK };
}

function pathsAt({ store }: TransferTestDatanode) {
  const { volume, blockId, generationStamp } = store.view(BLOCK.blockId)!;
  return store.pathsAt(volume, blockId, generationStamp);
}

function flip(path: string, at: number): void {
  const file = fs.readFileSync(path);
  file[at]! ^= 1;
  fs.writeFileSync(path, file);
}

const CLOSED: TestSecuritySettings = { keys: TEST_BLOCK_KEYS, qops: ['auth-conf'] };

for (const [name, security] of Object.entries({
  open: {},
  SASL: CLOSED,
  encrypted: { keys: TEST_BLOCK_KEYS, encrypts: true },
})) {
  test(`repairing a flipped byte transfers one chunk, and a second hard link keeps the old file: ${name}`, async (t) => {
    const { target, pull } = await start(t, 2, security);
    await storeTestReplica(target.store, BLOCK, DATA);
    await target.store.serialized(BLOCK.blockId, (locked) => pinReplica(locked, target.store.requireExact(BLOCK)));
    const { data } = pathsAt(target);
    flip(data, 2_000_000);
    fs.linkSync(data, `${target.root}/link`);
    const usedBytes = target.store.volumes.map((volume) => volume.usedBytes);
    assert.deepEqual(await pull(), ['verified', 512]);
    assert.ok(!DATA.equals(fs.readFileSync(`${target.root}/link`)));
    assert.ok(await isPinned(target.store, BLOCK));
    assert.deepEqual(
      target.store.volumes.map((volume) => volume.usedBytes),
      usedBytes,
    );
  });
}

test('a request for the Merkle tree of a replica needs a block token', async (t) => {
  const { target, sources } = await start(t, 2, { keys: TEST_BLOCK_KEYS });
  const connection = await connectToPeer(target.service, sources[0]!.info.id, undefined, 60_000);
  const request = { header: { block: blockToProto(BLOCK) }, level: 0, parent: 0 };
  connection.sendOp(Op.RFS_MERKLE_NODES, OpRfsMerkleNodesProto, request);
  assert.equal((await connection.nextMessage(BlockOpResponseProto)).status, Status.ERROR_ACCESS_TOKEN);
  connection.destroy();
});

test('a repair transfers only the tail to a replica that missed an append, and the last chunk after a missed truncate', async (t) => {
  for (const [old, fetchedBytes] of [
    [DATA.subarray(0, 512 * 5000 + 7), DATA.length - 512 * 5000],
    [Buffer.concat([DATA, seededBytes(5000)]), 0],
  ] as const) {
    const { target, pull } = await start(t, 2);
    await storeTestReplica(target.store, makeTestBlock(5, 1000), old);
    assert.deepEqual(await pull(), ['verified', fetchedBytes]);
  }
});

test('damaged checksums and a short file are repaired', async (t) => {
  const { target, pull } = await start(t, 2);
  await storeTestReplica(target.store, BLOCK, DATA);
  const { data, meta } = pathsAt(target);
  flip(meta, 100);
  assert.deepEqual(await pull(), ['verified', 0]);
  fs.truncateSync(data, 512 * 5000);
  assert.deepEqual(await pull(), ['verified', DATA.length - 512 * 5000]);
  fs.truncateSync(meta, 3);
  assert.deepEqual(await pull(), ['verified', DATA.length]);
});

test('repairing a corrupt frame of a compressed replica transfers 64 KiB, also from a compressed source', async (t) => {
  const { target, sources, pull } = await start(t, 2);
  await storeTestReplica(target.store, BLOCK, DATA);
  for (const { store } of [target, ...sources]) await compressTestReplica(store, 5);
  flip(pathsAt(target).data, 100_000);
  assert.deepEqual(await pull(), ['verified', 65_536]);
});

test('a repair is reported before a deletion that has waited for it', async (t) => {
  const { target, sources } = await start(t, 2);
  const { store } = target;
  await storeTestReplica(store, BLOCK, DATA);
  const reported = target.pulled;
  let deleting: Promise<boolean> | undefined;
  store.events.received = () => {
    deleting = invalidateReplica(store, BLOCK.blockId, BLOCK.generationStamp);
  };
  store.events.deleted = () => reported.push('deleted');
  await new ReplicaPullDispatcher(target.pool).run(orderFor(sources), t.signal);
  await deleting;
  assert.deepEqual(reported, ['verified', 'deleted']);
});

test('two replicas corrupt in different places are merged into a good one, and identical corruption changes nothing', async (t) => {
  const { target, sources, pull } = await start(t, 2);
  await storeTestReplica(target.store, BLOCK, DATA);
  flip(pathsAt(target).data, 1000);
  flip(pathsAt(sources[0]!).data, 1100);
  flip(pathsAt(sources[0]!).meta, 1000);
  assert.deepEqual(await pull(), ['verified', 512]);
  flip(pathsAt(target).data, 1101);
  const before = fs.readFileSync(pathsAt(target).data);
  assert.deepEqual(await pull(), ['failed', 0]);
  assert.ok(before.equals(fs.readFileSync(pathsAt(target).data)));
});

test('a replica is pulled from all healthy source datanodes', async (t) => {
  const { sources, pull } = await start(t, 4);
  sources[0]!.refuse();
  assert.deepEqual(await pull(), ['received', DATA.length]);
  assert.deepEqual(
    sources.map(({ counters }) => counters.blocksRead > 0),
    [false, true, true],
  );
});

test('ranges of sources that differ are not kept, and a replica with another digest is not replaced', async (t) => {
  const { target, sources, pull } = await start(t, 3);
  const other = seededBytes(DATA.length, 2);
  await sources[1]!.store.serialized(BLOCK.blockId, async (locked) => locked.forget(locked.store.requireExact(BLOCK)));
  await storeTestReplica(sources[1]!.store, BLOCK, other);
  assert.deepEqual([await pull(), target.store.view(BLOCK.blockId)], [['failed', DATA.length], null]);
  await storeTestReplica(target.store, BLOCK, other);
  assert.deepEqual(await pull(), ['failed', 0]);
});

test('a source without a digest refuses the pull, and has its replica scanned early', async (t) => {
  const { sources, pull } = await start(t, 2);
  const { store, suspects } = sources[0]!;
  t.mock.method(store.view(BLOCK.blockId)!.volume.catalog, 'find', async () => null);
  assert.deepEqual(await pull(), ['failed', 0]);
  assert.deepEqual(suspects, [formatBlock(BLOCK)]);
});

test('a shortened replica is repaired, although it has the digest of its remainder', async (t) => {
  const { target, pull } = await start(t, 2);
  await storeTestReplica(target.store, BLOCK, DATA.subarray(0, 1024));
  assert.deepEqual(await pull(), ['verified', DATA.length - 1024]);
});
