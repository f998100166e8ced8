import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatResultAsCsv, formatResultAsJson, formatResultAsTable } from './format-result.js';

const ANSWER = {
  columns: [
    { name: 'directory', isNumber: false },
    { name: 'sum(length)', isNumber: true },
    { name: 'files', isNumber: true },
  ],
  rows: [
    ['/日本', 3 * 1024 ** 4, 1_234_567],
    ['/two\nlines', -1536, 2],
    [null, null, 0],
  ],
};

test('a table is aligned, bytes have units, and one column is drawn as bars', () => {
  assert.equal(
    formatResultAsTable(ANSWER, 'sum(length)').join(''),
    [
      'directory      sum(length)    files',
      '-------------  -----------  -------',
      `/日本                  3 T  1234567  ${'█'.repeat(24)}`,
      '"/two\\nlines"       -1.5 K        2',
      '                                  0',
      '',
    ].join('\n'),
  );
});

test('a number gets a unit only if its column is known to hold bytes', () => {
  const cellOf = (name: string): string | undefined =>
    formatResultAsTable({ columns: [{ name, isNumber: true }], rows: [[2048]] })[2]?.trim();
  for (const name of ['length', 'sum("length")', 'max(f.block_size)', 'total_bytes'])
    assert.equal(cellOf(name), '2 K', name);
  for (const name of ['size_mb', 'year', 'count(length)', '(sum(length) // 1000000)', 'length("name")', 'name_length'])
    assert.equal(cellOf(name), '2048', name);
});

test('machine-readable output has plain numbers, and names that can be parsed back', () => {
  assert.deepEqual(JSON.parse(formatResultAsJson(ANSWER).join(''))[1], {
    directory: '/two\nlines',
    'sum(length)': -1536,
    files: 2,
  });
  assert.equal(
    formatResultAsCsv(ANSWER).join(''),
    'directory,sum(length),files\n/日本,3298534883328,1234567\n"/two\nlines",-1536,2\n,,0\n',
  );
});
