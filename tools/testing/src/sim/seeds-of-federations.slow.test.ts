import { defineBackupSeedTests, defineFederatedPolicySeedTests, defineFederationSeedTests } from './seeds.suite.js';

// The lower seeds are in variants.ci.test.ts.
defineFederationSeedTests(3, 12, 60_000);
defineFederatedPolicySeedTests(1, 3, 30_000);
defineBackupSeedTests(2, 7, 60_000);
