import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import type { BlockId } from '@rfs/base/ids';
import { checksumsOf } from '../content/chunk-checksums.js';
import {
  asGenerationStamp,
  createTestReplica,
  makeTestBlock,
  ReplicaStoreFixture,
  readTestReplicaContent,
  seededBytes,
  storeTestReplica,
  TEST_CHECKSUM_FORMAT,
  TEST_REPLICA_OPTIONS,
  TestReplicaWriter,
} from '../store.fixture.js';
import { initReplicaRecovery, updateReplicaUnderRecovery } from '../writing/block-recovery.js';
import { createRbw } from '../writing/create-replica.js';

const DATA = seededBytes(700);

test('a replica that two volumes reach through a link is not deleted as a duplicate of itself', async () => {
  const fixture = await new ReplicaStoreFixture(2).start();
  await storeTestReplica(fixture.store, makeTestBlock(1), DATA);
  const [first, second] = fixture.store.volumes;
  fs.rmSync(second!.directories.finalized, { recursive: true });
  fs.symlinkSync(first!.directories.finalized, second!.directories.finalized);
  await fixture.crash();
  assert.deepEqual(await readTestReplicaContent(fixture.store, 1), DATA);
  await fixture.end();
});

test('a late request to create a replica removes neither a newer one nor one under recovery', async () => {
  const fixture = await new ReplicaStoreFixture(1).start();
  const { store } = fixture;
  await (await createTestReplica(store, makeTestBlock(1, 1005))).write(DATA, checksumsOf(TEST_CHECKSUM_FORMAT, DATA));
  await assert.rejects(
    createRbw(store, makeTestBlock(1), asGenerationStamp(1002), TEST_REPLICA_OPTIONS, new TestReplicaWriter()),
    /already exists/,
  );
  await initReplicaRecovery(store, makeTestBlock(1), 1007);
  await assert.rejects(
    createRbw(store, makeTestBlock(1), asGenerationStamp(1006), TEST_REPLICA_OPTIONS, new TestReplicaWriter()),
    /already exists/,
  );
  assert.deepEqual(await readTestReplicaContent(store, 1), DATA);
  await fixture.end();
});

test('a truncation changes no file that has a second hard link', async () => {
  const fixture = await new ReplicaStoreFixture(1).start();
  const { store } = fixture;
  await storeTestReplica(store, makeTestBlock(1), DATA);
  const { data, meta } = await store.pathsOf(store.view(1 as BlockId)!);
  const saved = [data, meta].map((path, i) => {
    fs.linkSync(path, `${fixture.root}/${i}`);
    return fs.readFileSync(path);
  });
  await initReplicaRecovery(store, makeTestBlock(1), 1002);
  await updateReplicaUnderRecovery(store, makeTestBlock(1, 1001, 700), asGenerationStamp(1002), 0 as BlockId, 100);
  assert.deepEqual(await readTestReplicaContent(store, 1), DATA.subarray(0, 100));
  assert.deepEqual([fs.readFileSync(`${fixture.root}/0`), fs.readFileSync(`${fixture.root}/1`)], saved);
  await fixture.end();
});
