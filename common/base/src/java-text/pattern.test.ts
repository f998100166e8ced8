import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compileJavaPattern } from './index.js';

test('Java patterns match whole texts', () => {
  for (const [pattern, text, expected] of [
    ['^[A-Za-z0-9_]+$', '11100215', true],
    ['[a-z]+', 'ab1', false],
    ['a|bc', 'ac', false],
    ['[[A-Z_][0-9.-]]*', 'A-1.0', true],
    ['[[A-Z_][0-9.-]]*', 'A]', false],
    ['\\[[x\\]]', '[]', true],
    ['\\p{L}+', 'Jürgen', true],
  ] as const) {
    assert.equal(compileJavaPattern(pattern)?.whole.test(text), expected, `${pattern} ${text}`);
  }
});

test('an invalid pattern is refused, and so is one that has another meaning in JavaScript', () => {
  for (const text of ['[a-z', '(', 'a++', '[a-z&&[^b]]', '(?i)a'])
    assert.equal(compileJavaPattern(text), undefined, text);
});
