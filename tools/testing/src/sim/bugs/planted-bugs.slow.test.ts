import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { PLANTED_BUGS } from './planted-bugs.js';
import { findPlantedBug } from './search.js';

/** Each change of the code gives a seed another run, so the search may be many times as long as it usually is. */
const RUNS = 200;

describe('the simulation detects deliberately injected bugs', () => {
  for (const bug of PLANTED_BUGS) {
    test(bug.name, async (t) => {
      const { isPassed, text } = await findPlantedBug(bug, 1, RUNS);
      assert.ok(isPassed, `${text}\nnpm run sim -- --bug "${bug.name}" --runs ${RUNS}`);
      t.diagnostic(text);
    });
  }
});
