import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TestNamenodeGroup } from '../node/group.fixture.js';

/** Sends a change to a follower each 300 ms. The follower applies the log after `lagMs(call)`. Returns the refused calls. */
function refusedCalls(lagMs: (call: number) => number, retryCount = 0): number[] {
  const group = new TestNamenodeGroup();
  const follower = group.node(2);
  follower.lags = true;
  return Array.from({ length: 40 }, (_, call) => call).filter((call) => {
    const request = { src: `/${call}`, masked: { perm: 0o755 }, createParent: true };
    group.node(1).call('mkdirs', { ...request, src: '/other' });
    const { refusal } = follower.call('mkdirs', request, { retryCount });
    group.clock.advance(lagMs(call));
    follower.catchUp(true);
    group.clock.advance(300 - lagMs(call));
    if (refusal !== undefined) assert.deepEqual([refusal.code, refusal.subcode], ['StandbyException', 'SLOW_FOLLOWER']);
    return refusal !== undefined;
  });
}

test('a slow follower redirects a client after three seconds, and serves it if it stays', () => {
  assert.deepEqual(
    refusedCalls(() => 300),
    [11],
  );
});

test('a follower that is fast now and then redirects nobody', () => {
  assert.deepEqual(
    refusedCalls((call) => (call % 8 === 0 ? 10 : 300)),
    [],
  );
});

test('a retry, and a call of a client without a retry count, are never redirected', () => {
  assert.deepEqual([...refusedCalls(() => 300, 1), ...refusedCalls(() => 300, -1)], []);
});
