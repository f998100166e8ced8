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
      if (tries < succeedsAt && !waits.retryLater(arrivedMs, attempt)) refused++;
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
