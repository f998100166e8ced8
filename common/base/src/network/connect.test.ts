import assert from 'node:assert/strict';
import { once } from 'node:events';
import net, { createServer } from 'node:net';
import { test } from 'node:test';
import { loadTcpSystemCalls, VirtualClock } from '../system/index.js';
import { connectTcp, connectTls } from './connect.js';
import { isTcpPeerDead } from './dead-peers.js';
import { listenOn } from './listen.js';
import { dnsCache, resolveUncached } from './resolver.js';
import { socketDescriptorOf } from './socket-handles.js';

const open = (host: string) =>
  listenOn(
    createServer((socket) => socket.resume()),
    { host, port: 0 },
  );

test('a port on a name or on the wildcard accepts connections at each address of the name', async (t) => {
  for (const bound of ['localhost', '0.0.0.0']) {
    const { port, close } = await open(bound);
    t.after(close);
    for (const host of await resolveUncached('localhost')) {
      const socket = connectTcp({ host, port });
      // A container can have ::1 in /etc/hosts although IPv6 is off.
      await once(socket, 'connect').catch((error) => assert.equal(error.code, 'EADDRNOTAVAIL'));
      socket.destroy();
    }
  }
});

test('all addresses of a name are tried, and a failure names each of them', async (t) => {
  t.mock.method(dnsCache, 'resolve', async () => ['127.0.0.2', '127.0.0.1']);
  const { port, close } = await open('127.0.0.1');
  const socket = connectTcp({ host: 'two', port });
  await once(socket, 'connect');
  assert.equal(socket.remoteAddress, '127.0.0.1');
  socket.destroy();
  close();
  await assert.rejects(once(connectTcp({ host: 'two', port }), 'connect'), {
    code: 'ECONNREFUSED',
    message: /127\.0\.0\.2.*127\.0\.0\.1/,
  });
  await assert.rejects(once(connectTcp({ host: 'two', port, localAddress: '::1' }), 'connect'), /same family/);
});

test('after an address was abandoned in vain, each address gets the whole time limit while that helps', async (t) => {
  await dnsCache.resolve('localhost');
  const clock = new VirtualClock();
  let attemptMs = 0;
  t.mock.method(net, 'connect', (options: net.TcpNetConnectOpts) => {
    attemptMs = options.autoSelectFamilyAttemptTimeout!;
    return new net.Socket();
  });
  /** Connects to a name whose first address has this round trip, and whose last address refuses. */
  const connects = (roundTripMs: number): boolean => {
    const socket = connectTcp({ host: 'localhost', port: 1, clock, timeoutMs: 9000 });
    clock.advance(Math.min(roundTripMs, attemptMs));
    socket.emit(roundTripMs < attemptMs ? 'connect' : 'connectionAttemptTimeout');
    socket.emit('close');
    return roundTripMs < attemptMs;
  };
  assert.deepEqual([1500, 1500, 8000].map(connects), [false, true, true]);
  assert.deepEqual([[10, 1500].map(connects), attemptMs], [[true, false], 1000]);
  assert.deepEqual([[60_000, 10].map(connects), attemptMs], [[false, true], 1000]);
});

test('a TLS handshake with its own time limit outlasts the connect timeout', async (t) => {
  const { port, close } = await open('127.0.0.1');
  t.after(close);
  const clock = new VirtualClock();
  const socket = connectTls({ host: '127.0.0.1', port, clock, timeoutMs: 2000, handshakeTimeoutMs: 10_000 }, {});
  await once(socket, 'connect');
  clock.advance(9999);
  assert.equal(socket.destroyed, false);
  clock.advance(1);
  await assert.rejects(once(socket, 'secureConnect'), /within 10000 ms/);
});

test('the kernel reports that the peer of a new connection responds', async (t) => {
  const { port, close } = await open('127.0.0.1');
  t.after(close);
  const socket = connectTcp({ host: '127.0.0.1', port });
  t.after(() => socket.destroy());
  await once(socket, 'connect');
  const state = loadTcpSystemCalls()?.stateOf(socketDescriptorOf(socket));
  assert.equal(state?.unanswered, process.platform === 'linux' ? 0 : undefined);
});

test('a peer is dead only after a long silence with several unanswered packets', () => {
  assert.equal(isTcpPeerDead({ silentMs: 20_000, unanswered: 2 }), true);
  assert.equal(isTcpPeerDead({ silentMs: 19_000, unanswered: 9 }), false);
  assert.equal(isTcpPeerDead({ silentMs: 120_000, unanswered: 1 }), false);
});
