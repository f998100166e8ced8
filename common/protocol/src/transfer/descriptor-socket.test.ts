import assert from 'node:assert/strict';
import { once } from 'node:events';
import net from 'node:net';
import { networkInterfaces } from 'node:os';
import { type TestContext, test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { descriptorCalls, findFreePort } from '@rfs/base/network';
import { SOCKET_OPTIONS, seededRandom, VirtualClock } from '@rfs/base/system';
import { DescriptorSocket, descriptorTransferNetwork } from './descriptor-socket.js';
import type { SocketHandler, TransferSocket } from './sockets.js';

const skip = descriptorCalls === undefined && 'the native addon is not loaded';
const hasIpv6 = Object.values(networkInterfaces()).some((list) => list?.some(({ address }) => address === '::1'));
/** More than the kernel buffers for a connection. */
const LARGE = Buffer.concat(Array<Uint8Array>(256).fill(seededRandom('large').bytes(65_521)));

/** Records the events of a socket. */
class Recorder implements SocketHandler {
  readonly pieces: Buffer[] = [];
  readonly events: string[] = [];
  readonly gone: Promise<Error | null>;
  closed!: (error: Error | null) => void;
  private readonly memory = Buffer.alloc(8192);

  constructor() {
    this.gone = new Promise((resolve) => {
      this.closed = (error) => {
        this.events.push('closed');
        resolve(error);
      };
    });
  }

  room = (): Uint8Array => this.memory;
  filled = (count: number): void => void this.pieces.push(Buffer.from(this.memory.subarray(0, count)));
  adopt = (): boolean => false;
  ended = (): void => void this.events.push('ended');
}

/** A connection, and its other end in Node.js, which does not read yet. */
async function connected(t: TestContext, host = '127.0.0.1') {
  const server = net.createServer({ allowHalfOpen: true, pauseOnConnect: true });
  await once(server.listen(0, host), 'listening');
  const { port } = server.address() as net.AddressInfo;
  const user = new Recorder();
  const [[peer], socket] = (await Promise.all([
    once(server, 'connection'),
    descriptorTransferNetwork().connect(host, port, 60_000, () => user),
  ])) as [[net.Socket], TransferSocket];
  server.close();
  t.after(() => {
    socket.destroy();
    peer.destroy();
  });
  return { socket, user, peer, port };
}

async function readAll(peer: net.Socket): Promise<Buffer> {
  const pieces: Buffer[] = [];
  await once(peer.on('data', (piece: Buffer) => pieces.push(piece)).resume(), 'end');
  return Buffer.concat(pieces);
}

function optionOf(socket: TransferSocket, [level, name]: readonly [number, number]): number {
  const value = Buffer.alloc(4);
  assert.equal(descriptorCalls!.getOption((socket as DescriptorSocket).descriptor, level, name, value), 0);
  return value.readInt32LE();
}

for (const host of ['127.0.0.1', ...(hasIpv6 ? ['::1'] : [])]) {
  test(`a descriptor socket to ${host} knows its addresses, and closes when both sides have ended`, {
    skip,
  }, async (t) => {
    const { socket, user, peer, port } = await connected(t, host);
    assert.ok(socket instanceof DescriptorSocket);
    assert.deepEqual([socket.remoteAddress, socket.remotePort, socket.localAddress], [host, port, host]);
    assert.equal(optionOf(socket, SOCKET_OPTIONS.noDelay), 1);
    assert.equal(socket.write(Buffer.from('request')), true);
    socket.end();
    assert.equal(String(await readAll(peer)), 'request');
    peer.end(LARGE);
    assert.equal(await user.gone, null);
    assert.ok(Buffer.concat(user.pieces).equals(LARGE));
    assert.deepEqual(user.events, ['ended', 'closed']);
  });
}

test('a connection to a host name uses the resolver and a socket of Node.js', async (t) => {
  const { socket, peer } = await connected(t, 'localhost');
  assert.ok(!(socket instanceof DescriptorSocket));
  socket.write(Buffer.from('named'));
  socket.end();
  assert.equal(String(await readAll(peer)), 'named');
});

test('writes to a full socket wait, complete in order, and are all sent by finish', { skip }, async (t) => {
  const { socket, user, peer } = await connected(t);
  const completed: number[] = [];
  const pieceBytes = 4099;
  const count = Math.ceil(LARGE.length / pieceBytes);
  for (let at = 0; at < count; at++)
    socket.write(LARGE.subarray(at * pieceBytes, (at + 1) * pieceBytes), (error) => completed.push(error ? -1 : at));
  assert.equal(completed.length, 0);
  assert.ok(socket.waitingBytes > 1024 * pieceBytes);
  assert.equal(socket.sendFile!(Buffer.from('overtakes'), -1, 0, 0), 0);
  socket.finish();
  assert.ok((await readAll(peer)).equals(LARGE));
  assert.equal(await user.gone, null);
  assert.deepEqual(completed, [...Array(count).keys()]);
});

test('held writes wait for the flush', { skip }, async (t) => {
  const { socket, peer } = await connected(t);
  socket.hold();
  assert.deepEqual([socket.write(Buffer.from('one ')), socket.write(Buffer.from('two'))], [false, false]);
  assert.equal(socket.waitingBytes, 7);
  socket.flush();
  assert.equal(socket.waitingBytes, 0);
  assert.equal(String((await once(peer.resume(), 'data'))[0]), 'one two');
});

test('a paused socket receives nothing, and loses nothing', { skip }, async (t) => {
  const { socket, user, peer } = await connected(t);
  socket.pause();
  socket.end();
  await once(peer.end('later').resume(), 'close');
  for (let count = 0; count < 5; count++) await turn();
  assert.deepEqual([user.pieces, user.events], [[], []]);
  socket.resume();
  assert.equal(await user.gone, null);
  assert.equal(String(Buffer.concat(user.pieces)), 'later');
});

test('a reset fails the waiting writes before the socket reports its end', { skip }, async (t) => {
  const { socket, user, peer } = await connected(t);
  socket.pause();
  socket.write(LARGE, (error) => user.events.push(`${error?.name}`));
  peer.resetAndDestroy();
  assert.match(String(await user.gone), /write (ECONNRESET|EPIPE)/);
  assert.deepEqual([user.events, socket.waitingBytes], [['ConnectionLost', 'closed'], 0]);
  const late = await new Promise<Error | null>((resolve) => socket.write(Buffer.from('late'), resolve));
  assert.equal(late?.name, 'ConnectionLost');
});

test('the check for dead peers can turn on keep-alive, and close the socket with its error', { skip }, async (t) => {
  const { socket, user } = await connected(t);
  assert.ok(socket instanceof DescriptorSocket);
  socket.keepAlive(5000);
  const { keepAlive, keepAliveIdleSeconds, keepAliveIntervalSeconds } = SOCKET_OPTIONS;
  const values = [keepAlive, keepAliveIdleSeconds, keepAliveIntervalSeconds].map((each) => optionOf(socket, each));
  assert.deepEqual(values, [1, 5, 1]);
  socket.fail(new Error('dead'));
  socket.destroy();
  assert.deepEqual([(await user.gone)?.message, user.events], ['dead', ['closed']]);
});

test('a connection attempt fails when it is refused, times out, is aborted or has a bad address', {
  skip,
}, async () => {
  const [clock, port] = [new VirtualClock(), await findFreePort()];
  const fails = async (message: string, meanwhile?: (socket: TransferSocket) => void, host = '127.0.0.1') => {
    const user = new Recorder();
    let socket!: TransferSocket;
    const use = (given: TransferSocket): Recorder => {
      socket = given;
      return user;
    };
    const connecting = DescriptorSocket.connect(host, port, 1000, use, clock);
    meanwhile?.(socket);
    await assert.rejects(connecting, { message });
    await user.gone;
    assert.deepEqual(user.events, ['closed']);
  };
  await fails(`connect ECONNREFUSED 127.0.0.1:${port}`);
  await fails('could not connect within 1000 ms', () => clock.advance(1000));
  await fails('the connection attempt was aborted', (socket) => socket.destroy());
  await fails(`connect EINVAL 1.2:${port}`, undefined, '1.2');
});
