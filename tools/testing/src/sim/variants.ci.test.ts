import { testSeedsOfFederations, testSeedsOfVariants, testSeedsWithBackups } from './seeds.suite.js';

// More seeds are in the slow tests of this directory.
testSeedsOfVariants(1, 1);
testSeedsOfFederations(1, 2, 15_000);
testSeedsWithBackups(1, 1, 30_000);
