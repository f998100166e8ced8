import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { ConcurrencyLimit, forEachConcurrently } from './index.js';

const ITEMS = [0, 1, 2, 3, 4];

test('nested loops use their shared limit fully, and never exceed it', async () => {
  for (const maxTasks of [1, 3, 8]) {
    const limit = new ConcurrencyLimit(maxTasks);
    const counts: number[] = [];
    let running = 0;
    await forEachConcurrently(ITEMS, limit, () =>
      forEachConcurrently(ITEMS, limit, async () => {
        counts.push(++running);
        await setImmediate();
        running--;
      }),
    );
    assert.deepEqual([counts.length, Math.max(...counts), limit.spare], [25, maxTasks, maxTasks - 1]);
  }
});

test('after an error no work starts, and the error is thrown when the running work has ended', async () => {
  const ended: number[] = [];
  const loop = forEachConcurrently(ITEMS, 2, async (item) => {
    await setImmediate();
    ended.push(item);
    throw new Error(`item ${item}`);
  });
  await assert.rejects(loop, /item 0/);
  assert.deepEqual(ended, [0, 1]);
});
