import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import { checksumsOf } from '../content/chunk-checksums.js';
import { FailingFileSystem } from '../disk/failing-file-system.fixture.js';
import { META_HEADER_BYTES } from '../disk/meta-header.js';
import {
  makeTestBlock,
  ReplicaStoreFixture,
  readTestReplicaContent,
  seededBytes,
  storeTestReplica,
  TEST_CHECKSUM_FORMAT,
  TestReplicaWriter,
} from '../store.fixture.js';
import { createRepairReplica } from './repair-replica.js';

const DATA = seededBytes(3000);
const SUMS = checksumsOf(TEST_CHECKSUM_FORMAT, DATA);
const BLOCK = makeTestBlock(5, 1001, DATA.length);

/** Returns a function that empties the files that were created from now on and not synced, as a power loss may. */
function trackUnsynced({ files }: ReplicaStoreFixture): () => void {
  const { open, rename } = files;
  const unsynced = new Set<string>();
  files.open = async (path, mode) => {
    const file = await open(path, mode);
    if (mode === 'create') unsynced.add(path);
    return { ...file, sync: (done) => file.sync((error) => done(unsynced.delete(path) ? null : error)) };
  };
  files.rename = async (from, to) => {
    await rename(from, to);
    if (unsynced.delete(from)) unsynced.add(to);
  };
  return () => {
    for (const path of unsynced) fs.truncateSync(path, 0);
  };
}

async function repair({ store }: ReplicaStoreFixture): Promise<void> {
  const user = new TestReplicaWriter();
  user.failed = () => undefined;
  const { replica } = await createRepairReplica(store, BLOCK, TEST_CHECKSUM_FORMAT, user);
  const { writer } = user;
  writer.append(DATA, SUMS);
  await writer.drained();
  if (replica.onDiskBytes < DATA.length) {
    await user.stop();
    throw new Error('the copy is not complete');
  }
  await user.finish('repaired');
}

test('after a power loss at any step of a repair, each file is the old one or the new one', async () => {
  const oldData = Buffer.from(DATA).fill(0, 600, 610);
  const images = new Set<string>();
  for (let step = 0, isCut = true; isCut; step++) {
    const disk = new FailingFileSystem();
    const fixture = await new ReplicaStoreFixture(2, disk.files).start();
    await storeTestReplica(fixture.store, BLOCK, DATA);
    const paths = await fixture.store.pathsOf(fixture.store.requireExact(BLOCK));
    const oldMeta = fs.readFileSync(paths.meta).fill(0, META_HEADER_BYTES, META_HEADER_BYTES + 4);
    fs.writeFileSync(paths.data, oldData);
    fs.writeFileSync(paths.meta, oldMeta);
    const losePower = trackUnsynced(fixture);
    disk.failAt(step, true);
    await repair(fixture).catch(() => undefined);
    isCut = disk.mend();
    losePower();
    const { store } = await fixture.crash();
    assert.deepEqual(await store.pathsOf(store.requireExact(BLOCK)), paths);
    const [data, meta] = [fs.readFileSync(paths.data), fs.readFileSync(paths.meta)];
    const dataAge = data.equals(oldData) ? 'old' : data.equals(DATA) && 'new';
    const metaAge = meta.equals(oldMeta) ? 'old' : meta.subarray(META_HEADER_BYTES).equals(SUMS) && 'new';
    images.add(`${dataAge} ${metaAge}`);
    await repair(fixture);
    assert.deepEqual(await readTestReplicaContent(store, 5), DATA, `step ${step}`);
    await fixture.end();
  }
  assert.deepEqual([...images], ['old old', 'new old', 'new new']);
});
