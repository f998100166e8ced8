import assert from 'node:assert/strict';
import fs from 'node:fs';
import { type TestContext, test } from 'node:test';
import { checksumsOf } from '../content/chunk-checksums.js';
import { type ChecksumFormat, ChecksumType } from '../disk/meta-header.js';
import {
  asGenerationStamp,
  createTestReplica,
  makeTestBlock,
  ReplicaStoreFixture,
  readTestReplicaContent,
  seededBytes,
  TEST_CHECKSUM_FORMAT,
  TestReplicaWriter,
} from '../store.fixture.js';
import { recoverAppend, recoverClose, recoverRbw } from './append-and-pipeline-recovery.js';

const BLOCK = makeTestBlock(7);
const DATA = seededBytes(2000);
const STAMP = asGenerationStamp(1002);
const RECOVERIES = {
  streaming: ({ store }: ReplicaStoreFixture) =>
    recoverRbw(store, BLOCK, STAMP, DATA.length, DATA.length, new TestReplicaWriter()),
  append: ({ store }: ReplicaStoreFixture) => recoverAppend(store, BLOCK, STAMP, DATA.length, new TestReplicaWriter()),
  close: ({ store }: ReplicaStoreFixture) => recoverClose(store, BLOCK, STAMP, DATA.length),
};

/** A store whose machine has rebooted while DATA was in a pipeline. The data file then has `onDisk`. */
async function reboot(t: TestContext, onDisk: Buffer, format: ChecksumFormat = TEST_CHECKSUM_FORMAT) {
  const fixture = await new ReplicaStoreFixture(1).start();
  t.after(() => fixture.end());
  const writer = await createTestReplica(fixture.store, BLOCK, format);
  await writer.write(DATA, checksumsOf(format, DATA));
  fs.writeFileSync((await writer.replica.paths()).data, onDisk);
  fixture.files.bootId = async () => 'another boot';
  return fixture.crash();
}

for (const [stage, recover] of Object.entries(RECOVERIES)) {
  test(`${stage} recovery takes back a replica that has all acknowledged bytes after a reboot`, async (t) => {
    const fixture = await reboot(t, DATA);
    await recover(fixture);
    const view = fixture.store.view(BLOCK.blockId);
    assert.deepEqual([view?.generationStamp, view?.visibleBytes], [STAMP, DATA.length]);
    assert.deepEqual(await readTestReplicaContent(fixture.store, 7), DATA);
  });

  test(`an outdated ${stage} recovery does not stop a newer pipeline`, async (t) => {
    const fixture = await new ReplicaStoreFixture(1).start();
    t.after(() => fixture.end());
    const writer = await createTestReplica(fixture.store, makeTestBlock(7, STAMP + 1));
    await assert.rejects(recover(fixture), /unexpected generation stamp/);
    assert.equal(writer.replica.owner, writer);
  });

  test(`${stage} recovery refuses a replica that is short, has a hole or lacks checksums after a reboot`, async (t) => {
    for (const fixture of [
      await reboot(t, DATA.subarray(0, 1024)),
      await reboot(t, Buffer.from(DATA).fill(0, 512, 1024)),
      await reboot(t, DATA, { ...TEST_CHECKSUM_FORMAT, type: ChecksumType.NULL }),
    ]) {
      await assert.rejects(recover(fixture), /length|no checksums/);
      assert.equal(fixture.store.view(BLOCK.blockId)?.state, 'RWR');
    }
  });
}
