import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { NamespaceHarness, testCallerOf } from '../../harness.fixture.js';
import { CommandKind, listSnapshots } from '../../index.js';

/** Each of these rules was found by comparing answers with those of Apache's namenode. */

/** A directory /d that all users may use, with a snapshot s and a child directory. */
function withSnapshot(): NamespaceHarness {
  const harness = NamespaceHarness.made();
  harness.run('root', CommandKind.MKDIRS, { path: '/d/a', mode: 0o777, createParent: true });
  harness.run('root', CommandKind.SET_PERMISSION, { path: '/d', mode: 0o777 });
  harness.run('root', CommandKind.ALLOW_SNAPSHOT, { path: '/d' });
  harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/d', name: 's' });
  return harness;
}

test('a directory with snapshots cannot be renamed, not even to itself', () => {
  const harness = withSnapshot();
  const reply = harness.run('root', CommandKind.RENAME2, { source: '/d', destination: '/d', overwrite: false });
  assert.equal(isFailure(reply) && reply.code, 'SnapshotException');
});

test('the list of snapshots has the present number of entries of their directory', () => {
  const harness = withSnapshot();
  harness.run('root', CommandKind.MKDIRS, { path: '/d/b', mode: 0o777, createParent: true });
  const listed = listSnapshots(harness.machine.tree, testCallerOf('root'), '/d');
  assert.ok(!isFailure(listed));
  assert.equal(listed[0]?.status.childCount, 2);
});
