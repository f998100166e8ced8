import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { after, test } from 'node:test';
import { ByteReader, ByteWriter } from '@rfs/base/bytes';
import type { Failure } from '@rfs/base/failure';
import { seededRandom, VirtualClock } from '@rfs/base/system';
import { failure, wrapAsRetriable } from '../../exceptions/index.js';
import { decodeRpcSaslProto, encodeRpcSaslProto } from '../../messages/index.js';
import { ProtocolTable, protocols, type RpcCall, type RpcLimits, RpcServer, type RpcServerOptions } from '../index.js';
import {
  encodeConnectionHeader,
  encodeContextFrame,
  encodeGetFileInfoCall,
  encodeRpcFrame,
  RawRpcClient,
  type RawRpcResponse,
  TEST_CLIENT_ID,
} from '../raw-client.fixture.js';

const STATUS = { SUCCESS: 0, ERROR: 1, FATAL: 2 };

type FileInfoCall = RpcCall<{ fs?: undefined }>;
type Handle = (call: FileInfoCall, src: string) => void;

const servers: RpcServer[] = [];
after(async () => {
  for (const server of servers) await new Promise<void>((done) => server.close(done));
});

/** Starts a server that passes each getFileInfo call to `handle`. */
function serve(handle: Handle, limits?: Partial<RpcLimits>, more?: Partial<RpcServerOptions>): Promise<RpcServer> {
  const table = new ProtocolTable().add(protocols.client, {
    getFileInfo: (call, request) => handle(call as FileInfoCall, request.src),
    getListing: () => assert.fail('no test here lists a directory'),
  });
  const clock = new VirtualClock();
  return new Promise((resolve, reject) => {
    RpcServer.listen({ host: '127.0.0.1', port: 0, table, clock, ...(limits && { limits }), ...more }, (result) => {
      if (result instanceof Error) return reject(result);
      servers.push(result);
      resolve(result);
    });
  });
}

const echo: Handle = (call) => call.reply({});

async function expectAlive(server: RpcServer): Promise<void> {
  const good = new RawRpcClient(server).send(
    encodeConnectionHeader(),
    encodeContextFrame(),
    encodeGetFileInfoCall(7, '/still/there'),
  );
  assert.equal((await good.respond())?.header.callId, 7);
  good.socket.destroy();
}

test("a response repeats the call's client id, call id and retry count, and has the state id", async () => {
  const server = await serve(echo, {}, { stateId: () => 4711 });
  const client = new RawRpcClient(server).send(
    encodeConnectionHeader(),
    encodeContextFrame(),
    encodeGetFileInfoCall(3, '/a', { retryCount: 2 }),
  );
  const { header, body } = (await client.respond()) as RawRpcResponse;
  assert.equal(header.callId, 3);
  assert.equal(header.status, STATUS.SUCCESS);
  assert.equal(header.serverIpcVersionNum, 9);
  assert.equal(header.retryCount, 2);
  assert.equal(header.stateId, 4711);
  assert.deepEqual(Buffer.from(header.clientId as Uint8Array), TEST_CLIENT_ID);
  assert.deepEqual([...body], [0]);
  client.socket.destroy();
});

test('the server reports every completed call, with the time it took and whether it failed', async () => {
  const clock = new VirtualClock();
  const reported: unknown[] = [];
  const handle: Handle = (call, src) => {
    clock.advance(5);
    if (src === '/bad') call.fail(failure('FileNotFoundException', 'none'));
    else call.reply({});
  };
  const onCall: RpcServerOptions['onCall'] = ({ name }, tookMs, failed) => void reported.push([name, tookMs, failed]);
  const server = await serve(handle, {}, { clock, onCall });
  const client = new RawRpcClient(server).send(
    encodeConnectionHeader(),
    encodeContextFrame(),
    encodeGetFileInfoCall(1, '/a'),
  );
  await client.respond();
  await client.send(encodeGetFileInfoCall(2, '/bad')).respond();
  assert.deepEqual(reported, [
    ['getFileInfo', 5, false],
    ['getFileInfo', 5, true],
  ]);
  client.socket.destroy();
});

