import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NamespaceHarness } from '../harness.fixture.js';
import { CommandKind, displayPathOf } from '../index.js';
import { resolveInodes } from '../permissions/resolve.js';
import type { ResolvedPath } from './resolved-path.js';

test('a report shows the paths of the mount, the gateways and the shells as their owners know them', () => {
  const harness = NamespaceHarness.made();
  harness.run('root', CommandKind.MKDIRS, { path: '/a/b', mode: 0o755 });
  const id = (resolveInodes(harness.machine.tree, '/a/b') as ResolvedPath).last?.id;
  for (const [path, shown] of Object.entries({
    [`/.reserved/.inodes/${id}/f`]: '/a/b/f',
    [`/.reserved/.inodes/${id}/.rfs-mount-staging-1`]: '/a/b/',
    '/.reserved/.inodes/99999': '/.reserved/.inodes/99999',
    '/.reserved/raw/a/f': '/a/f',
    '/a/.s3-staging-1/00001-e': '/a/',
    '/a/.spark-staging-1/f': '/a/.spark-staging-1/f',
    '/a/f.0123abcd._COPYING_': '/a/f',
    '/a/f._COPYING_': '/a/f',
  }))
    assert.equal(displayPathOf(harness.machine, path), shown);
});
