import assert from 'node:assert/strict';
import { once } from 'node:events';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { after, test } from 'node:test';
import { refusalError } from '@rfs/protocol/exceptions';
import fastify, { type FastifyInstance } from 'fastify';
import { sendRawRequest } from '../apache-replay/responses.fixture.js';
import type { DfsDataClient } from '../operations/index.js';
import { DEFAULT_VALIDATION_PATTERNS } from '../parameters/index.js';
import { datanodeWebHdfsPlugin } from './index.js';

const open: FastifyInstance[] = [];
after(async () => {
  for (const app of open) await app.close();
});

interface Acquired {
  readonly authority: string;
  readonly user: string;
  readonly realUser: string | undefined;
}

interface TestEndpoint {
  readonly port: number;
  readonly acquired: Acquired[];
  readonly held: () => number;
  /** The errors that were logged for the operator. */
  readonly logged: unknown[];
}

/** Starts the datanode's WebHDFS server for a file system. */
async function startEndpoint(files: Partial<DfsDataClient>): Promise<TestEndpoint> {
  const logged: unknown[] = [];
  const acquired: Acquired[] = [];
  let held = 0;
  const app = fastify();
  open.push(app);
  await app.register(async (scope) =>
    datanodeWebHdfsPlugin({
      fileSystems: {
        acquire: (authority, user) => {
          acquired.push({ authority, ...user });
          held++;
          let state = 40;
          return {
            files: files as DfsDataClient,
            stateId: () => ++state,
            observeStateId: (stateId) => {
              state = Math.max(state, stateId);
            },
            release: () => held--,
          };
        },
      },
      defaultAuthority: 'nn:8020',
      isOwnNamenode: (authority) => authority === 'ns1',
      staticUser: 'dr.who',
      patterns: DEFAULT_VALIDATION_PATTERNS,
      logger: { error: (_text: string, facts: unknown) => logged.push(facts) } as never,
    })(scope),
  );
  await app.listen({ host: '127.0.0.1', port: 0 });
  return { port: (app.addresses()[0] as AddressInfo).port, acquired, held: () => held, logged };
}

function fileOf(content: string): Partial<DfsDataClient> {
  return {
    open: async () => ({
      lengthBytes: content.length,
      async *stream(position, lengthBytes) {
        for (const letter of content.slice(position, position + lengthBytes)) yield Buffer.from(letter);
      },
    }),
  };
}

/** A file that is being written, and how its writing ended. */
function target() {
  const state = { content: '', ended: '' };
  let notify: () => void = () => undefined;
  const ended = new Promise<void>((resolve) => {
    notify = resolve;
  });
  const end = (how: string): void => {
    state.ended = how;
    notify();
  };
  const file = {
    write: async (bytes: Uint8Array) => {
      state.content += Buffer.from(bytes).toString();
    },
    close: async () => end('closed'),
    abort: () => end('given up'),
  };
  return { state, ended, files: { create: async () => file, append: async () => file } };
}

test("a datanode acts as the user in the redirect, and uses the redirect's namenode if that belongs to its cluster", async () => {
  const { port, acquired, held } = await startEndpoint(fileOf('x'));
  await sendRawRequest(port, 'GET', '/webhdfs/v1/f?op=OPEN&user.name=ann&namenoderpcaddress=ns1&stateid=9');
  await sendRawRequest(port, 'GET', '/webhdfs/v1/f?op=OPEN&user.name=oozie&doas=bob&namenoderpcaddress=elsewhere:8020');
  const last = await sendRawRequest(port, 'GET', '/webhdfs/v1/f?op=OPEN&namenoderpcaddress=nn:8020&stateid=90');
  assert.deepEqual(acquired, [
    { authority: 'ns1', user: 'ann', realUser: undefined },
    { authority: 'nn:8020', user: 'bob', realUser: 'oozie' },
    { authority: 'nn:8020', user: 'dr.who', realUser: undefined },
  ]);
  assert.equal(last.headers['x-rfs-state-id'], '91');
  assert.equal(held(), 0);
});

