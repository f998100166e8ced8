import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AssertionFailure } from '@rfs/base/assert';
import { checksumsOf } from './content/chunk-checksums.js';
import { deleteReplica } from './deleting/deletion.js';
import type { LockedBlock } from './replica-store.js';
import {
  createTestReplica,
  makeTestBlock,
  ReplicaStoreFixture,
  readTestReplicaContent,
  seededBytes,
  storeTestReplica,
  TEST_CHECKSUM_FORMAT,
} from './store.fixture.js';
import { truncateUnfinalizedReplica } from './writing/append-and-pipeline-recovery.js';

const BLOCK = makeTestBlock(1);

test('a lock changes only its own block, and only while it is held', async (t) => {
  const fixture = await new ReplicaStoreFixture(1).start();
  t.after(() => fixture.end());
  const { store } = fixture;
  await storeTestReplica(store, BLOCK, seededBytes(10));
  const view = store.requireExact(BLOCK);
  await assert.rejects(
    store.serialized(makeTestBlock(2).blockId, async (other) => other.forget(view)),
    AssertionFailure,
  );
  const escaped = await store.serialized(BLOCK.blockId, async (locked) => locked);
  assert.throws(() => escaped.forget(view), AssertionFailure);
  assert.deepEqual(store.view(BLOCK.blockId), view);
});

test('a bug that would delete or cut acknowledged bytes fails only its operation, and is reported', async (t) => {
  const fixture = await new ReplicaStoreFixture(1).start();
  t.after(() => fixture.end());
  const { store, events } = fixture;
  const refused = (bug: (locked: LockedBlock) => Promise<unknown>) =>
    assert.rejects(store.serialized(BLOCK.blockId, bug), AssertionFailure);
  const data = seededBytes(700);
  const writer = await createTestReplica(store, BLOCK);
  await writer.write(data, checksumsOf(TEST_CHECKSUM_FORMAT, data));
  const view = store.requireExact(BLOCK);
  await refused((locked) => deleteReplica(locked, view, false));
  await refused((locked) => truncateUnfinalizedReplica(locked, writer.replica, 700));
  await writer.stop();
  await refused((locked) => deleteReplica(locked, { ...view, ...makeTestBlock(1, 1000) }, false));
  await refused((locked) => truncateUnfinalizedReplica(locked, writer.replica, 699));
  await refused((locked) => locked.discard(writer.replica));
  assert.deepEqual(events, ['receiving 1', ...Array(5).fill('bug 1')]);
  assert.deepEqual(await readTestReplicaContent(store, 1), data);
});
