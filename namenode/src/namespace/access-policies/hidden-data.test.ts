import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure, orThrow } from '@rfs/base/failure';
import { S3_PUBLIC_XATTR } from '@rfs/protocol/attributes';
import { NamespaceHarness, type TestUserName, testCallerOf } from '../harness.fixture.js';
import {
  Access,
  CommandKind,
  compareSnapshots,
  filterVisibleDiffEntries,
  getFileInfo,
  getS3GatewayEntry,
  readableXAttrs,
  snapshotReadPermissionScans,
  TreeWalk,
} from '../index.js';
import { resolveInodes } from '../permissions/resolve.js';
import { setRangerPoliciesCommand } from './policies.fixture.js';

const DENIED = 'AccessControlException';
const FILE = { clientName: 'c', mode: 0o644, flags: 1, createParent: true, replication: 1, blockSizeBytes: 100 };
const NOTE = { path: '/d/a.csv', namespace: 0, name: 'note', value: Buffer.from('secret'), flags: 3, limit: 9 };

/** Everybody may do everything, except that bob may not read /d/a.csv. */
function setUp() {
  const harness = NamespaceHarness.made();
  const policies = setRangerPoliciesCommand([
    { path: '/', allow: { groups: ['public'], access: Access.ALL } },
    { path: '/d/*.csv', deny: { users: ['bob'], access: Access.READ } },
  ]);
  harness.run('root', CommandKind.SET_POLICIES, policies);
  const create = (path: string) => orThrow(harness.run('alice', CommandKind.CREATE, { ...FILE, path }));
  create(NOTE.path);
  harness.run('alice', CommandKind.SET_XATTR, NOTE);
  return { harness, tree: harness.machine.tree, create };
}

test('a tree walk enforces a deny policy on a file in a directory without subdirectories', () => {
  const { tree } = setUp();
  const attributesFor = (user: TestUserName): number => {
    let count = 0;
    new TreeWalk(tree, testCallerOf(user), tree.root()!, '/', (inode) => {
      count += readableXAttrs(tree, testCallerOf(user), inode).length;
    }).step(100);
    return count;
  };
  assert.deepEqual([attributesFor('alice'), attributesFor('bob')], [1, 0]);
});

test('only a user who may read a file marks it as a public object', () => {
  const { harness } = setUp();
  const mark = { ...NOTE, name: S3_PUBLIC_XATTR };
  assert.equal(harness.outcome('bob', CommandKind.SET_XATTR, NOTE), true);
  assert.equal(harness.outcome('bob', CommandKind.SET_XATTR, mark), DENIED);
  assert.equal(harness.outcome('bob', CommandKind.SET_XATTR, { ...NOTE, batch: { xattrs: [mark], acl: [] } }), DENIED);
  assert.equal(harness.outcome('alice', CommandKind.SET_XATTR, mark), true);
});

test('a conditional change cannot be used to probe the values of attributes that the caller may not read', () => {
  const { harness, tree } = setUp();
  const entry = orThrow(getS3GatewayEntry(tree, testCallerOf('alice'), NOTE.path, { xattrNames: [NOTE.name] }));
  const deletion = { path: NOTE.path, recursive: false, ifVersion: entry?.attributesVersion };
  assert.equal(harness.outcome('bob', CommandKind.DELETE, deletion), 'InvalidPathHandleException');
  assert.equal(harness.outcome('alice', CommandKind.DELETE, deletion), true);
});

test("neither a snapshot diff nor a lookup reveals the names in another user's upload", () => {
  const { harness, tree, create } = setUp();
  const upload = '/d/.s3-staging-1';
  for (const name of ['changed', 'deleted', 'published']) create(`${upload}/part-${name}`);
  harness.run('root', CommandKind.ALLOW_SNAPSHOT, { path: '/d' });
  harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/d', name: 's' });
  create(`${upload}/part-created`);
  harness.run('alice', CommandKind.SET_XATTR, { ...NOTE, path: `${upload}/part-changed` });
  harness.run('alice', CommandKind.DELETE, { path: `${upload}/part-deleted`, recursive: false });
  harness.run('alice', CommandKind.RENAME, { source: `${upload}/part-published`, destination: '/d/object' });
  harness.run('alice', CommandKind.RENAME, { source: NOTE.path, destination: `${upload}/part-moved` });
  const diff = (user: TestUserName, path: string): string => {
    const scans = snapshotReadPermissionScans(tree, tree.store, testCallerOf(user), path, ['s', '']);
    assert.ok(scans.every((scan) => scan.step(100) && scan.refusal === undefined));
    const { difference } = orThrow(compareSnapshots(tree, tree.store, testCallerOf(user), path, 's', ''));
    while (!difference!.step());
    return JSON.stringify(filterVisibleDiffEntries(difference!.changes, scans));
  };
  for (const path of ['/d', upload]) {
    assert.equal(new Set(diff('alice', path).match(/part-\w+/g)).size, 5);
    assert.doesNotMatch(diff('bob', path), /part-/);
  }
  assert.match(diff('bob', '/d'), /"object","id":\d+,"moved":false.*"a.csv"/);
  const isRefused = (name: string) => isFailure(getFileInfo(tree, testCallerOf('bob'), upload + name));
  assert.deepEqual(['', '/part-created', '/part-absent'].map(isRefused), [false, true, true]);
  const { id } = orThrow(resolveInodes(tree, `${upload}/part-created`)).last!;
  const byId = getFileInfo(tree, testCallerOf('bob'), `/.reserved/.inodes/${id}`);
  assert.ok(isFailure(byId));
  assert.ok(byId.message.endsWith(`inode="${upload}"`), byId.message);
});
