import assert from 'node:assert/strict';
import fs from 'node:fs';
import { dirname } from 'node:path';
import { type TestContext, test } from 'node:test';
import { crc32c } from '@rfs/base/checksum';
import { Throttle } from '@rfs/base/env';
import type { BlockId } from '@rfs/base/ids';
import type { VirtualClock } from '@rfs/base/system';
import { RfsRewriteOutcomeProto as Outcome, RfsCodecProto } from '@rfs/protocol/messages';
import { DiskFile } from '../store/disk/disk-file.js';
import {
  append,
  ChecksumType,
  checksumsOf,
  initReplicaRecovery,
  invalidate,
  isMediaError,
  type ReplicaStore,
  readBytes,
  restoreTrash,
  updateReplicaUnderRecovery,
} from '../store/index.js';
import { block, bytes, Fixture, FORMAT, openForRead, stamp, stored, Writer } from '../store/store.fixture.js';
import { describeReplicas } from './describe.js';
import { Rewriter } from './rewriter.js';
import { assertContent, compress, dataPath, decompress, share, TEXT, unpaced } from './rewrites.fixture.js';
import { setCodec } from './set-codec.js';
import { shareReplica } from './share.js';

const { LZ4 } = RfsCodecProto;

/** A store with blocks from 1 on, which alternate between the volumes. */
async function nodeWith(t: TestContext, contents: readonly Buffer[], volumes = 1): Promise<Fixture> {
  const node = await new Fixture(volumes).start();
  t.after(() => node.end());
  for (const [index, content] of contents.entries()) await stored(node.store, block(index + 1), content);
  return node;
}

/** Asserts that the volumes count the pages of each inode once, and that nothing is left in `tmp`. */
function assertUsage(store: ReplicaStore): void {
  for (const { directories, usedBytes } of store.volumes) {
    const names = fs.readdirSync(directories.finalized, { recursive: true, encoding: 'utf8' });
    const files = names
      .filter((name) => name.includes('blk_'))
      .map((name) => fs.statSync(`${directories.finalized}/${name}`));
    const sizes = new Map(files.map(({ ino, size }) => [ino, Math.ceil(size / 4096) * 4096]));
    assert.equal(
      usedBytes,
      [...sizes.values()].reduce((sum, size) => sum + size, 0),
    );
    assert.deepEqual(fs.readdirSync(directories.tmp), []);
  }
}

function flip(path: string, position: number): void {
  const content = fs.readFileSync(path);
  content[position]! ^= 1;
  fs.writeFileSync(path, content);
}

test('the format of a compressed replica does not change', async (t) => {
  const { store } = await nodeWith(t, [Buffer.alloc(32_770, 'a')]);
  await compress(store, 1);
  const file = fs.readFileSync(dataPath(store, 1));
  assert.equal(file.length, 4093);
  assert.equal(
    file.toString('hex').replace(/(00)+$/, ''),
    '726673636d703031' + // rfscmp01
      '00000001' +
      '00008000' +
      '0000000000008002' +
      '93c5a875' +
      '0000000000000034' +
      '00000000000000c8' +
      '00000000000000ce' +
      `74a6cf41008000001f610100${'ff'.repeat(128)}6660616161616161` +
      'e25042b56161', // two bytes that do not shrink
  );
});

test('any range of a compressed replica can be read, and decompressing brings back the plain file', async (t) => {
  const { store } = await nodeWith(t, [TEXT]);
  await compress(store, 1);
  assert.ok(fs.statSync(dataPath(store, 1)).size < TEXT.length / 2);
  assertUsage(store);
  const replica = await openForRead(store, block(1), 0);
  for (const position of [0, 1, 32_767, 32_768, 70_000, TEXT.length - 1, TEXT.length, TEXT.length + 1]) {
    for (const length of [0, 1, 4096, 32_768, 100_000]) {
      const expected = TEXT.subarray(position, position + length);
      assert.ok(expected.equals(await readBytes(replica.data, length, position)), `${length} at ${position}`);
      const cached = Buffer.alloc(length);
      const count = replica.data.readCached(cached, position);
      assert.ok(count === 0 || expected.equals(cached.subarray(0, count)), `${length} at ${position}`);
    }
  }
  await decompress(store, 1);
  assert.ok(TEXT.equals(await readBytes(replica.data, TEXT.length, 0)), 'a reader of the old file finishes');
  await replica.close();
  assert.ok(TEXT.equals(fs.readFileSync(dataPath(store, 1))));
  assertUsage(store);
});

