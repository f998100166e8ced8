import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { ClientReadStatusProto, OpWriteBlockProto } from '../messages/index.js';
import { DataConnection, ReceiveSegmentPool, tcpTransferNetwork } from './index.js';

function open() {
  const clock = new VirtualClock();
  const connection = new DataConnection(
    { clock, network: tcpTransferNetwork, pool: new ReceiveSegmentPool(), connections: new Set() },
    60_000,
  );
  const receive = (bytes: Uint8Array): void => {
    connection.inbound.append(bytes);
    connection.filled(0);
  };
  return { clock, connection, receive };
}

test('a slow sender cannot extend the deadline of a request, and the deadline ends with the request', async () => {
  const { clock, connection, receive } = open();
  const request = connection.nextRequest(ClientReadStatusProto, 100);
  const overdue = [2, 8].map((byte) => {
    clock.advance(20_000);
    receive(Uint8Array.of(byte));
    return connection.isIdle(clock.monotonicMs());
  });
  receive(Uint8Array.of(0));
  await request;
  assert.deepEqual([...overdue, connection.isIdle(clock.monotonicMs())], [false, true, false]);
});

test('a request that would be decoded into too many objects ends its connection', async () => {
  const { connection, receive } = open();
  const request = connection.nextRequest(OpWriteBlockProto, 1 << 18);
  // The length 2^17, and that many bytes of one-character items of targetStorageIds.
  receive(Buffer.concat([Buffer.of(0x80, 0x80, 8), Buffer.alloc(1 << 17, Buffer.of(0x8a, 1, 1, 0x61))]));
  await assert.rejects(request, /too many items/);
});
