import { test } from 'node:test';
import { CHANGES, failEachStep } from './failing-steps.fixture.js';

for (const [name, change] of Object.entries(CHANGES)) {
  test(`${name}: the replica stays readable if any one disk operation fails`, () => failEachStep(change, 'EIO', false));
  test(`${name}: the replica stays readable if all disk operations fail from any point on`, () =>
    failEachStep(change, 'EMFILE', true));
}
