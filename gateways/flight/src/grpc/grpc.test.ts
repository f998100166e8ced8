import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type ClientHttp2Session, connect } from 'node:http2';
import { type AddressInfo, createServer } from 'node:net';
import { type TestContext, test } from 'node:test';
import { FlightRefusal, toGrpcStatus } from '../errors.js';
import { GrpcStatus } from '../grpc-status.js';
import { type GrpcMethod, GrpcServer, grpcHandler } from './index.js';

interface Answer {
  readonly messages: readonly string[];
  readonly code: string;
  readonly details: string;
}

async function open(t: TestContext, method: GrpcMethod): Promise<ClientHttp2Session> {
  const server = new GrpcServer(
    grpcHandler({ methods: { '/s/m': method }, refusalOf: toGrpcStatus, maxReceivedBytes: 1000 }),
  );
  const port = createServer((socket) => server.accept(socket)).listen(0, '127.0.0.1');
  await once(port, 'listening');
  const client = connect(`http://127.0.0.1:${(port.address() as AddressInfo).port}`);
  t.after(() => {
    client.destroy();
    server.close();
    port.close();
  });
  return client;
}

function framed(text: string, compressed = 0): Buffer {
  const prefix = Buffer.of(compressed, 0, 0, 0, 0);
  prefix.writeUInt32BE(text.length, 1);
  return Buffer.concat([prefix, Buffer.from(text)]);
}

/** Sends the bytes, and reads messages of less than 256 bytes. */
async function call(client: ClientHttp2Session, path: string, bytes: Uint8Array): Promise<Answer> {
  const stream = client.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc' });
  const trailers = once(stream, 'trailers');
  stream.end(bytes);
  let rest = Buffer.concat(await stream.toArray());
  const messages: string[] = [];
  for (; rest.length > 0; rest = rest.subarray(5 + (rest[4] as number))) {
    messages.push(rest.toString('utf8', 5, 5 + (rest[4] as number)));
  }
  const [{ 'grpc-status': code, 'grpc-message': details }] = await trailers;
  return { messages, code, details: decodeURI(details) };
}

test('a method answers the messages of its client', async (t) => {
  const client = await open(t, async function* ({ requests }) {
    for await (const request of requests) yield Buffer.from(`${request}!`);
  });
  const answer = await call(client, '/s/m', Buffer.concat([framed('one'), framed(''), framed('two')]));
  assert.deepEqual(answer, { messages: ['one!', '!', 'two!'], code: '0', details: '' });
});

test('an error ends the call with its status, also after the first message', async (t) => {
  const client = await open(t, async function* ({ requests }) {
    for await (const request of requests) yield request;
    throw new FlightRefusal(GrpcStatus.NOT_FOUND, 'no “x”\n');
  });
  const refused = async (path: string, bytes: Uint8Array): Promise<readonly unknown[]> => {
    const { messages, code, details } = await call(client, path, bytes);
    return [messages.length, Number(code), details];
  };
  assert.deepEqual(await refused('/s/m', framed('x')), [1, GrpcStatus.NOT_FOUND, 'no “x”\n']);
  assert.deepEqual(await refused('/s/n', framed('x')), [0, GrpcStatus.UNIMPLEMENTED, 'There is no method /s/n']);
  assert.match(String(await refused('/s/m', framed('x'.repeat(1001)))), /^0,8,A message has 1001 bytes, but only 1000/);
  assert.match(String(await refused('/s/m', framed('x', 1))), /^0,12,Compressed messages/);
  assert.match(String(await refused('/s/m', framed('xyz').subarray(0, 6))), /^0,1,A message is not complete/);
});

test('a method ends when its client has gone', async (t) => {
  let ended: () => void = () => undefined;
  const end = new Promise<void>((resolve) => {
    ended = resolve;
  });
  const client = await open(t, async function* () {
    try {
      for (;;) yield Buffer.alloc(100_000);
    } finally {
      ended();
    }
  });
  const stream = client.request({ ':method': 'POST', ':path': '/s/m' });
  await once(stream, 'response');
  client.destroy();
  await end;
});
