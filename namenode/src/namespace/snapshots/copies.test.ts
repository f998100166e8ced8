import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import * as fc from 'fast-check';
import { computeStoreDigest, MemoryStore } from '../../store/index.js';
import { scanBlockRedundancies } from '../block-scan/scan.fixture.js';
import { randomOldCounters } from '../counters.fixture.js';
import { NamespaceHarness, testCallerOf } from '../harness.fixture.js';
import { CommandKind, type FileStatus, getFileInfo, liveOrSnapshotTreeAt, openFileRow } from '../index.js';
import { RowKeyBuilder, TablePrefix } from '../rows/keys.js';
import { type BlockRow, StoredBlockState } from '../rows/records.js';
import {
  blockIdsInSubtreeDumps,
  dumpSubtree,
  randomSnapshotTestStep,
  runSnapshotTestStep,
  type SnapshotTestStep,
} from './copies.fixture.js';
import { findSnapshotOnlyBlock } from './snapshot-blocks.js';

/**
 * A complete copy of each snapshot's directory, made at the same time as the snapshot. Unless the snapshots capture open
 * files, what is written to such a file is copied too, until it is closed, moved or gets other attributes.
 */
class Copies {
  readonly all = new Map<string, string[]>();
  /** The ids of the files that a copy follows. */
  private readonly followed = new WeakMap<string[], Set<number>>();

  run(harness: NamespaceHarness, one: SnapshotTestStep, capture: boolean): void {
    const status = 'path' in one ? getFileInfo(harness.machine.tree, testCallerOf('root'), one.path) : undefined;
    const id = status === undefined || isFailure(status) ? 0 : status.id;
    const response = runSnapshotTestStep(harness, one, capture);
    const { tree } = harness.machine;
    const isOpen = (id: number): boolean => openFileRow(tree, id) !== undefined;
    for (const copy of this.all.values()) {
      const followed = this.followed.get(copy);
      if (!followed?.has(id)) continue;
      if (one.op === 'continue' || one.op === 'recover') replaceFile(copy, id, dumpSubtree(tree, one.path, [], ' '));
      if (!isOpen(id) || one.op === 'attributes' || (one.op === 'rename' && response === true)) followed.delete(id);
    }
    if (one.op === 'snapshot' && typeof response === 'string' && response.startsWith('/')) {
      const copy = dumpSubtree(tree, one.path);
      this.all.set(response, copy);
      if (!capture) this.followed.set(copy, new Set(copy.map(idIn).filter(isOpen)));
    }
    if (response !== true) return;
    if (one.op === 'unsnapshot') this.all.delete(`${one.path}/.snapshot/${one.name}`);
    if (one.op === 'resnapshot') {
      const copy = this.all.get(`${one.path}/.snapshot/${one.name}`) as string[];
      this.all.delete(`${one.path}/.snapshot/${one.name}`);
      this.all.set(`${one.path}/.snapshot/${one.to}`, copy);
    }
  }

  check(harness: NamespaceHarness): void {
    for (const [path, copy] of this.all) assert.deepEqual(dumpSubtree(harness.machine.tree, path), copy, path);
  }
}

function idIn(line: string): number {
  return Number(/"id":(\d+)/.exec(line)?.[1] ?? 0);
}

function replaceFile(copy: string[], id: number, [status, ...rest]: readonly string[]): void {
  const from = copy.findIndex((line) => idIn(line) === id);
  const to = copy.findIndex((line, at) => at > from && line.startsWith('/'));
  const relative = copy[from]!.split(' ')[0];
  copy.splice(from, (to < 0 ? copy.length : to) - from, `${relative} ${status!.trim()}`, ...rest);
}

/** Two snapshottable directories with an open file, so that the test soon has snapshots. */
function begin(harness: NamespaceHarness): void {
  for (const path of ['/a', '/b'] as const) {
    runSnapshotTestStep(harness, { op: 'mkdirs', path });
    runSnapshotTestStep(harness, { op: 'allow', path });
    runSnapshotTestStep(harness, { op: 'write', path: `${path}/c`, blocks: 1 });
    runSnapshotTestStep(harness, { op: 'append', path: `${path}/c`, close: false });
  }
}

function defectFound(index: number, error: Error): void {
  throw new Error(`entry ${index}: ${error.stack}`);
}

function rowsOf(harness: NamespaceHarness, table: number): string[] {
  const start = table.toString(16);
  return harness.rows().filter((row) => row.startsWith(start));
}

const steps = fc.array(randomSnapshotTestStep, { minLength: 10, maxLength: 60, size: 'max' });

