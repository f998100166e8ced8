import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { NamespaceHarness, type TestUserName } from '../../harness.fixture.js';
import { CommandKind, getFileBlocks, INTERNAL_CALLER } from '../../index.js';
import type { File } from '../../inodes/inode.js';

const storages = [{ datanodeUuid: 'd', storageId: 's' }];

/** A closed file of ten bytes, which a snapshot has too. */
function setUp() {
  const h = NamespaceHarness.made();
  const writer = { path: '/d/f', clientName: 'c' };
  const file = { mode: 0o644, flags: 3, createParent: true, replication: 1, blockSizeBytes: 100 };
  const { id: fileId } = h.run('alice', CommandKind.CREATE, { ...writer, ...file }) as File;
  const added = h.run('alice', CommandKind.ADD_BLOCK, { ...writer, fileId, targets: storages, minimal: [] });
  const { id: blockId, stamp } = added as { id: number; stamp: number };
  const last = { blockId, stamp, lengthBytes: 10 };
  h.run('alice', CommandKind.COMPLETE, { ...writer, fileId, last, minimal: [last] });
  h.run('root', CommandKind.ALLOW_SNAPSHOT, { path: '/d' });
  h.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/d', name: 's' });
  const adopt = (user: TestUserName, newerBy: number, lengthBytes: number) => {
    const adopted = { blockId, stamp: stamp + newerBy, lengthBytes };
    const result = h.run(user, CommandKind.RELEASE_LEASE, { path: '/d/f', minimal: [], reported: storages, adopted });
    return isFailure(result) ? result.message : result;
  };
  return { h, fileId, last, adopt };
}

test('the recovery of an adopted block has a stamp above that of its replicas, and gives the file their length', () => {
  const { h, fileId, last, adopt } = setUp();
  assert.equal(adopt('root', 50, 30), false);
  h.restart();
  const recovered = { block: last, inodeId: fileId, newStamp: last.stamp + 51, newLengthBytes: 40, storages };
  h.run('root', CommandKind.COMMIT_BLOCK_SYNCHRONIZATION, { ...recovered, closeFile: true, deleteBlock: false });
  const found = getFileBlocks(h.machine.tree, INTERNAL_CALLER, '/d/f', 0, 100);
  assert.ok(!isFailure(found));
  assert.deepEqual([found.underConstruction, found.blocks[0]?.lengthBytes], [false, 40]);
});

test('only a superuser adopts replicas, only newer ones, only once, and none that would shorten a snapshot', () => {
  const { adopt } = setUp();
  assert.match(String(adopt('alice', 1, 30)), /Superuser privilege/);
  assert.match(String(adopt('root', 0, 30)), /has changed/);
  assert.match(String(adopt('root', 1, 5)), /shorter than the block in its snapshots/);
  assert.equal(adopt('root', 1, 30), false);
  assert.match(String(adopt('root', 9, 30)), /it is open/);
});
