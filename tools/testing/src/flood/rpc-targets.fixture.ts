import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { requireAddress } from '@rfs/base/address';
import { ByteReader, type ByteWriter, encodeToBytes } from '@rfs/base/bytes';
import { orThrow } from '@rfs/base/failure';
import { seededRandom } from '@rfs/base/system';
import { raftGroupProtocol } from '@rfs/namenode/consensus/peers';
import { RandomRequestGenerator } from '@rfs/protocol/fuzzing';
import {
  decodeRpcResponseHeaderProto,
  decodeRpcSaslProto,
  encodeIpcConnectionContextProto,
  encodeRequestHeaderProto,
  encodeRpcRequestHeaderProto,
  encodeRpcSaslProto,
  type LocatedBlockProto,
  type RpcSaslProto,
  RpcSaslProto_SaslState as SaslState,
  type TokenProto,
} from '@rfs/protocol/messages';
import { DEFAULT_REQUEST_BYTES, type Protocol, protocols, type RpcMethodSet } from '@rfs/protocol/rpc';
import { digestCredentials, respondToDigestChallenge } from '@rfs/protocol/sasl';
import { tokenFromUrlString } from '@rfs/protocol/tokens';
import { lengthPrefixedFrame, servedRpcProtocols, writeVarintDelimited } from '../fuzz/index.js';
import { FLOOD_ADDRESS, type FloodCluster, type FloodTarget, type FloodUser } from './flood.fixture.js';

/** No ordinary user may send more than the first length, for any method. A block report may have the second. */
const [LONGEST_BYTES, OVERSIZED_BYTES] = [4 << 20, 100 << 20];
/** The longest message before a login. */
const HANDSHAKE_BYTES = 8192;
const HEADER_BYTES = 256;
const PIPELINED_CALLS = 50;
const PADDING = Buffer.alloc(LONGEST_BYTES);
const SASL_HEADER = Buffer.from('hrpc\x09\x00\xdf', 'latin1');
const [CONTEXT_CALL_ID, SASL_CALL_ID] = [-3, -33];

type AnyProtocol = Protocol<RpcMethodSet>;
type Write = (writer: ByteWriter) => void;

/** An RPC port, and the token with which a user logs in at it. */
interface Port {
  readonly address: string;
  tokenOf(user: FloodUser): Promise<TokenProto | undefined>;
}

function frameOf(callId: number, ...messages: Write[]): Buffer {
  const header = { rpcKind: 2, rpcOp: 0, callId, clientId: new Uint8Array(0) } as const;
  return lengthPrefixedFrame((writer) => {
    for (const write of [(w: ByteWriter) => encodeRpcRequestHeaderProto(w, header), ...messages])
      writeVarintDelimited(writer, write);
  });
}

function callOf({ name, version }: AnyProtocol, methodName: string, request: Uint8Array): Buffer {
  const header = { methodName, declaringClassProtocolName: name, clientProtocolVersion: version };
  return frameOf(
    1,
    (w) => encodeRequestHeaderProto(w, header),
    (w) => w.bytes(request),
  );
}

/** The start of `call`, as if it had this length. */
function announce(call: Buffer, frameBytes: number): Buffer {
  const start = Buffer.from(call);
  start.writeUInt32BE(frameBytes);
  return start;
}

async function nextFrame(socket: Socket): Promise<ByteReader> {
  let frame = Buffer.alloc(0);
  while (frame.length < 4 || frame.length < 4 + frame.readUInt32BE())
    frame = Buffer.concat([frame, (await once(socket, 'data'))[0]]);
  return new ByteReader(frame, 4);
}

async function exchange(socket: Socket, message: RpcSaslProto): Promise<RpcSaslProto> {
  socket.write(frameOf(SASL_CALL_ID, (w) => encodeRpcSaslProto(w, message)));
  const reader = await nextFrame(socket);
  reader.offset = reader.delimitedEnd();
  return decodeRpcSaslProto(reader, reader.delimitedEnd());
}

/** Opens a connection, and logs in without protection if there is a user. `ended` resolves at a response or the end. */
async function open(harness: FloodCluster, port: Port, user: FloodUser | undefined) {
  const token = user && (await port.tokenOf(user));
  const socket = connect({ ...requireAddress(port.address), localAddress: FLOOD_ADDRESS, noDelay: true });
  harness.closeAfterFlood(() => socket.destroy());
  socket.on('error', () => undefined).write(SASL_HEADER);
  if (token !== undefined) {
    const { auths } = await exchange(socket, { state: SaslState.NEGOTIATE, auths: [] });
    const { challenge = assert.fail('TOKEN is not offered'), ...auth } = auths[0] ?? assert.fail('nothing is offered');
    const options = { protocol: '', serverName: 'default', qops: ['auth'] } as const;
    const { response } = respondToDigestChallenge(challenge, digestCredentials(token), options);
    const { state } = await exchange(socket, { state: SaslState.INITIATE, token: response, auths: [auth] });
    assert.equal(state, SaslState.SUCCESS);
    socket.write(frameOf(CONTEXT_CALL_ID, (w) => encodeIpcConnectionContextProto(w, {})));
  }
  const ended = new Promise((resolve) => socket.once('data', () => resolve(socket.pause())).once('close', resolve));
  return { socket, ended, isLoggedIn: token !== undefined };
}

