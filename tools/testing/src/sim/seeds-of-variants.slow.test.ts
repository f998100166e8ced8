import { defineSimVariantSeedTests } from './seeds.suite.js';

// The lower seeds are in variants.ci.test.ts.
defineSimVariantSeedTests(2, 6);
