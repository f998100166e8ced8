import assert from 'node:assert/strict';
import { test } from 'node:test';
import { run, type Task, wait } from './tasks.js';

test('a duplicate response to one step of a task is not taken as the response to the next step', () => {
  const steps: ((value: string) => void)[] = [];
  function* twoSteps(): Task<string> {
    const first = yield* wait<string>((done) => steps.push(done));
    return first + (yield* wait<string>((done) => steps.push(done)));
  }
  const results: unknown[] = [];
  run(twoSteps(), (result) => results.push(result));
  steps[0]?.('a');
  assert.throws(() => steps[0]?.('x'), /answered once/);
  steps[1]?.('b');
  assert.deepEqual(results, ['ab']);
});
