import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { NamespaceHarness, type TestUserName, testCallerOf } from '../harness.fixture.js';
import { CommandKind } from '../index.js';
import type { Inode } from '../inodes/inode.js';
import { TreeWalk } from './tree-walk.js';

function walk({ machine: { tree } }: NamespaceHarness, user: TestUserName = 'root', budget = 100): string[] {
  const seen: string[] = [];
  const treeWalk = new TreeWalk(tree, testCallerOf(user), tree.root() as Inode, '/', () => {
    const path = treeWalk.bytes.toString('utf8', 0, treeWalk.end);
    const above = treeWalk.parent === '/' ? '' : treeWalk.parent;
    if (path !== '/') assert.equal(path, `${above}/${treeWalk.bytes.toString('utf8', treeWalk.nameAt, treeWalk.end)}`);
    assert.equal(treeWalk.depth, path.split('/').filter((name) => name !== '').length);
    seen.push(path);
  });
  while (!treeWalk.step(budget));
  return seen;
}

function make(harness: NamespaceHarness, path: string): void {
  harness.run('root', CommandKind.MKDIRS, { path, mode: 0o755, createParent: true });
}

test('a tree walk visits each path once, in byte order, with any step size', async () => {
  const name = fc.constantFrom('a', 'a-b', 'a!', 'a.b', 'ab', 'a0', 'é', '😀', '\n', 'a-');
  await fc.assert(
    fc.property(fc.array(fc.array(name, { minLength: 1, maxLength: 4 }), { maxLength: 30 }), (paths) => {
      const harness = NamespaceHarness.made();
      const expected = new Set(['/']);
      for (const names of paths) {
        make(harness, `/${names.join('/')}`);
        for (let depth = 1; depth <= names.length; depth++) expected.add(`/${names.slice(0, depth).join('/')}`);
      }
      const sorted = [...expected].sort((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b)));
      for (const budget of [1, 3, 1000]) assert.deepEqual(walk(harness, 'root', budget), sorted);
    }),
    { numRuns: 50 },
  );
});

test('a wide directory with directories in it is read in several parts', () => {
  const harness = NamespaceHarness.made();
  const paths = Array.from({ length: 700 }, (_, at) => `/d${at}`);
  for (const path of paths) make(harness, path);
  make(harness, '/d300/below');
  assert.deepEqual(walk(harness), ['/', ...paths, '/d300/below'].sort());
});

test('only those who may list a directory see its entries', () => {
  const harness = NamespaceHarness.made();
  make(harness, '/open/a');
  make(harness, '/closed/b/c');
  harness.run('root', CommandKind.SET_PERMISSION, { path: '/closed', mode: 0o711 });
  assert.deepEqual(walk(harness, 'alice'), ['/', '/closed', '/open', '/open/a']);
  assert.equal(walk(harness).length, 6);
});

test('the effective storage policy is that of the nearest directory with one', () => {
  const harness = NamespaceHarness.made();
  make(harness, '/cold/a/b');
  make(harness, '/plain');
  harness.run('root', CommandKind.SET_STORAGE_POLICY, { path: '/cold', policyId: 2 });
  harness.run('root', CommandKind.SET_STORAGE_POLICY, { path: '/cold/a/b', policyId: 12 });
  const { tree } = harness.machine;
  const policies: number[] = [];
  const treeWalk = new TreeWalk(tree, testCallerOf('root'), tree.root() as Inode, '/', () =>
    policies.push(treeWalk.policy),
  );
  while (!treeWalk.step(100));
  assert.deepEqual(policies, [0, 2, 2, 12, 0]);
});
