import assert from 'node:assert/strict';
import fs from 'node:fs';
import { dirname } from 'node:path';
import { type TestContext, test } from 'node:test';
import { crc32c } from '@rfs/base/checksum';
import { BandwidthThrottler } from '@rfs/base/env';
import type { BlockId } from '@rfs/base/ids';
import type { VirtualClock } from '@rfs/base/system';
import { RfsRewriteOutcomeProto as Outcome, RfsCodecProto } from '@rfs/protocol/messages';
import { DiskFile } from '../store/disk/disk-file.js';
import {
  ChecksumType,
  checksumsOf,
  initReplicaRecovery,
  invalidateReplica,
  isMediaError,
  openReplicaForAppend,
  type ReplicaStore,
  readFileRange,
  restoreReplicasFromTrash,
  updateReplicaUnderRecovery,
} from '../store/index.js';
import {
  asGenerationStamp,
  makeTestBlock,
  openTestReplicaForRead,
  ReplicaStoreFixture,
  seededBytes,
  storeTestReplica,
  TEST_CHECKSUM_FORMAT,
  TestReplicaWriter,
} from '../store/store.fixture.js';
import { deduplicateReplica } from './deduplicate.js';
import { describeReplicaStorage } from './describe-storage.js';
import { CompressDedupRewriter } from './rewriter.js';
import {
  assertReplicaContent,
  COMPRESSIBLE_TEST_DATA,
  compressTestReplica,
  decompressTestReplica,
  deduplicateTestReplica,
  testReplicaDataPath,
  unthrottledRewriteContext,
} from './rewrites.fixture.js';
import { setReplicaCompression } from './set-compression.js';

const { LZ4 } = RfsCodecProto;

/** A store with blocks from 1 on, which alternate between the volumes. */
async function nodeWith(t: TestContext, contents: readonly Buffer[], volumes = 1): Promise<ReplicaStoreFixture> {
  const node = await new ReplicaStoreFixture(volumes).start();
  t.after(() => node.end());
  for (const [index, content] of contents.entries())
    await storeTestReplica(node.store, makeTestBlock(index + 1), content);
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
  await compressTestReplica(store, 1);
  const file = fs.readFileSync(testReplicaDataPath(store, 1));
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
  const { store } = await nodeWith(t, [COMPRESSIBLE_TEST_DATA]);
  await compressTestReplica(store, 1);
  assert.ok(fs.statSync(testReplicaDataPath(store, 1)).size < COMPRESSIBLE_TEST_DATA.length / 2);
  assertUsage(store);
  const replica = await openTestReplicaForRead(store, makeTestBlock(1), 0);
  for (const position of [
    0,
    1,
    32_767,
    32_768,
    70_000,
    COMPRESSIBLE_TEST_DATA.length - 1,
    COMPRESSIBLE_TEST_DATA.length,
    COMPRESSIBLE_TEST_DATA.length + 1,
  ]) {
    for (const length of [0, 1, 4096, 32_768, 100_000]) {
      const expected = COMPRESSIBLE_TEST_DATA.subarray(position, position + length);
      assert.ok(expected.equals(await readFileRange(replica.data, length, position)), `${length} at ${position}`);
      const cached = Buffer.alloc(length);
      const count = replica.data.readCached(cached, position);
      assert.ok(count === 0 || expected.equals(cached.subarray(0, count)), `${length} at ${position}`);
    }
  }
  await decompressTestReplica(store, 1);
  assert.ok(
    COMPRESSIBLE_TEST_DATA.equals(await readFileRange(replica.data, COMPRESSIBLE_TEST_DATA.length, 0)),
    'a reader of the old file finishes',
  );
  await replica.close();
  assert.ok(COMPRESSIBLE_TEST_DATA.equals(fs.readFileSync(testReplicaDataPath(store, 1))));
  assertUsage(store);
});

test('fadvise on a range of a compressed replica applies to its frames', async (t) => {
  const { store } = await nodeWith(t, [COMPRESSIBLE_TEST_DATA]);
  await compressTestReplica(store, 1);
  const replica = await openTestReplicaForRead(store, makeTestBlock(1), 0);
  const advise = t.mock.method(DiskFile.prototype, 'advise');
  for (const position of [0, 32_768, COMPRESSIBLE_TEST_DATA.length])
    await replica.data.advise('prefetch', position, position || 32_768);
  await replica.close();
  const [first, second, ...beyond] = advise.mock.calls.map((call) => call.arguments);
  assert.deepEqual([first![1] + first![2], beyond], [second![1], []]);
  assert.ok(first![2] < 32_768 / 2);
});

