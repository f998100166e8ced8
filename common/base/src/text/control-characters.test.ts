import assert from 'node:assert/strict';
import { test } from 'node:test';
import { escapeControlChars, hasControlChars } from './index.js';

test('characters that would control a terminal are escaped', () => {
  assert.equal(escapeControlChars('a\x1b[31mred\r\x9bK\u202eb\n\tc'), 'a\\u001b[31mred\\u000d\\u009bK\\u202eb\n\tc');
  assert.equal(escapeControlChars('größe 中文 🙂'), 'größe 中文 🙂');
});

test('control characters and line ends are found in a name', () => {
  assert.deepEqual(['dn-1.example', 'straße', 'a\nb', 'a\x7f', 'a\u2028'].map(hasControlChars), [
    false,
    false,
    true,
    true,
    true,
  ]);
});
