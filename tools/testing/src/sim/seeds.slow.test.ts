import { defineSimSeedTests } from './seeds.suite.js';

// The lower seeds are in sim.sim.test.ts and variants.ci.test.ts.
defineSimSeedTests(5, 40);
