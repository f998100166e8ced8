import { defineSimSeedTests } from './seeds.suite.js';

// The first seed is in sim.sim.test.ts.
defineSimSeedTests(2, 40);