test('fadvise on a range of a compressed replica applies to its frames', async (t) => {
  const { store } = await nodeWith(t, [TEXT]);
  await compress(store, 1);
  const replica = await openForRead(store, block(1), 0);
  const advise = t.mock.method(DiskFile.prototype, 'advise');
  for (const position of [0, 32_768, TEXT.length]) await replica.data.advise('prefetch', position, position || 32_768);
  await replica.close();
  const [first, second, ...beyond] = advise.mock.calls.map((call) => call.arguments);
  assert.deepEqual([first![1] + first![2], beyond], [second![1], []]);
  assert.ok(first![2] < 32_768 / 2);
});

test('an incompressible replica stays uncompressed, and is still known as incompressible after a restart', async (t) => {
  const node = await nodeWith(t, [bytes(600_000), bytes(50_000), Buffer.alloc(4000), Buffer.alloc(1)]);
  const blocks = [1, 2, 3, 4].map((id) => block(id));
  for (const one of blocks) assert.equal(await setCodec(unpaced(node.store), one, LZ4), Outcome.INCOMPRESSIBLE);
  assertUsage(node.store);
  const described = await describeReplicas((await node.crash()).store, blocks);
  assert.deepEqual(
    described.map(({ incompressible }) => incompressible),
    [true, true, true, true],
  );
});

test('a start finds compressed and deduplicated replicas, also without the catalog', async (t) => {
  const node = await nodeWith(t, [TEXT, TEXT, TEXT, TEXT], 2);
  await compress(node.store, 1);
  await share(node.store, 2, 1);
  await share(node.store, 3, 1);
  assertUsage(node.store);
  const blocks = [block(9), block(1, 1000), block(1), block(2), block(4)];
  const described = await describeReplicas(node.store, blocks);
  assert.deepEqual(
    described.map(({ index, codec, links }) => [index, codec, links]),
    [
      [2, LZ4, 3],
      [3, LZ4, 3],
      [4, RfsCodecProto.NONE, 1],
    ],
  );
  assert.equal(described[0]!.fileId, described[1]!.fileId);
  assert.deepEqual(await describeReplicas((await node.crash()).store, blocks), described);
  fs.rmSync(`${dirname(dataPath(node.store, 1))}/rfs-digests`);
  const { store } = await node.crash();
  for (const id of [1, 2, 3, 4]) await assertContent(store, id, TEXT);
  assertUsage(store);
});

test('a block whose user data looks like a compressed replica is not mistaken for a compressed replica', async (t) => {
  const node = await nodeWith(t, [TEXT]);
  await compress(node.store, 1);
  const inner = fs.readFileSync(dataPath(node.store, 1));
  await stored(node.store, block(2), inner);
  await assertContent((await node.crash()).store, 2, inner);
  fs.rmSync(`${dirname(dataPath(node.store, 2))}/rfs-digests`);
  await assertContent((await node.crash()).store, 2, inner);
});

