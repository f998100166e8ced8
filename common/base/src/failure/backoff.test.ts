import assert from 'node:assert/strict';
import { test } from 'node:test';
import { backoffDelayMs } from './backoff.js';

test('a backoff doubles up to its limit, after any number of failures', () => {
  const delays = [0, 1, 2, 3, 5000].map((failures) => backoffDelayMs({ firstMs: 10, maxMs: 35 }, failures));
  assert.deepEqual(delays, [0, 10, 20, 35, 35]);
  assert.equal(backoffDelayMs({ firstMs: 0, maxMs: 0 }, 5000), 0);
});