test('the byte range of a read comes from the query parameters or, without them, from the Range header', async () => {
  const { port } = await startEndpoint(fileOf('0123456789'));
  const get = async (query: string, range?: string) => {
    const headers: Record<string, string> = range === undefined ? {} : { Range: range };
    const found = await sendRawRequest(port, 'GET', `/webhdfs/v1/f?op=OPEN&namenoderpcaddress=nn:8020&${query}`, {
      headers,
    });
    return [found.status, found.headers['content-range'], found.body];
  };
  assert.deepEqual(await get('offset=3&length=4'), [200, undefined, '3456']);
  assert.deepEqual(await get('offset=10'), [200, undefined, undefined]);
  assert.deepEqual(await get('', 'bytes=2-4'), [206, 'bytes 2-4/10', '234']);
  assert.deepEqual(await get('', 'bytes=7-'), [206, 'bytes 7-9/10', '789']);
  assert.deepEqual(await get('', 'bytes=-2'), [206, 'bytes 8-9/10', '89']);
  assert.deepEqual(await get('', 'bytes=5-99'), [206, 'bytes 5-9/10', '56789']);
  assert.deepEqual(await get('offset=8', 'bytes=2-4'), [200, undefined, '89']);
  for (const odd of ['bytes=', 'bytes=-', 'lines=1-2', 'bytes=1-2,4-5', 'bytes=20-30']) {
    assert.deepEqual(await get('', odd), [200, undefined, '0123456789'], odd);
  }
  const { status, body } = await sendRawRequest(
    port,
    'GET',
    '/webhdfs/v1/f?op=OPEN&namenoderpcaddress=nn:8020&offset=11',
  );
  assert.equal(status, 403);
  assert.match(body!, /EOFException.*Cannot seek after EOF/);
});

test('HEAD returns the length and reads nothing', async () => {
  const { port } = await startEndpoint({
    open: async () => ({ lengthBytes: 12, stream: () => assert.fail('a HEAD request must not read the file') }),
  });
  const { status, headers } = await sendRawRequest(
    port,
    'HEAD',
    '/webhdfs/v1/f?op=OPEN&namenoderpcaddress=nn:8020&offset=2',
  );
  assert.equal(status, 200);
  assert.equal(headers['content-length'], '10');
});

test('the server waits for a slow reader, and stops reading when the client disconnects', async () => {
  const chunk = Buffer.alloc(1 << 16);
  let made = 0;
  let ended: () => void = () => undefined;
  const finished = new Promise<void>((resolve) => {
    ended = resolve;
  });
  const { port, held } = await startEndpoint({
    open: async () => ({
      lengthBytes: 2 ** 40,
      async *stream() {
        try {
          for (;;) {
            made++;
            yield chunk;
          }
        } finally {
          ended();
        }
      },
    }),
  });
  const sent = httpRequest({
    port,
    host: '127.0.0.1',
    path: '/webhdfs/v1/f?op=OPEN&namenoderpcaddress=nn:8020',
    agent: false,
  }).end();
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  response.pause();
  // When the sockets are full, no more pieces are read, however long the event loop runs.
  let before = -1;
  for (let still = 0; still < 50;) {
    still = made === before ? still + 1 : 0;
    before = made;
    await new Promise((resolve) => setImmediate(resolve));
  }
  assert.ok(made < 1000, `${made} pieces were read for no reader`);
  sent.on('error', () => undefined);
  response.on('error', () => undefined);
  response.destroy();
  await finished;
  await new Promise((resolve) => setImmediate(resolve));
  assert.equal(held(), 0);
});

test('an error while reading a file ends the connection', async () => {
  const { port } = await startEndpoint({
    open: async () => ({
      lengthBytes: 10,
      async *stream() {
        yield Buffer.from('abc');
        throw refusalError('BlockMissingException', 'gone');
      },
    }),
  });
  await assert.rejects(
    sendRawRequest(port, 'GET', '/webhdfs/v1/f?op=OPEN&namenoderpcaddress=nn:8020'),
    /aborted|hang up/,
  );
});

