import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { ByteReader } from '@rfs/base/bytes';
import { isFailure } from '@rfs/base/failure';
import { seededRandom, systemClock, VirtualClock } from '@rfs/base/system';
import type { HdfsFailure } from '../../exceptions/index.js';
import {
  decodeRpcSaslProto,
  encodeRpcSaslProto,
  type RpcSaslProto,
  RpcSaslProto_SaslState as SaslState,
} from '../../messages/index.js';
import {
  callAsync,
  ProtocolTable,
  protocols,
  RpcClient,
  RpcClientIdentity,
  type RpcLimits,
  RpcServer,
} from '../index.js';
import {
  encodeConnectionHeader,
  encodeContextFrame,
  encodeGetFileInfoCall,
  encodeRpcFrame,
  RawRpcClient,
} from '../raw-client.fixture.js';
import { ClusterSecret } from './cluster-secret.js';

const SASL = 223;
const SECRET = new ClusterSecret('1'.repeat(32));
const INITIATE = { state: SaslState.INITIATE, auths: [{ method: 'MEMBER', mechanism: 'RFS-HMAC-SHA256' }] };

/** Opens a port for members only. Also returns the list of calls that it got. */
async function port(t: TestContext, clock = new VirtualClock(), limits: Partial<RpcLimits> = {}, secret = SECRET) {
  const called: string[] = [];
  const table = new ProtocolTable().add(protocols.client, {
    getFileInfo: (call, { src }) => {
      called.push(`${call.user} ${src}`);
      call.reply({ fs: undefined });
    },
  });
  const server = await new Promise<RpcServer>((resolve, reject) => {
    RpcServer.listen({ host: '127.0.0.1', port: 0, table, clock, limits, secret }, (result) =>
      result instanceof Error ? reject(result) : resolve(result),
    );
  });
  t.after(() => new Promise<void>((done) => server.close(done)));
  return { server, called, clock };
}

function member(server: { readonly port: number }, secret?: ClusterSecret): Promise<RpcClient | HdfsFailure> {
  const identity = new RpcClientIdentity(seededRandom(1));
  const options = { host: '127.0.0.1', port: server.port, user: 'rfs', protocol: protocols.client, identity };
  return new Promise((resolve) => RpcClient.connect({ ...options, clock: systemClock, secret }, resolve));
}

const sasl = (message: RpcSaslProto): Buffer =>
  encodeRpcFrame({ callId: -33, retryCount: -1 }, (writer) => encodeRpcSaslProto(writer, message));

/** The server's response to a client that sends raw bytes: the token of its challenge, or the class of the refusal. */
async function nextResponse(client: RawRpcClient): Promise<Uint8Array | string> {
  const response = await client.respond();
  if (response === null) return 'closed';
  if (response.header.status !== 0) return response.header.exceptionClassName ?? '';
  const reader = new ByteReader(response.body);
  return decodeRpcSaslProto(reader, reader.delimitedEnd()).token ?? new Uint8Array(0);
}

const REFUSED = 'org.apache.hadoop.security.authorize.AuthorizationException';

test('a client that knows the secret may call at once after its proof', async (t) => {
  const { server, called } = await port(t);
  const client = await member(server, SECRET);
  assert.ok(client instanceof RpcClient);
  const response = await callAsync(client, protocols.client, 'getFileInfo', { src: '/a' });
  assert.ok(!isFailure(response));
  assert.deepEqual(called, ['rfs /a']);
  client.close();
});

test('a client with another secret notices that by itself, and sends nothing more', async (t) => {
  const { server, called } = await port(t);
  const client = await member(server, new ClusterSecret('2'.repeat(32)));
  assert.ok(isFailure(client));
  assert.equal(client.code, 'AuthorizationException');
  assert.match(client.message, /does not know the cluster secret/);
  assert.deepEqual(called, []);
});

test('a member sends nothing to a server that does not prove that it knows the cluster secret', async (t) => {
  const server = await new Promise<RpcServer | Error>((done) =>
    RpcServer.listen({ host: '127.0.0.1', port: 0, table: new ProtocolTable(), clock: new VirtualClock() }, done),
  );
  assert.ok(server instanceof RpcServer);
  t.after(() => new Promise<void>((done) => server.close(done)));
  const client = await member(server, SECRET);
  assert.ok(isFailure(client) && client.code === 'AuthorizationException');
});

test('clients that do not authenticate are refused before their first call', async (t) => {
  const { server, called } = await port(t);
  const call = encodeGetFileInfoCall(1, '/a');
  const negotiate = sasl({ state: SaslState.NEGOTIATE, auths: [] });
  const early = sasl({ state: SaslState.RESPONSE, token: new Uint8Array(32), auths: [] });
  const short = sasl({ ...INITIATE, token: new Uint8Array(1) });
  const simple = sasl({ state: SaslState.INITIATE, auths: [{ method: 'SIMPLE', mechanism: '' }] });
  for (const words of [
    [encodeConnectionHeader(), encodeContextFrame(), call],
    ...[negotiate, early, short, simple].map((word) => [
      encodeConnectionHeader(SASL),
      word,
      encodeContextFrame(),
      call,
    ]),
  ]) {
    assert.equal(await nextResponse(new RawRpcClient(server).send(...words)), REFUSED);
  }
  const unproven = new RawRpcClient(server).send(encodeConnectionHeader(SASL), encodeContextFrame(), call);
  assert.equal(await nextResponse(unproven), 'org.apache.hadoop.ipc.RpcServerException');
  assert.deepEqual(called, []);
});

