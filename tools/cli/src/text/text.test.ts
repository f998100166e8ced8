import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatJavaDate, formatWithBinaryPrefix } from './index.js';

test('counts have a binary prefix, and decimals only if they are not whole numbers', () => {
  assert.equal(formatWithBinaryPrefix(0, 'B', 2), '0 B');
  assert.equal(formatWithBinaryPrefix(1023, 'B', 2), '1023 B');
  assert.equal(formatWithBinaryPrefix(1536, 'B', 2), '1.50 KB');
  assert.equal(formatWithBinaryPrefix(2048, 'B', 2), '2 KB');
  assert.equal(formatWithBinaryPrefix(1024 ** 2 - 1, 'B', 2), '1.00 MB');
  assert.equal(formatWithBinaryPrefix(-1536, '', 1), '-1.5 K');
  assert.equal(formatWithBinaryPrefix(5 * 1024 ** 4, 'B', 2), '5 TB');
});

test('dates have Java’s format', () => {
  assert.match(formatJavaDate(Date.UTC(2026, 10, 21, 12, 30, 5)), /^(Sat|Sun|Fri) Nov 2\d \d\d:\d\d:05 \S+ 2026$/);
});
