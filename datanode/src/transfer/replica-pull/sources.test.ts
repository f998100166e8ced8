import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { VirtualClock } from '@rfs/base/system';
import { ReplicaPullSourceSelector } from './sources.js';

/** Makes six requests at a time. Each holder needs this many ms for one, or fails with a negative number. */
async function run(takesMs: readonly number[], rounds = 10) {
  const clock = new VirtualClock();
  const sources = new ReplicaPullSourceSelector([...takesMs.keys()], clock, new AbortController().signal);
  const requested = takesMs.map(() => 0);
  const request = (node: number) =>
    new Promise<void>((resolve, reject) => {
      requested[node]!++;
      if (takesMs[node]! < 0) reject(new Error('refused'));
      else clock.setTimer(takesMs[node]!, resolve);
    });
  let isDone = false;
  const work = async () => {
    for (let i = 0; i < rounds; i++) await Promise.all(Array.from({ length: 6 }, () => sources.request(request)));
  };
  const working = work().finally(() => {
    isDone = true;
  });
  const beganMs = clock.monotonicMs();
  const passTime = async () => {
    for (await turn(); !isDone; await turn()) clock.advance(10);
  };
  await Promise.all([working, passTime()]);
  return { requested, left: sources.leftCount, tookMs: clock.monotonicMs() - beganMs };
}

test('equal sources share the requests, and none is sent twice even if all are slow', async () => {
  assert.deepEqual(await run([10, 10, 10]), { requested: [20, 20, 20], left: 0, tookMs: 110 });
  assert.deepEqual(await run([600, 600, 600]), { requested: [20, 20, 20], left: 0, tookMs: 6600 });
  assert.deepEqual(await run([2000, 2000, 2000]), { requested: [20, 20, 20], left: 0, tookMs: 22_000 });
});

test('a source that is slow or fails is abandoned', async () => {
  assert.deepEqual(await run([60_000, 10, 10]), { requested: [1, 31, 29], left: 1, tookMs: 200 });
  assert.deepEqual(await run([-1, 10, 10]), { requested: [4, 30, 30], left: 1, tookMs: 100 });
});

test('a slower source gets less even of a few requests', async () => {
  assert.deepEqual(await run([90, 10, 10], 1), { requested: [1, 3, 2], left: 0, tookMs: 90 });
});

test('a pull request for a range fails when all source datanodes fail', () => assert.rejects(run([-1, -1]), /refused/));
