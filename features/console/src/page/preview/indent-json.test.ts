import assert from 'node:assert/strict';
import { test } from 'node:test';
import { indentJson } from './indent-json.js';

test('JSON is indented as usual, and its numbers keep their digits', () => {
  const value = { a: [1, { 'b,:"{': '\\' }, [], {}], c: null };
  assert.equal(indentJson(JSON.stringify(value)), JSON.stringify(value, null, 2));
  assert.equal(indentJson('[9007199254740993 ,1.10]'), '[\n  9007199254740993,\n  1.10\n]');
  assert.throws(() => indentJson('{"a":'), SyntaxError);
});
