import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sortInSteps } from './sort-in-steps.js';

test('a sort in steps gives the order of a stable sort, and its steps do not grow with the list', () => {
  for (const length of [0, 1, 1024, 1025, 5000, 40_001]) {
    const items = Array.from({ length }, (_, at) => ({ at, rank: (at * 7919) % 1013 }));
    let comparisons = 0;
    const steps = sortInSteps(items, (a, b) => {
      comparisons++;
      return a.rank - b.rank;
    });
    let step = steps.next();
    for (; !step.done; step = steps.next()) {
      assert.ok(comparisons < 12_000, `${comparisons} comparisons in one step for ${length} items`);
      comparisons = 0;
    }
    assert.deepEqual(
      step.value,
      items.toSorted((a, b) => a.rank - b.rank),
    );
  }
});
