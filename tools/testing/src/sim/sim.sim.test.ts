import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { defineSimSeedTests, simulateAndChecksum } from './seeds.suite.js';

describe('a simulated cluster under faults', () => {
  // More seeds and the variants are in the other tests of this directory.
  defineSimSeedTests(1, 1);

  test('the same seed gives the same run, and another seed gives another run', () => {
    assert.equal(simulateAndChecksum(3, 5000), simulateAndChecksum(3, 5000));
    assert.notEqual(simulateAndChecksum(3, 5000), simulateAndChecksum(9, 5000));
  });
});
