import assert from 'node:assert/strict';
import fs from 'node:fs';
import { test } from 'node:test';
import type { BlockId } from '@rfs/base/ids';
import { realFileSystem } from '../disk/node-files.fixture.js';
import {
  createTestReplica,
  makeTestBlock,
  ReplicaStoreFixture,
  seededBytes,
  storeTestReplica,
} from '../store.fixture.js';

const code = (name: string) => Object.assign(new Error(name), { code: name });

test('a volume does not fail when a file is missing, but it does when a directory is missing', async () => {
  const fixture = await new ReplicaStoreFixture(2).start();
  const { store } = fixture;
  await storeTestReplica(store, makeTestBlock(1), seededBytes(100));
  const { volume } = store.view(1 as BlockId)!;
  store.diskError(volume, code('ENOENT'));
  store.diskError(volume, code('ENOSPC'));
  await store.close();
  assert.equal(volume.failure, null);
  fs.rmSync(fixture.root, { recursive: true });
});

test('a volume whose directory became a file fails at the next write, and the other volume still works', async () => {
  const fixture = await new ReplicaStoreFixture(2).start();
  const { store } = fixture;
  const [first, second] = store.volumes;
  fs.renameSync(first!.directories.pool, `${first!.directories.pool}-gone`);
  fs.writeFileSync(first!.directories.pool, '');
  await assert.rejects(createTestReplica(store, makeTestBlock(1)));
  while (first!.failure === null) await new Promise(setImmediate);
  for (const id of [2, 3, 4]) {
    await storeTestReplica(store, makeTestBlock(id), seededBytes(100));
    assert.equal(store.view(id as BlockId)?.volume, second);
  }
  assert.ok(fixture.events.includes('failed 0'));
  await fixture.end();
});

test('after EIO a volume fails only if its check fails too', async () => {
  const fixture = await new ReplicaStoreFixture(2).start();
  const { store } = fixture;
  const [good, bad] = store.volumes;
  fixture.files.replace = (path, text) =>
    path.startsWith(bad!.directory) ? Promise.reject(code('EIO')) : realFileSystem.replace(path, text);
  for (const volume of store.volumes) store.diskError(volume, code('EIO'));
  await store.checks.idle();
  assert.deepEqual([good!.failure, bad!.failure?.message], [null, 'EIO']);
  await fixture.end();
});

test('a start skips odd files and directories, and serves the rest of the volume', async () => {
  const fixture = await new ReplicaStoreFixture(1).start();
  await storeTestReplica(fixture.store, makeTestBlock(1), seededBytes(100));
  const { finalized, rbw, tmp } = fixture.store.volumes[0]!.directories;
  fs.writeFileSync(`${finalized}/subdir7`, '');
  fs.symlinkSync('blk_2', `${finalized}/subdir0/subdir0/blk_2`);
  fs.mkdirSync(`${rbw}/blk_3`);
  fs.writeFileSync(`${rbw}/blk_3_1001.meta`, seededBytes(11));
  fs.mkdirSync(`${tmp}/directory`);
  await fixture.crash();
  assert.deepEqual(fixture.events.slice(-3), ['skipped subdir7', 'skipped blk_2', 'skipped blk_3']);
  assert.deepEqual([fixture.store.volumes[0]!.failure, fixture.store.finalizedCount], [null, 1]);
  assert.equal(fixture.store.volumes[0]!.hasSkippedReplicas, false);
  await fixture.end();
});

test('a volume has skipped replicas if the start cannot read a directory that can contain some', async () => {
  const fixture = await new ReplicaStoreFixture(1).start();
  await storeTestReplica(fixture.store, makeTestBlock(1), seededBytes(100));
  for (const [name, error, hasSkipped] of [
    ['subdir0', 'EACCES', true],
    ['subdir0', 'EIO', true],
    ['rfs-damaged', 'EACCES', false],
  ] as const) {
    fixture.files.list = (path) => (path.endsWith(name) ? Promise.reject(code(error)) : realFileSystem.list(path));
    await fixture.crash();
    assert.equal(fixture.store.volumes[0]!.hasSkippedReplicas, hasSkipped);
  }
  await fixture.end();
});
