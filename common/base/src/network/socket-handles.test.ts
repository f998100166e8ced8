import assert from 'node:assert/strict';
import { Server, Socket } from 'node:net';
import { test } from 'node:test';
import { selfTestSocketHandles, socketDescriptorOf } from './socket-handles.js';

test('the socket internals of this Node.js pass the startup check', async () => {
  assert.equal(await selfTestSocketHandles(), undefined);
  assert.equal(socketDescriptorOf(new Socket()), -1);
});

test('a daemon refuses to start if accepted sockets have no descriptor', async (t) => {
  const { emit } = Server.prototype;
  t.mock.method(Server.prototype, 'emit', function (this: Server, event: string, ...values: unknown[]) {
    if (event !== 'connection') return Reflect.apply(emit, this, [event, ...values]);
    t.after(() => (values[0] as Socket).destroy());
    return Reflect.apply(emit, this, [event, new Socket()]);
  });
  await assert.rejects(selfTestSocketHandles(), { name: 'StartRefused', message: /a socket has no file descriptor/ });
});

test('an unusable loopback interface is reported, and does not prevent the start', async (t) => {
  const failure = new Error('listen EADDRNOTAVAIL');
  t.mock.method(Server.prototype, 'listen', function (this: Server) {
    process.nextTick(() => this.emit('error', failure));
    return this;
  });
  assert.equal(await selfTestSocketHandles(), failure);
});
