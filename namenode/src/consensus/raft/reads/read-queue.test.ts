import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ReadIndexQueue } from './read-queue.js';

test('a round of heartbeats from an earlier leadership gives no lease', () => {
  const queue = new ReadIndexQueue();
  const round = queue.beginRound(7);
  queue.clear();
  assert.equal(queue.hasUnconfirmed, false);
  queue.confirm(round);
  assert.equal(queue.confirmedTick, Number.NEGATIVE_INFINITY);
});
