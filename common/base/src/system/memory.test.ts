import assert from 'node:assert/strict';
import { test } from 'node:test';
import { freeArrayBuffer } from './memory.js';

test('memory that is freed goes back to the system at once, and its views are empty', () => {
  const bytes = Buffer.alloc(256 << 20, 1);
  const before = process.memoryUsage.rss();
  freeArrayBuffer(bytes.buffer);
  assert.equal(bytes.length, 0);
  assert.ok(before - process.memoryUsage.rss() > 200 << 20);
});
