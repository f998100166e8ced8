import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatSlowOperations, slowOperationsQuery } from './top-slow.js';

const DAY_MS = 86_400_000;
const NOW_MS = 10 * DAY_MS;

test('without --since, the range is the day before --until', () => {
  assert.equal(slowOperationsQuery({}, NOW_MS).get('sinceMs'), `${9 * DAY_MS}`);
  assert.equal(slowOperationsQuery({ until: '2d' }, NOW_MS).get('sinceMs'), `${7 * DAY_MS}`);
  assert.throws(() => slowOperationsQuery({ since: '1h', until: '2h' }, NOW_MS), /must not be before/);
});

test('a date without a time is local midnight', () => {
  const query = slowOperationsQuery({ since: '2026-05-17' }, NOW_MS);
  assert.equal(query.get('sinceMs'), `${new Date(2026, 4, 17).getTime()}`);
});

test('the path must be absolute, and is normalized', () => {
  assert.equal(slowOperationsQuery({ path: '/a//b/./c' }, NOW_MS).get('path'), '/a/b/c');
  for (const path of ['a', 'hdfs://rfs/a']) assert.throws(() => slowOperationsQuery({ path }, NOW_MS), /absolute path/);
});

test('a report says that nothing was slow only if no record was dropped', () => {
  const format = (droppedCount: number): string =>
    formatSlowOperations({ causes: [], operations: [], droppedCount, unreachable: [], otherNameservices: [] }, String);
  assert.equal(format(0), 'No slow operations.\n');
  assert.match(format(29), /^No record matches\. This report may be incomplete\. .*: 29\.\n$/);
});
