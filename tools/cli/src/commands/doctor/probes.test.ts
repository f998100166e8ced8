import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { refusalError } from '@rfs/protocol/exceptions';
import { runAdminCheck } from './probes.js';

const CHECK = { timeoutMs: 3000, notChecked: 'The pools were not checked', next: 'Ask again.' };

test('a check that times out names the timeout, and not the connection that it closed', async () => {
  const clock = new VirtualClock();
  const admin = { close: () => {} };
  const call = new Promise<never>((_, reject) => {
    admin.close = () => reject(refusalError('EOFException', 'closed by this side'));
  });
  const findings = runAdminCheck(admin, clock, CHECK, () => call);
  clock.advance(3000);
  assert.equal((await findings)[0]?.text, 'The pools were not checked: no response within 3 s.');
});

test('a check that is refused names the refusal, and leaves no connection or timer', async (t) => {
  const clock = new VirtualClock();
  const close = t.mock.fn();
  const refusal = refusalError('AccessControlException', 'Superuser privilege is required\n\tat a stack');
  const [finding] = await runAdminCheck({ close }, clock, CHECK, () => Promise.reject(refusal));
  assert.equal(finding?.text, 'The pools were not checked: Superuser privilege is required.');
  assert.equal(close.mock.callCount(), 1);
  assert.equal(clock.nextDueMs(), undefined);
});
