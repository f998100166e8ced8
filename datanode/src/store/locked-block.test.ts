import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AssertionFailure } from '@rfs/base/assert';
import { makeTestBlock, ReplicaStoreFixture, seededBytes, storeTestReplica } from './store.fixture.js';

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
