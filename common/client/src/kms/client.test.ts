import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { clientConfigRules, clientOptions, loadConfig } from '@rfs/base/config';
import { systemClock } from '@rfs/base/system';
import { KmsClient } from './client.js';

test('when the only host closes a connection, a read is repeated once, and a change is not', async (t) => {
  let toClose = 0;
  const server = createServer((request, response) =>
    toClose-- > 0 ? request.socket.destroy() : response.end('["k"]'),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  const uri = `kms://http@127.0.0.1:${(server.address() as AddressInfo).port}/kms`;
  const config = loadConfig(clientOptions, {}, clientConfigRules);
  const client = new KmsClient({ uri, config, user: 'ann', clock: systemClock });

  toClose = 1;
  assert.deepEqual(await client.keyNames(), ['k']);
  toClose = 2;
  await assert.rejects(client.keyNames(), /no response from the KMS/);
  toClose = 1;
  await assert.rejects(client.rollKey('k'), /no response from the KMS/);
});

/** A KMS with two hosts, which are one server under two names. `failing` has the hosts that respond with 500. */
async function twoHosts(t: TestContext) {
  const requests: string[] = [];
  const failing = new Set<string>();
  const server = createServer(({ method, url = '', headers }, response) => {
    const { hostname, pathname } = new URL(url, `http://${headers.host}`);
    requests.push(`${method} ${hostname}${pathname}`);
    const RemoteException = { javaClassName: 'java.io.IOException', message: 'no key store' };
    if (failing.has(hostname)) response.writeHead(500).end(JSON.stringify({ RemoteException }));
    else response.end('["k"]');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  const uri = `kms://http@127.0.0.1;localhost:${(server.address() as AddressInfo).port}/kms`;
  const config = loadConfig(clientOptions, {}, clientConfigRules);
  return { requests, failing, client: new KmsClient({ uri, config, user: 'ann', clock: systemClock }) };
}

test('after an internal error of a host, a read goes to the next one, and a change does not', async (t) => {
  const { client, failing } = await twoHosts(t);
  failing.add('127.0.0.1');
  await assert.rejects(client.createKey({ name: 'l', cipher: 'AES/CTR/NoPadding', length: 128 }), /no key store/);
  assert.deepEqual(await client.keyNames(), ['k']);
  failing.add('localhost');
  await assert.rejects(client.keyNames(), /no key store/);
});

test('a deleted key is removed from the caches of all hosts', async (t) => {
  const { client, requests } = await twoHosts(t);
  await client.deleteKey('k');
  assert.deepEqual(requests.sort(), [
    'DELETE 127.0.0.1/kms/v1/key/k',
    'POST 127.0.0.1/kms/v1/key/k/_invalidatecache',
    'POST localhost/kms/v1/key/k/_invalidatecache',
  ]);
});
