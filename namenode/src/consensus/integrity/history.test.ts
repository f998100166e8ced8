import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EMPTY_INTEGRITY_HISTORY, integrityHistoryAtStart } from './history.js';

test('only a crash that the machine has survived counts against the store', () => {
  const crashesAfter = (...bootIds: (string | undefined)[]): number => {
    const history = { ...EMPTY_INTEGRITY_HISTORY };
    for (const id of bootIds) Object.assign(history, integrityHistoryAtStart(history, 0, id));
    return history.unexplainedCrashes;
  };
  assert.equal(crashesAfter('a', 'b', 'c'), 0);
  assert.equal(crashesAfter('a', 'a', 'b', 'b'), 2);
  assert.equal(crashesAfter(undefined, undefined, undefined), 2);
});
