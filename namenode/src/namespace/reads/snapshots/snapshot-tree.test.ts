import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { NamespaceHarness, type TestUserName, testCallerOf } from '../../harness.fixture.js';
import { CommandKind, getFileInfo } from '../../index.js';
import { dumpSubtree, runSnapshotTestStep } from '../../snapshots/copies.fixture.js';
import { getListing, type Listing } from '../listing.js';
import { liveOrSnapshotTreeAt } from './snapshot-tree.js';

test('a snapshot can be entered by users who could enter its directory when it was made', () => {
  const harness = NamespaceHarness.made();
  harness.run('root', CommandKind.MKDIRS, { path: '/d/sub', mode: 0o755, createParent: true });
  harness.run('root', CommandKind.ALLOW_SNAPSHOT, { path: '/d' });
  const mayEnter = (user: TestUserName, path: string) =>
    !isFailure(getFileInfo(liveOrSnapshotTreeAt(harness.machine.tree, path), testCallerOf(user), path));

  harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/d', name: 'open' });
  harness.run('root', CommandKind.SET_PERMISSION, { path: '/d', mode: 0o700 });
  harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/d', name: 'closed' });
  harness.run('root', CommandKind.SET_PERMISSION, { path: '/d', mode: 0o755 });
  assert.equal(mayEnter('bob', '/d/.snapshot/open/sub'), true);
  assert.equal(mayEnter('bob', '/d/.snapshot/closed/sub'), false);
  assert.equal(mayEnter('bob', '/d/sub'), true);

  harness.run('root', CommandKind.SET_PERMISSION, { path: '/d', mode: 0o700 });
  assert.equal(mayEnter('bob', '/d/.snapshot/open/sub'), true);
  assert.equal(mayEnter('bob', '/d/sub'), false);
});

test('a snapshot does not show blocks that a large file got later', () => {
  const harness = NamespaceHarness.made();
  runSnapshotTestStep(harness, { op: 'mkdirs', path: '/a' });
  runSnapshotTestStep(harness, { op: 'allow', path: '/a' });
  runSnapshotTestStep(harness, { op: 'write', path: '/a/b', blocks: 6 });
  runSnapshotTestStep(harness, { op: 'snapshot', path: '/a', name: 's' });
  const before = dumpSubtree(harness.machine.tree, '/a/.snapshot/s');
  assert.equal(before.filter((line) => line.startsWith(' block ')).length, 6);

  runSnapshotTestStep(harness, { op: 'append', path: '/a/b', close: true });
  assert.deepEqual(dumpSubtree(harness.machine.tree, '/a/.snapshot/s'), before);
});

test('a snapshot shows the newest storage policies, also those of deleted files', () => {
  const [HOT, WARM, COLD] = [7, 5, 2];
  const harness = NamespaceHarness.made();
  for (const path of ['/a/b/f1', '/a/b/f2']) runSnapshotTestStep(harness, { op: 'write', path, blocks: 1 });
  const set = (path: string, policyId: number) =>
    harness.run('root', CommandKind.SET_STORAGE_POLICY, { path, policyId });
  const policies = () =>
    ['/b', '/b/f1', '/b/f2'].map((below) => {
      const path = `/a/.snapshot/s${below}`;
      const status = getFileInfo(liveOrSnapshotTreeAt(harness.machine.tree, path), testCallerOf('root'), path);
      assert.ok(status !== undefined && !isFailure(status));
      return status.storagePolicy;
    });
  set('/a/b', WARM);
  runSnapshotTestStep(harness, { op: 'allow', path: '/a' });
  runSnapshotTestStep(harness, { op: 'snapshot', path: '/a', name: 's' });
  assert.deepEqual(policies(), [WARM, WARM, WARM]);

  set('/a/b/f1', COLD);
  assert.deepEqual(policies(), [WARM, COLD, WARM]);
  harness.run('root', CommandKind.DELETE, { path: '/a/b/f1', recursive: false });
  set('/a/b', HOT);
  assert.deepEqual(policies(), [HOT, COLD, HOT]);
  harness.run('root', CommandKind.DELETE, { path: '/a/b', recursive: true });
  assert.deepEqual(policies(), [HOT, COLD, HOT]);
  harness.run('root', CommandKind.PURGE, { limit: 1000 });
  assert.deepEqual(policies(), [HOT, COLD, HOT]);
});

test('a name that is too long to exist is not found in a snapshot', () => {
  const harness = NamespaceHarness.made();
  runSnapshotTestStep(harness, { op: 'mkdirs', path: '/a/b' });
  runSnapshotTestStep(harness, { op: 'allow', path: '/a' });
  runSnapshotTestStep(harness, { op: 'snapshot', path: '/a', name: 's' });
  for (const length of [480, 496, 497, 600, 5000]) {
    const path = `/a/.snapshot/s/${'x'.repeat(length)}`;
    assert.equal(getFileInfo(liveOrSnapshotTreeAt(harness.machine.tree, path), testCallerOf('alice'), path), undefined);
  }
});

test('each of many snapshots lists its own version of entries that change all the time', () => {
  const harness = NamespaceHarness.made();
  const root = testCallerOf('root');
  runSnapshotTestStep(harness, { op: 'mkdirs', path: '/a' });
  runSnapshotTestStep(harness, { op: 'allow', path: '/a' });
  const listed = (path: string) => {
    const { entries } = getListing(liveOrSnapshotTreeAt(harness.machine.tree, path), root, path, '') as Listing;
    return entries.map(({ name, id }) => `${name} ${id}`);
  };
  const expected = Array.from({ length: 30 }, (_, number) => {
    // Some names begin with others, and they change at different rates.
    for (let i = 0; i < 120; i++) {
      if (number % (1 + (i % 5)) !== 0) continue;
      const path = `/a/${i}`;
      runSnapshotTestStep(harness, (number + i) % 7 === 0 ? { op: 'delete', path } : { op: 'write', path, blocks: 0 });
    }
    harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/a', name: `s${number}` });
    return listed('/a');
  });
  assert.deepEqual(
    expected.map((_, number) => listed(`/a/.snapshot/s${number}`)),
    expected,
  );
});
