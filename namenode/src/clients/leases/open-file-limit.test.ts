import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { internalCallContext } from '../internal-call.js';
import { PerUserOpenFileLimiter } from './open-file-limit.js';

const DONE_CALL = 7;

function leader(files = new Map<string, number>()) {
  const leases = { fileCountOf: (holder: string) => files.get(holder) ?? 0 };
  const limit = new PerUserOpenFileLimiter(
    { leases, wasExecuted: (_id, call) => call === DONE_CALL },
    new VirtualClock(),
    3,
  );
  const open = (user: string, holder: string, callId = 1): boolean => {
    const refusal = limit.admit({ ...internalCallContext(user), clientId: new Uint8Array(16), callId }, holder);
    if (refusal === undefined) files.set(holder, leases.fileCountOf(holder) + 1);
    return refusal === undefined;
  };
  return { limit, files, open };
}

test('the open files of all clients of a user count together, and not those of other users', () => {
  const { open, files } = leader();
  assert.deepEqual(
    ['a', 'a', 'b', 'c'].map((holder) => open('ann', holder)),
    [true, true, true, false],
  );
  assert.ok(open('bob', 'd'));
  files.delete('b');
  assert.deepEqual([open('ann', 'c'), open('ann', 'c')], [true, false]);
  assert.ok(open('ann', 'c', DONE_CALL), 'the repeated call that has opened the last file gets its answer');
});

test('a new leader learns from lease renewals which user each open file counts against', () => {
  const { open, limit } = leader(new Map([['a', 3]]));
  assert.ok(open('ann', 'b'));
  limit.renewed('ann', 'a');
  assert.ok(!open('ann', 'b'));
});