test('uploads of known and unknown length are written', async () => {
  const { files, state } = target();
  const { port } = await startEndpoint(files);
  const fixed = await sendRawRequest(port, 'PUT', '/webhdfs/v1/d/%C3%BC%20x?op=CREATE&namenoderpcaddress=nn:8020', {
    body: 'fixed',
  });
  assert.equal(fixed.status, 201);
  assert.equal(fixed.location, 'hdfs://nn:8020/d/%C3%BC%20x');
  const headers = { 'Transfer-Encoding': 'chunked', 'Content-Type': 'application/json' };
  const chunked = await sendRawRequest(port, 'POST', '/webhdfs/v1/f?op=APPEND&namenoderpcaddress=nn:8020', {
    body: '+chunked',
    headers,
  });
  assert.equal(chunked.status, 200);
  assert.deepEqual(state, { content: 'fixed+chunked', ended: 'closed' });
});

test('a long upload is written completely, and its connection is closed after it', async () => {
  const { files, state } = target();
  const { port } = await startEndpoint(files);
  const body = Array.from({ length: 1 << 20 }, (_, i) => String(1_000_000 + i)).join('');
  const { status, headers } = await sendRawRequest(port, 'PUT', '/webhdfs/v1/f?op=CREATE&namenoderpcaddress=nn:8020', {
    body,
  });
  assert.deepEqual([status, headers.connection, headers['x-rfs-state-id']], [201, 'close', '41']);
  assert.ok(state.content === body);
  assert.equal(state.ended, 'closed');
});

test('nothing of a long upload is lost when much of it arrives before the file is made', async () => {
  const { files, state } = target();
  const create = async () => {
    for (let turn = 0; turn < 100; turn++) await new Promise(setImmediate);
    return files.create();
  };
  const { port } = await startEndpoint({ ...files, create });
  const body = Array.from({ length: 1 << 20 }, (_, i) => String(1_000_000 + i)).join('');
  const { status } = await sendRawRequest(port, 'PUT', '/webhdfs/v1/f?op=CREATE&namenoderpcaddress=nn:8020', { body });
  assert.equal(status, 201);
  assert.ok(state.content === body);
});

test('a long upload that ends too early is given up', async () => {
  const { files, state, ended } = target();
  const { port } = await startEndpoint(files);
  const head = UPLOAD.replace('Length: 5\r', 'Length: 5000000\r');
  await raw(port, head, (_text, end) => {
    end('he');
    end();
  });
  await ended;
  assert.deepEqual(state, { content: 'he', ended: 'given up' });
});

/** Sends raw bytes and returns the server's response, up to the end of the connection. */
function raw(
  port: number,
  head: string,
  onText: (text: string, end: (more?: string) => void) => void,
): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect(port, '127.0.0.1');
    let text = '';
    socket.setEncoding('utf8').on('data', (chunk) => {
      text += chunk;
      if (!socket.writableEnded) onText(text, (more) => (more === undefined ? socket.end() : socket.write(more)));
    });
    socket.on('error', reject).on('close', () => resolve(text));
    socket.write(head);
  });
}

const UPLOAD =
  'PUT /webhdfs/v1/f?op=CREATE&namenoderpcaddress=nn:8020 HTTP/1.1\r\nHost: localhost\r\nContent-Length: 5\r\nExpect: ' +
  '100-continue\r\n\r\n';

test('a client that sent Expect is told to continue after the file was created', async () => {
  const { files, state } = target();
  const { port } = await startEndpoint(files);
  let isRequested = false;
  const text = await raw(port, UPLOAD, (so_far, end) => {
    if (so_far.includes(' 201 ')) end();
    else if (!isRequested) end('hello');
    isRequested = true;
  });
  assert.match(text, /^HTTP\/1\.1 100 Continue\r\n\r\nHTTP\/1\.1 201 Created/);
  assert.equal(state.content, 'hello');
});

