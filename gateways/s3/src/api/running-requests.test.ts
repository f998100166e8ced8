import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RunningRequestCounter } from './running-requests.js';

test('requests count for the whole gateway, and those of a replaced worker no longer do', () => {
  const memory = RunningRequestCounter.memory(2);
  const [first, second] = [new RunningRequestCounter(memory, 0), new RunningRequestCounter(memory, 1)];
  assert.deepEqual([first.count(2), second.count(1), second.ownCount], [2, 3, 1]);
  const byUser = [
    first.countFor('ann', 1),
    second.countFor('ann', 1),
    second.countFor('bob', 1),
    first.countFor('', 1),
  ];
  assert.deepEqual(byUser, [1, 2, 1, 1]);
  const replacement = new RunningRequestCounter(memory, 0);
  assert.deepEqual([replacement.count(1), replacement.countFor('ann', 1)], [2, 2]);
});
