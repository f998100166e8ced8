import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import { subdirOf } from '../disk/layout.js';
import {
  asGenerationStamp,
  makeTestBlock,
  ReplicaStoreFixture,
  seededBytes,
  storeTestReplica,
  TestReplicaWriter,
} from '../store.fixture.js';
import { openReplicaForAppend } from '../writing/append-and-pipeline-recovery.js';

test('no digest is recorded for data that does not match its checksums', async (t) => {
  const fixture = await new ReplicaStoreFixture(1).start();
  t.after(() => fixture.end());
  const { store } = fixture;
  const [block, stamp, writer] = [makeTestBlock(1), asGenerationStamp(1002), new TestReplicaWriter()];
  await storeTestReplica(store, block, seededBytes(2048));
  await openReplicaForAppend(store, block, stamp, 2048, writer);
  const view = store.view(block.blockId)!;
  fs.writeFileSync((await store.pathsOf(view)).data, Buffer.alloc(2048));
  await writer.finish();
  await fixture.digestQueue.idle();
  assert.equal(await view.volume.catalog.find(subdirOf(block.blockId), block.blockId, stamp), null);
  assert.ok(fixture.events.includes('unread 1 the chunk at 0 does not match its checksum'));
});
