import assert from 'node:assert/strict';
import { test } from 'node:test';
import { invalidate } from '../deleting/deletion.js';
import { restoreTrash } from '../deleting/restore.js';
import { Fixture, stamp } from '../store.fixture.js';
import { assertRecoverable, CHANGES, failEachStep, halfMoved, ID } from './failing-steps.fixture.js';

for (const [name, change] of Object.entries(CHANGES)) {
  test(`${name}: the replica stays readable if the disk becomes full at any point`, () =>
    failEachStep(change, 'ENOSPC', true));
}

test('a half-moved replica goes to the trash with its checksums', async () => {
  const fixture = await new Fixture(1).start();
  await halfMoved(fixture.store);
  await invalidate(fixture.store, ID, stamp(1001), true);
  assert.equal(await restoreTrash(fixture.store), 1);
  await assertRecoverable(fixture.store, 1300);
  await fixture.end();
});
