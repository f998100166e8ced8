import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RfsPublishModeProto as Mode } from '@rfs/protocol/messages';
import { NamespaceHarness, type TestUserName, testCallerOf } from '../../harness.fixture.js';
import { CommandKind } from '../../index.js';
import type { Directory, File } from '../../inodes/inode.js';
import { resolveInodes } from '../../permissions/resolve.js';
import { listDeleted, retainedDeletionSpace } from '../../reads/deleted-entries.js';
import { aclOf } from '../../tree/attributes.js';
import type { ResolvedPath } from '../../tree/resolved-path.js';
import { listRetainedDeletions, type RetainedDeletion } from '../../tree/retained-deletions.js';

function setUp() {
  const h = NamespaceHarness.made();
  h.run('root', CommandKind.CONFIGURE, { ...h.machine.limits, deleteRetentionMs: 1000 });
  const at = (path: string) => (resolveInodes(h.machine.tree, path) as ResolvedPath).last;
  const open = (path: string, user: TestUserName = 'alice') => {
    const file = { mode: 0o644, clientName: 'c', flags: 3, createParent: true, replication: 2, blockSizeBytes: 100 };
    const { id } = h.run(user, CommandKind.CREATE, { path, ...file }) as File;
    const targets = [{ datanodeUuid: 'd', storageId: 's' }];
    const added = h.run(user, CommandKind.ADD_BLOCK, { path, fileId: id, clientName: 'c', targets, minimal: [] });
    const { id: blockId, stamp } = added as { id: number; stamp: number };
    return { path, fileId: id, clientName: 'c', block: { blockId, stamp } };
  };
  const closing = ({ block, ...file }: ReturnType<typeof open>, lengthBytes: number) => {
    const last = { ...block, lengthBytes };
    return { ...file, last, minimal: [last] };
  };
  const write = (path: string, lengthBytes = 10, user: TestUserName = 'alice') => {
    assert.equal(h.run(user, CommandKind.COMPLETE, closing(open(path, user), lengthBytes)), true);
    return at(path)?.id as number;
  };
  return {
    ...{ h, at, open, closing, write },
    mkdir: (path: string, mode: number, user: TestUserName = 'alice') =>
      h.run(user, CommandKind.MKDIRS, { path, mode }),
    rm: (path: string, user: TestUserName = 'alice') =>
      assert.equal(h.run(user, CommandKind.DELETE, { path, recursive: true }), true),
    undelete: (path: string, user: TestUserName = 'alice', inodeId?: number) =>
      h.outcome(user, CommandKind.UNDELETE, { path, inodeId }),
    removedBlocks: () => h.blockEvents.filter((event) => event.startsWith('removed')).length,
  };
}

test('a deleted tree uses no quota, is unreachable by inode id, and can be undeleted after a restart', () => {
  const { h, at, write, rm, undelete, removedBlocks } = setUp();
  const id = write('/q/t/part/f');
  rm('/q/t');
  h.restart();
  const { tree } = h.machine;
  assert.deepEqual([tree.root()?.fileCount, (at('/q') as Directory).spaceBytes, tree.byId(id)], [0, 0, undefined]);
  assert.deepEqual(retainedDeletionSpace(tree), { lengthBytes: 10, spaceBytes: 20, files: 1, directories: 2 });
  assert.equal(h.machine.currentBlocks().ofFile(id as File['id']).length, 1);
  h.run('root', CommandKind.SET_QUOTA, { path: '/q', spaceQuotaBytes: 19 });
  assert.equal(undelete('/q/t'), 'DSQuotaExceededException');
  h.run('root', CommandKind.SET_QUOTA, { path: '/q', spaceQuotaBytes: 20 });
  assert.deepEqual([undelete('/q/t/part'), undelete('/q/t')], ['FileNotFoundException', true]);
  assert.deepEqual([at('/q/t/part/f')?.id, retainedDeletionSpace(tree).files, removedBlocks()], [id, 0, 0]);
});

test('files overwritten by create or rename can be undeleted, newest first, and never over an existing entry', () => {
  const { h, at, write, rm, undelete } = setUp();
  const ids = [write('/f'), write('/f'), write('/g')];
  h.run('alice', CommandKind.RENAME2, { source: '/g', destination: '/f', overwrite: true });
  const listed = listDeleted(h.machine.tree, testCallerOf('bob'), '/', '', 10) as RetainedDeletion[];
  assert.deepEqual(
    listed.map(({ record }) => [record.inodeId, record.user, record.isReplaced]),
    [
      [ids[0], 'alice', true],
      [ids[1], 'alice', true],
    ],
  );
  assert.equal(undelete('/f'), 'FileAlreadyExistsException');
  assert.deepEqual([undelete('/first', 'alice', ids[0]), at('/first')?.id], [true, ids[0]]);
  rm('/f');
  assert.deepEqual([undelete('/f'), at('/f')?.id], [true, ids[2]]);
});

test('content overwritten by a publish can be undeleted as a file with the same attributes', () => {
  const { h, at, open, closing, write, undelete, removedBlocks } = setUp();
  const id = write('/f', 10);
  const entries = [{ scope: 0, type: 0, access: 4, name: 'bob' }];
  h.run('alice', CommandKind.CHANGE_ACL, { path: '/f', change: 1, entries });
  const staged = closing(open('/staged'), 7);
  h.run('alice', CommandKind.PUBLISH, {
    ...staged,
    target: '/f',
    mode: Mode.REPLACE_CONTENT,
    xattrs: [],
    maxXAttrs: 9,
  });
  assert.equal(undelete('/old', 'alice', staged.fileId), true);
  const [now, old] = [at('/f') as File, at('/old') as File];
  assert.deepEqual([now.id, now.lengthBytes, old.lengthBytes, removedBlocks()], [id, 7, 10, 0]);
  assert.deepEqual(aclOf(h.machine.tree, old).entries, aclOf(h.machine.tree, now).entries);
  assert.equal(h.machine.tree.root()?.spaceBytes, 34);
});

