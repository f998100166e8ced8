import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PacketMemory } from './packet-memory.js';

const MB = 1024 * 1024;

test('memory of the same size is used again, up to a limit', () => {
  const packets = new PacketMemory(8);
  const [first, second, third] = [packets.take(MB), packets.take(MB), packets.take(MB)];
  for (const memory of [first, second, third]) packets.give(memory);
  assert.notEqual(packets.take(MB / 2), first);
  // Two of them are kept: an eighth of 16 MB.
  assert.deepEqual([packets.take(MB) === second, packets.take(MB) === first], [true, true]);
  assert.notEqual(packets.take(MB), third);
});

test('memory is used again also on a machine with many threads', () => {
  const packets = new PacketMemory(64);
  const memory = packets.take(MB);
  packets.give(memory);
  assert.equal(packets.take(MB), memory);
});
