import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import fc from 'fast-check';
import { MemoryStore } from '../../store/index.js';
import { scanned } from '../block-scan/scan.fixture.js';
import { callerOf, Harness } from '../harness.fixture.js';
import { CommandKind, type FileStatus, getFileInfo, openFileRow, stateHash } from '../index.js';
import { Keys, Table } from '../rows/keys.js';
import { type BlockRow, BlockState } from '../rows/records.js';
import { blocksIn, copyOf, run, type Step, step } from './copies.fixture.js';
import { findKeptBlock } from './kept-blocks.js';

/** A complete copy of each snapshot's directory, made at the same time as the snapshot. */
class Copies {
  readonly all = new Map<string, readonly string[]>();

  follow(harness: Harness, one: Step, answer: unknown): void {
    if (one.op === 'snapshot' && typeof answer === 'string' && answer.startsWith('/')) {
      this.all.set(answer, copyOf(harness.machine.tree, one.path));
    }
    if (answer !== true) return;
    if (one.op === 'unsnapshot') this.all.delete(`${one.path}/.snapshot/${one.name}`);
    if (one.op === 'resnapshot') {
      const copy = this.all.get(`${one.path}/.snapshot/${one.name}`) as readonly string[];
      this.all.delete(`${one.path}/.snapshot/${one.name}`);
      this.all.set(`${one.path}/.snapshot/${one.to}`, copy);
    }
  }

  check(harness: Harness): void {
    for (const [path, copy] of this.all) assert.deepEqual(copyOf(harness.machine.tree, path), copy, path);
  }
}

/** Two snapshottable directories, so that the test soon has snapshots. */
function begin(harness: Harness): void {
  for (const path of ['/a', '/b'] as const) {
    run(harness, { op: 'mkdirs', path });
    run(harness, { op: 'allow', path });
  }
}

function defectFound(index: number, error: Error): void {
  throw new Error(`entry ${index}: ${error.stack}`);
}

function rowsOf(harness: Harness, table: number): string[] {
  const start = table.toString(16);
  return harness.rows().filter((row) => row.startsWith(start));
}

const steps = fc.array(step, { minLength: 10, maxLength: 60, size: 'max' });

describe('snapshots compared with complete copies', () => {
  test('show each directory in its old state, whatever happens to it, and keep exactly the blocks in them', () => {
    fc.assert(
      fc.property(steps, (some) => {
        const harness = Harness.made({ maxCachedDirectories: 3, defectFound });
        begin(harness);
        const copies = new Copies();
        for (const one of some) {
          copies.follow(harness, one, run(harness, one));
          copies.check(harness);
        }
        harness.run('root', CommandKind.PURGE, { limit: 1_000_000 });
        copies.check(harness);
        const live = copyOf(harness.machine.tree, '/');
        const wanted = blocksIn([live, ...copies.all.values()]);
        assert.deepEqual(
          [...new Set(scanned(harness, 3).keys())].sort(),
          [...wanted].sort(),
          'blocks for the block map',
        );
        assert.equal(harness.machine.state.blockCount, wanted.size);
        const removed = harness.told
          .filter((event) => event.startsWith('removed'))
          .map((event) => Number(event.split(' ')[1]));
        assert.equal(new Set(removed).size, removed.length, 'a block was removed twice');
        assert.ok(!removed.some((id) => wanted.has(id)), 'a block was removed that is still in use');
      }),
      { numRuns: 120, includeErrorInReport: true },
    );
  });

  test('write the same rows for any batches of the log, and leave no rows after their deletion', () => {
    fc.assert(
      fc.property(steps, fc.integer({ min: 1, max: 9 }), (some, size) => {
        const harness = Harness.made({ defectFound });
        begin(harness);
        for (const one of some) run(harness, one);
        for (const path of ['/a', '/b', '/a/b', '/c'] as const) {
          for (const name of ['s', 't', 'u'] as const) run(harness, { op: 'unsnapshot', path, name });
        }
        const hash = stateHash(harness.store);
        const again = new Harness({ maxCachedDirectories: 1, defectFound }, new MemoryStore());
        for (let at = 0; at < harness.log.length; at += size) {
          again.apply(harness.log.slice(at, at + size));
          if (at % 3 === 0) again.restart();
        }
        if (stateHash(again.store) !== hash) assert.deepEqual(again.rows(), harness.rows());
        assert.deepEqual(again.told, harness.told);
        while (harness.run('root', CommandKind.PURGE, { limit: 3 }) !== 0);
        assert.deepEqual([...rowsOf(harness, Table.KEPT), ...rowsOf(harness, Table.KEPT_BY)], []);
        assert.deepEqual(rowsOf(harness, Table.SNAPSHOTS).length <= 1, true);
        assert.equal(harness.machine.state.blockCount, blocksIn([copyOf(harness.machine.tree, '/')]).size);
      }),
      { numRuns: 120, includeErrorInReport: true },
    );
  });
});

test('a block that was sent but not complete yet when its file was deleted is complete in its snapshot', () => {
  const harness = Harness.made();
  run(harness, { op: 'mkdirs', path: '/a' });
  run(harness, { op: 'allow', path: '/a' });
  const file = { path: '/a/b', fileId: 0, clientName: 'c' };
  const sizes = { mode: 0o644, flags: 3, createParent: true, replication: 2, blockSizeBytes: 100 };
  harness.run('root', CommandKind.CREATE, { ...file, ...sizes });
  const { id, stamp } = harness.run('root', CommandKind.ADD_BLOCK, { ...file, targets: [], minimal: [] }) as BlockRow;
  const last = { blockId: id, stamp, lengthBytes: 60 };
  assert.equal(harness.run('root', CommandKind.COMPLETE, { ...file, last, minimal: [] }), false);
  run(harness, { op: 'snapshot', path: '/a', name: 's' });

  run(harness, { op: 'delete', path: '/a/b' });
  assert.equal(harness.told.at(-1), `completed ${id} ${stamp} 60`);
  harness.restart();
  assert.equal(findKeptBlock(harness.store, new Keys(), id)?.state, BlockState.COMPLETE);
});

test('a block that was ordered before a snapshot, but came into the file after it, is truncated without a copy', () => {
  const harness = Harness.made();
  run(harness, { op: 'mkdirs', path: '/a' });
  run(harness, { op: 'allow', path: '/a' });
  run(harness, { op: 'write', path: '/a/b', blocks: 1 });
  const copyOrdered = (): boolean => {
    const file = getFileInfo(harness.machine.tree, callerOf('root'), '/a/b') as FileStatus;
    return (openFileRow(harness.machine.tree, file.id)?.copyId ?? 0) > 0;
  };
  run(harness, { op: 'snapshot', path: '/a', name: 's' });
  run(harness, { op: 'truncate', path: '/a/b', to: 50 });
  assert.ok(copyOrdered());
  run(harness, { op: 'snapshot', path: '/a', name: 't' });
  run(harness, { op: 'recover', path: '/a/b', again: false });

  assert.equal(run(harness, { op: 'truncate', path: '/a/b', to: 20 }), false);
  assert.ok(!copyOrdered());
  run(harness, { op: 'recover', path: '/a/b', again: false });
  run(harness, { op: 'snapshot', path: '/a', name: 'u' });
  run(harness, { op: 'truncate', path: '/a/b', to: 10 });
  assert.ok(copyOrdered());
});
