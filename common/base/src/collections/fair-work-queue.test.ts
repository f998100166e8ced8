import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FairWorkQueue, type FairWorkQueueLimits } from './fair-work-queue.js';

/** A task's name begins with the letter of its caller. */
function queueOf(limits: FairWorkQueueLimits) {
  const queue = new FairWorkQueue(limits);
  const started: string[] = [];
  const dropped: string[] = [];
  const left = new Set<string>();
  const running: (() => void)[] = [];
  const submit = (...names: string[]): void => {
    for (const name of names) {
      queue.submit(name.charAt(0), {
        isWanted: () => !left.has(name),
        start(finished) {
          started.push(name);
          running.push(finished);
        },
        drop: () => dropped.push(name),
      });
    }
  };
  const finishAll = (): void => {
    while (running.length > 0) running.shift()?.();
  };
  return { started, dropped, left, submit, finishAll };
}

test('callers are served round-robin, and the task of a caller who has left is dropped', () => {
  const { started, dropped, left, submit, finishAll } = queueOf({ maxRunning: 1, maxWaiting: 10 });
  submit('e1', 'e2', 'e3', 'e4', 'a1', 'a2');
  left.add('e3');
  finishAll();
  assert.deepEqual(started, ['e1', 'e2', 'a1', 'a2', 'e4']);
  assert.deepEqual(dropped, ['e3']);
});

test('in a full queue, the caller with the most tasks loses the newest', () => {
  const { dropped, submit } = queueOf({ maxRunning: 1, maxWaiting: 2 });
  submit('e1', 'e2', 'e3', 'e4', 'a1', 'b1');
  assert.deepEqual(dropped, ['e4', 'e3', 'b1']);
});

test('slow tasks of one caller leave room for another', () => {
  const { started, submit } = queueOf({ maxRunning: 3, maxRunningPerCaller: 2, maxWaiting: 10 });
  submit('e1', 'e2', 'e3', 'a1');
  assert.deepEqual(started, ['e1', 'e2', 'a1']);
});

test('an async task frees its place when it fails, and a dropped one rejects with the refusal', async () => {
  const queue = new FairWorkQueue({ maxRunning: 1, maxWaiting: 1 });
  const run = (work: () => Promise<string>): Promise<string> =>
    queue
      .run(
        'e',
        () => true,
        work,
        () => 'full',
      )
      .catch(String);
  const results = [run(() => Promise.reject('failed')), run(async () => 'done'), run(async () => 'never')];
  assert.deepEqual(await Promise.all(results), ['failed', 'done', 'full']);
});
