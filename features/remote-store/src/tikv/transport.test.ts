import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { Store } from '../generated/pd.js';
import { GrpcTransport } from './transport.js';

test('only a whole message with the status OK is an answer, and a connection that hangs is replaced', async (t) => {
  const clock = new VirtualClock();
  const transport = new GrpcTransport(clock);
  const server = createServer().listen(0, '127.0.0.1');
  t.after(() => {
    transport.close();
    server.close();
  });
  await once(server, 'listening');
  let connections = 0;
  server.on('session', () => connections++);
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const call = (answer: (stream: ServerHttp2Stream) => void) => {
    server.once('stream', (stream: ServerHttp2Stream) => answer(stream.on('error', () => undefined).resume()));
    return transport.call(address, { path: '/a/B', request: Store, response: Store }, {}, 1000);
  };
  const send = (hex: string, status: number) => (stream: ServerHttp2Stream) => {
    stream.respond({}, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': status })).end(Buffer.from(hex, 'hex'));
  };
  const whole = '0000000003120178';
  await assert.rejects(call(send(whole, 14)), { message: `/a/B at ${address}: gRPC status 14 ` });
  await assert.rejects(call(send('0000000003', 0)), /not a single uncompressed message/);
  await assert.rejects(
    call((stream) => stream.close()),
    /closed/,
  );
  await assert.rejects(
    call((stream) => stream.respond({ 'grpc-status': 12, 'grpc-message': 'no' }, { endStream: true })),
    /12 no/,
  );
  await assert.rejects(
    call(() => clock.advance(1000)),
    /the request timed out/,
  );
  assert.deepEqual(await call(send(whole, 0)), { address: 'x' });
  assert.equal(connections, 2);
});
