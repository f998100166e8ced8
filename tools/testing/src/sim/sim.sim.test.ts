import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { defineSimSeedTests, simulateCleanly } from './seeds.suite.js';

describe('a simulated cluster under faults', () => {
  // More seeds and the variants are in the other tests of this directory.
  defineSimSeedTests(1, 1);

  test('the same seed gives the same run, and another seed gives another run', async () => {
    const traceOf = async (seed: number): Promise<number> =>
      (await simulateCleanly({ seed, real: false, events: 5000 })).trace;
    assert.equal(await traceOf(3), await traceOf(3));
    assert.notEqual(await traceOf(3), await traceOf(9));
  });
});
