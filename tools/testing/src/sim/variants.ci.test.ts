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
