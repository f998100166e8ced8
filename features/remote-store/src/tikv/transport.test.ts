import assert from 'node:assert/strict';
import { once } from 'node:events';
import http2, { type ServerHttp2Stream } from 'node:http2';
import net, { type AddressInfo, createServer, type Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { Store } from '../generated/pd.js';
import { GrpcTransport } from './transport.js';

const STORE = { address: 'x' };
const MESSAGE = Buffer.from('0000000003120178', 'hex');

/** Responds at once, and sends the status when the client has ended its stream. */
const send =
  (bytes: Buffer, status = 0, headers = {}) =>
  (stream: ServerHttp2Stream) => {
    stream.respond(headers, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': status }));
    stream.on('end', () => stream.end()).write(bytes);
  };

async function start(t: TestContext) {
  const transport = new GrpcTransport();
  const server = http2.createServer().listen(0, '127.0.0.1');
  t.after(() => {
    transport.close();
    server.close();
  });
  await once(server, 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const call = (respond: (stream: ServerHttp2Stream) => void, { isStream = false, timeoutMs = 60_000 } = {}) => {
    server
      .removeAllListeners('stream')
      .on('stream', (stream: ServerHttp2Stream) => respond(stream.on('error', () => undefined).resume()));
    return transport.call(address, { path: '/a/B', request: Store, response: Store, isStream }, {}, timeoutMs);
  };
  return { transport, call, connects: t.mock.method(http2, 'connect').mock };
}

test('only a whole message of limited size with the status OK is a response', async (t) => {
  const { call } = await start(t);
  await assert.rejects(call(send(MESSAGE, 14)), /B at 127.0.0.1:\d+: 14 UNAVAILABLE/);
  await assert.rejects(call(send(MESSAGE.subarray(0, 6))), /no response/);
  await assert.rejects(call(send(Buffer.from('0010000001', 'hex'))), /RESOURCE_EXHAUSTED/);
});

test('an error after the first message of a stream affects neither the call nor the connection', async (t) => {
  const { call, connects } = await start(t);
  for (let count = 0; count < 3; count++) assert.deepEqual(await call(send(MESSAGE, 2), { isStream: true }), STORE);
  assert.equal(connects.callCount(), 1);
});

test('a compressed response is accepted', async (t) => {
  const { call } = await start(t);
  const body = gzipSync(MESSAGE.subarray(5));
  assert.deepEqual(
    await call(send(Buffer.of(1, 0, 0, 0, body.length, ...body), 0, { 'grpc-encoding': 'gzip' })),
    STORE,
  );
});

test('a connection that has no stream ids left, or hangs, is replaced', async (t) => {
  const { call, connects } = await start(t);
  await call(send(MESSAGE));
  const session = connects.calls[0]!.result as http2.ClientHttp2Session & { setNextStreamID(id: number): void };
  session.setNextStreamID(2 ** 31 - 1);
  await call(send(MESSAGE));
  await assert.rejects(call(send(MESSAGE)), /stream ID/);
  assert.deepEqual(await call(send(MESSAGE)), STORE);
  await assert.rejects(
    call(() => undefined, { timeoutMs: 20 }),
    /DEADLINE_EXCEEDED/,
  );
  assert.deepEqual(await call(send(MESSAGE)), STORE);
  assert.equal(connects.callCount(), 3);
});

test('a failed call closes a connection whose peer has never responded', async (t) => {
  const transport = new GrpcTransport();
  const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const connects = t.mock.method(net, 'connect').mock;
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const call = transport.call(address, { path: '/a/B', request: Store, response: Store }, {}, 60_000);
  const [accepted] = (await once(server, 'connection')) as [Socket];
  t.after(() => accepted.destroy());
  await once(accepted, 'data');
  const closed = once(connects.calls[0]!.result as Socket, 'close');
  transport.close();
  await assert.rejects(call);
  await closed;
});

test('the proxy of the environment is not used', async (t) => {
  const { env } = process;
  t.after(() => (process.env = env));
  process.env = { http_proxy: 'http://127.0.0.1:1' };
  const { call } = await start(t);
  assert.deepEqual(await call(send(MESSAGE)), STORE);
});

test('closing fails the running calls', async (t) => {
  const { transport, call } = await start(t);
  await assert.rejects(
    call(() => transport.close()),
    /CANCELLED/,
  );
});
