import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { NamespaceHarness } from '../../harness.fixture.js';
import { CommandKind } from '../../index.js';
import { blockIdsInSubtreeDumps, dumpSubtree, runSnapshotTestStep } from '../../snapshots/copies.fixture.js';

const [WHOLE, COPY] = [1_073_741_825, 1_073_741_826];

/** A file with one block of 100 bytes that the snapshot /a/.snapshot/s has too. The file is truncated to 50 bytes. */
function cut(): NamespaceHarness {
  const harness = NamespaceHarness.made();
  runSnapshotTestStep(harness, { op: 'write', path: '/a/b', blocks: 1 });
  runSnapshotTestStep(harness, { op: 'allow', path: '/a' });
  runSnapshotTestStep(harness, { op: 'snapshot', path: '/a', name: 's' });
  harness.blockEvents.length = 0;
  assert.equal(runSnapshotTestStep(harness, { op: 'truncate', path: '/a/b', to: 50 }), false);
  return harness;
}

const blocksAt = (harness: NamespaceHarness, path: string): string[] =>
  dumpSubtree(harness.machine.tree, path).filter((line) => line.startsWith(' block '));

describe('a file that is truncated inside a block of a snapshot', () => {
  test('a file truncated inside a snapshotted block gets a copy of the remaining bytes, and the snapshot keeps the block', () => {
    const harness = cut();
    const [allocated, ordered] = harness.blockEvents;
    assert.match(allocated!, new RegExp(`^allocated ${COPY} 1002 \\d+ 2 \\[\\]$`));
    assert.equal(ordered, `recovery ${WHOLE} 1001 100 1002 50 [DS] ${COPY}`);
    harness.restart();
    assert.equal(runSnapshotTestStep(harness, { op: 'recover', path: '/a/b', again: false }), true);
    assert.deepEqual(blocksAt(harness, '/a/b'), [` block ${COPY} 50`]);
    assert.deepEqual(blocksAt(harness, '/a/.snapshot/s/b'), [` block ${WHOLE} 100`]);
    runSnapshotTestStep(harness, { op: 'unsnapshot', path: '/a', name: 's' });
    runSnapshotTestStep(harness, { op: 'purge', limit: 100 });
    assert.equal(harness.blockEvents.at(-1), `removed ${WHOLE}`);
    assert.equal(harness.machine.state.blockCount, 1);
  });

  test('copy-on-truncate allocates another block when its recovery is restarted', () => {
    const harness = cut();
    assert.equal(runSnapshotTestStep(harness, { op: 'recover', path: '/a/b', again: true }), false);
    assert.ok(harness.blockEvents.includes(`removed ${COPY}`));
    assert.equal(runSnapshotTestStep(harness, { op: 'recover', path: '/a/b', again: false }), true);
    assert.deepEqual(blocksAt(harness, '/a/b'), [` block ${COPY + 1} 50`]);
  });

  test('a file can be deleted during copy-on-truncate, and the snapshot keeps its block unchanged', () => {
    const harness = cut();
    harness.outcome('root', CommandKind.DELETE, { path: '/a/b', recursive: false });
    assert.deepEqual(harness.blockEvents.slice(2), [`removed ${COPY}`, `completed ${WHOLE} 1001 100`]);
    assert.deepEqual(blockIdsInSubtreeDumps([dumpSubtree(harness.machine.tree, '/a/.snapshot/s')]), new Set([WHOLE]));
  });
});
