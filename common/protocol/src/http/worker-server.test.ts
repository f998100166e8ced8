import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, connect, createServer } from 'node:net';
import { test } from 'node:test';
import { VirtualClock } from '@rfs/base/system';
import { WorkerHttpConnections } from './worker-server.js';

test("a request that never ends delays the server's shutdown only until the drain timeout", async (t) => {
  const [clock, http] = [new VirtualClock(), createHttpServer()];
  const connections = new WorkerHttpConnections(http, undefined);
  const port = createServer((socket) => connections.accept({ kind: 'http', open: () => socket }));
  t.after(() => void port.close());
  await once(port.listen(0, '127.0.0.1'), 'listening');
  const client = connect((port.address() as AddressInfo).port, '127.0.0.1').resume();
  client.write('PUT / HTTP/1.1\r\nhost: a\r\ncontent-length: 1\r\n\r\n');
  const [{ socket }] = await once(http, 'request');
  http.close();
  const closed = connections.close(clock, 1000);
  clock.advance(999);
  assert.equal(socket.destroyed, false);
  clock.advance(1);
  await Promise.all([closed, once(client, 'close')]);
});
