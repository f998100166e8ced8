import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type HistoryOperation, isLinearizable } from './index.js';

const UNKNOWN = Number.POSITIVE_INFINITY;
const write = (start: number, end: number, value: number): HistoryOperation<number> => ({
  start,
  end,
  apply: () => value,
});
const read = (start: number, end: number, value: number): HistoryOperation<number> => ({
  start,
  end,
  apply: (state) => (state === value ? state : undefined),
});

test('concurrent operations may take effect in either order, but all readers see the same one', () => {
  const writes = [write(0, 3, 1), write(1, 2, 2)];
  assert.ok(isLinearizable(0, [...writes, read(4, 5, 1)]));
  assert.ok(isLinearizable(0, [...writes, read(4, 5, 2)]));
  assert.ok(!isLinearizable(0, [...writes, read(4, 5, 2), read(6, 7, 1)]));
});

test('a stale read is found, also during a long write', () => {
  assert.ok(!isLinearizable(0, [write(0, 1, 1), read(2, 3, 0)]));
  assert.ok(!isLinearizable(0, [write(0, 9, 1), read(1, 2, 1), read(3, 4, 0)]));
});

test('an operation with an unknown outcome takes effect later or never, but only once and not before its start', () => {
  const history = [write(2, UNKNOWN, 1), write(3, 4, 2)];
  assert.ok(isLinearizable(0, [...history, read(5, 6, 2)]));
  assert.ok(isLinearizable(0, [...history, read(5, 6, 2), read(7, 8, 1)]));
  assert.ok(!isLinearizable(0, [...history, read(0, 1, 1)]));
  assert.ok(!isLinearizable(0, [...history, read(5, 6, 1), write(7, 8, 3), read(9, 10, 1)]));
});
