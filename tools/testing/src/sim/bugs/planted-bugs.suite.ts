import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findPlantedBug, PLANTED_BUGS } from './find.js';
import type { PlantedBug } from './planted-bug.js';

/** Declares a test for each selected bug, which one of `runs` seeds must find. */
export function definePlantedBugTests(isSelected: (bug: PlantedBug) => boolean, runs: number): void {
  for (const bug of PLANTED_BUGS.filter(isSelected)) {
    test(`ordinary seeds find a planted bug: ${bug.name}`, async (t) => {
      const { isPassed, text } = await findPlantedBug(bug, 1, runs);
      assert.ok(isPassed, `${text}\nnpm run sim -- --bug "${bug.name}" --runs ${runs}`);
      t.diagnostic(text);
    });
  }
}
