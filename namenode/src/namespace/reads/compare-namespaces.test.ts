import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CommandKind } from '../../generated/command.js';
import { harnessWithTwoSnapshots, runSnapshotTestStep } from '../snapshots/copies.fixture.js';
import { compareNamespaces } from './compare-namespaces.js';

test('a restore lists the snapshots, retained versions and settings that the backup lacks', () => {
  const [latest, backup] = [harnessWithTwoSnapshots(), harnessWithTwoSnapshots()];
  const losses = () =>
    Array.from(compareNamespaces(latest.machine.tree, backup.machine.tree), ({ kind, path }) => `${kind} ${path}`);
  for (const harness of [latest, backup]) {
    harness.run('root', CommandKind.CONFIGURE, { ...harness.machine.limits, deleteRetentionMs: 1e9 });
    runSnapshotTestStep(harness, { op: 'delete', path: '/a/a' });
  }
  assert.deepEqual(losses(), []);
  latest.run('root', CommandKind.UNDELETE, { path: '/a/a' });
  latest.run('root', CommandKind.SET_REPLICATION, { path: '/b/b', replication: 7 });
  runSnapshotTestStep(latest, { op: 'append', path: '/a/b', close: true });
  runSnapshotTestStep(latest, { op: 'delete', path: '/a/b' });
  latest.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/a', name: 'later' });
  assert.deepEqual(losses(), [
    'reverted /a/a',
    'reverted /a/a/b',
    'reverted /b/b',
    'reverted /a/b',
    'lost /a/.snapshot/later',
    'lost /a/b',
  ]);
});
