import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SendBufferPool } from './send-buffer-pool.js';

/** Half of the limit. */
const BYTES = 8 * 1024 * 1024;

test('packet buffers of the same size are reused, up to a limit', () => {
  const packets = new SendBufferPool();
  const [first, second, third] = [packets.take(BYTES), packets.take(BYTES), packets.take(BYTES)];
  for (const memory of [first, second, third]) packets.give(memory);
  assert.notEqual(packets.take(BYTES / 2), first);
  assert.deepEqual([packets.take(BYTES) === second, packets.take(BYTES) === first], [true, true]);
  assert.notEqual(packets.take(BYTES), third);
});
