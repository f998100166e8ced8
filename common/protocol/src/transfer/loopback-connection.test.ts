import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as later } from 'node:timers/promises';
import { VirtualClock } from '@rfs/base/system';
import {
  connectInProcess,
  type DataConnection,
  OpenDataConnections,
  ReceiveSegmentPool,
  type TransferSocket,
  tcpTransferNetwork,
} from './index.js';

/** Both ends of a connection, with everything that they have received. */
class Ends {
  readonly clock = new VirtualClock();
  readonly serverReceived: number[] = [];
  readonly clientReceived: number[] = [];
  readonly closed: string[] = [];
  readonly adopted: Uint8Array[] = [];
  adopts = false;
  socket!: TransferSocket;
  readonly client: DataConnection;

  constructor() {
    const { clock } = this;
    const memory = new Uint8Array(3);
    const connections = new OpenDataConnections<DataConnection>(clock);
    const context = { clock, network: tcpTransferNetwork, pool: new ReceiveSegmentPool(), connections };
    this.client = connectInProcess(context, 5000, (socket) => {
      this.socket = socket;
      return {
        room: () => memory,
        filled: (count) => void this.serverReceived.push(...memory.subarray(0, count)),
        adopt: (bytes) => this.adopts && this.adopted.push(bytes) > 0,
        ended: () => assert.fail('the connection never closes in one direction only'),
        closed: () => void this.closed.push('server'),
      };
    });
    const { inbound } = this.client;
    this.client.pull(() => {
      while (inbound.buffered > 0) this.clientReceived.push(inbound.nextByte()!);
    });
    this.client.whenLost(({ message }) => this.closed.push(message));
  }
}

test('what one end sends arrives at the other, in order and after the call', async () => {
  const ends = new Ends();
  const results: (Error | null)[] = [];
  ends.client.send(Uint8Array.of(1, 2, 3, 4, 5));
  ends.client.send(Uint8Array.of(6));
  ends.socket.write(Uint8Array.of(7, 8), (error) => results.push(error));
  assert.deepEqual([ends.serverReceived, ends.clientReceived, results], [[], [], []]);
  await later();
  assert.deepEqual([ends.serverReceived, ends.clientReceived, results], [[1, 2, 3, 4, 5, 6], [7, 8], [null]]);
});

test('a server gets packets without copying when it can accept them', async () => {
  const ends = new Ends();
  ends.adopts = true;
  const packet = new Uint8Array(4096).fill(5);
  ends.client.send(Uint8Array.of(1, 2));
  ends.client.send(packet);
  await later();
  assert.deepEqual(ends.serverReceived, [1, 2]);
  assert.deepEqual([ends.adopted.length, ends.adopted[0] === packet], [1, true]);
  ends.adopts = false;
  ends.client.send(packet);
  await later();
  assert.equal(ends.serverReceived.length, 2 + packet.length);
});

test('a server that pauses makes the client wait', async () => {
  const ends = new Ends();
  const results: (Error | null)[] = [];
  ends.socket.pause();
  ends.client.send(new Uint8Array(100), (error) => results.push(error));
  await later();
  assert.deepEqual([ends.serverReceived.length, ends.client.waitingBytes, results], [0, 100, []]);
  ends.socket.resume();
  await later();
  assert.deepEqual([ends.serverReceived.length, ends.client.waitingBytes, results], [100, 0, [null]]);
});

test('either end closes both, once, and earlier data of the server is still delivered', async () => {
  const ends = new Ends();
  ends.socket.write(Uint8Array.of(9));
  ends.socket.finish();
  await later();
  ends.client.destroy();
  await later();
  assert.deepEqual([ends.clientReceived, ends.closed], [[9], ['server', 'this process disconnected']]);

  const broken = new Ends();
  const sent = new Promise((resolve) => broken.client.send(Uint8Array.of(1), resolve));
  broken.client.destroy();
  assert.match(String(await sent), /the connection is closed/);
  assert.deepEqual([broken.serverReceived, broken.closed], [[], ['this process disconnected', 'server']]);
});

test('the connection is closed when the server is silent for too long', async () => {
  const ends = new Ends();
  ends.clock.advance(4000);
  ends.socket.write(Uint8Array.of(1));
  await later();
  ends.clock.advance(5000);
  await later();
  assert.deepEqual(ends.closed, []);
  ends.clock.advance(2000);
  await later();
  assert.deepEqual(ends.closed, ['no data received for 5000 ms', 'server']);
});
