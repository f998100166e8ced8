import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { httpRequest } from './index.js';

test('a request fails if the server switches to another protocol', async (t) => {
  const server = createServer(({ socket }) =>
    socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: other\r\n\r\n'),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const request = httpRequest(new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`), {});
  await assert.rejects(once(request.end(), 'close'), /another protocol/);
});
