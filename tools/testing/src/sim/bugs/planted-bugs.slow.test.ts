import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { findPlantedBug } from '../index.js';
import { PLANTED_BUGS } from './planted-bugs.js';

/** Each change of the code gives a seed another run, and a run may miss a rare bug. So one of these must find it. */
const SEEDS = [1, 2, 3, 4, 5];

describe('the simulation detects deliberately injected bugs', () => {
  for (const bug of PLANTED_BUGS) {
    test(bug.name, () => {
      const isFound = SEEDS.some((seed) => findPlantedBug(bug, seed) !== undefined);
      assert.ok(isFound, `npm run sim -- --bug "${bug.name}" --runs ${SEEDS.length}`);
    });
  }
});