test("replayed authentication proofs are refused, and so is the server's own proof when it is reflected", async (t) => {
  const { server, called } = await port(t);
  const clientNonce = new Uint8Array(32).fill(7);
  const open = async (): Promise<{ client: RawRpcClient; challenge: Uint8Array }> => {
    const client = new RawRpcClient(server).send(
      encodeConnectionHeader(SASL),
      sasl({ ...INITIATE, token: clientNonce }),
    );
    const challenge = await nextResponse(client);
    assert.ok(typeof challenge !== 'string');
    return { client, challenge };
  };
  const respond = (client: RawRpcClient, token: Uint8Array): RawRpcClient =>
    client.send(
      sasl({ state: SaslState.RESPONSE, token, auths: [] }),
      encodeContextFrame(),
      encodeGetFileInfoCall(1, '/a'),
    );

  const first = await open();
  const proof = SECRET.prove('client', clientNonce, first.challenge.subarray(0, 32));
  assert.equal((await respond(first.client, proof).respond())?.header.callId, 1);
  first.client.socket.destroy();
  assert.equal(called.length, 1);

  const again = await open();
  assert.notDeepEqual(again.challenge, first.challenge);
  assert.equal(await nextResponse(respond(again.client, proof)), REFUSED);
  const mirrored = await open();
  assert.equal(await nextResponse(respond(mirrored.client, mirrored.challenge.subarray(32))), REFUSED);
  assert.equal(called.length, 1);
});

test('a client that has not identified itself gets little memory and little time', async (t) => {
  const { server, clock } = await port(t);
  const large = Buffer.alloc(5000);
  large.writeUInt32BE(100e6);
  await new RawRpcClient(server).send(encodeConnectionHeader(SASL), large).end();

  const slow = new RawRpcClient(server).send(
    encodeConnectionHeader(SASL),
    sasl({ ...INITIATE, token: new Uint8Array(32) }),
  );
  assert.ok(typeof (await nextResponse(slow)) !== 'string');
  clock.advance(25_000);
  await slow.end();
});

test('idle unauthenticated connections do not lock out cluster members', async (t) => {
  const { server } = await port(t, new VirtualClock(), { maxConnections: 5 });
  const silent = Array.from({ length: 6 }, () => new RawRpcClient(server));
  const client = await member(server, SECRET);
  assert.ok(client instanceof RpcClient);
  client.close();
  for (const { socket } of silent) socket.destroy();
});

test('unknown clients can send anything: no call is executed, and members are still served', async (t) => {
  const { server, called } = await port(t);
  const whole = [
    sasl({ ...INITIATE, token: new Uint8Array(32) }),
    encodeContextFrame(),
    encodeGetFileInfoCall(1, '/a'),
  ];
  const random = seededRandom('strangers');
  const conversations = Array.from({ length: 300 }, () => {
    const pieces = [encodeConnectionHeader(SASL), ...whole].map((piece) => Buffer.from(piece));
    for (let flips = random.below(8); flips > 0; flips--) {
      const piece = pieces[random.below(pieces.length)] as Buffer;
      piece[random.below(piece.length)] = random.below(256);
    }
    return new RawRpcClient(server).send(...pieces.slice(random.below(2)));
  });
  for (const { socket } of conversations) socket.end();
  await Promise.all(conversations.map((each) => each.end()));
  assert.deepEqual(called, []);
  const client = await member(server, SECRET);
  assert.ok(client instanceof RpcClient);
  client.close();
});

test('in a secure cluster, members talk by TLS, and the port takes nothing else', async (t) => {
  const encrypted = (digit: string) => new ClusterSecret(digit.repeat(32), { encrypts: true });
  const { server, called } = await port(t, undefined, {}, encrypted('1'));
  assert.ok(isFailure(await member(server, SECRET)));
  // By this code a node knows that it must not create a second group.
  const refusal = await member(server, encrypted('2'));
  assert.ok(isFailure(refusal));
  assert.equal(refusal.code, 'AuthorizationException');
  assert.match(refusal.message, /same cluster secret/);
  const client = await member(server, encrypted('1'));
  assert.ok(client instanceof RpcClient);
  const src = `/${'a'.repeat(100_000)}`;
  assert.ok(!isFailure(await callAsync(client, protocols.client, 'getFileInfo', { src })));
  assert.deepEqual(called, [`rfs ${src}`]);
  client.close();
});