describe('snapshots compared with complete copies', () => {
  test('snapshots preserve each directory through any later change, and retain exactly the blocks that they reference', async () => {
    await fc.assert(
      fc.property(steps, fc.boolean(), randomOldCounters, (some, capture, counters) => {
        const harness = NamespaceHarness.made({ maxCachedDirectories: 3, defectFound }).aged(counters);
        begin(harness);
        const copies = new Copies();
        for (const one of some) {
          copies.run(harness, one, capture);
          copies.check(harness);
        }
        harness.run('root', CommandKind.PURGE, { limit: 1_000_000 });
        copies.check(harness);
        const live = dumpSubtree(harness.machine.tree, '/');
        const mapped = scanBlockRedundancies(harness, 3);
        // A block without data is dropped with its file (FileUnderConstructionFeature.cleanZeroSizeBlock).
        const isDropped = (line: string): boolean => line.endsWith(' 0') && !mapped.has(Number(line.split(' ')[2]));
        const wanted = blockIdsInSubtreeDumps([
          live,
          [...copies.all.values()].flat().filter((line) => !isDropped(line)),
        ]);
        assert.deepEqual([...mapped.keys()].sort(), [...wanted].sort(), 'blocks for the block map');
        assert.equal(harness.machine.state.blockCount, wanted.size);
        const removed = harness.blockEvents
          .filter((event) => event.startsWith('removed'))
          .map((event) => Number(event.split(' ')[1]));
        assert.equal(new Set(removed).size, removed.length, 'a block was removed twice');
        assert.ok(!removed.some((id) => wanted.has(id)), 'a block was removed that is still in use');
      }),
      { numRuns: 120 },
    );
  });

  test('snapshots write the same rows however the log is batched, and leave no rows after their deletion', async () => {
    await fc.assert(
      fc.property(steps, fc.integer({ min: 1, max: 9 }), (some, size) => {
        const harness = NamespaceHarness.made({ defectFound });
        begin(harness);
        for (const one of some) runSnapshotTestStep(harness, one, size % 2 === 0);
        for (const path of ['/a', '/b', '/a/b', '/c'] as const) {
          for (const name of ['s', 't', 'u'] as const) runSnapshotTestStep(harness, { op: 'unsnapshot', path, name });
        }
        const hash = computeStoreDigest(harness.store);
        const again = new NamespaceHarness({ maxCachedDirectories: 1, defectFound }, new MemoryStore());
        for (let at = 0; at < harness.log.length; at += size) {
          again.apply(harness.log.slice(at, at + size));
          if (at % 3 === 0) again.restart();
        }
        if (computeStoreDigest(again.store) !== hash) assert.deepEqual(again.rows(), harness.rows());
        assert.deepEqual(again.blockEvents, harness.blockEvents);
        while (harness.run('root', CommandKind.PURGE, { limit: 3 }) !== 0);
        assert.deepEqual(
          [TablePrefix.VERSIONS, TablePrefix.VERSIONS_BY_SNAPSHOT, TablePrefix.SNAPSHOT_XATTR_BYTES].flatMap((table) =>
            rowsOf(harness, table),
          ),
          [],
        );
        assert.deepEqual(rowsOf(harness, TablePrefix.SNAPSHOTS).length <= 1, true);
        assert.equal(
          harness.machine.state.blockCount,
          blockIdsInSubtreeDumps([dumpSubtree(harness.machine.tree, '/')]).size,
        );
      }),
      { numRuns: 120 },
    );
  });
});

test('a block that was sent but not complete yet when its file was deleted is complete in its snapshot', () => {
  const harness = NamespaceHarness.made();
  runSnapshotTestStep(harness, { op: 'mkdirs', path: '/a' });
  runSnapshotTestStep(harness, { op: 'allow', path: '/a' });
  const file = { path: '/a/b', fileId: 0, clientName: 'c' };
  const sizes = { mode: 0o644, flags: 3, createParent: true, replication: 2, blockSizeBytes: 100 };
  harness.run('root', CommandKind.CREATE, { ...file, ...sizes });
  const { id, stamp } = harness.run('root', CommandKind.ADD_BLOCK, { ...file, targets: [], minimal: [] }) as BlockRow;
  const last = { blockId: id, stamp, lengthBytes: 60 };
  assert.equal(harness.run('root', CommandKind.COMPLETE, { ...file, last, minimal: [] }), false);
  runSnapshotTestStep(harness, { op: 'snapshot', path: '/a', name: 's' });

  runSnapshotTestStep(harness, { op: 'delete', path: '/a/b' });
  assert.equal(harness.blockEvents.at(-1), `completed ${id} ${stamp} 60`);
  harness.restart();
  assert.equal(findSnapshotOnlyBlock(harness.store, new RowKeyBuilder(), id)?.state, StoredBlockState.COMPLETE);
});

