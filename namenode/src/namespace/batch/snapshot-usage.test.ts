import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { spaceConsumedByBlock } from '@rfs/protocol/erasure-coding';
import * as fc from 'fast-check';
import { randomOldCounters } from '../counters.fixture.js';
import { type NamespaceHarness, testCallerOf } from '../harness.fixture.js';
import {
  CommandKind,
  type ContentSummary,
  type Directory,
  getContentSummary,
  type InodeTree,
  pathOf,
  SnapshotOnlyContentSummary,
} from '../index.js';
import { InodeKind } from '../inodes/inode.js';
import { snapshotOnlyInodeCountOf, snapshotOnlySpace } from '../inodes/usage.js';
import { harnessWithTwoSnapshots, randomSnapshotTestStep, runSnapshotTestStep } from '../snapshots/copies.fixture.js';
import { SnapshotOnlyBlockScan } from '../snapshots/snapshot-blocks.js';

const root = testCallerOf('root');

function directoriesOf(tree: InodeTree, top = tree.root() as Directory): Directory[] {
  const found = [top];
  const names: string[] = [];
  tree.store.range(tree.keys.from(0x10, top.id), tree.keys.to(0x10, top.id), (key, value) => {
    if (value[0] === InodeKind.DIRECTORY) names.push(Buffer.from(key.subarray(9)).toString());
    return true;
  });
  for (const name of names) found.push(...directoriesOf(tree, tree.child(top, name) as Directory));
  return found;
}

/** The number of inodes that only snapshots have, found by reading all rows that are kept for them. */
function searched(tree: InodeTree, path: string): number {
  const { snapshots } = getContentSummary(tree, tree.store, root, path) as ContentSummary;
  if (snapshots === undefined) return 0;
  const sums = new SnapshotOnlyContentSummary(tree.store, snapshots);
  while (!sums.step());
  return sums.fileCount + sums.directoryCount;
}

/** The space of all blocks that only snapshots have. */
function spaceOfKeptBlocks({ store }: InodeTree): number {
  let space = 0;
  const scan = new SnapshotOnlyBlockScan();
  while (
    scan.step(store, 100, ({ lengthBytes, redundancy }) => {
      space += spaceConsumedByBlock(redundancy, lengthBytes);
    })
  );
  return space;
}

function purgeAll(harness: NamespaceHarness): void {
  while (harness.machine.state.detachedCount > 0) harness.run('root', CommandKind.PURGE, { limit: 5 });
}

/** Deletes all snapshots. Then nothing may be counted any more. */
function checkWithoutSnapshots(harness: NamespaceHarness): void {
  const { tree } = harness.machine;
  for (const id of tree.snapshots.roots()) {
    const path = pathOf(tree.byId(id) as Directory);
    for (const { name } of [...tree.snapshots.of(id)]) {
      assert.equal(harness.outcome('root', CommandKind.DELETE_SNAPSHOT, { path, name }), true);
    }
  }
  purgeAll(harness);
  for (const directory of directoriesOf(tree)) {
    assert.deepEqual([snapshotOnlyInodeCountOf(directory), snapshotOnlySpace(directory)], [0, 0], pathOf(directory));
  }
}

function checkSums({ machine: { tree } }: NamespaceHarness, after: string): void {
  for (const directory of directoriesOf(tree)) {
    const path = pathOf(directory);
    assert.equal(snapshotOnlyInodeCountOf(directory), searched(tree, path), `${path} after ${after}`);
  }
  assert.equal(snapshotOnlySpace(tree.root() as Directory), spaceOfKeptBlocks(tree), `after ${after}`);
}

const withoutMoves = fc.array(
  randomSnapshotTestStep.filter(({ op }) => op !== 'rename'),
  { minLength: 20, maxLength: 60 },
);
const anything = fc.array(randomSnapshotTestStep, { minLength: 20, maxLength: 80 });

describe('quota usage of snapshot-only data', () => {
  test('snapshot-only quota usage is known for every directory after every change', async () => {
    await fc.assert(
      fc.property(withoutMoves, randomOldCounters, (steps, counters) => {
        const harness = harnessWithTwoSnapshots(counters);
        for (const one of steps) {
          runSnapshotTestStep(harness, one);
          purgeAll(harness);
          checkSums(harness, one.op);
        }
      }),
      { numRuns: 60 },
    );
  });

  test('snapshot-only quota usage is 0 when all snapshots are deleted, whatever was moved', async () => {
    await fc.assert(
      fc.property(anything, randomOldCounters, (steps, counters) => {
        const harness = harnessWithTwoSnapshots(counters);
        for (const one of steps) runSnapshotTestStep(harness, one);
        checkWithoutSnapshots(harness);
      }),
      { numRuns: 100 },
    );
  });

  test("an entry's quota usage ends with the last snapshot that has the entry, even if an older one needs its row", () => {
    const harness = harnessWithTwoSnapshots();
    for (const one of [
      { op: 'write', path: '/a/c', blocks: 1 },
      { op: 'snapshot', path: '/a', name: 't' },
      { op: 'delete', path: '/a/c' },
      { op: 'write', path: '/a/a/c', blocks: 0 },
      { op: 'rename', path: '/a/a/c', to: '/a/c', overwrite: false },
    ] as const) {
      runSnapshotTestStep(harness, one);
    }
    const { tree } = harness.machine;
    const counted = (): number[] => [
      snapshotOnlyInodeCountOf(tree.root() as Directory),
      snapshotOnlySpace(tree.root() as Directory),
    ];
    assert.deepEqual(counted(), [1, 200]);
    runSnapshotTestStep(harness, { op: 'unsnapshot', path: '/a', name: 't' });
    assert.deepEqual(counted(), [0, 0]);
  });
});
