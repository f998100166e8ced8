import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { DataConnection } from './connection.js';
import { isConnectionError } from './connection-lost.js';
import { tcpTransferNetwork } from './node-sockets.js';
import { ReceiveSegmentPool } from './receive-segments.js';
import type { TransferSocket } from './sockets.js';

test('the connect timeout for a datanode is much shorter than the response timeout', async () => {
  const limits: number[] = [];
  const network = {
    ...tcpTransferNetwork,
    connect: (_host: string, _port: number, timeoutMs: number) => {
      limits.push(timeoutMs);
      return Promise.reject(new Error('nobody is there'));
    },
  };
  const context = {
    clock: new VirtualClock(),
    network,
    pool: new ReceiveSegmentPool(),
    connections: new Set<DataConnection>(),
  };
  for (const timeoutMs of [70_000, 3000]) {
    await assert.rejects(DataConnection.connect(context, 'gone', 9866, timeoutMs), /nobody is there/);
  }
  assert.deepEqual(limits, [8000, 3000]);
  assert.equal(context.connections.size, 0);
});

test('nothing more is read while many requests wait that have already arrived', async () => {
  let reads = true;
  const socket = {
    pause: () => {
      reads = false;
    },
    resume: () => {
      reads = true;
    },
  } as TransferSocket;
  const context = {
    clock: new VirtualClock(),
    network: tcpTransferNetwork,
    pool: new ReceiveSegmentPool(),
    connections: new Set<DataConnection>(),
  };
  const connection = new DataConnection(context, 60_000).attach(socket);
  const count = 30_000;
  connection.adopt(Buffer.alloc(3 * count, Buffer.from([0, 28, 81])));
  assert.deepEqual([await connection.nextOp(), reads], [81, false]);
  for (let i = 1; i < count; i++) await connection.nextOp();
  assert.equal(reads, true);
});

test('every write to a connection that the peer has reset fails with a connection error', async (t) => {
  const server = createServer().listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const pool = new ReceiveSegmentPool();
  const context = {
    clock: new VirtualClock(),
    network: tcpTransferNetwork,
    pool,
    connections: new Set<DataConnection>(),
  };
  const [connection, [peer]] = await Promise.all([
    DataConnection.connect(context, '127.0.0.1', (server.address() as AddressInfo).port, 60_000),
    once(server, 'connection'),
  ]);
  peer.resetAndDestroy();
  // These writes precede the event that reports the reset.
  const send = () => new Promise<Error | null>((resolve) => connection.send(Buffer.alloc(1), resolve));
  const errors = await Promise.all([send(), send(), send()]);
  assert.deepEqual(errors.map(isConnectionError), [true, true, true]);
});
