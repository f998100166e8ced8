import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FrameReader } from './frames.js';

test('a long frame arrives unchanged in its own memory, and only its beginning is copied twice', (t) => {
  const stream = Buffer.alloc(4 + 20_000_001, 'some bytes.');
  stream.writeUInt32BE(stream.length - 4);
  const frames: boolean[] = [];
  const reader = new FrameReader(
    {
      frame: (buffer, start, end, own) =>
        frames.push(own && buffer.subarray(start, end).equals(stream.subarray(4))) > 0,
    },
    stream.length,
  );
  const allocate = t.mock.method(Buffer, 'allocUnsafeSlow');
  const allocated = () => allocate.mock.calls.reduce((sum, call) => sum + call.arguments[0], 0);
  reader.feed(stream, 0, 1000);
  assert.ok(allocated() < 100_000, 'the announced length alone must not take memory');
  for (let at = 1000; at < stream.length; at += 50_000) reader.feed(stream, at, Math.min(stream.length, at + 50_000));
  assert.deepEqual(frames, [true]);
  assert.ok(allocated() < 25_000_000);
});
