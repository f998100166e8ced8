import { test } from 'node:test';
import { failEachDiskOperation, REPLICA_CHANGE_SCENARIOS } from './failing-steps.fixture.js';

for (const [name, change] of Object.entries(REPLICA_CHANGE_SCENARIOS)) {
  test(`${name}: the replica stays readable if any one disk operation fails`, () =>
    failEachDiskOperation(change, 'EIO', false));
  test(`${name}: the replica stays readable if all disk operations fail from any point on`, () =>
    failEachDiskOperation(change, 'EMFILE', true));
}
