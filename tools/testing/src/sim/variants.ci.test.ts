import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runClusterSimulation } from './index.js';
import {
  defineBackupSeedTests,
  defineFederationSeedTests,
  defineSimSeedTests,
  defineSimVariantSeedTests,
} from './seeds.suite.js';

// More seeds are in the slow tests of this directory.
defineSimSeedTests(2, 4);
defineSimVariantSeedTests(1, 1);
defineFederationSeedTests(1, 2, 15_000);
defineBackupSeedTests(1, 1, 30_000);

test('without faults there is only one leader, and it answers all clients', () => {
  // In the world of this seed, clients write and read much.
  const report = runClusterSimulation({ seed: 5, events: 50_000, faultMs: 0, voters: 3 });
  assert.equal(report.violation, undefined);
  assert.equal(report.leaders, 1);
  assert.ok(report.changes > 400 && report.reads > 300, `${report.changes} changes, ${report.reads} reads`);
  assert.ok(report.blocks > 50 && report.blockReads > 50, `${report.blocks} blocks, ${report.blockReads} read`);
});
