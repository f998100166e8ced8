import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { systemNetwork } from '@rfs/base/network';
import { dialRpc } from './rpc-socket.js';

test('writes arrive whole and in order, whether the kernel takes all, a part or nothing of them at once', async (t) => {
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const accepted = once(server, 'connection') as Promise<[Socket]>;
  const events = { bytes: () => undefined, closed: (error: Error | null) => assert.ifError(error) };
  let opened!: () => void;
  const connected = new Promise<void>((resolve) => (opened = resolve));
  const wire = dialRpc(systemNetwork, { host: '127.0.0.1', port }, events, opened);
  await connected;

  // The second one is larger than the kernel's buffers.
  const pieces = [100, 32 << 20, 100].map((length, at) => Buffer.alloc(length, `piece ${at} of three`));
  const written = pieces.map((piece) => new Promise<void>((resolve) => wire.write(piece, resolve)));
  wire.end();
  const received = await buffer((await accepted)[0]);
  await Promise.all(written);
  assert.ok(received.equals(Buffer.concat(pieces)));
});