for (const isCompressed of [false, true]) {
  test(`changing or deleting a ${isCompressed ? 'compressed' : 'plain'} deduplicated replica changes no other`, async (t) => {
    const node = await nodeWith(t, [TEXT, TEXT, TEXT, TEXT, TEXT]);
    const { store } = node;
    if (isCompressed) await compress(store, 1);
    for (const id of [2, 3, 4, 5]) await share(store, id, 1);
    const longer = Buffer.from([...TEXT, 1, 2, 3]);
    const appendTo = async (id: number): Promise<void> => {
      const writer = new Writer();
      await append(store, block(id), stamp(1002), TEXT.length, writer);
      await writer.write(longer.subarray(-3), checksumsOf(FORMAT, longer.subarray(TEXT.length - (TEXT.length % 512))));
      await writer.finish(store);
    };
    const truncate = async (id: number, newId: number): Promise<void> => {
      await initReplicaRecovery(store, block(id), 1002);
      await assertContent(store, id, TEXT);
      await updateReplicaUnderRecovery(store, block(id, 1001, TEXT.length), stamp(1002), newId as BlockId, 40_000);
    };
    await appendTo(1);
    await truncate(2, 2);
    await truncate(3, 6);
    await invalidate(store, block(4).blockId, stamp(1001), true);
    assertUsage(store);
    assert.equal(await restoreTrash(store), 1);
    assertUsage(store);
    for (const id of [3, 4, 5]) await assertContent(store, id, TEXT);
    for (const id of [3, 4]) await invalidate(store, block(id).blockId, stamp(1001));
    await appendTo(5);
    await node.taker.idle();
    for (const id of [1, 5]) await assertContent(store, id, longer);
    for (const id of [2, 6]) await assertContent(store, id, TEXT.subarray(0, 40_000));
    assertUsage(store);
  });
}

/** Recovers the block to this length, as the block `newId`. */
async function recoverTo(store: ReplicaStore, id: number, lengthBytes: number, newId = id): Promise<void> {
  await initReplicaRecovery(store, block(id), 1002);
  await updateReplicaUnderRecovery(store, block(id, 1001, TEXT.length), stamp(1002), newId as BlockId, lengthBytes);
}

test('damage in a compressed replica prevents no truncation, and is still found where it stays', async (t) => {
  const { store } = await nodeWith(t, [TEXT, TEXT, TEXT]);
  for (const id of [1, 2, 3]) {
    await compress(store, id);
    // This is in the third frame, whose random bytes are stored as they are.
    flip(dataPath(store, id), fs.readFileSync(dataPath(store, id)).indexOf(TEXT.subarray(70_000, 70_100)));
  }
  await recoverTo(store, 1, 40_000);
  await recoverTo(store, 2, 40_000, 4);
  for (const id of [1, 4]) await assertContent(store, id, TEXT.subarray(0, 40_000));
  await recoverTo(store, 3, 200_000);
  await assertContent(store, 3, Buffer.from(TEXT.subarray(0, 200_000)).fill(0, 65_536, 98_304), 'damaged');
  assertUsage(store);
});

test('a recovery that keeps all bytes needs no free space: the replica stays compressed and deduplicated', async (t) => {
  const node = await nodeWith(t, [TEXT, TEXT]);
  await compress(node.store, 1);
  await share(node.store, 2, 1);
  await recoverTo(node.store, 2, TEXT.length);
  assert.equal(fs.statSync(dataPath(node.store, 2)).nlink, 2);
  assertUsage(node.store);
  const { store } = await node.crash();
  assert.equal(store.view(block(2).blockId)?.generationStamp, 1002);
  await assertContent(store, 2, TEXT);
});

test('a header that a user has forged gives no absurd length when the checksums are lost', async (t) => {
  const forged = Buffer.alloc(4093);
  forged.write(`726673636d7030310000000100008000${'ff'.repeat(8)}`, 'hex');
  forged.writeUInt32BE(crc32c(forged.subarray(0, 24)), 24);
  const node = await nodeWith(t, [forged]);
  fs.rmSync(`${dataPath(node.store, 1)}_1001.meta`);
  assert.equal((await node.crash()).store.view(block(1).blockId)?.lengthBytes, forged.length);
});