test('an incompressible replica stays uncompressed, and is still known as incompressible after a restart', async (t) => {
  const node = await nodeWith(t, [seededBytes(600_000), seededBytes(50_000), Buffer.alloc(4000), Buffer.alloc(1)]);
  const blocks = [1, 2, 3, 4].map((id) => makeTestBlock(id));
  for (const one of blocks)
    assert.equal(await setReplicaCompression(unthrottledRewriteContext(node.store), one, LZ4), Outcome.INCOMPRESSIBLE);
  assertUsage(node.store);
  const described = await describeReplicaStorage((await node.crash()).store, blocks);
  assert.deepEqual(
    described.map(({ incompressible }) => incompressible),
    [true, true, true, true],
  );
});

test('a start finds compressed and deduplicated replicas, also without the catalog', async (t) => {
  const node = await nodeWith(
    t,
    [COMPRESSIBLE_TEST_DATA, COMPRESSIBLE_TEST_DATA, COMPRESSIBLE_TEST_DATA, COMPRESSIBLE_TEST_DATA],
    2,
  );
  await compressTestReplica(node.store, 1);
  await deduplicateTestReplica(node.store, 2, 1);
  await deduplicateTestReplica(node.store, 3, 1);
  assertUsage(node.store);
  const blocks = [makeTestBlock(9), makeTestBlock(1, 1000), makeTestBlock(1), makeTestBlock(2), makeTestBlock(4)];
  const described = await describeReplicaStorage(node.store, blocks);
  assert.deepEqual(
    described.map(({ index, codec, links }) => [index, codec, links]),
    [
      [2, LZ4, 3],
      [3, LZ4, 3],
      [4, RfsCodecProto.NONE, 1],
    ],
  );
  assert.equal(described[0]!.fileId, described[1]!.fileId);
  assert.deepEqual(await describeReplicaStorage((await node.crash()).store, blocks), described);
  fs.rmSync(`${dirname(testReplicaDataPath(node.store, 1))}/rfs-digests`);
  const { store } = await node.crash();
  for (const id of [1, 2, 3, 4]) await assertReplicaContent(store, id, COMPRESSIBLE_TEST_DATA);
  assertUsage(store);
});

test('a block whose user data looks like a compressed replica is not mistaken for a compressed replica', async (t) => {
  const node = await nodeWith(t, [COMPRESSIBLE_TEST_DATA]);
  await compressTestReplica(node.store, 1);
  const inner = fs.readFileSync(testReplicaDataPath(node.store, 1));
  await storeTestReplica(node.store, makeTestBlock(2), inner);
  await assertReplicaContent((await node.crash()).store, 2, inner);
  fs.rmSync(`${dirname(testReplicaDataPath(node.store, 2))}/rfs-digests`);
  await assertReplicaContent((await node.crash()).store, 2, inner);
});

for (const isCompressed of [false, true]) {
  test(`changing or deleting a ${isCompressed ? 'compressed' : 'plain'} deduplicated replica changes no other`, async (t) => {
    const node = await nodeWith(t, [
      COMPRESSIBLE_TEST_DATA,
      COMPRESSIBLE_TEST_DATA,
      COMPRESSIBLE_TEST_DATA,
      COMPRESSIBLE_TEST_DATA,
      COMPRESSIBLE_TEST_DATA,
    ]);
    const { store } = node;
    if (isCompressed) await compressTestReplica(store, 1);
    for (const id of [2, 3, 4, 5]) await deduplicateTestReplica(store, id, 1);
    const longer = Buffer.from([...COMPRESSIBLE_TEST_DATA, 1, 2, 3]);
    const appendTo = async (id: number): Promise<void> => {
      const writer = new TestReplicaWriter();
      await openReplicaForAppend(
        store,
        makeTestBlock(id),
        asGenerationStamp(1002),
        COMPRESSIBLE_TEST_DATA.length,
        writer,
      );
      await writer.write(
        longer.subarray(-3),
        checksumsOf(
          TEST_CHECKSUM_FORMAT,
          longer.subarray(COMPRESSIBLE_TEST_DATA.length - (COMPRESSIBLE_TEST_DATA.length % 512)),
        ),
      );
      await writer.finish();
    };
    const truncate = async (id: number, newId: number): Promise<void> => {
      await initReplicaRecovery(store, makeTestBlock(id), 1002);
      await assertReplicaContent(store, id, COMPRESSIBLE_TEST_DATA);
      await updateReplicaUnderRecovery(
        store,
        makeTestBlock(id, 1001, COMPRESSIBLE_TEST_DATA.length),
        asGenerationStamp(1002),
        newId as BlockId,
        40_000,
      );
    };
    await appendTo(1);
    await truncate(2, 2);
    await truncate(3, 6);
    await invalidateReplica(store, makeTestBlock(4).blockId, asGenerationStamp(1001), true);
    assertUsage(store);
    assert.equal(await restoreReplicasFromTrash(store), 1);
    assertUsage(store);
    for (const id of [3, 4, 5]) await assertReplicaContent(store, id, COMPRESSIBLE_TEST_DATA);
    for (const id of [3, 4]) await invalidateReplica(store, makeTestBlock(id).blockId, asGenerationStamp(1001));
    await appendTo(5);
    await node.digestQueue.idle();
    for (const id of [1, 5]) await assertReplicaContent(store, id, longer);
    for (const id of [2, 6]) await assertReplicaContent(store, id, COMPRESSIBLE_TEST_DATA.subarray(0, 40_000));
    assertUsage(store);
  });
}

