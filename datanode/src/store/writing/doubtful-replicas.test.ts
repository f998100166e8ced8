import assert from 'node:assert/strict';
import fs from 'node:fs';
import { type TestContext, test } from 'node:test';
import type { BlockId } from '@rfs/base/ids';
import type { VirtualClock } from '@rfs/base/system';
import { blockGroupId } from '@rfs/protocol/erasure-coding';
import type { ReplicaPaths } from '../disk/layout.js';
import { META_HEADER_BYTES } from '../disk/meta-header.js';
import {
  asGenerationStamp,
  makeTestBlock,
  ReplicaStoreFixture,
  seededBytes,
  storeTestReplica,
  TestReplicaWriter,
} from '../store.fixture.js';
import { openReplicaForAppend, recoverAppend, recoverClose } from './append-and-pipeline-recovery.js';
import { initReplicaRecovery, updateReplicaUnderRecovery } from './block-recovery.js';

/** Whole chunks, because an append verifies a partial one anyway. */
const DATA = seededBytes(2048);
const BLOCK = makeTestBlock(1, 1001, DATA.length);
const NEW_STAMP = asGenerationStamp(1002);

type Loss = (paths: ReplicaPaths) => void;

const LOSSES: Readonly<Record<string, Loss>> = {
  'a page of its data': ({ data }) => fs.writeFileSync(data, Buffer.from(DATA).fill(0, 0, 512)),
  'its checksums': ({ meta }) => fs.truncateSync(meta, META_HEADER_BYTES),
  'the header of its checksums': ({ meta }) => fs.truncateSync(meta, 0),
};

async function storeWith(t: TestContext, lose: Loss | undefined, writtenAfterStartMs: number, block = BLOCK) {
  const fixture = await new ReplicaStoreFixture(1).start();
  t.after(() => fixture.end());
  const { store } = fixture;
  await storeTestReplica(store, block, DATA);
  const paths = await store.pathsOf(store.requireExact(block));
  lose?.(paths);
  const written = new Date(store.openedMs + writtenAfterStartMs);
  fs.utimesSync(paths.data, written, written);
  return store;
}

const storeAfterRestart = (t: TestContext, lose?: Loss, block = BLOCK) => storeWith(t, lose, -5000, block);

for (const [what, lose] of Object.entries(LOSSES)) {
  test(`a finalized replica that has lost ${what} joins no pipeline, and does not decide a recovery`, async (t) => {
    const store = await storeAfterRestart(t, lose);
    for (const restamp of [openReplicaForAppend, recoverAppend, recoverClose])
      await assert.rejects(restamp(store, BLOCK, NEW_STAMP, DATA.length, new TestReplicaWriter()), /Corrupted replica/);
    const info = await initReplicaRecovery(store, BLOCK, NEW_STAMP);
    assert.deepEqual([info?.originalState, info?.generationStamp], ['RWR', 1001]);
  });

  test(`a replica that has lost ${what} since the start neither decides nor shortens a recovery`, async (t) => {
    const store = await storeWith(t, lose, 5000);
    for (const restamp of [recoverAppend, recoverClose])
      await assert.rejects(restamp(store, BLOCK, NEW_STAMP, DATA.length, new TestReplicaWriter()), /Corrupted replica/);
    for (const [attempt, lengthBytes] of [DATA.length, 0].entries()) {
      const info = await initReplicaRecovery(store, { ...BLOCK, lengthBytes }, NEW_STAMP + attempt);
      assert.deepEqual([info?.originalState, info?.lengthBytes, info?.intactBytes], ['RWR', DATA.length, undefined]);
    }
  });
}

const flipByte1000: Loss = ({ data }) => fs.writeFileSync(data, Buffer.from(DATA).fill(~DATA[1000]!, 1000, 1001));

test('while a block lacks replicas, a truncate keeps no damaged bytes, also in a copy', async (t) => {
  for (const newBlockId of [BLOCK.blockId, 2 as BlockId]) {
    const store = await storeWith(t, flipByte1000, 5000);
    await initReplicaRecovery(store, BLOCK, NEW_STAMP, true);
    const truncate = (lengthBytes: number) =>
      updateReplicaUnderRecovery(store, BLOCK, NEW_STAMP, newBlockId, lengthBytes);
    await assert.rejects(truncate(1600), /does not match its checksums from byte 512 on/);
    assert.equal(store.view(BLOCK.blockId)?.generationStamp, 1001);
    assert.equal(store.view(2 as BlockId), null);
    await truncate(500);
    assert.equal(store.view(newBlockId)?.generationStamp, NEW_STAMP);
  }
});

test('an append verifies a replica that was written more than a minute ago', async (t) => {
  const store = await storeWith(t, flipByte1000, 5000);
  (store.clock as VirtualClock).advance(66_000);
  const appending = openReplicaForAppend(store, BLOCK, NEW_STAMP, DATA.length, new TestReplicaWriter());
  await assert.rejects(appending, /Corrupted replica/);
});

test('an intact replica from before a restart can be appended to', async (t) => {
  const store = await storeAfterRestart(t);
  const writer = new TestReplicaWriter();
  await openReplicaForAppend(store, BLOCK, NEW_STAMP, DATA.length, writer);
  await writer.finish();
  assert.equal(store.view(BLOCK.blockId)?.generationStamp, NEW_STAMP);
});

test('an internal block from before a restart takes part in a recovery only if it is intact', async (t) => {
  const block = { ...BLOCK, blockId: blockGroupId(1) };
  for (const lose of [undefined, ...Object.values(LOSSES)]) {
    const store = await storeAfterRestart(t, lose, block);
    const info = await initReplicaRecovery(store, { ...block, lengthBytes: 0 }, NEW_STAMP);
    assert.equal(info?.lengthBytes, lose === undefined ? DATA.length : undefined);
  }
});
