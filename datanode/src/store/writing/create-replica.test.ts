import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { checksumsOf } from '../content/chunk-checksums.js';
import {
  asGenerationStamp,
  createTestReplica,
  makeTestBlock,
  ReplicaStoreFixture,
  readTestReplicaContent,
  seededBytes,
  TEST_CHECKSUM_FORMAT,
  TEST_REPLICA_OPTIONS,
  TestReplicaWriter,
} from '../store.fixture.js';
import { recoverRbw } from './append-and-pipeline-recovery.js';
import { initReplicaRecovery } from './block-recovery.js';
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

/** A store with 700 bytes of a block that are still being written, and a function that copies that block to it. */
async function startWithPrefix(t: TestContext, volumes: number, outcome: 'joined' | 'finalized') {
  const fixture = await new ReplicaStoreFixture(volumes).start();
  t.after(() => fixture.end());
  const data = seededBytes(2000);
  const write = (writer: TestReplicaWriter, lengthBytes: number) =>
    writer.write(data.subarray(0, lengthBytes), checksumsOf(TEST_CHECKSUM_FORMAT, data.subarray(0, lengthBytes)));
  const copy = async (announcedBytes: number, lengthBytes = announcedBytes) => {
    const { store } = fixture;
    const copier = new TestReplicaWriter(store.files);
    const target = { ...TEST_REPLICA_OPTIONS, storageId: store.volumes.at(-1)!.storageId };
    await createTemporary(store, makeTestBlock(1, 1001, announcedBytes), target, copier);
    await write(copier, lengthBytes);
    await copier.finish(outcome);
  };
  const writer = await createTestReplica(fixture.store, makeTestBlock(1));
  await write(writer, 700);
  return { fixture, data, writer, copy };
}

test('a copy does not replace a replica that a later recovery has reserved', async (t) => {
  const { fixture, copy } = await startWithPrefix(t, 1, 'finalized');
  await initReplicaRecovery(fixture.store, makeTestBlock(1), 1002);
  await assert.rejects(copy(2000), /already exists in state RUR/);
});

for (const volumes of [1, 2]) {
  test(`a finalized copy replaces an abandoned replica with the same stamp: ${volumes} volumes`, async (t) => {
    const { fixture, data, writer, copy } = await startWithPrefix(t, volumes, 'finalized');
    await assert.rejects(copy(700), /already exists in state RBW/);
    await writer.stop();
    await assert.rejects(copy(700, 600), /already exists in state RBW/);
    await copy(700);
    await assert.rejects(copy(2000), /already exists in state FINALIZED/);
    await fixture.crash();
    assert.deepEqual(await readTestReplicaContent(fixture.store, 1), data.subarray(0, 700));
  });

  test(`a replica that a power loss has shortened is replaced only by a longer copy: ${volumes} volumes`, async (t) => {
    const { fixture, data, writer, copy } = await startWithPrefix(t, volumes, 'joined');
    await writer.stop();
    await assert.rejects(copy(2000), /already exists in state RBW/);
    await fixture.crash();
    await assert.rejects(copy(700), /already exists in state RWR/);
    await assert.rejects(copy(2000, 600), /already exists in state RWR/);
    assert.deepEqual(await readTestReplicaContent(fixture.store, 1), data.subarray(0, 700));
    await copy(2000);
    const next = new TestReplicaWriter(fixture.store.files);
    await recoverRbw(fixture.store, makeTestBlock(1), asGenerationStamp(1002), 2000, 2000, next);
    await next.stop();
    await fixture.crash();
    assert.deepEqual(await readTestReplicaContent(fixture.store, 1), data);
  });
}