test('a call contains its user and client', async () => {
  const calls: FileInfoCall[] = [];
  const server = await serve(
    (call) => {
      calls.push(call);
      call.reply({});
    },
    {},
    { authToLocal: (principal) => principal.replace('/host@REALM', '') },
  );
  const client = new RawRpcClient(server).send(
    encodeConnectionHeader(),
    encodeContextFrame('bob/host@REALM', 'oozie'),
    encodeGetFileInfoCall(1, '/a', { retryCount: 5, stateId: 12, callerContext: { context: 'job_1' } }),
    encodeGetFileInfoCall(2, '/a', { stateId: -(2 ** 63) }),
  );
  await client.respond();
  await client.respond();
  const [first, second] = calls;
  assert.equal(first?.user, 'bob');
  assert.equal(first.realUser, 'oozie');
  assert.equal(first.callId, 1);
  assert.equal(first.retryCount, 5);
  assert.equal(first.stateId, 12);
  assert.equal(first.callerContext, 'job_1');
  assert.equal(first.clientAddress, '127.0.0.1');
  assert.deepEqual(Buffer.from(first.clientId), TEST_CLIENT_ID);
  assert.equal(second?.stateId, -1);
  assert.equal(second.callerContext, undefined);
  assert.equal(second.clientId, first.clientId);
  client.socket.destroy();
});

test('responses may be sent late, in any order, and after the client has disconnected', async () => {
  const waiting: FileInfoCall[] = [];
  let arrived: () => void = () => undefined;
  const server = await serve((call) => {
    waiting.push(call);
    if (waiting.length === 3) arrived();
  });
  const all = new Promise<void>((resolve) => {
    arrived = resolve;
  });
  const client = new RawRpcClient(server).send(encodeConnectionHeader(), encodeContextFrame());
  for (const id of [1, 2, 3]) client.send(encodeGetFileInfoCall(id, '/a'));
  await all;
  waiting[2]?.reply({});
  waiting[0]?.fail(failure('FileNotFoundException', 'File does not exist: /a'));
  const third = (await client.respond()) as RawRpcResponse;
  const first = (await client.respond()) as RawRpcResponse;
  assert.equal(third.header.callId, 3);
  assert.equal(first.header.callId, 1);
  assert.equal(first.header.status, STATUS.ERROR);
  assert.equal(first.header.exceptionClassName, 'java.io.FileNotFoundException');
  assert.equal(first.header.errorMsg, 'File does not exist: /a');
  assert.equal(first.header.errorDetail, 1);
  client.socket.destroy();
  const left = new RawRpcClient(server).send(
    encodeConnectionHeader(),
    encodeContextFrame(),
    encodeGetFileInfoCall(9, '/b'),
  );
  left.socket.end();
  await left.end();
  waiting[1]?.reply({});
  assert.throws(() => waiting[1]?.reply({}), /answered twice/);
});

test('the text of a RetriableException has the class and message of its cause', async () => {
  const server = await serve((call) => call.fail(wrapAsRetriable(failure('SafeModeException', 'wait'))));
  const client = new RawRpcClient(server).send(
    encodeConnectionHeader(),
    encodeContextFrame(),
    encodeGetFileInfoCall(1, '/a'),
  );
  const { header } = (await client.respond()) as RawRpcResponse;
  assert.equal(header.exceptionClassName, 'org.apache.hadoop.ipc.RetriableException');
  assert.equal(header.errorMsg, 'org.apache.hadoop.hdfs.server.namenode.SafeModeException: wait');
  client.socket.destroy();
});

