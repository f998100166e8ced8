import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { refusalError } from '@rfs/protocol/exceptions';
import { PolledTokenRevocations } from './token-revocations.js';

test('a daemon learns of a revocation within seconds, and keeps it while the namenodes are away', async () => {
  const clock = new VirtualClock();
  const known = [{ user: 'ann', revokedAtMs: 1e6 }];
  const warnings: string[] = [];
  let isAway = false;
  const list = async (sinceMs: number) => {
    if (isAway) throw refusalError('ConnectException', 'nobody is there');
    return known.filter(({ revokedAtMs }) => revokedAtMs >= sinceMs);
  };
  const revocations = new PolledTokenRevocations(list, clock, { warn: (text) => warnings.push(text) });
  const nextPoll = async () => {
    clock.advance(5000);
    await new Promise(setImmediate);
    return [revocations.covers('ann', 1e6), revocations.covers('ann', 1e6 + 1), revocations.covers('bob', 1)];
  };
  assert.deepEqual(await nextPoll(), [true, false, false]);
  known.push({ user: 'bob', revokedAtMs: 1e6 - 1 });
  isAway = true;
  await nextPoll();
  assert.deepEqual([await nextPoll(), warnings.length], [[true, false, false], 1]);
  isAway = false;
  assert.deepEqual(await nextPoll(), [true, false, true]);
  revocations.close();
});
