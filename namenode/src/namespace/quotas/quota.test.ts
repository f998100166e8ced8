import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { NamespaceHarness, type TestUserName, testCallerOf } from '../harness.fixture.js';
import { CommandKind, getContentSummary, getQuotaUsage } from '../index.js';

const UNLIMITED = 2 ** 63;

function mkdirs(harness: NamespaceHarness, path: string, user: TestUserName = 'root'): unknown {
  return harness.outcome(user, CommandKind.MKDIRS, { path, mode: 0o755, createParent: true });
}

function setQuota(
  harness: NamespaceHarness,
  path: string,
  namespaceQuota?: number,
  spaceQuotaBytes?: number,
  user: TestUserName = 'root',
) {
  return harness.run(user, CommandKind.SET_QUOTA, { path, namespaceQuota, spaceQuotaBytes });
}

function quotasOf(harness: NamespaceHarness, path: string): number[] {
  const found = getContentSummary(harness.machine.tree, harness.store, testCallerOf('root'), path);
  assert.ok(!isFailure(found) && !('scan' in found));
  return [found.namespaceQuota, found.spaceQuota];
}

function text(reply: unknown): string {
  assert.ok(isFailure(reply));
  return `${reply.code}: ${reply.message}`;
}

test('a namespace quota counts the directory itself, and survives a restart', () => {
  const harness = NamespaceHarness.made();
  mkdirs(harness, '/d');
  assert.equal(setQuota(harness, '/d', 2), true);
  harness.restart();
  assert.deepEqual(quotasOf(harness, '/d'), [2, -1]);
  assert.equal(mkdirs(harness, '/d/a'), true);
  assert.equal(
    text(harness.run('root', CommandKind.MKDIRS, { path: '/d/b', mode: 0o755, createParent: true })),
    'NSQuotaExceededException: The NameSpace quota (directories and files) of directory /d is exceeded: quota=2 file count=3',
  );
});

test('a quota that is not in the call is not changed, and -1 removes it', () => {
  const harness = NamespaceHarness.made();
  mkdirs(harness, '/d');
  setQuota(harness, '/d', 5, 1000);
  setQuota(harness, '/d', undefined, -1);
  assert.deepEqual(quotasOf(harness, '/d'), [5, -1]);
  setQuota(harness, '/d', -1, undefined);
  assert.deepEqual(quotasOf(harness, '/d'), [-1, -1]);
});

test("the root's namespace quota is the highest unless another is set", () => {
  const harness = NamespaceHarness.made();
  assert.deepEqual(quotasOf(harness, '/'), [UNLIMITED, -1]);
  setQuota(harness, '/', 10, undefined);
  harness.restart();
  assert.deepEqual(quotasOf(harness, '/'), [10, -1]);
  setQuota(harness, '/', -1, undefined);
  harness.restart();
  assert.deepEqual(quotasOf(harness, '/'), [UNLIMITED, -1]);
});

test('only a superuser sets quotas, and only on directories', () => {
  const harness = NamespaceHarness.made();
  mkdirs(harness, '/mine', 'alice');
  assert.equal(
    text(setQuota(harness, '/mine', 1, 1, 'alice')),
    'AccessControlException: Access denied for user alice. Superuser privilege is required for operation setSpaceQuota',
  );
  assert.equal(text(setQuota(harness, '/none', 1)), 'FileNotFoundException: Directory does not exist: /none');
});

test('a rename needs free quota only below the common ancestor', () => {
  const harness = NamespaceHarness.made();
  mkdirs(harness, '/q/from/x/y');
  mkdirs(harness, '/q/full');
  setQuota(harness, '/q', 5);
  setQuota(harness, '/q/full', 2);
  const rename = (source: string, destination: string): unknown =>
    harness.outcome('root', CommandKind.RENAME2, { source, destination });
  assert.equal(rename('/q/from/x', '/q/full/x'), 'NSQuotaExceededException');
  assert.equal(rename('/q/from/x/y', '/q/full/y'), true);
  assert.equal(rename('/q/from/x', '/q/x'), true);
});

test('the owner of the parent directory may set a quota if this is configured', () => {
  const harness = NamespaceHarness.made();
  mkdirs(harness, '/alice', 'alice');
  mkdirs(harness, '/alice/d', 'alice');
  assert.match(text(setQuota(harness, '/alice/d', 5, 5, 'alice')), /^AccessControlException/);
  harness.run('root', CommandKind.CONFIGURE, { ...harness.machine.limits, ownersSetQuota: true });
  assert.equal(setQuota(harness, '/alice/d', 5, 5, 'alice'), true);
  const refusal = 'Access denied for user alice. Superuser or owner of parent directory privilege is required';
  for (const path of ['/alice', '/']) {
    assert.equal(text(setQuota(harness, path, 5, 5, 'alice')), `AccessControlException: ${refusal}`);
  }
  assert.match(text(setQuota(harness, '/alice/none/d', 5, 5, 'alice')), /^FileNotFoundException/);
});

test('data that exists only in a snapshot counts against the quota until the snapshot is deleted', () => {
  const harness = NamespaceHarness.made();
  mkdirs(harness, '/d/a/b');
  setQuota(harness, '/d', 3);
  harness.run('root', CommandKind.ALLOW_SNAPSHOT, { path: '/d' });
  harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/d', name: 's' });
  harness.run('root', CommandKind.DELETE, { path: '/d/a', recursive: true });
  harness.restart();
  assert.equal(
    text(harness.run('root', CommandKind.MKDIRS, { path: '/d/c', mode: 0o755, createParent: true })),
    'NSQuotaExceededException: The NameSpace quota (directories and files) of directory /d is exceeded: quota=3 file count=4',
  );
  const usage = getQuotaUsage(harness.machine.tree, harness.store, testCallerOf('root'), '/d');
  assert.ok('fileCount' in usage);
  assert.equal(usage.fileCount + usage.directoryCount, 3);
  harness.run('root', CommandKind.DELETE_SNAPSHOT, { path: '/d', name: 's' });
  assert.equal(mkdirs(harness, '/d/c'), true);
});
