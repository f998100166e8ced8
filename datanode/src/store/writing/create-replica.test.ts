import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checksumsOf } from '../content/chunk-checksums.js';
import {
  asGenerationStamp,
  makeTestBlock,
  ReplicaStoreFixture,
  seededBytes,
  TEST_CHECKSUM_FORMAT,
  TEST_REPLICA_OPTIONS,
  TestReplicaWriter,
} from '../store.fixture.js';
import { recoverRbw } from './append-and-pipeline-recovery.js';
import { createTemporary } from './create-replica.js';

test('a replica that joins a pipeline is reported before it is finalized, and again with its new stamp', async (t) => {
  const fixture = await new ReplicaStoreFixture(1).start();
  t.after(() => fixture.end());
  const { store, events } = fixture;
  const copier = new TestReplicaWriter(store.files);
  await createTemporary(store, makeTestBlock(1), TEST_REPLICA_OPTIONS, copier);
  await copier.write(seededBytes(700), checksumsOf(TEST_CHECKSUM_FORMAT, seededBytes(700)));
  assert.deepEqual([...events], []);
  await copier.finish('joined');
  assert.deepEqual([...events], ['receiving 1']);
  await recoverRbw(store, makeTestBlock(1), asGenerationStamp(1002), 700, 700, new TestReplicaWriter(store.files));
  assert.deepEqual(events, ['receiving 1', 'receiving 1']);
});
