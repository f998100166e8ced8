import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  defineBackupSeedTests,
  defineFederationSeedTests,
  defineSimSeedTests,
  defineSimVariantSeedTests,
  simulateCleanly,
} from './seeds.suite.js';

// More seeds are in the slow tests of this directory.
defineSimSeedTests(2, 4);
defineSimVariantSeedTests(1, 1);
defineFederationSeedTests(1, 2, 15_000);
defineBackupSeedTests(1, 1, 30_000);
defineSimSeedTests(1, 5, { starts: 60 });

test('without faults there is only one leader, and it answers all clients', async () => {
  // In the world of this seed, clients write and read much.
  const { counts } = await simulateCleanly({ seed: 5, real: false, events: 50_000, faultMs: 0, voters: 3 });
  assert.equal(counts.leaders, 1);
  const least = { changes: 400, reads: 300, 'blocks written': 50, 'blocks read': 50 };
  for (const [name, count] of Object.entries(least)) assert.ok(counts[name]! > count, `${counts[name]} ${name}`);
});

test('one seed gives one run of the starts of a datanode', async () => {
  assert.deepEqual(await simulateCleanly({ seed: 1, starts: 60 }), await simulateCleanly({ seed: 1, starts: 60 }));
});