test('unknown methods, protocols and versions are refused, and the connection stays open', async () => {
  const server = await serve(echo);
  const client = new RawRpcClient(server).send(
    encodeConnectionHeader(),
    encodeContextFrame(),
    encodeGetFileInfoCall(1, '/a', {}, { methodName: 'teleport' }),
    encodeGetFileInfoCall(2, '/a', {}, { declaringClassProtocolName: 'com.example.Other' }),
    encodeGetFileInfoCall(3, '/a', {}, { clientProtocolVersion: 2 }),
    encodeGetFileInfoCall(4, '/a'),
  );
  const expected = [
    ['org.apache.hadoop.ipc.RpcNoSuchMethodException', 2],
    ['org.apache.hadoop.ipc.RpcNoSuchProtocolException', 3],
    ['org.apache.hadoop.ipc.RPC$VersionMismatch', 6],
  ];
  for (const [javaClass, detail] of expected) {
    const { header } = (await client.respond()) as RawRpcResponse;
    assert.equal(header.status, STATUS.ERROR);
    assert.equal(header.exceptionClassName, javaClass);
    assert.equal(header.errorDetail, detail);
  }
  assert.equal(((await client.respond()) as RawRpcResponse).header.status, STATUS.SUCCESS);
  client.socket.destroy();
});

test('bytes may arrive in any pieces', async () => {
  const seen: string[] = [];
  const server = await serve((call, src) => {
    seen.push(src);
    call.reply({});
  });
  const long = `/${'x'.repeat(70_000)}`;
  const pieces = [
    encodeConnectionHeader(),
    encodeContextFrame(),
    encodeGetFileInfoCall(0, '/short'),
    encodeGetFileInfoCall(1, long),
    encodeGetFileInfoCall(2, '/end'),
  ];
  const writer = new ByteWriter();
  for (const piece of pieces) writer.bytes(piece);
  const stream = writer.copy();
  const random = seededRandom(5);
  const client = new RawRpcClient(server);
  client.socket.setNoDelay(true);
  for (let at = 0; at < stream.length;) {
    const end = Math.min(stream.length, at + 1 + random.below(at < 300 ? 3 : 30_000));
    await new Promise<void>((done) => client.socket.write(stream.subarray(at, end), () => done()));
    at = end;
  }
  for (const id of [0, 1, 2]) assert.equal(((await client.respond()) as RawRpcResponse).header.callId, id);
  assert.deepEqual(seen, ['/short', long, '/end']);
  client.socket.destroy();
});

test('a client that requests SASL is told to continue without it, and a ping gets no response', async () => {
  const server = await serve(echo);
  const negotiate = encodeRpcFrame({ callId: -33, retryCount: -1 }, (w) =>
    encodeRpcSaslProto(w, { state: 1, auths: [] }),
  );
  const client = new RawRpcClient(server).send(encodeConnectionHeader(0xdf), negotiate);
  const { header, body } = (await client.respond()) as RawRpcResponse;
  assert.equal(header.callId, 2 ** 32 - 33);
  assert.equal(header.status, STATUS.SUCCESS);
  const reader = new ByteReader(body);
  assert.equal(decodeRpcSaslProto(reader, reader.delimitedEnd()).state, 0);
  client.send(encodeContextFrame(), encodeRpcFrame({ callId: -4, retryCount: -1 }), encodeGetFileInfoCall(1, '/a'));
  assert.equal(((await client.respond()) as RawRpcResponse).header.callId, 1);
  client.socket.destroy();
});

