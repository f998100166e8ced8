import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NamespaceHarness, testCallerOf } from '../harness.fixture.js';
import { type AllocatedBlock, CommandKind, getContentSummary } from '../index.js';
import type { Directory } from './inode.js';

const BLOCK_BYTES = 2 ** 39;

/** A file with one block that is being written, and counts as 2^48 bytes. */
function reserve(harness: NamespaceHarness, path: string): void {
  const file = { path, clientName: 'c', fileId: 0 };
  const options = { mode: 0o644, flags: 1, createParent: true, replication: 512, blockSizeBytes: BLOCK_BYTES };
  harness.run('root', CommandKind.CREATE, { ...file, ...options });
  const block = harness.run('root', CommandKind.ADD_BLOCK, { ...file, targets: [], minimal: [] }) as AllocatedBlock;
  assert.equal(block.offsetBytes, 0);
}

function spaceOf(harness: NamespaceHarness, path: string): number {
  const { tree, state } = harness.machine;
  assert.ok(state.appliedIndex > 0);
  const summary = getContentSummary(tree, tree.store, testCallerOf('root'), path);
  return 'spaceBytes' in summary ? summary.spaceBytes : Number.NaN;
}

test('sums of bytes stay exact above 2^53, in memory, on disk, and when directories move', () => {
  const harness = NamespaceHarness.made();
  const files = 100;
  for (let i = 0; i < files; i++) reserve(harness, `/big/f${i}`);
  reserve(harness, '/other/g');
  harness.run('root', CommandKind.SET_REPLICATION, { path: '/other/g', replication: 1 });
  const [big, other] = [files * 2 ** 48, BLOCK_BYTES];
  assert.deepEqual(
    ['/big', '/other', '/'].map((path) => spaceOf(harness, path)),
    [big, other, big + other],
  );
  harness.run('root', CommandKind.RENAME, { source: '/big', destination: '/other' });
  harness.restart();
  assert.deepEqual(
    ['/other/big', '/other', '/'].map((path) => spaceOf(harness, path)),
    [big, big + other, big + other],
  );
  for (let i = 0; i < files; i++) {
    harness.run('root', CommandKind.DELETE, { path: `/other/big/f${i}`, recursive: false });
    if (i % 40 === 0) harness.restart();
  }
  assert.deepEqual(
    ['/other/big', '/other', '/'].map((path) => spaceOf(harness, path)),
    [0, other, other],
  );
  const root = harness.machine.tree.root() as Directory;
  assert.deepEqual([root.spaceHigh, root.lengthHigh, root.lengthBytes], [0, 0, 0]);
});
