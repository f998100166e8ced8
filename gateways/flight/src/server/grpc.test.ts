import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { type ClientHttp2Session, connect } from 'node:http2';
import { type AddressInfo, createServer } from 'node:net';
import { type TestContext, test } from 'node:test';
import { status as GrpcStatus, ServerCredentials } from '@grpc/grpc-js';
import { FlightRefusal, toGrpcStatus } from '../errors.js';
import { createGrpcServer, type GrpcMethod } from './grpc.js';

const HEADERS = { ':method': 'POST', ':path': '/s/m', 'content-type': 'application/grpc' };

interface Answer {
  readonly messages: readonly string[];
  readonly code: string;
  readonly details: string;
}

async function open(t: TestContext, method: GrpcMethod): Promise<ClientHttp2Session> {
  const server = createGrpcServer('s', { m: method }, toGrpcStatus);
  const injector = server.createConnectionInjector(ServerCredentials.createInsecure());
  const port = createServer((socket) => injector.injectConnection(socket)).listen(0, '127.0.0.1');
  await once(port, 'listening');
  const client = connect(`http://127.0.0.1:${(port.address() as AddressInfo).port}`);
  t.after(() => {
    client.destroy();
    server.forceShutdown();
    port.close();
  });
  return client;
}

function framed(text: string): Buffer {
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(text.length, 1);
  return Buffer.concat([prefix, Buffer.from(text)]);
}

/** Sends the bytes, and reads messages of less than 256 bytes. */
async function call(client: ClientHttp2Session, bytes: Uint8Array): Promise<Answer> {
  const stream = client.request(HEADERS);
  const headers: Record<string, string> = {};
  for (const event of ['response', 'trailers']) stream.on(event, (more) => Object.assign(headers, more));
  stream.end(bytes);
  let rest = Buffer.concat(await stream.toArray());
  const messages: string[] = [];
  for (; rest.length > 0; rest = rest.subarray(5 + (rest[4] as number))) {
    messages.push(rest.toString('utf8', 5, 5 + (rest[4] as number)));
  }
  const { 'grpc-status': code = '', 'grpc-message': details = '' } = headers;
  return { messages, code, details: decodeURI(details) };
}

test('a method answers the messages of its client, and may reuse its buffers', async (t) => {
  const client = await open(t, async function* ({ requests }) {
    for await (const request of requests) {
      const response = Buffer.from(`${request}!`);
      yield response;
      response.fill(0);
    }
  });
  const answer = await call(client, Buffer.concat([framed('one'), framed(''), framed('two')]));
  assert.deepEqual(answer, { messages: ['one!', '!', 'two!'], code: '0', details: 'OK' });
});

test('an error ends the call with its status, also after the first message', async (t) => {
  const client = await open(t, async function* ({ requests }) {
    for await (const request of requests) yield request;
    throw new FlightRefusal(GrpcStatus.NOT_FOUND, 'no “x”\n');
  });
  const refused = async (bytes: Uint8Array): Promise<readonly unknown[]> => {
    const { messages, code, details } = await call(client, bytes);
    return [messages.length, Number(code), details];
  };
  assert.deepEqual(await refused(framed('x')), [1, GrpcStatus.NOT_FOUND, 'no “x”\n']);
  assert.match(String(await refused(Buffer.from('0010000001', 'hex'))), /^0,8,.*268435457 vs 268435456/);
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
  const stream = client.request(HEADERS);
  await once(stream, 'response');
  client.destroy();
  await end;
});

test('an upload whose connection breaks between two messages does not look complete', async (t) => {
  const events = new EventEmitter();
  const client = await open(t, async function* ({ requests }) {
    let isComplete = false;
    try {
      for await (const request of requests) yield request;
      isComplete = true;
    } finally {
      events.emit('end', isComplete);
    }
  });
  client
    .request(HEADERS)
    .once('data', () => client.destroy())
    .write(framed('x'));
  assert.deepEqual(await once(events, 'end'), [false]);
});