test('input that breaks the rules gets the response FATAL and ends the connection', async () => {
  const server = await serve(echo, { maxFrameBytes: 100_000 });
  const version8 = Buffer.from([0x68, 0x72, 0x70, 0x63, 8, 0, 0]);
  const cases: [string, Buffer[], string, number][] = [
    ['another version', [version8], 'org.apache.hadoop.ipc.RPC$VersionMismatch', 14],
    ['not hrpc', [Buffer.from('abcdefg')], 'org.apache.hadoop.ipc.RPC$VersionMismatch', 14],
    ['unknown auth', [encodeConnectionHeader(7)], 'org.apache.hadoop.ipc.IpcException', 15],
    [
      'no context',
      [encodeConnectionHeader(), encodeGetFileInfoCall(1, '/a')],
      'org.apache.hadoop.ipc.RpcServerException',
      12,
    ],
    [
      'two contexts',
      [encodeConnectionHeader(), encodeContextFrame(), encodeContextFrame()],
      'org.apache.hadoop.ipc.RpcServerException',
      12,
    ],
    [
      'no user',
      [encodeConnectionHeader(), encodeContextFrame('')],
      'org.apache.hadoop.security.AccessControlException',
      15,
    ],
    [
      'no header',
      [encodeConnectionHeader(), Buffer.from([0, 0, 0, 0])],
      'org.apache.hadoop.ipc.RpcServerException',
      13,
    ],
    [
      'no rpc op',
      [encodeConnectionHeader(), encodeContextFrame(), encodeGetFileInfoCall(1, '/a', { rpcOp: undefined })],
      'org.apache.hadoop.ipc.RpcServerException',
      12,
    ],
    [
      'rpc kind',
      [encodeConnectionHeader(), encodeContextFrame(), encodeGetFileInfoCall(1, '/a', { rpcKind: 1 })],
      'org.apache.hadoop.ipc.RpcServerException',
      12,
    ],
    [
      'unknown call',
      [encodeConnectionHeader(), encodeContextFrame(), encodeRpcFrame({ callId: -9 })],
      'org.apache.hadoop.ipc.RpcServerException',
      12,
    ],
    [
      'rubbish behind',
      [encodeConnectionHeader(), encodeContextFrame(), encodeRpcFrame({ callId: 1 }, (w) => w.utf8('rubbish'))],
      'org.apache.hadoop.ipc.RpcServerException',
      13,
    ],
  ];
  for (const [name, pieces, javaClass, detail] of cases) {
    const client = new RawRpcClient(server).send(...pieces);
    const response = await client.respond();
    assert.equal(response?.header.status, STATUS.FATAL, name);
    assert.equal(response?.header.exceptionClassName, javaClass, name);
    assert.equal(response?.header.errorDetail, detail, name);
    assert.equal(await client.respond(), null, name);
  }
  await expectAlive(server);
});

test('a browser gets an HTTP response, and a frame that is too long ends the connection', async () => {
  const server = await serve(echo, { maxFrameBytes: 100_000 });
  const browser = new RawRpcClient(server).send(Buffer.from('GET / HTTP/1.1\r\n\r\n'));
  await browser.end();
  assert.match(browser.received.toString(), /^HTTP\/1.1 404/);
  const huge = new RawRpcClient(server).send(
    encodeConnectionHeader(),
    encodeContextFrame(),
    Buffer.from([0x7f, 0xff, 0xff, 0xff]),
  );
  assert.equal(await huge.respond(), null);
  await expectAlive(server);
});

test('a client can send any bytes, and the other clients are still served', async () => {
  const server = await serve(echo, { maxFrameBytes: 1_000_000 });
  const random = seededRandom(20241109);
  for (let round = 0; round < 150; round++) {
    const pieces = [
      encodeConnectionHeader(),
      encodeContextFrame(),
      encodeGetFileInfoCall(1, '/a', { callerContext: { context: 'c' } }),
      encodeGetFileInfoCall(2, '/b'),
    ];
    const writer = new ByteWriter();
    for (const piece of pieces) writer.bytes(piece);
    const stream = writer.copy();
    for (let i = 0; i <= random.below(4); i++) stream[7 + random.below(stream.length - 7)] = random.below(256);
    const client = new RawRpcClient(server).send(stream);
    client.socket.end();
    while ((await client.respond()) !== null);
  }
  await expectAlive(server);
  assert.ok(server.stats.malformed > 50);
});

