import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runTask, type Task, waitForCallback } from './tasks.js';

test('a duplicate response to one step of a task is not taken as the response to the next step', () => {
  const steps: ((value: string) => void)[] = [];
  function* twoSteps(): Task<string> {
    const first = yield* waitForCallback<string>((done) => steps.push(done));
    return first + (yield* waitForCallback<string>((done) => steps.push(done)));
  }
  const results: unknown[] = [];
  runTask(twoSteps(), (result) => results.push(result));
  steps[0]?.('a');
  assert.throws(() => steps[0]?.('x'), /answered once/);
  steps[1]?.('b');
  assert.deepEqual(results, ['ab']);
});
