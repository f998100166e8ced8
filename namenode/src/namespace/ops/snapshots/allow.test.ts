import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NamespaceHarness } from '../../harness.fixture.js';
import { CommandKind } from '../../index.js';

test('after disallowSnapshot, a directory gets no snapshot and one below it may, also after a restart', () => {
  const harness = NamespaceHarness.made();
  harness.run('root', CommandKind.MKDIRS, { path: '/a/b', mode: 0o755, createParent: true });
  const allow = (path: string) => harness.outcome('root', CommandKind.ALLOW_SNAPSHOT, { path });
  assert.deepEqual([allow('/a'), allow('/a/b')], [true, 'SnapshotException']);
  assert.equal(harness.outcome('root', CommandKind.DISALLOW_SNAPSHOT, { path: '/a' }), true);
  harness.restart();
  assert.equal(harness.outcome('root', CommandKind.CREATE_SNAPSHOT, { path: '/a', name: 's' }), 'SnapshotException');
  assert.equal(allow('/a/b'), true);
});

test('a rename puts no snapshottable directory into another one, or below it', () => {
  const harness = NamespaceHarness.made();
  for (const path of ['/a/b', '/c/d'])
    harness.run('root', CommandKind.MKDIRS, { path, mode: 0o755, createParent: true });
  for (const path of ['/a', '/c/d']) harness.run('root', CommandKind.ALLOW_SNAPSHOT, { path });
  const move = (destination: string) => harness.outcome('root', CommandKind.RENAME2, { source: '/c', destination });
  assert.deepEqual(['/a/c', '/a/b/c', '/e'].map(move), ['SnapshotException', 'SnapshotException', true]);
});
