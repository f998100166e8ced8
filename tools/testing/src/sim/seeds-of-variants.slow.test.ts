import { testSeedsOfVariants } from './seeds.suite.js';

// The lower seeds are in variants.ci.test.ts.
testSeedsOfVariants(2, 6);
