import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import type { StoreReader } from '@rfs/base/store';
import * as fc from 'fast-check';
import { randomOldCounters } from '../../counters.fixture.js';
import { testCallerOf } from '../../harness.fixture.js';
import {
  type FileBlocks,
  type FileStatus,
  getAclStatus,
  getFileBlocks,
  getFileInfo,
  getListing,
  getXAttrs,
  type InodeTree,
  liveOrSnapshotTreeAt,
  type XAttr,
} from '../../index.js';
import {
  harnessWithTwoSnapshots,
  randomSnapshotTestStep,
  runSnapshotTestStep,
} from '../../snapshots/copies.fixture.js';
import { withEndlessVersionScans } from '../../snapshots/long-scans.fixture.js';
import { compareSnapshots } from './compare.js';
import { type DiffModifiedEntry, SnapshotDiffComputation } from './snapshot-diff.js';
import { TreeAtSnapshot } from './tree-version.js';

const root = testCallerOf('root');

/** A complete copy of a directory. */
interface Copy {
  readonly status: FileStatus;
  readonly attributes: string;
  readonly lastBlock: number | undefined;
  readonly children: ReadonlyMap<string, Copy>;
}

/** @param listed the entry in the parent's listing. During a truncate, getFileInfo still returns the old length */
function copyOf(live: InodeTree, path: string, listed?: FileStatus): Copy {
  const tree = liveOrSnapshotTreeAt(live, path);
  const status = listed ?? (getFileInfo(tree, root, path) as FileStatus);
  const listing = getListing(tree, root, path, '');
  assert.ok(listing !== undefined && !isFailure(listing), path);
  const entries = status.kind === 1 ? listing.entries : [];
  const xattrs = getXAttrs(tree, root, path, []) as readonly XAttr[];
  const attributes = JSON.stringify([getAclStatus(tree, root, path), xattrs.map(({ value }) => value[0])]);
  const blocks = status.kind === 2 ? (getFileBlocks(tree, root, path, 0, 1) as FileBlocks) : undefined;
  return {
    status,
    attributes,
    lastBlock: blocks?.last?.id,
    children: new Map(entries.map((entry) => [entry.name, copyOf(live, `${path}/${entry.name}`, entry)])),
  };
}

/** The place of each inode in a copy. */
function placesIn(copy: Copy, path: string[] = [], places = new Map<number, string[]>()): Map<number, string[]> {
  places.set(copy.status.id, path);
  for (const [name, child] of copy.children) placesIn(child, [...path, name], places);
  return places;
}

/** The difference as HDFS finds it, by walking through the whole earlier tree, and the files that were rewritten. */
function walk(earlier: Copy, later: Copy): Set<string> {
  const laterPlaces = placesIn(later);
  const laterCopies = new Map<number, Copy>();
  const collect = (copy: Copy): void => {
    laterCopies.set(copy.status.id, copy);
    for (const child of copy.children.values()) collect(child);
  };
  collect(later);
  const found = new Set<string>();
  const created: { path: string[]; name: string; id: number }[] = [];
  const sources = new Set<number>();
  const visit = (copy: Copy, path: string[]): void => {
    const { id } = copy.status;
    const now = laterCopies.get(id) as Copy;
    const isRewritten = copy.lastBlock !== now.lastBlock && copy.status.mtimeMs !== now.status.mtimeMs;
    let changed = isRewritten || formatCopy(copy) !== formatCopy(now);
    for (const [name, child] of now.children) {
      if (copy.children.get(name)?.status.id === child.status.id) continue;
      created.push({ path, name, id: child.status.id });
      changed = true;
    }
    for (const [name, child] of copy.children) {
      const childId = child.status.id;
      const target = laterPlaces.get(childId);
      if (now.children.get(name)?.status.id !== childId) {
        changed = true;
        sources.add(childId);
        const from = [...path, name].join('/');
        found.add(target === undefined ? `- ${from}` : `R ${from} ${target.join('/')}`);
      }
      if (target !== undefined) visit(child, [...path, name]);
    }
    if (changed) found.add(`M ${path.join('/')}`);
  };
  visit(earlier, []);
  for (const { path, name, id } of created) if (!sources.has(id)) found.add(`+ ${[...path, name].join('/')}`);
  return found;
}

