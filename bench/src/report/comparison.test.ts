import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Comparison } from './comparison.js';

function cellsOf(title: string, row: string, apache: number[], rfs: number[]): string[] {
  const comparison = new Comparison(title, ['apache', 'rfs']);
  comparison.record(row, 'apache', apache);
  comparison.record(row, 'rfs', rfs);
  return comparison
    .toMarkdown()
    .split('\n')[2]!
    .split(/ *\| */)
    .slice(2, -1);
}

test('the speedup compares medians, and is above 1 for a higher rate and for a shorter duration', () => {
  assert.deepEqual(cellsOf('', 'read, MB/s', [10, 90, 20], [30, 50]), ['20 (10-90)', '40 (30-50)', '2.00']);
  assert.deepEqual(cellsOf('', 'repair, s', [20], [10]), ['20', '10', '2.00']);
  assert.deepEqual(cellsOf('CPU time, µs', 'mkdirs, 50/s', [20], [10]), ['20', '10', '2.00']);
});

test('a count, a timeout and a system that has not run have no speedup', () => {
  assert.deepEqual(cellsOf('', 'failed logs', [16], [1]), ['16', '1', '-']);
  assert.deepEqual(cellsOf('', 'repair, s', [Number.POSITIVE_INFINITY], [10]), ['timeout', '10', '-']);
  assert.deepEqual(cellsOf('', 'repair, s', [], [10]), ['-', '10', '-']);
});
