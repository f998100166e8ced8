import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import { FailingFileSystem } from '../disk/failing-file-system.fixture.js';
import { isPinned, pinReplica } from '../pinning.js';

import type { ReplicaStore } from '../replica-store.js';
import {
  makeTestBlock,
  ReplicaStoreFixture,
  readTestReplicaContent,
  seededBytes,
  storeTestReplica,
} from '../store.fixture.js';
import { moveToVolume } from './move-to-volume.js';

const DATA = seededBytes(3000);
const BLOCK = makeTestBlock(5);

function move(store: ReplicaStore): Promise<void> {
  const { storageId } = store.volumes[1]!;
  const unreadable = () => undefined;
  return moveToVolume(store, makeTestBlock(5, 1001, DATA.length), {
    storageType: 'DISK',
    storageId,
    deleteHint: '',
    pace: {},
    unreadable,
  });
}

/** The files with data of the block, also unfinished copies. */
function dataFiles({ volumes }: ReplicaStore): string[] {
  const paths = volumes.flatMap((one) => [
    `${one.finalizedPath(BLOCK.blockId)}/blk_5`,
    `${one.directories.tmp}/moving_5`,
  ]);
  return paths.filter((path) => fs.existsSync(path));
}

test('a crash at any step of a move leaves exactly one replica, with all its bytes', async () => {
  const places = new Set<number>();
  for (let step = 0, isCut = true; isCut; step++) {
    const disk = new FailingFileSystem();
    const fixture = await new ReplicaStoreFixture(2, disk.files).start();
    await storeTestReplica(fixture.store, BLOCK, DATA);
    disk.failAt(step, true);
    await move(fixture.store).catch(() => undefined);
    isCut = disk.mend();
    const { store } = await fixture.crash();
    assert.deepEqual([await readTestReplicaContent(store, 5), dataFiles(store).length], [DATA, 1], `step ${step}`);
    if (isCut) places.add(store.view(BLOCK.blockId)!.volume.index);
    await fixture.end();
  }
  assert.equal(places.size, 2, 'some crashes are before the moment of decision, some after it');
});

test('a move between volumes discards a copy that differs from its source, and preserves the pinning of a replica', async () => {
  const fixture = await new ReplicaStoreFixture(2).start();
  const { store } = fixture;
  await storeTestReplica(store, BLOCK, DATA);
  await store.serialized(BLOCK.blockId, (locked) => pinReplica(locked, store.view(BLOCK.blockId)!));
  const { replace } = fixture.files;
  fixture.files.replace = (path, checksums) => {
    fs.writeFileSync(path.replace('.meta', ''), seededBytes(3000, 2));
    return replace(path, checksums);
  };
  await assert.rejects(move(store), /does not match its checksums/);
  fixture.files.replace = replace;
  assert.deepEqual([store.view(BLOCK.blockId)!.volume.index, dataFiles(store).length], [0, 1]);
  await move(store);
  assert.deepEqual([store.view(BLOCK.blockId)!.volume.index, await isPinned(store, BLOCK)], [1, true]);
  await fixture.end();
});
