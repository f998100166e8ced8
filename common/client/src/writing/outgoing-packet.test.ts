import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OutgoingPacket, OutgoingPacketPool } from './outgoing-packet.js';

test('a later stream reuses the memory of acknowledged packets, but not of those that may still be sent', () => {
  // No other test has packets of this size.
  const shape = { bytesPerChecksum: 3, chunks: 7 };
  const [first, second] = [new OutgoingPacketPool(shape), new OutgoingPacketPool(shape)];
  const packets = [0, 1, 2].map(() => new OutgoingPacket(first.take(), shape, 0, 21, false));
  const [acknowledged, abandoned] = packets as [OutgoingPacket, OutgoingPacket];
  const nextOwner = (pool: OutgoingPacketPool): number => {
    const memory = pool.take();
    return packets.findIndex(({ buffer }) => buffer === memory);
  };
  abandoned.abandoned = true;
  first.give(acknowledged);
  first.give(abandoned);
  assert.equal(nextOwner(second), -1);
  first.release();
  first.release();
  assert.deepEqual([nextOwner(second), nextOwner(second), nextOwner(first)], [0, -1, -1]);
});