test('the server stops reading from a client that has too many open calls or does not read its responses', async () => {
  const waiting: FileInfoCall[] = [];
  const server = await serve((call) => waiting.push(call), { maxCallsPerConnection: 10 });
  const client = new RawRpcClient(server).send(encodeConnectionHeader(), encodeContextFrame());
  const call = encodeGetFileInfoCall(1, `/${'x'.repeat(1000)}`);
  let sent = 0;
  await new Promise<void>((blocked) => {
    const more = (): void => {
      while (client.socket.writableLength < 4_000_000) {
        client.socket.write(call);
        sent++;
      }
      setImmediate(() => (client.socket.writableLength > 3_000_000 && waiting.length >= 10 ? blocked() : more()));
    };
    more();
  });
  assert.ok(waiting.length < sent / 2, `${waiting.length} of ${sent} calls were taken`);
  client.socket.destroy();
  const silent = await serve((each) => each.fail(failure('IOException', 'y'.repeat(100_000))), {
    maxPendingBytes: 1_000_000,
  });
  const stalledClient = new RawRpcClient(silent).send(encodeConnectionHeader(), encodeContextFrame());
  stalledClient.socket.pause();
  await new Promise<void>((blocked) => {
    const more = (): void => {
      while (stalledClient.socket.writableLength < 1_000_000) stalledClient.socket.write(call);
      const before = silent.stats.calls;
      setImmediate(() =>
        stalledClient.socket.bytesWritten > 0 && before > 0 && silent.stats.calls === before ? settle(before) : more(),
      );
    };
    const settle = (before: number): void => {
      setImmediate(() =>
        silent.stats.calls === before && stalledClient.socket.writableLength > 500_000 ? blocked() : more(),
      );
    };
    more();
  });
  stalledClient.socket.destroy();
});

test('calls that were read together wait while the responses to earlier ones are unread', async () => {
  const long = failure('IOException', 'y'.repeat(1_000_000));
  const server = await serve((call) => call.fail(long), { maxPendingBytes: 1_000_000, closeAtPendingBytes: 4_000_000 });
  const calls = Array.from({ length: 20 }, (_, id) => encodeGetFileInfoCall(id, '/a'));
  const client = new RawRpcClient(server).send(
    Buffer.concat([encodeConnectionHeader(), encodeContextFrame(), ...calls]),
  );
  for (const id of calls.keys()) assert.equal((await client.respond())?.header.callId, id);
});

test('a connection is closed when the responses to calls that were already read take too much memory', async () => {
  const waiting: FileInfoCall[] = [];
  const answerAll = (): void => {
    for (const call of waiting) call.fail(failure('IOException', 'y'.repeat(100_000)));
  };
  const server = await serve(
    (call, src) => (src === '/large' ? waiting.push(call) === 100 && answerAll() : call.reply({})),
    { closeAtPendingBytes: 1_000_000 },
  );
  const client = new RawRpcClient(server).send(encodeConnectionHeader(), encodeContextFrame());
  for (let id = 0; id < 100; id++) client.send(encodeGetFileInfoCall(id, '/large'));
  let responses = 0;
  while (responses < 100 && (await client.respond()) !== null) responses++;
  assert.ok(responses < 100);
  assert.equal(server.stats.callsInFlight, 0);
  await expectAlive(server);
});

test('a user who holds all connection slots loses a connection to another user', async () => {
  const server = await serve(echo, { maxConnections: 2 });
  const connect = async (user: string) => {
    const client = new RawRpcClient(server).send(
      encodeConnectionHeader(),
      encodeContextFrame(user),
      encodeGetFileInfoCall(1, '/a'),
    );
    assert.notEqual(await client.respond(), null);
    return client;
  };
  const [, newest] = [await connect('eve'), await connect('eve'), await connect('ann')];
  await newest.end();
});

test('all connections share a limit on memory, and the user who holds the most loses a connection', async () => {
  const causes: string[] = [];
  const server = await serve(echo, { maxBufferedBytes: 100_000 }, { onForcedClose: ({ cause }) => causes.push(cause) });
  const begin = async (user: string, length: number) => {
    const frame = encodeGetFileInfoCall(2, 'a'.repeat(length));
    const client = new RawRpcClient(server).send(
      encodeConnectionHeader(),
      encodeContextFrame(user),
      Buffer.concat([encodeGetFileInfoCall(1, '/'), frame.subarray(0, 99)]),
    );
    await client.respond();
    return { client, rest: frame.subarray(99) };
  };
  const [ann, eve] = [await begin('ann', 31_000), await begin('eve', 30_000)];
  for (const length of [25_000, 25_000]) await begin('eve', length);
  await eve.client.end();
  assert.deepEqual([causes, server.stats.malformed], [['the limit of buffered bytes'], 0]);
  assert.equal((await ann.client.send(ann.rest).respond())?.header.callId, 2);
});

