import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ReceiveBuffer } from './receive-buffer.js';
import { ReceiveSegmentPool } from './receive-segments.js';

test('unfinished large packets share a limit, which does not affect packets of 1 MiB', () => {
  // Each of 128 workers has 8 MiB.
  const pool = new ReceiveSegmentPool(128);
  const begin = (payloadBytes: number): ReceiveBuffer => {
    const buffer = new ReceiveBuffer(pool);
    const lengths = Buffer.alloc(6);
    lengths.writeInt32BE(payloadBytes);
    buffer.append(lengths);
    assert.equal(buffer.nextPacket(), null);
    buffer.room();
    return buffer;
  };
  const first = begin(15 << 20);
  assert.throws(() => begin(2 << 20), /no memory is left/);
  begin(1 << 20);
  assert.equal(first.nextPacket(), null);
  first.close();
  begin(2 << 20);
});
