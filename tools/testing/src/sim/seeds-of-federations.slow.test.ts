import { testSeedsOfFederatedPolicies, testSeedsOfFederations, testSeedsWithBackups } from './seeds.suite.js';

// The lower seeds are in variants.ci.test.ts.
testSeedsOfFederations(3, 12, 60_000);
testSeedsOfFederatedPolicies(1, 3, 30_000);
testSeedsWithBackups(2, 7, 60_000);
