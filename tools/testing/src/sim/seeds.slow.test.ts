import { testSeeds } from './seeds.suite.js';

// The first seed is in sim.sim.test.ts.
testSeeds(2, 40);
