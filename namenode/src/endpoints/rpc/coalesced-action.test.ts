import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { CoalescedAction } from './coalesced-action.js';

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

test('the first caller triggers the action at once, and all callers within the next second share one run', async () => {
  const clock = new VirtualClock();
  let runs = 0;
  const shared = new CoalescedAction(clock, async () => ++runs);
  const results: number[] = [];
  const request = (): void => shared.request((result) => results.push(result));
  request();
  await turn();
  assert.deepEqual(results, [1]);
  for (let i = 0; i < 3; i++) request();
  clock.advance(999);
  await turn();
  assert.deepEqual(results, [1]);
  clock.advance(1);
  await turn();
  assert.deepEqual(results, [1, 2, 2, 2]);
  clock.advance(1000);
  request();
  await turn();
  assert.deepEqual(results, [1, 2, 2, 2, 3]);
});
