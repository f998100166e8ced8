import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RoundRobinSelector } from './round-robin.js';

test('round-robin selection does not let permanent candidates starve later ones', () => {
  const turns = new RoundRobinSelector<number>(2);
  const next = (candidates: number[]) => turns.next([candidates]).next().value;
  const batches = [1, 2, 3, 4].map(() => next([1, 2, 3, 4, 5]));
  assert.deepEqual(batches, [[1, 2], [3, 4], [5], [1, 2]]);
  assert.deepEqual(next([2]), [2]);
  assert.deepEqual(next([2]), [2]);
});