test('a replica whose checksums cannot tell its length does not get a compressed file', async (t) => {
  const { store } = await nodeWith(t, [TEXT]);
  await compress(store, 1);
  await stored(store, block(2), TEXT, { ...FORMAT, type: ChecksumType.NULL });
  await stored(store, block(3), TEXT, { ...FORMAT, bytesPerChecksum: 1 << 20 });
  for (const id of [2, 3]) {
    assert.equal(await shareReplica(unpaced(store), block(id), block(1)), Outcome.UNSHAREABLE);
    assert.ok(TEXT.equals(fs.readFileSync(dataPath(store, id))));
  }
  assertUsage(store);
});

test('reaching the hard link limit during deduplication is not treated as a failure', async (t) => {
  const { store, files } = await nodeWith(t, [TEXT, TEXT]);
  files.link = () => Promise.reject(Object.assign(new Error('too many links'), { code: 'EMLINK' }));
  assert.equal(await shareReplica(unpaced(store), block(2), block(1)), Outcome.UNSHAREABLE);
});

test('no damaged byte of a compressed file reaches a reader', async (t) => {
  const { store } = await nodeWith(t, [TEXT]);
  await compress(store, 1);
  const path = dataPath(store, 1);
  // The header, the whole index, the beginning of the first frame, and the frame that is not compressed.
  for (const position of [...Array(112).keys(), 30_000]) {
    flip(path, position);
    const read = async (): Promise<void> => {
      const replica = await openForRead(store, block(1), 0, true);
      assert.equal(replica.data.readCached(Buffer.alloc(TEXT.length), 0), 0);
      await readBytes(replica.data, TEXT.length, 0).finally(() => replica.close());
    };
    await assert.rejects(read, isMediaError, `byte ${position}`);
    flip(path, position);
  }
  await assertContent(store, 1, TEXT);
});

test('a corrupt replica is not compressed, and deduplication does not spread its corruption', async (t) => {
  const { store } = await nodeWith(t, [TEXT, TEXT, TEXT]);
  for (const id of [1, 2]) flip(dataPath(store, id), 100_000);
  await assert.rejects(compress(store, 1), /does not match its checksum/);
  await assert.rejects(share(store, 2, 1), /does not match its checksum/);
  assert.equal(await shareReplica(unpaced(store), block(3), block(1)), Outcome.DIFFERENT);
  await assertContent(store, 3, TEXT);
  assertUsage(store);
});

test('a replica that is truncated during its compression keeps its new content', async (t) => {
  const { store } = await nodeWith(t, [TEXT]);
  let passes = 0;
  const throttle = new Throttle(store.clock, 1);
  throttle.wait = async (): Promise<void> => {
    if (++passes !== 2) return;
    await initReplicaRecovery(store, block(1), 1002);
    await updateReplicaUnderRecovery(
      store,
      block(1, 1001, TEXT.length),
      stamp(1002),
      block(1).blockId,
      TEXT.length - 1,
    );
  };
  await assert.rejects(setCodec({ store, pace: { throttle } }, block(1), LZ4));
  await assertContent(store, 1, TEXT.subarray(0, -1));
  assertUsage(store);
});

test('a replica rewrite respects the rate limit, reports that it is running, and marks a corrupt replica as suspect', async (t) => {
  const { store } = await nodeWith(t, [TEXT, TEXT]);
  const clock = store.clock as VirtualClock;
  const suspects: number[] = [];
  const rewriter = new Rewriter(store, 20_000, ({ blockId }) => suspects.push(blockId));
  const request = async (id: number): Promise<Outcome> => {
    let hasEnded = false;
    const outcome = rewriter.setCodec(block(id), LZ4).finally(() => {
      hasEnded = true;
    });
    outcome.catch(() => undefined);
    while (!hasEnded) {
      clock.advance(100);
      await new Promise(setImmediate);
    }
    return (await outcome) === Outcome.RUNNING ? request(id) : outcome;
  };
  assert.equal(await request(1), Outcome.DONE);
  assert.ok(clock.monotonicMs() > (1000 * TEXT.length) / 20_000);
  flip(dataPath(store, 2), 0);
  await assert.rejects(request(2), /does not match its checksum/);
  await rewriter.stop();
  assert.deepEqual(suspects, [2]);
});