function formatCopy({ status: { replication, lengthBytes }, attributes }: Copy): string {
  return `${attributes} ${replication} ${lengthBytes}`;
}

function linesOf(changes: readonly DiffModifiedEntry[]): Set<string> {
  const lines = new Set<string>();
  for (const { path, created, deleted } of changes) {
    lines.add(`M ${path.join('/')}`);
    for (const { name, moved } of created) if (!moved) lines.add(`+ ${[...path, name].join('/')}`);
    for (const { name, target } of deleted) {
      const from = [...path, name].join('/');
      lines.add(target === undefined ? `- ${from}` : `R ${from} ${target.join('/')}`);
    }
  }
  return lines;
}

function differenceOf(tree: InodeTree, store: StoreReader, path: string, from: string, to: string): Set<string> {
  const comparison = compareSnapshots(tree, store, root, path, from, to);
  assert.ok(!isFailure(comparison), String((comparison as { message?: string }).message));
  const { difference } = comparison;
  if (difference === undefined) return new Set();
  while (!difference.step());
  return linesOf(difference.changes);
}

const SNAPSHOT_DURING_TRUNCATE: Parameters<typeof runSnapshotTestStep>[1][] = [
  { op: 'append', path: '/a/b', close: true },
  { op: 'truncate', path: '/a/b', to: 150 },
  { op: 'snapshot', path: '/a', name: 't' },
];

test('the difference of two snapshots equals the result of a walk through both trees', async () => {
  const steps = fc.array(randomSnapshotTestStep, { minLength: 10, maxLength: 60, size: 'max' });
  await fc.assert(
    fc.property(steps, randomOldCounters, (some, counters) => {
      const harness = harnessWithTwoSnapshots(counters);
      for (const one of some) if (one.op !== 'disallow') runSnapshotTestStep(harness, one);
      const { tree } = harness.machine;
      for (const path of ['/a', '/b']) {
        const status = getFileInfo(tree, root, path) as FileStatus | undefined;
        const names = tree.snapshots.of(status?.id ?? 0).map(({ name }) => name);
        if (names.length === 0) continue;
        const copies = [...names.map((name) => copyOf(tree, `${path}/.snapshot/${name}`)), copyOf(tree, path)];
        names.push('');
        for (let from = 0; from < names.length; from++) {
          for (let to = from + 1; to < names.length; to++) {
            const wanted = walk(copies[from] as Copy, copies[to] as Copy);
            for (const store of [tree.store, withEndlessVersionScans(tree.store)]) {
              const found = differenceOf(tree, store, path, names[from] as string, names[to] as string);
              assert.deepEqual([...found].sort(), [...wanted].sort(), `${path} from ${names[from]} to ${names[to]}`);
            }
          }
        }
      }
    }),
    {
      numRuns: 150,
      examples: [[SNAPSHOT_DURING_TRUNCATE, (await fc.sample(randomOldCounters, { numRuns: 1 }))[0]!]],
    },
  );
});

test('a snapshot diff is refused as soon as its paths take too much memory', () => {
  const harness = harnessWithTwoSnapshots();
  runSnapshotTestStep(harness, { op: 'write', path: '/a/a/b/a', blocks: 1 });
  const { tree } = harness.machine;
  const { id } = getFileInfo(tree, root, '/a') as FileStatus;
  const snapshot = tree.snapshots.find(id, 's')!;
  const outcome = (usedBytes: number) => {
    const [earlier, later] = [
      new TreeAtSnapshot(tree.store, id, snapshot),
      new TreeAtSnapshot(tree.store, id, undefined),
    ];
    earlier.pathBytes = usedBytes;
    const diff = new SnapshotDiffComputation(tree.store, id, earlier, later, snapshot.number, tree.snapshots.last + 1);
    while (!diff.step());
    return diff.refusal?.code ?? [...linesOf(diff.changes)];
  };
  assert.deepEqual(outcome(0), ['M a/b', '+ a/b/a']);
  assert.equal(outcome(256 * 2 ** 20), 'SnapshotException');
});
