import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { VirtualClock } from '../system/index.js';
import { attributeConnection, declareTransfer, limitRequests } from './request-limits.js';

/** A server that leaves its requests to the test. `send` opens a connection, and resolves when the request has arrived. */
async function serve(t: TestContext, maxBufferedBytes?: number) {
  const [clock, server] = [new VirtualClock(), createServer()];
  const listener = limitRequests(
    server,
    (...exchange) => void server.emit('served', ...exchange),
    maxBufferedBytes,
    clock,
  );
  await once(server.on('request', listener).listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  const send = async (text: string) => {
    const client = connect((server.address() as AddressInfo).port, '127.0.0.1').on('error', () => undefined);
    t.after(() => void client.destroy());
    client.write(text);
    const [request, response] = (await once(server, 'served')) as [IncomingMessage, ServerResponse];
    return { client, request, response, socket: request.socket };
  };
  return { clock, send, server };
}

const put = (announced: number, sent: number): string =>
  `PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: ${announced}\r\n\r\n${'x'.repeat(sent)}`;

test('a body has a deadline, also after an early response, unless its handler declares a transfer', async (t) => {
  const { clock, send } = await serve(t);
  const [slow, refused, transfer] = [await send(put(9, 1)), await send(put(9, 1)), await send(put(9, 1))];
  const complete = await send(put(0, 0));
  for (const { request } of [refused, transfer]) declareTransfer(request);
  await once(refused.response.end(), 'finish');
  const closed = () => [slow, refused, transfer, complete].map(({ socket }) => socket.destroyed);
  clock.advance(29_000);
  slow.client.write('x');
  await once(slow.request, 'data');
  assert.deepEqual(closed(), [false, false, false, false]);
  clock.advance(2000);
  assert.deepEqual(closed(), [true, true, false, false]);
});

test('over the memory limit, the user with the most unfinished requests loses the largest ones', async (t) => {
  const { clock, send } = await serve(t, 8000);
  const sent = [];
  for (const [user, bytes] of [
    ['ann', 4000],
    ['bob', 2500],
    ['bob', 3000],
    ['bob', 2000],
  ] as const) {
    const each = await send(put(9000, bytes));
    attributeConnection(each.request, user);
    sent.push(each);
  }
  clock.advance(1000);
  assert.deepEqual(
    sent.map(({ socket }) => socket.destroyed),
    [false, true, true, false],
  );
});

test('an unread response counts for the memory limit, but a finished request and a transfer do not', async (t) => {
  const { clock, send } = await serve(t, 1000);
  const [finished, unread, transfer] = [await send(put(2000, 2000)), await send(put(0, 0)), await send(put(0, 0))];
  await once(finished.request.resume(), 'end');
  await once(finished.response.end(), 'finish');
  declareTransfer(transfer.request);
  for (const { response } of [unread, transfer]) response.write(Buffer.alloc(16 << 20));
  // Node.js 26 passes the bytes to the socket in the next tick.
  await setImmediate();
  clock.advance(1000);
  assert.deepEqual(
    [finished, unread, transfer].map(({ socket }) => socket.destroyed),
    [false, true, false],
  );
});

test('large pipelined requests close their connection before their number reaches its limit', async (t) => {
  const { send } = await serve(t);
  const { socket } = await send(put(0, 0) + put(10_000, 10_000).repeat(20));
  if (!socket.destroyed) await once(socket, 'close');
  assert.ok(socket.destroyed);
});

test('a connection serves its next request after a handler has read only a part of a body', async (t) => {
  const { send, server } = await serve(t);
  const { client, request, response } = await send(put(1 << 20, 1 << 20));
  for await (const _ of request.iterator({ destroyOnReturn: false })) break;
  response.end();
  client.write(put(0, 0));
  const [next] = (await once(server, 'served', { signal: AbortSignal.timeout(10_000) })) as [IncomingMessage];
  assert.equal(next.socket, request.socket);
});
