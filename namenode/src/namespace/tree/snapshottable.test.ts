import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Failure } from '@rfs/base/failure';
import { NamespaceHarness } from '../harness.fixture.js';
import { CommandKind } from '../index.js';

test('a snapshottable directory is found in a small tree, from its row and when the same batch has moved it there', () => {
  for (const isSameBatch of [true, false]) {
    const harness = NamespaceHarness.made();
    const mkdirs = (path: string) => harness.run('root', CommandKind.MKDIRS, { path, mode: 0o755, createParent: true });
    // There are more snapshottable directories than inodes in the tree.
    for (let i = 0; i < 10; i++) {
      mkdirs(`/homes/${i}`);
      harness.run('root', CommandKind.ALLOW_SNAPSHOT, { path: `/homes/${i}` });
    }
    mkdirs('/a/b');
    const allow = () => harness.entry('root', CommandKind.ALLOW_SNAPSHOT, { path: '/a' });
    const moved = harness.entry('root', CommandKind.RENAME2, {
      source: '/homes/0',
      destination: '/a/b/c',
      overwrite: false,
    });
    if (!isSameBatch) {
      harness.apply([moved]);
      harness.restart();
    }
    const batch = isSameBatch ? [moved, { ...allow(), index: moved.index + 1 }] : [allow()];
    assert.match(
      (harness.apply(batch).at(-1) as Failure).message,
      /the subdirectory \/a\/b\/c is already a snapshottable/,
    );
    harness.run('root', CommandKind.CREATE_SNAPSHOT, { path: '/a/b/c', name: 's' });
    assert.equal(harness.outcome('root', CommandKind.DELETE, { path: '/a', recursive: true }), 'SnapshotException');
  }
});
