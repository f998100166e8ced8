import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { runClusterSimulation } from './index.js';
import { defineSimSeedTests, simulateAndChecksum } from './seeds.suite.js';

describe('a simulated cluster under faults', () => {
  // More seeds and the variants are in the other tests of this directory.
  defineSimSeedTests(1, 1);

  test('the same seed gives the same run, and another seed gives another run', () => {
    assert.equal(simulateAndChecksum(3, 5000), simulateAndChecksum(3, 5000));
    assert.notEqual(simulateAndChecksum(3, 5000), simulateAndChecksum(9, 5000));
  });

  test('without faults there is only one leader, and it answers all clients', () => {
    // In the world of this seed, clients write and read much.
    const report = runClusterSimulation({ seed: 5, events: 50_000, faultMs: 0, voters: 3 });
    assert.equal(report.violation, undefined);
    assert.equal(report.leaders, 1);
    assert.ok(report.changes > 400 && report.reads > 300, `${report.changes} changes, ${report.reads} reads`);
    assert.ok(report.blocks > 50 && report.blockReads > 50, `${report.blocks} blocks, ${report.blockReads} read`);
  });
});
