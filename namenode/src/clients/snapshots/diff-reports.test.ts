import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import type { SnapshotDiffReportCursorProto } from '@rfs/protocol/messages';
import type { DiffModifiedEntry } from '../../namespace/index.js';
import { isEndCursor, type SnapshotDiff, snapshotDiffReportEntries, snapshotDiffReportPage } from './diff-reports.js';

function change(id: number, path: string[], createdCount: number, deletedCount: number): DiffModifiedEntry {
  const entries = (length: number) => Array.from({ length }, (_, at) => ({ name: `e${at}`, id: 10 * id + at }));
  const created = entries(createdCount).map((entry) => ({ ...entry, moved: false }));
  const deleted = entries(deletedCount).map((entry) => ({ ...entry, target: undefined }));
  return { id, path, isDirectory: true, created, deleted };
}

const CHANGES = [change(1, [], 2, 1), change(2, ['a'], 0, 0), change(3, ['ab'], 0, 3), change(4, ['a', 'b'], 1, 1)];

function diffOf(changes: DiffModifiedEntry[], hasCurrentState = false): SnapshotDiff {
  return { changes, forwards: true, root: '/', hasCurrentState };
}

function pageOf(diff: SnapshotDiff, cursor?: SnapshotDiffReportCursorProto, limit?: number) {
  const page = snapshotDiffReportPage(diff, cursor, limit);
  assert.ok(!isFailure(page));
  return page;
}

test('pages of 1, 2 and 3 entries give each entry of a snapshot diff once', () => {
  for (const compared of [diffOf(CHANGES), diffOf(CHANGES, true)]) {
    const whole = pageOf(compared);
    for (const size of [1, 2, 3]) {
      const pages = [pageOf(compared, undefined, size)];
      for (let { cursor } = pages[0]!; !isEndCursor(cursor!); { cursor } = pages.at(-1)!) {
        pages.push(pageOf(compared, cursor, size));
      }
      assert.equal(pages.length, 12 / size);
      for (const list of ['modifiedEntries', 'createdEntries', 'deletedEntries'] as const) {
        assert.deepEqual(
          pages.flatMap((page) => page[list]),
          whole[list],
        );
      }
    }
  }
});

test('a diff with the current state continues at the next entry if entries before the cursor have left it', () => {
  const [a, b] = [change(1, ['a'], 3, 2), change(2, ['b'], 1, 0)];
  const rest = (firstPageSize: number, ...changes: DiffModifiedEntry[]): string => {
    const { cursor } = pageOf(diffOf([a, b], true), undefined, firstPageSize);
    const { createdEntries, deletedEntries } = pageOf(diffOf(changes, true), cursor);
    return [createdEntries, deletedEntries].map((list) => list.map(({ fullpath }) => fullpath).join(' ')).join(' - ');
  };
  assert.equal(rest(3, { ...a, created: a.created.slice(1) }, b), 'a/e2 b/e0 - a/e0 a/e1');
  assert.equal(rest(3, { ...a, created: [] }, b), 'b/e0 - a/e0 a/e1');
  assert.equal(rest(5, { ...a, created: [] }, b), 'b/e0 - a/e1');
  assert.equal(rest(3, b), 'b/e0 - ');
  assert.equal(rest(6, a, change(3, ['c'], 1, 0)), 'c/e0 - ');
});

test('a cursor that is not in the diff of two snapshots is refused', () => {
  for (const [path, index] of [
    ['zz', 0],
    ['aa', -1],
    ['ab', 3],
    ['', 3],
  ] as const) {
    const page = snapshotDiffReportPage(diffOf(CHANGES), { startPath: Buffer.from(path), index });
    assert.equal(isFailure(page) && page.code, 'SnapshotException');
  }
});

test('an unpaged snapshot diff report has full paths, and is refused if they exceed the size limit', () => {
  const report = (...changes: DiffModifiedEntry[]) => {
    const entries = snapshotDiffReportEntries(diffOf(changes));
    return isFailure(entries) ? entries.code : entries.map((one) => `${one.modificationLabel} ${one.fullpath}`);
  };
  const small = report(change(1, [], 1, 0), change(2, ['a', 'b'], 0, 1));
  assert.deepEqual(small, ['M ', '+ e0', 'M a/b', '- a/b/e0']);
  assert.equal(report(change(1, new Array(30).fill('d'.repeat(255)), 5000, 0)), 'IOException');
});