/** Recovers the block to this length, as the block `newId`. */
async function recoverTo(store: ReplicaStore, id: number, lengthBytes: number, newId = id): Promise<void> {
  await initReplicaRecovery(store, makeTestBlock(id), 1002);
  await updateReplicaUnderRecovery(
    store,
    makeTestBlock(id, 1001, COMPRESSIBLE_TEST_DATA.length),
    asGenerationStamp(1002),
    newId as BlockId,
    lengthBytes,
  );
}

test('damage in a compressed replica prevents no truncation, and is still found where it stays', async (t) => {
  const { store } = await nodeWith(t, [COMPRESSIBLE_TEST_DATA, COMPRESSIBLE_TEST_DATA, COMPRESSIBLE_TEST_DATA]);
  for (const id of [1, 2, 3]) {
    await compressTestReplica(store, id);
    // This is in the third frame, whose random bytes are stored as they are.
    flip(
      testReplicaDataPath(store, id),
      fs.readFileSync(testReplicaDataPath(store, id)).indexOf(COMPRESSIBLE_TEST_DATA.subarray(70_000, 70_100)),
    );
  }
  await recoverTo(store, 1, 40_000);
  await recoverTo(store, 2, 40_000, 4);
  for (const id of [1, 4]) await assertReplicaContent(store, id, COMPRESSIBLE_TEST_DATA.subarray(0, 40_000));
  await recoverTo(store, 3, 200_000);
  await assertReplicaContent(
    store,
    3,
    Buffer.from(COMPRESSIBLE_TEST_DATA.subarray(0, 200_000)).fill(0, 65_536, 98_304),
    'damaged',
  );
  assertUsage(store);
});

test('a recovery that keeps all bytes needs no free space: the replica stays compressed and deduplicated', async (t) => {
  const node = await nodeWith(t, [COMPRESSIBLE_TEST_DATA, COMPRESSIBLE_TEST_DATA]);
  await compressTestReplica(node.store, 1);
  await deduplicateTestReplica(node.store, 2, 1);
  await recoverTo(node.store, 2, COMPRESSIBLE_TEST_DATA.length);
  assert.equal(fs.statSync(testReplicaDataPath(node.store, 2)).nlink, 2);
  assertUsage(node.store);
  const { store } = await node.crash();
  assert.equal(store.view(makeTestBlock(2).blockId)?.generationStamp, 1002);
  await assertReplicaContent(store, 2, COMPRESSIBLE_TEST_DATA);
});

test('a header that a user has forged gives no absurd length when the checksums are lost', async (t) => {
  const forged = Buffer.alloc(4093);
  forged.write(`726673636d7030310000000100008000${'ff'.repeat(8)}`, 'hex');
  forged.writeUInt32BE(crc32c(forged.subarray(0, 24)), 24);
  const node = await nodeWith(t, [forged]);
  fs.rmSync(`${testReplicaDataPath(node.store, 1)}_1001.meta`);
  assert.equal((await node.crash()).store.view(makeTestBlock(1).blockId)?.lengthBytes, forged.length);
});

test('a replica whose checksums cannot tell its length does not get a compressed file', async (t) => {
  const { store } = await nodeWith(t, [COMPRESSIBLE_TEST_DATA]);
  await compressTestReplica(store, 1);
  await storeTestReplica(store, makeTestBlock(2), COMPRESSIBLE_TEST_DATA, {
    ...TEST_CHECKSUM_FORMAT,
    type: ChecksumType.NULL,
  });
  await storeTestReplica(store, makeTestBlock(3), COMPRESSIBLE_TEST_DATA, {
    ...TEST_CHECKSUM_FORMAT,
    bytesPerChecksum: 1 << 20,
  });
  for (const id of [2, 3]) {
    assert.equal(
      await deduplicateReplica(unthrottledRewriteContext(store), makeTestBlock(id), makeTestBlock(1)),
      Outcome.UNSHAREABLE,
    );
    assert.ok(COMPRESSIBLE_TEST_DATA.equals(fs.readFileSync(testReplicaDataPath(store, id))));
  }
  assertUsage(store);
});