test('a block that was scheduled before a snapshot, but came into the file after it, is truncated without a copy', () => {
  const harness = NamespaceHarness.made();
  runSnapshotTestStep(harness, { op: 'mkdirs', path: '/a' });
  runSnapshotTestStep(harness, { op: 'allow', path: '/a' });
  runSnapshotTestStep(harness, { op: 'write', path: '/a/b', blocks: 1 });
  const copyOrdered = (): boolean => {
    const file = getFileInfo(harness.machine.tree, testCallerOf('root'), '/a/b') as FileStatus;
    return (openFileRow(harness.machine.tree, file.id)?.copyId ?? 0) > 0;
  };
  runSnapshotTestStep(harness, { op: 'snapshot', path: '/a', name: 's' });
  runSnapshotTestStep(harness, { op: 'truncate', path: '/a/b', to: 50 });
  assert.ok(copyOrdered());
  runSnapshotTestStep(harness, { op: 'snapshot', path: '/a', name: 't' });
  runSnapshotTestStep(harness, { op: 'recover', path: '/a/b', again: false });

  assert.equal(runSnapshotTestStep(harness, { op: 'truncate', path: '/a/b', to: 20 }), false);
  assert.ok(!copyOrdered());
  runSnapshotTestStep(harness, { op: 'recover', path: '/a/b', again: false });
  runSnapshotTestStep(harness, { op: 'snapshot', path: '/a', name: 'u' });
  runSnapshotTestStep(harness, { op: 'truncate', path: '/a/b', to: 10 });
  assert.ok(copyOrdered());
});

function lengthAt({ machine }: NamespaceHarness, path: string): number {
  return (getFileInfo(liveOrSnapshotTreeAt(machine.tree, path), testCallerOf('root'), path) as FileStatus).lengthBytes;
}

for (const [capture, lengthBytes] of [
  [false, 300],
  [true, 100],
] as const) {
  test(`a snapshot ${capture ? 'that captures open files has them as they were' : 'has an open file as it is closed'}`, () => {
    const harness = NamespaceHarness.made();
    begin(harness);
    runSnapshotTestStep(harness, { op: 'snapshot', path: '/a', name: 's' }, capture);
    runSnapshotTestStep(harness, { op: 'continue', path: '/a/c', close: true });
    runSnapshotTestStep(harness, { op: 'append', path: '/a/c', close: true });
    assert.equal(lengthAt(harness, '/a/.snapshot/s/c'), lengthBytes);
  });

  test(`a snapshot during a truncate does not include the truncated bytes (capture: ${capture})`, () => {
    const harness = NamespaceHarness.made();
    begin(harness);
    runSnapshotTestStep(harness, { op: 'write', path: '/a/b', blocks: 1 });
    runSnapshotTestStep(harness, { op: 'truncate', path: '/a/b', to: 50 });
    runSnapshotTestStep(harness, { op: 'snapshot', path: '/a', name: 's' }, capture);
    runSnapshotTestStep(harness, { op: 'attributes', path: '/a/b', value: 2 });
    assert.equal(lengthAt(harness, '/a/.snapshot/s/b'), 50);
  });
}

test('deleting an older snapshot does not free a block that a newer one has in another state', () => {
  const harness = NamespaceHarness.made();
  begin(harness);
  runSnapshotTestStep(harness, { op: 'snapshot', path: '/a', name: 's' });
  runSnapshotTestStep(harness, { op: 'continue', path: '/a/c', close: true });
  runSnapshotTestStep(harness, { op: 'snapshot', path: '/a', name: 't' });
  runSnapshotTestStep(harness, { op: 'delete', path: '/a/c' });
  const removed = (): number => harness.blockEvents.filter((event) => event.startsWith('removed')).length;
  runSnapshotTestStep(harness, { op: 'unsnapshot', path: '/a', name: 's' });
  assert.equal(removed(), 0);
  runSnapshotTestStep(harness, { op: 'unsnapshot', path: '/a', name: 't' });
  assert.equal(removed(), 3);
});

test('names that begin with other names are listed once and in order, also when only a snapshot has them', () => {
  const harness = NamespaceHarness.made();
  begin(harness);
  const paths = ['n', 'n\0', 'n\0\0', 'n\0\x01', 'n\x01', 'nn', '\u{10ffff}'].map((name) => `/a/d/${name}`);
  for (const path of paths) runSnapshotTestStep(harness, { op: 'mkdirs', path });
  runSnapshotTestStep(harness, { op: 'snapshot', path: '/a', name: 's' });
  const before = dumpSubtree(harness.machine.tree, '/a');
  for (const path of paths) {
    assert.equal(runSnapshotTestStep(harness, { op: 'delete', path }), true);
    assert.deepEqual(dumpSubtree(harness.machine.tree, '/a/.snapshot/s'), before);
  }
});