test('a client that sent Expect is refused without its body when the file cannot be created', async () => {
  const { port } = await startEndpoint({
    create: async () => {
      throw refusalError('FileAlreadyExistsException', '/f for client 127.0.0.1 already exists');
    },
  });
  const text = await raw(port, UPLOAD, () => undefined);
  assert.match(text, /^HTTP\/1\.1 403 /);
  assert.match(text, /"FileAlreadyExistsException"/);
});

test('a body that ends too early is given up, unless it is a stream or an append', async () => {
  const chunked = UPLOAD.replace('Content-Length: 5', 'Transfer-Encoding: chunked');
  const appended = UPLOAD.replace('PUT', 'POST').replace('CREATE', 'APPEND');
  for (const [head, body, how] of [
    [UPLOAD, 'he', 'given up'],
    [chunked, '2\r\nhe\r\n', 'closed'],
    [appended, 'he', 'closed'],
  ] as const) {
    const { files, state, ended } = target();
    const { port } = await startEndpoint(files);
    await raw(port, head, (_text, end) => {
      end(body);
      end();
    });
    await ended;
    assert.equal(state.ended, how, head);
  }
});

test('it is no error when a client disconnects while its upload waits for another request', async () => {
  for (const body of ['he', 'hello']) {
    const { files, ended } = target();
    let leave = (): void => undefined;
    const left = new Promise<void>((resolve) => {
      leave = resolve;
    });
    const create = async () => {
      socket.destroy();
      await left;
      return files.create();
    };
    const { port, logged, held } = await startEndpoint({ create, open: () => new Promise(() => undefined) });
    open.at(-1)?.server.once('connection', (served) => served.once('close', leave));
    const socket = connect(port, '127.0.0.1');
    const upload = UPLOAD.replace('Expect: 100-continue\r\n', '');
    socket.write(
      `GET /webhdfs/v1/f?op=OPEN&namenoderpcaddress=nn:8020 HTTP/1.1\r\nHost: localhost\r\n\r\n${upload}${body}`,
    );
    await ended;
    while (held() > 1) await new Promise(setImmediate);
    assert.deepEqual(logged, [], body);
  }
});

test('an error during writing is reported at the end', async () => {
  const { port } = await startEndpoint({
    create: async () => ({
      write: async () => {
        throw refusalError('DSQuotaExceededException', 'full');
      },
      close: async () => assert.fail('a file whose writing failed must not be closed'),
      abort: () => undefined,
    }),
  });
  for (const megabytes of [1, 6]) {
    const sent = 'x'.repeat(megabytes << 20);
    const { status, body } = await sendRawRequest(port, 'PUT', '/webhdfs/v1/f?op=CREATE&namenoderpcaddress=nn:8020', {
      body: sent,
    });
    assert.equal(status, 403);
    assert.match(body!, /"DSQuotaExceededException".*"full"/);
  }
});

test('operations of the namenode are refused, and so is a request without an operation', async () => {
  const { port } = await startEndpoint({});
  for (const [method, path] of [
    ['GET', '/f?op=GETFILESTATUS'],
    ['GET', '/f'],
    ['PUT', '/f?op=OPEN'],
    ['DELETE', '/f?op=DELETE'],
  ] as const) {
    const { status, body, type } = await sendRawRequest(port, method, `/webhdfs/v1${path}`);
    assert.equal(status, 400);
    assert.equal(type, 'application/json; charset=utf-8');
    assert.match(body!, /"IllegalArgumentException".*"Invalid operation /);
  }
});

test('a request that was not redirected by a namenode is refused', async () => {
  const { port, acquired } = await startEndpoint(fileOf('x'));
  const { status, body } = await sendRawRequest(port, 'GET', '/webhdfs/v1/f?op=OPEN');
  assert.equal(status, 400);
  assert.match(body!, /"IllegalArgumentException".*"namenoderpcaddress is missing/);
  assert.deepEqual(acquired, []);
});