test('new connections beyond the limit are closed, and an address can be refused', async () => {
  const server = await serve(echo, { maxConnections: 1 });
  const first = new RawRpcClient(server).send(
    encodeConnectionHeader(),
    encodeContextFrame(),
    encodeGetFileInfoCall(1, '/a'),
  );
  await first.respond();
  assert.equal(server.stats.receivedBytes, first.socket.bytesWritten);
  const second = new RawRpcClient(server).send(
    encodeConnectionHeader(),
    encodeContextFrame(),
    encodeGetFileInfoCall(1, '/a'),
  );
  await second.end();
  assert.equal(server.stats.connectionsRefused, 1);
  assert.equal(server.stats.calls, 1);
  assert.equal(server.stats.sentBytes, first.socket.bytesRead);
  first.socket.destroy();
  const strict = await serve(
    echo,
    {},
    { authorize: (_user, _real, _address, done) => done(failure('AuthorizationException', 'not you')) },
  );
  const refused = new RawRpcClient(strict).send(encodeConnectionHeader(), encodeContextFrame('ann', 'hue'));
  assert.equal(
    (await refused.respond())?.header.exceptionClassName,
    'org.apache.hadoop.security.authorize.AuthorizationException',
  );
});

test('calls wait while the server decides whether their user may act for another user', async () => {
  const decisions = new Map<string | undefined, (denied?: Failure) => void>();
  const server = await serve(
    echo,
    {},
    { authorize: (_user, real, _address, done) => decisions.set(real, (denied) => done(denied)) },
  );
  const allowed = new RawRpcClient(server).send(
    encodeConnectionHeader(),
    encodeContextFrame('ann', 'hue'),
    encodeGetFileInfoCall(1, '/a'),
    encodeGetFileInfoCall(2, '/b'),
  );
  const denied = new RawRpcClient(server).send(
    encodeConnectionHeader(),
    encodeContextFrame('ann', 'bob'),
    encodeGetFileInfoCall(1, '/a'),
  );
  const own = new RawRpcClient(server).send(
    encodeConnectionHeader(),
    encodeContextFrame('ann'),
    encodeGetFileInfoCall(7, '/a'),
  );
  assert.equal((await own.respond())?.header.callId, 7);
  while (decisions.size < 2) await new Promise((resolve) => setImmediate(resolve));
  assert.equal(server.stats.calls, 1);
  decisions.get('hue')!();
  decisions.get('bob')!(failure('AuthorizationException', 'not you'));
  assert.equal((await allowed.respond())?.header.callId, 1);
  assert.equal((await allowed.respond())?.header.callId, 2);
  assert.equal((await denied.respond())?.header.errorMsg, 'not you');
  await denied.end();
  assert.equal(server.stats.calls, 3);
});

test('before it stops, a server refuses the next call of each client, and accepts no new ones', async () => {
  let waiting: FileInfoCall | undefined;
  const clock = new VirtualClock();
  const server = await serve(
    (call, src) => {
      if (src === '/slow') waiting = call;
      else call.reply({});
    },
    {},
    { clock },
  );
  const client = new RawRpcClient(server).send(
    encodeConnectionHeader(),
    encodeContextFrame(),
    encodeGetFileInfoCall(1, '/a'),
    encodeGetFileInfoCall(2, '/slow'),
  );
  assert.equal((await client.respond())?.header.callId, 1);
  let retired = false;
  const { name } = protocols.client;
  server.retire(name, failure('StandbyException', 'use another one'), 1000, () => {
    retired = true;
  });
  client.send(encodeGetFileInfoCall(3, '/a'));
  const { header } = (await client.respond()) as RawRpcResponse;
  assert.deepEqual([header.callId, header.exceptionClassName], [3, 'org.apache.hadoop.ipc.StandbyException']);
  clock.advance(100);
  assert.equal(retired, false, 'a call is still running');
  waiting?.reply({});
  assert.equal((await client.respond())?.header.callId, 2);
  clock.advance(100);
  assert.equal(retired, true);
  await assert.rejects(once(connect(server.port, '127.0.0.1'), 'connect'), { code: 'ECONNREFUSED' });
  client.socket.destroy();
});
