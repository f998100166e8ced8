import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '../system/index.js';
import { BandwidthThrottler } from './throttle.js';

test('a wait lasts as long as the rate requires, unless another thread raises the rate', async () => {
  const clock = new VirtualClock();
  const throttle = new BandwidthThrottler(clock, 1);
  const ended: number[] = [];
  for (const bytes of [10, 65_536]) void throttle.wait(bytes).then(() => ended.push(bytes));
  const endedAfter = async (ms: number): Promise<number[]> => {
    clock.advance(ms);
    await Promise.resolve();
    return ended;
  };
  assert.deepEqual(await endedAfter(9000), []);
  assert.deepEqual(await endedAfter(1000), [10]);
  new BandwidthThrottler(clock, throttle.state).bytesPerSecond = 1e6;
  assert.deepEqual(await endedAfter(1000), [10, 65_536]);
});
