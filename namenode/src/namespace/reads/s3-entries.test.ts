import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compareUtf8 } from '@rfs/base/bytes';
import { isFailure } from '@rfs/base/failure';
import * as fc from 'fast-check';
import { NamespaceHarness, testCallerOf } from '../harness.fixture.js';
import { CommandKind } from '../index.js';
import { InodeKind } from '../inodes/inode.js';
import { getS3GatewayEntry, listInS3KeyOrder } from './s3-entries.js';

const query = { xattrNames: [] };

function add(harness: NamespaceHarness, key: string): void {
  const path = `/${key.replace(/\/$/, '')}`;
  const file = {
    path,
    mode: 0o644,
    clientName: 'c',
    flags: 1,
    createParent: false,
    replication: 1,
    blockSizeBytes: 10,
  };
  const reply = key.endsWith('/')
    ? harness.run('root', CommandKind.MKDIRS, { path, mode: 0o755 })
    : harness.run('root', CommandKind.CREATE, file);
  assert.ok(!isFailure(reply));
}

function versionOf(harness: NamespaceHarness, path: string): string | undefined {
  const entry = getS3GatewayEntry(harness.machine.tree, testCallerOf('root'), path, query);
  assert.ok(!isFailure(entry));
  return entry?.version;
}

test('a paged listing by object key returns a contiguous range of the sorted keys', async () => {
  const text = (...units: string[]) =>
    fc.string({ unit: fc.constantFrom('a', '-', '0', '\ufb01', '\u{1f600}', ...units), maxLength: 4 });
  const entries = fc.uniqueArray(fc.tuple(text(), fc.constantFrom('', '/')), {
    selector: ([name]) => name,
    minLength: 8,
    maxLength: 30,
  });
  await fc.assert(
    fc.property(entries, text(), text('/', '\0'), fc.integer({ min: 1, max: 9 }), (names, start, from, limit) => {
      const harness = NamespaceHarness.made();
      const keys = names.map(([name, slash]) => `a${name}${slash}`).sort(compareUtf8);
      for (const key of keys) add(harness, key);
      const range = { query, prefix: `a${[...start][0] ?? ''}`, from: `a${from}`, limit };
      const { tree } = harness.machine;
      const page = listInS3KeyOrder(tree, testCallerOf('bob'), tree.root()!, range);
      const expected = keys.filter((key) => key.startsWith(range.prefix) && compareUtf8(key, range.from) >= 0);
      const found = page.entries.map(({ name, fileType }) => name + (fileType === InodeKind.DIRECTORY ? '/' : ''));
      assert.deepEqual([found, page.hasMore], [expected.slice(0, limit), expected.length > limit]);
    }),
  );
});

test('a conditional rename or delete needs the version that the path has when it is applied', () => {
  const harness = NamespaceHarness.made();
  for (const key of ['target', 'first', 'second']) add(harness, key);
  const ifVersion = versionOf(harness, '/target');
  const replace = (source: string, destination = '/target') =>
    harness.outcome('root', CommandKind.RENAME2, { source, destination, overwrite: true, ifVersion });
  const remove = (version: string | undefined) =>
    harness.outcome('root', CommandKind.DELETE, { path: '/target', recursive: false, ifVersion: version });
  assert.equal(replace('/first'), true);
  const rows = harness.rows();
  assert.deepEqual(
    [replace('/second'), replace('/second', '/missing'), remove(ifVersion)],
    Array(3).fill('InvalidPathHandleException'),
  );
  assert.deepEqual(harness.rows(), rows);
  assert.equal(remove(versionOf(harness, '/target')), true);
});