test('an undelete needs the right to have deleted the entry from its own directory', () => {
  const { mkdir, write, rm, undelete, h } = setUp();
  mkdir('/private', 0o700);
  mkdir('/tmp', 0o1777, 'root');
  mkdir('/open', 0o777);
  mkdir('/open/tree', 0o755);
  const secret = write('/private/f');
  for (const path of ['/tmp/f', '/open/tree/f']) write(path);
  for (const path of ['/private/f', '/tmp/f', '/open/tree']) rm(path);
  for (const path of ['/private/f', '/tmp/f', '/open/tree'])
    assert.equal(undelete(path, 'carol'), 'AccessControlException', path);
  assert.equal(undelete('/mine', 'carol', secret), 'AccessControlException');
  h.run('alice', CommandKind.RENAME2, { source: '/private', destination: '/renamed' });
  mkdir('/private', 0o777, 'carol');
  assert.deepEqual([undelete('/private/f', 'carol'), undelete('/renamed/f')], ['FileNotFoundException', true]);
});

test('the new owner of an emptied directory can neither list nor undelete its former entries', () => {
  const { h, mkdir, write, rm, undelete } = setUp();
  const listed = (user: TestUserName) =>
    (listDeleted(h.machine.tree, testCallerOf(user), '/top/d', '', 1) as RetainedDeletion[]).length;
  mkdir('/top', 0o700);
  mkdir('/top/d', 0o777);
  const secret = write('/top/d/a');
  rm('/top/d/a');
  h.run('alice', CommandKind.SET_PERMISSION, { path: '/top', mode: 0o755 });
  assert.deepEqual([listed('carol'), listed('alice')], [0, 1]);
  assert.equal(undelete('/top/d/a', 'carol'), 'AccessControlException');
  assert.equal(undelete('/mine', 'carol', secret), 'AccessControlException');
  write('/top/d/b');
  rm('/top/d/b');
  assert.deepEqual([listed('carol'), undelete('/top/d/b', 'carol'), undelete('/top/d/a')], [1, true, true]);
});

test('an entry can be undeleted only into its original encryption zone', () => {
  const { h, at, mkdir, rm, undelete } = setUp();
  mkdir('/zone/plain', 0o777);
  rm('/zone/plain');
  h.run('root', CommandKind.CREATE_ENCRYPTION_ZONE, { path: '/zone', keyName: 'k', suite: 2 });
  assert.equal(undelete('/zone/plain'), 'IOException');
  mkdir('/zone/d', 0o777);
  const id = at('/zone/d')?.id;
  rm('/zone/d');
  assert.deepEqual([undelete('/outside', 'alice', id), undelete('/zone/d')], ['IOException', true]);
});

test('a purge frees the blocks that no snapshot has, and may take only a part of a tree', () => {
  const { h, at, write, rm, undelete, removedBlocks } = setUp();
  write('/s/t/kept');
  h.run('root', CommandKind.ALLOW_SNAPSHOT, { path: '/s' });
  h.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/s', name: 'one' });
  for (const path of ['/s/t/secret', '/s/t/other']) write(path);
  const inodeId = at('/s/t')?.id as number;
  rm('/s/t');
  assert.equal(h.outcome('alice', CommandKind.PURGE_DELETED, { entries: [{ inodeId }] }), 'AccessControlException');
  h.run('root', CommandKind.PURGE_DELETED, { entries: [{ inodeId, below: 'secret' }] });
  assert.deepEqual([undelete('/s/t'), at('/s/t/secret'), removedBlocks()], [true, undefined, 1]);
  assert.equal(h.run('root', CommandKind.PURGE_DELETED, { entries: [{ inodeId }] }), 0);
  rm('/s/t');
  h.run('root', CommandKind.PURGE_DELETED, { entries: [{ inodeId }] });
  h.run('root', CommandKind.PURGE, { limit: 100 });
  assert.deepEqual([listRetainedDeletions(h.machine.tree, 9), removedBlocks()], [[], 2]);
  h.run('root', CommandKind.DELETE_SNAPSHOT, { path: '/s', name: 'one' });
  h.run('root', CommandKind.PURGE, { limit: 100 });
  assert.equal(h.machine.state.blockCount, 0);
});

test('the writer of a deleted file is refused, and the lease is recovered', () => {
  const { h, open, closing, rm } = setUp();
  const file = open('/f');
  rm('/f');
  assert.equal(h.outcome('alice', CommandKind.COMPLETE, closing(file, 5)), 'FileNotFoundException');
  h.run('root', CommandKind.RELEASE_LEASE, { inodeId: file.fileId, minimal: [], reported: [] });
  const recovered = {
    newStamp: h.machine.state.lastStamp,
    newLengthBytes: 5,
    closeFile: true,
    deleteBlock: false,
    storages: [],
  };
  h.run('root', CommandKind.COMMIT_BLOCK_SYNCHRONIZATION, { block: file.block, inodeId: file.fileId, ...recovered });
  assert.deepEqual([h.machine.leases.fileCount, retainedDeletionSpace(h.machine.tree).lengthBytes], [0, 5]);
});
