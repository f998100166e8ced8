// Loaded before the test files of a process.
import { futimesSync } from 'node:fs';
import { afterEach } from 'node:test';
import * as fc from 'fast-check';
import { PROPERTY_TEST_SEED } from './seed.js';

fc.configureGlobal({ seed: PROPERTY_TEST_SEED });

// Shows progress to `supervise`. The reporters write nothing while synchronous tests follow each other.
afterEach(() => futimesSync(process.stdout.fd, new Date(), new Date()));