/** @param request a valid request. If it is repeated, its lists are appended to each other */
function targetOf(harness: FloodCluster, port: Port, protocol: AnyProtocol, method: string, request: Uint8Array) {
  const call = callOf(protocol, method, request);
  const target: FloodTarget = {
    name: `${protocol.name}.${method} at ${port.address}`,
    async sendOversized(user) {
      const { socket, ended, isLoggedIn } = await open(harness, port, user);
      socket.write(announce(call, OVERSIZED_BYTES));
      await ended;
      if (!isLoggedIn || request.length === 0) return;
      // This one is oversized only when it is decoded.
      const allowed = Math.min(LONGEST_BYTES, protocol.largeRequests?.[method] ?? DEFAULT_REQUEST_BYTES) - HEADER_BYTES;
      const second = await open(harness, port, user);
      second.socket.write(callOf(protocol, method, Buffer.alloc(allowed - (allowed % request.length), request)));
      await second.ended;
    },
    async sendMany(user) {
      const [unfinished, busy] = await Promise.all([open(harness, port, user), open(harness, port, user)]);
      const frameBytes = unfinished.isLoggedIn ? LONGEST_BYTES : HANDSHAKE_BYTES;
      unfinished.socket.write(announce(call.subarray(0, 4), frameBytes));
      const written = new Promise((done) => unfinished.socket.write(PADDING.subarray(0, frameBytes - 1), done));
      busy.socket.write(Buffer.alloc(PIPELINED_CALLS * call.length, call));
      await Promise.all([written, busy.ended]);
    },
  };
  return target;
}

function targetsOf(harness: FloodCluster, port: Port, served: readonly AnyProtocol[]): FloodTarget[] {
  return served.flatMap((protocol) => {
    // The generator knows only Hadoop's protocols.
    const requests = protocol === raftGroupProtocol ? undefined : new RandomRequestGenerator(protocol, seededRandom(1));
    return Object.keys(protocol.methods).map((method) =>
      targetOf(harness, port, protocol, method, requests?.bytes(method) ?? new Uint8Array(0)),
    );
  });
}

function namenodePort({ cluster }: FloodCluster): Port {
  return { address: cluster.rpc, tokenOf: async ({ bearer }) => orThrow(tokenFromUrlString(bearer)) };
}

/** Here a block token is a login. */
function datanodePort({ cluster }: FloodCluster): Port {
  const address = cluster.description.datanodes[0]?.ipc as string;
  return { address, tokenOf: async (user) => (await blockOf(user)).blockToken };
}

async function blockOf({ name, namenodes }: FloodUser): Promise<LocatedBlockProto> {
  const { locations } = await namenodes.call('getBlockLocations', { src: `/${name}/f`, offset: 0, length: 1 });
  return locations?.blocks[0] ?? assert.fail('the file has no block');
}

/** Each method of a namenode's RPC port. At the port for members, no user can log in. */
export function namenodeRpcTargets(harness: FloodCluster): FloodTarget[] {
  const { host, port } = requireAddress(harness.cluster.rpc);
  const forMembers: Port = { address: `${host}:${port + 1}`, tokenOf: async () => undefined };
  return [
    ...targetsOf(harness, namenodePort(harness), [...servedRpcProtocols.namenode, raftGroupProtocol]),
    ...targetsOf(harness, forMembers, [raftGroupProtocol]),
  ];
}

export function datanodeRpcTargets(harness: FloodCluster): FloodTarget[] {
  return targetsOf(harness, datanodePort(harness), servedRpcProtocols.datanode);
}

/** Logs in on a new connection, and asserts that the call succeeds. */
async function ask(harness: FloodCluster, port: Port, user: FloodUser, call: Buffer): Promise<void> {
  const { socket } = await open(harness, port, user);
  socket.write(call);
  const reader = await nextFrame(socket);
  assert.equal(decodeRpcResponseHeaderProto(reader, reader.delimitedEnd()).errorMsg, undefined);
}

export function askFileInfo(harness: FloodCluster, user: FloodUser): Promise<void> {
  const request = encodeToBytes(protocols.client.methods.getFileInfo.request, { src: `/${user.name}/f` });
  return ask(harness, namenodePort(harness), user, callOf(protocols.client, 'getFileInfo', request));
}

export async function askVisibleLength(harness: FloodCluster, user: FloodUser): Promise<void> {
  const { clientDatanode } = protocols;
  const request = encodeToBytes(clientDatanode.methods.getReplicaVisibleLength.request, {
    block: (await blockOf(user)).b,
  });
  await ask(harness, datanodePort(harness), user, callOf(clientDatanode, 'getReplicaVisibleLength', request));
}
