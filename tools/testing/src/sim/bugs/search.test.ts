import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type BugSearchResult, searchForBug } from './search.js';

/** Only odd seeds fit. The lists name the seeds that fail with and without the bug. */
function search(planted: readonly number[], unplanted: readonly number[]): Promise<BugSearchResult> {
  const run = (seed: number, isPlanted: boolean) =>
    (isPlanted ? planted : unplanted).includes(seed) ? { check: 'read', message: 'wrong', atEvent: 1 } : undefined;
  return searchForBug({ fits: (seed) => seed % 2 === 1, run, commandOf: (seed) => `sim ${seed}` }, 1, 3);
}

test('a bug is found by a seed that fits, fails with the bug and passes without it', async () => {
  assert.deepEqual(await search([2, 3], []), { isPassed: true, text: '3 seeds drawn, 2 run; found by seed 3: wrong' });
  assert.deepEqual(await search([7], []), { isPassed: false, text: '5 seeds drawn, 3 run; not found' });
});

test('a seed that also fails without the bug does not find it, and is a failure of its own', async () => {
  const failure = '\n  seed 1 fails without the bug: wrong\n  again: sim 1';
  assert.deepEqual(await search([1], [1]), { isPassed: false, text: `5 seeds drawn, 3 run; not found${failure}` });
  assert.deepEqual(await search([1, 3], [1]), {
    isPassed: false,
    text: `3 seeds drawn, 2 run; found by seed 3: wrong${failure}`,
  });
});
