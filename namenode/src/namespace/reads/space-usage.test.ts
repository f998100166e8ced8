import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NamespaceHarness, type TestUserName, testCallerOf } from '../harness.fixture.js';
import { CommandKind } from '../index.js';
import type { Directory } from '../inodes/inode.js';
import { QuotaScan } from './quotas.js';
import { LargestEntriesScan, type SpaceUsageSortKey, spaceOfInode } from './space-usage.js';

function largest({ machine }: NamespaceHarness, order: SpaceUsageSortKey, top: number, budget: number): string[] {
  const scan = new LargestEntriesScan(machine.tree, machine.tree.root() as Directory, order, top, spaceOfInode);
  while (!scan.step(budget));
  return scan.largest.map(({ name }) => name);
}

function withQuotas({ machine }: NamespaceHarness, user: TestUserName, budget: number): string[] {
  const scan = new QuotaScan(machine.tree, testCallerOf(user), machine.tree.root() as Directory);
  while (!scan.step(budget));
  return scan.found.map(({ name }) => name).sort();
}

test('directories with quotas are found at any depth, with steps of any length', () => {
  const harness = NamespaceHarness.made();
  const quota = { namespaceQuota: 5, spaceQuotaBytes: 1000 };
  for (const path of ['/a/b/c/d', '/a/e', '/f/g', '/h']) {
    harness.run('root', CommandKind.MKDIRS, { path, mode: 0o755, createParent: true });
  }
  for (const path of ['/a/b/c', '/h', '/f/g']) harness.run('root', CommandKind.SET_QUOTA, { path, ...quota });
  for (const budget of [1, 2, 100]) {
    assert.deepEqual(withQuotas(harness, 'alice', budget), ['c', 'g', 'h']);
  }
  harness.run('root', CommandKind.SET_PERMISSION, { path: '/a', mode: 0o711 });
  assert.deepEqual(withQuotas(harness, 'alice', 2), ['g', 'h']);
  assert.deepEqual(withQuotas(harness, 'root', 2), ['c', 'g', 'h']);
});

test('the largest entries are found for any order of the names and any length of the steps', () => {
  const harness = NamespaceHarness.made();
  const sizes = new Map<string, number>();
  for (let i = 0; i < 50; i++) {
    const files = (i * 37) % 50;
    sizes.set(`d${i}`, files);
    for (let file = 0; file < files; file++) {
      const path = `/d${i}/${file}`;
      harness.run('root', CommandKind.MKDIRS, { path, mode: 0o755, createParent: true });
    }
    if (files === 0) harness.run('root', CommandKind.MKDIRS, { path: `/d${i}`, mode: 0o755, createParent: true });
  }
  const sorted = [...sizes].sort((a, b) => b[1] - a[1]).map(([name]) => name);
  for (const budget of [1, 7, 1000]) {
    assert.deepEqual(largest(harness, 'files', 10, budget), sorted.slice(0, 10));
    assert.deepEqual(largest(harness, 'files', 100, budget), sorted);
  }
  assert.equal(largest(harness, 'bytes', 5, 10).length, 5);
});
