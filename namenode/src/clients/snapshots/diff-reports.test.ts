import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import type { DiffModifiedEntry } from '../../namespace/index.js';
import { snapshotDiffReportEntries, snapshotDiffReportPage } from './diff-reports.js';

function change(id: number, path: string[], createdCount: number, deletedCount: number): DiffModifiedEntry {
  const entries = (length: number) => Array.from({ length }, (_, at) => ({ name: `e${at}`, id: 10 * id + at }));
  const created = entries(createdCount).map((entry) => ({ ...entry, moved: false }));
  const deleted = entries(deletedCount).map((entry) => ({ ...entry, target: undefined }));
  return { id, path, isDirectory: true, created, deleted };
}

test('pages of 1, 2 and 3 entries give each entry of a snapshot diff once', () => {
  const changes = [change(1, [], 2, 1), change(2, ['a'], 0, 0), change(3, ['ab'], 0, 3), change(4, ['a', 'b'], 1, 1)];
  const compared = { changes, forwards: true, root: '/' };
  const whole = snapshotDiffReportPage(compared);
  for (const size of [1, 2, 3]) {
    const pages = [snapshotDiffReportPage(compared, undefined, size)];
    for (let { cursor } = pages[0]!; cursor!.index >= 0 || cursor!.startPath.length > 0; { cursor } = pages.at(-1)!) {
      pages.push(snapshotDiffReportPage(compared, cursor, size));
    }
    assert.equal(pages.length, 12 / size);
    for (const list of ['modifiedEntries', 'createdEntries', 'deletedEntries'] as const) {
      assert.deepEqual(
        pages.flatMap((page) => page[list]),
        whole[list],
      );
    }
  }
});

test('an unpaged snapshot diff report has full paths, and is refused if they exceed the size limit', () => {
  const report = (...changes: DiffModifiedEntry[]) => {
    const entries = snapshotDiffReportEntries({ changes, forwards: true, root: '/' });
    return isFailure(entries) ? entries.code : entries.map((one) => `${one.modificationLabel} ${one.fullpath}`);
  };
  const small = report(change(1, [], 1, 0), change(2, ['a', 'b'], 0, 1));
  assert.deepEqual(small, ['M ', '+ e0', 'M a/b', '- a/b/e0']);
  assert.equal(report(change(1, new Array(30).fill('d'.repeat(255)), 5000, 0)), 'IOException');
});
