import assert from 'node:assert/strict';
import { test } from 'node:test';
import { invalidateReplica } from '../deleting/deletion.js';
import { restoreReplicasFromTrash } from '../deleting/restore.js';
import { asGenerationStamp, ReplicaStoreFixture } from '../store.fixture.js';
import {
  assertRecoverable,
  createHalfMovedReplica,
  failEachDiskOperation,
  REPLICA_CHANGE_SCENARIOS,
  TEST_BLOCK_ID,
} from './failing-steps.fixture.js';

for (const [name, change] of Object.entries(REPLICA_CHANGE_SCENARIOS)) {
  test(`${name}: the replica stays readable if the disk becomes full at any point`, () =>
    failEachDiskOperation(change, 'ENOSPC', true));
}

test('a half-moved replica goes to the trash with its checksums', async () => {
  const fixture = await new ReplicaStoreFixture(1).start();
  await createHalfMovedReplica(fixture.store);
  await invalidateReplica(fixture.store, TEST_BLOCK_ID, asGenerationStamp(1001), true);
  assert.equal(await restoreReplicasFromTrash(fixture.store), 1);
  await assertRecoverable(fixture.store, 1300);
  await fixture.end();
});
