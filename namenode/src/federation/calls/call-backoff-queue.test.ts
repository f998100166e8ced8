import assert from 'node:assert/strict';
import { test } from 'node:test';
import { orThrow } from '@rfs/base/failure';
import { VirtualClock } from '@rfs/base/system';
import { failure } from '@rfs/protocol/exceptions';
import { runTask } from '../../runtime/index.js';
import { CallBackoffQueue } from './call-backoff-queue.js';

/** Starts calls that are always refused. Returns the users whose calls have ended. */
function refusedCalls(clock: VirtualClock, users: readonly string[]): string[] {
  const held = new CallBackoffQueue(clock, { maxWaiting: 4, heldCallMs: 1000 });
  const attempt = (): never => orThrow<never>(failure('RetriableException', 'not yet'));
  const ended: string[] = [];
  for (const user of users)
    runTask(
      held.repeat(user, attempt, () => ({})),
      () => ended.push(user),
    );
  return ended;
}

test('the waiting calls of one user leave room for those of others', () => {
  assert.deepEqual(refusedCalls(new VirtualClock(), ['eve', 'eve', 'eve', 'bob']), ['eve']);
});

test('a held call is retried until its deadline', () => {
  const clock = new VirtualClock();
  const ended = refusedCalls(clock, ['bob']);
  clock.advance(990);
  assert.deepEqual(ended, []);
  clock.advance(60);
  assert.deepEqual(ended, ['bob']);
});
