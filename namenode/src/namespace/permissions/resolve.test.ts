import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NamespaceHarness, type TestUserName, testCallerOf } from '../harness.fixture.js';
import { CommandKind } from '../index.js';
import type { ResolvedPath } from '../tree/resolved-path.js';
import { resolveFile } from './resolve.js';

test('an inode id reveals its path only to a caller with traverse permission on the ancestors', () => {
  const harness = NamespaceHarness.made();
  harness.run('root', CommandKind.MKDIRS, { path: '/private/secret', mode: 0o700, createParent: true });
  const resolve = (user: TestUserName, path: string, id: number) =>
    resolveFile(harness.machine.tree, testCallerOf(user), path, id) as ResolvedPath;
  const id = resolve('root', '/private/secret', 0).last?.id as number;
  assert.deepEqual(
    [resolve('root', '/given', id).text, resolve('bob', '/given', id).text],
    ['/private/secret', '/given'],
  );
});
