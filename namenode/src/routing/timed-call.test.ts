import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Clock } from '@rfs/base/env';
import { type SlowOperation, Step } from '@rfs/base/slow-operations';
import { internalCallContext } from '../clients/index.js';
import { timeCalls } from './timed-call.js';

/** Serves a call that spends these ms in these steps. Returns what was recorded. */
function recordsOf(waits: readonly (readonly [Step, number])[]): SlowOperation[] {
  let nowMs = 0;
  const clock: Clock = { nowMs: () => nowMs, monotonicMs: () => nowMs, setTimer: () => assert.fail() };
  const records: SlowOperation[] = [];
  const responses: unknown[] = [];
  const serve = timeCalls(clock, { thresholdMs: 1000, record: (call) => records.push(call) }, (...call) => {
    const [, , context, sink] = call;
    for (const [step, ms] of waits) {
      context.timer?.enter(step);
      nowMs += ms;
    }
    sink.reply('done');
  });
  const sink = { reply: (response: unknown) => responses.push(response), fail: () => assert.fail() };
  serve('mkdirs', { src: '/a' }, internalCallContext('alice'), sink);
  assert.deepEqual(responses, ['done']);
  return records;
}

test('a slow call is recorded with its path, its user and its longest step', () => {
  const [call] = recordsOf([
    [Step.fairQueue, 300],
    [Step.journalQuorum, 800],
  ]);
  assert.deepEqual([call?.operation, call?.path, call?.user, call?.step], ['mkdirs', '/a', 'alice', 'journalQuorum']);
  assert.deepEqual(call?.timesMs, { fairQueue: 300, journalQuorum: 800 });
});

test('a call that has waited for its client to read is not slow', () => {
  const records = recordsOf([
    [Step.client, 5000],
    [Step.handler, 900],
  ]);
  assert.deepEqual(records, []);
});
