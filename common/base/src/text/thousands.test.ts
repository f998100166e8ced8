import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatThousands } from './thousands.js';

test('numbers get commas like in English texts', () => {
  for (const value of [0, 7, 999, 1000, 1204.5, 1234567.8912, -1234, -100]) {
    assert.equal(formatThousands(value), value.toLocaleString('en-US'));
  }
});
