import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FileStatus } from '../api/index.js';
import { filterAndSortEntries, type SortOrder } from './sort.js';

const entries = [
  { pathSuffix: 'Beta.csv', type: 'FILE', length: 5 },
  { pathSuffix: 'alpha.log', type: 'FILE', length: 9 },
  { pathSuffix: 'beta', type: 'DIRECTORY', length: 0 },
  { pathSuffix: 'gamma.csv', type: 'FILE', length: 1 },
] as readonly Partial<FileStatus>[] as readonly FileStatus[];

function names(filter: string, order: SortOrder): string {
  return filterAndSortEntries(entries, filter, order)
    .map((entry) => entry.pathSuffix)
    .join(' ');
}

test('sorting lists directories first, and a second click reverses the order', () => {
  assert.equal(names('', { key: 'name', down: false }), 'beta Beta.csv alpha.log gamma.csv');
  assert.equal(names('', { key: 'name', down: true }), 'beta gamma.csv alpha.log Beta.csv');
  assert.equal(names('', { key: 'length', down: true }), 'beta alpha.log Beta.csv gamma.csv');
});

test('a filter matches substrings, or whole names if it contains a wildcard', () => {
  const byName: SortOrder = { key: 'name', down: false };
  assert.equal(names('BETA', byName), 'beta Beta.csv');
  assert.equal(names('*.csv', byName), 'Beta.csv gamma.csv');
  assert.equal(names('a*', byName), 'alpha.log');
  assert.equal(names('*a*a*', byName), 'alpha.log gamma.csv');
  assert.equal(names('bet*ta', byName), '');
  assert.equal(names('.c', byName), 'Beta.csv gamma.csv');
});
