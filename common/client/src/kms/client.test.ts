import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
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
