import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { storedBytes } from '@rfs/protocol/erasure-coding';
import fc from 'fast-check';
import { callerOf, type Harness } from '../harness.fixture.js';
import {
  CommandKind,
  type ContentSummary,
  type Directory,
  getContentSummary,
  pathOf,
  SnapshotSummary,
  type Tree,
} from '../index.js';
import { InodeKind } from '../inodes/inode.js';
import { snapshotOnlyInodes, snapshotOnlySpace } from '../inodes/usage.js';
import { run, step, withTwoSnapshots } from '../snapshots/copies.fixture.js';
import { SnapshotBlockScan } from '../snapshots/snapshot-blocks.js';

const root = callerOf('root');

function directoriesOf(tree: Tree, top = tree.root() as Directory): Directory[] {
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
function searched(tree: Tree, path: string): number {
  const { snapshots } = getContentSummary(tree, tree.store, root, path) as ContentSummary;
  if (snapshots === undefined) return 0;
  const sums = new SnapshotSummary(tree.store, snapshots);
  while (!sums.step());
  return sums.fileCount + sums.directoryCount;
}

/** The space of all blocks that only snapshots have. */
function spaceOfKeptBlocks({ store }: Tree): number {
  let space = 0;
  const scan = new SnapshotBlockScan();
  while (
    scan.step(store, 100, ({ lengthBytes, redundancy }) => {
      space += storedBytes(redundancy, lengthBytes);
    })
  );
  return space;
}

function purgeAll(harness: Harness): void {
  while (harness.machine.state.detachedCount > 0) harness.run('root', CommandKind.PURGE, { limit: 5 });
}

/** Deletes all snapshots. Then nothing may be counted any more. */
function checkWithoutSnapshots(harness: Harness): void {
  const { tree } = harness.machine;
  for (const id of tree.snapshots.roots()) {
    const path = pathOf(tree.byId(id) as Directory);
    for (const { name } of [...tree.snapshots.of(id)]) {
      assert.equal(harness.outcome('root', CommandKind.DELETE_SNAPSHOT, { path, name }), true);
    }
  }
  purgeAll(harness);
  for (const directory of directoriesOf(tree)) {
    assert.deepEqual([snapshotOnlyInodes(directory), snapshotOnlySpace(directory)], [0, 0], pathOf(directory));
  }
}

function checkSums({ machine: { tree } }: Harness, after: string): void {
  for (const directory of directoriesOf(tree)) {
    const path = pathOf(directory);
    assert.equal(snapshotOnlyInodes(directory), searched(tree, path), `${path} after ${after}`);
  }
  assert.equal(snapshotOnlySpace(tree.root() as Directory), spaceOfKeptBlocks(tree), `after ${after}`);
}

const withoutMoves = fc.array(
  step.filter(({ op }) => op !== 'rename'),
  { minLength: 20, maxLength: 60 },
);
const anything = fc.array(step, { minLength: 20, maxLength: 80 });

describe('quota usage of snapshot-only data', () => {
  test('snapshot-only quota usage is known for every directory after every change', () => {
    fc.assert(
      fc.property(withoutMoves, (steps) => {
        const harness = withTwoSnapshots();
        for (const one of steps) {
          run(harness, one);
          purgeAll(harness);
          checkSums(harness, one.op);
        }
      }),
      { numRuns: 60 },
    );
  });

  test('snapshot-only quota usage is 0 when all snapshots are deleted, whatever was moved', () => {
    fc.assert(
      fc.property(anything, (steps) => {
        const harness = withTwoSnapshots();
        for (const one of steps) run(harness, one);
        checkWithoutSnapshots(harness);
      }),
      { numRuns: 100 },
    );
  });

  test("an entry's quota usage ends with the last snapshot that has the entry, even if an older one needs its row", () => {
    const harness = withTwoSnapshots();
    for (const one of [
      { op: 'write', path: '/a/c', blocks: 1 },
      { op: 'snapshot', path: '/a', name: 't' },
      { op: 'delete', path: '/a/c' },
      { op: 'write', path: '/a/a/c', blocks: 0 },
      { op: 'rename', path: '/a/a/c', to: '/a/c', overwrite: false },
    ] as const) {
      run(harness, one);
    }
    const { tree } = harness.machine;
    const counted = (): number[] => [
      snapshotOnlyInodes(tree.root() as Directory),
      snapshotOnlySpace(tree.root() as Directory),
    ];
    assert.deepEqual(counted(), [1, 200]);
    run(harness, { op: 'unsnapshot', path: '/a', name: 't' });
    assert.deepEqual(counted(), [0, 0]);
  });
});
