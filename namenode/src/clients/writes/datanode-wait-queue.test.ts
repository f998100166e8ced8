import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { DatanodeAvailabilityWaitQueue } from './datanode-wait-queue.js';

test('a write call is retried while datanodes are still expected, within its time limit, and immediately at shutdown', () => {
  const clock = new VirtualClock();
  let expects = true;
  const waits = new DatanodeAvailabilityWaitQueue({ expectsDatanodes: () => expects }, clock, 1000);
  let tries = 0;
  let refused = 0;
  const call = (succeedsAt: number): void => {
    const arrivedMs = clock.monotonicMs();
    const attempt = (): void => {
      tries++;
      if (tries < succeedsAt && !waits.retryLater({ user: 'ann' }, arrivedMs, attempt)) refused++;
    };
    attempt();
  };
  call(3);
  clock.advance(200);
  assert.deepEqual([tries, refused, waits.count], [3, 0, 0]);

  tries = 0;
  call(1000);
  clock.advance(900);
  assert.equal(refused, 0);
  clock.advance(200);
  assert.deepEqual([refused, waits.count], [1, 0]);

  tries = 0;
  call(1000);
  expects = false;
  clock.advance(50);
  assert.deepEqual([tries, refused], [2, 2]);

  expects = true;
  call(1000);
  assert.equal(waits.count, 1);
  waits.close();
  assert.deepEqual([refused, waits.count], [3, 0]);
});

test('the waiting calls of one user are limited, and block neither the namenode nor another user', (t) => {
  const clock = new VirtualClock();
  const waits = new DatanodeAvailabilityWaitQueue({ expectsDatanodes: () => true }, clock, 1000);
  const tried: string[] = [];
  const hold = (user: string) => waits.hold({ user, requestBytes: 1 << 20 }, () => tried.push(user));
  // Each attempt takes 4 ms.
  t.mock.method(clock, 'monotonicMs', () => 4 * tried.length);
  for (let i = 0; i < 20; i++) assert.equal(hold('eve'), i < 16);
  assert.ok(hold('ann'));
  clock.advance(50);
  assert.deepEqual(tried, ['eve', 'ann', 'eve']);
  clock.advance(1000);
  assert.equal(tried.length, 17);
});
