import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RpcSocket } from './rpc-socket.js';
import { SendBuffer } from './send-buffer.js';

/** A wire whose writes end when the test says so. */
class SlowWire implements Partial<RpcSocket> {
  bytes: Uint8Array = new Uint8Array(0);
  done: () => void = () => undefined;

  write(bytes: Uint8Array, done: () => void): void {
    this.bytes = bytes;
    this.done = done;
  }
}

function outboxOf(wire: SlowWire): SendBuffer {
  return new SendBuffer(wire as unknown as RpcSocket, () => undefined);
}

function send(sendBuffer: SendBuffer, value: number, length: number): void {
  sendBuffer.writer.bytes(new Uint8Array(length).fill(value));
  sendBuffer.written();
  sendBuffer.flush();
}

test('memory is used again by other connections, but only after its data was sent', () => {
  const [slow, other] = [new SlowWire(), new SlowWire()];
  const sendBuffer = outboxOf(slow);
  send(sendBuffer, 1, 100_000);
  send(sendBuffer, 2, 50);
  send(outboxOf(other), 3, 100_000);
  assert.ok(slow.bytes.length === 100_000 && slow.bytes.every((byte) => byte === 1));
  assert.equal(sendBuffer.pendingBytes, 100_050);

  slow.done();
  assert.deepEqual([...slow.bytes], new Array(50).fill(2));
  slow.done();
  assert.equal(sendBuffer.pendingBytes, 0);
  assert.equal(outboxOf(other).writer.buffer.buffer, slow.bytes.buffer);
});