test('reaching the hard link limit during deduplication is not treated as a failure', async (t) => {
  const { store, files } = await nodeWith(t, [COMPRESSIBLE_TEST_DATA, COMPRESSIBLE_TEST_DATA]);
  files.link = () => Promise.reject(Object.assign(new Error('too many links'), { code: 'EMLINK' }));
  assert.equal(
    await deduplicateReplica(unthrottledRewriteContext(store), makeTestBlock(2), makeTestBlock(1)),
    Outcome.UNSHAREABLE,
  );
});

test('no damaged byte of a compressed file reaches a reader', async (t) => {
  const { store } = await nodeWith(t, [COMPRESSIBLE_TEST_DATA]);
  await compressTestReplica(store, 1);
  const path = testReplicaDataPath(store, 1);
  // The header, the whole index, the beginning of the first frame, and the frame that is not compressed.
  for (const position of [...Array(112).keys(), 30_000]) {
    flip(path, position);
    const read = async (): Promise<void> => {
      const replica = await openTestReplicaForRead(store, makeTestBlock(1), 0, true);
      assert.equal(replica.data.readCached(Buffer.alloc(COMPRESSIBLE_TEST_DATA.length), 0), 0);
      await readFileRange(replica.data, COMPRESSIBLE_TEST_DATA.length, 0).finally(() => replica.close());
    };
    await assert.rejects(read, isMediaError, `byte ${position}`);
    flip(path, position);
  }
  await assertReplicaContent(store, 1, COMPRESSIBLE_TEST_DATA);
});

test('a corrupt replica is not compressed, and deduplication does not spread its corruption', async (t) => {
  const { store } = await nodeWith(t, [COMPRESSIBLE_TEST_DATA, COMPRESSIBLE_TEST_DATA, COMPRESSIBLE_TEST_DATA]);
  for (const id of [1, 2]) flip(testReplicaDataPath(store, id), 100_000);
  await assert.rejects(compressTestReplica(store, 1), /does not match its checksum/);
  await assert.rejects(deduplicateTestReplica(store, 2, 1), /does not match its checksum/);
  assert.equal(
    await deduplicateReplica(unthrottledRewriteContext(store), makeTestBlock(3), makeTestBlock(1)),
    Outcome.DIFFERENT,
  );
  await assertReplicaContent(store, 3, COMPRESSIBLE_TEST_DATA);
  assertUsage(store);
});

test('a replica that is truncated during its compression keeps its new content', async (t) => {
  const { store } = await nodeWith(t, [COMPRESSIBLE_TEST_DATA]);
  let passes = 0;
  const throttle = new BandwidthThrottler(store.clock, 1);
  throttle.wait = async (): Promise<void> => {
    if (++passes !== 2) return;
    await initReplicaRecovery(store, makeTestBlock(1), 1002);
    await updateReplicaUnderRecovery(
      store,
      makeTestBlock(1, 1001, COMPRESSIBLE_TEST_DATA.length),
      asGenerationStamp(1002),
      makeTestBlock(1).blockId,
      COMPRESSIBLE_TEST_DATA.length - 1,
    );
  };
  await assert.rejects(setReplicaCompression({ store, pace: { throttle } }, makeTestBlock(1), LZ4));
  await assertReplicaContent(store, 1, COMPRESSIBLE_TEST_DATA.subarray(0, -1));
  assertUsage(store);
});

test('a replica rewrite respects the rate limit, reports that it is running, and marks a corrupt replica as suspect', async (t) => {
  const { store } = await nodeWith(t, [COMPRESSIBLE_TEST_DATA, COMPRESSIBLE_TEST_DATA]);
  const clock = store.clock as VirtualClock;
  const suspects: number[] = [];
  const rewriter = new CompressDedupRewriter(store, 20_000, ({ blockId }) => suspects.push(blockId));
  const request = async (id: number): Promise<Outcome> => {
    let hasEnded = false;
    const outcome = rewriter.setCodec(makeTestBlock(id), LZ4).finally(() => {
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
  assert.ok(clock.monotonicMs() > (1000 * COMPRESSIBLE_TEST_DATA.length) / 20_000);
  flip(testReplicaDataPath(store, 2), 0);
  await assert.rejects(request(2), /does not match its checksum/);
  await rewriter.stop();
  assert.deepEqual(suspects, [2]);
});
