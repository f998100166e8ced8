import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findNonLinearizableKeys, parseRequestHistory } from './history.js';

/** Checks requests that ran one after another, each given as "KIND|KEY|ARGUMENT|OUTCOME". */
function violated(...requests: string[]): string[] {
  const lines = requests.map((request, at) => [2 * at, 2 * at + 1, 'client', ...request.split('|')].join('\t'));
  return findNonLinearizableKeys(parseRequestHistory(lines.join('\n')));
}

test('the history checker detects a stale read, a lost compare-and-swap and a duplicated compare-and-swap', () => {
  assert.deepEqual(violated('swap|a|initial>x|true', 'swap|a|initial>y|false', 'get|a||x', 'get|b||initial'), []);
  assert.deepEqual(violated('swap|a|initial>x|true', 'get|a||initial'), ['a']);
  assert.deepEqual(violated('swap|a|initial>x|true', 'swap|a|initial>y|true'), ['a']);
  assert.deepEqual(violated('swap|a|initial>x|false', 'get|a||x'), ['a']);
});

test('the history checker lets a failed compare-and-swap take effect later, but never be undone', () => {
  const history = ['swap|a|initial>x|error timeout', 'get|a||initial', 'get|a||error timeout', 'get|a||x'];
  assert.deepEqual(violated(...history), []);
  assert.deepEqual(violated(...history, 'get|a||initial'), ['a']);
});

test('a reader must see all flushed records of a file', () => {
  const history = ['read|f||missing', 'write|f|2|true', 'write|f|3|error timeout'];
  assert.deepEqual(violated(...history, 'read|f||3', 'read|f||2'), []);
  for (const outcome of ['1', 'missing', 'corrupt'])
    assert.deepEqual(violated(...history, `read|f||${outcome}`), ['f']);
});
