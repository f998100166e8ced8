import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer as createWebServer } from 'node:http';
import { type AddressInfo, createServer } from 'node:net';
import { type TestContext, test } from 'node:test';
import { clientOptions, loadConfig } from '@rfs/base/config';
import { systemClock } from '@rfs/base/system';
import { HAServiceStateProto } from '@rfs/protocol/messages';
import { ProtocolTable, protocols, RpcServer } from '@rfs/protocol/rpc';
import { activeHttpAddress, configuredHttpAddresses, httpAddressesResponsiveFirst } from './addresses.js';
import { HttpClient } from './client.js';

/** The port of a namenode that does not lead. */
async function startObserver(t: TestContext): Promise<number> {
  const table = new ProtocolTable().add(protocols.client, {
    getHAServiceState: (call) => call.reply({ state: HAServiceStateProto.OBSERVER }),
  });
  const server = await new Promise<RpcServer>((resolve, reject) => {
    const options = { host: '127.0.0.1', port: 0, table, clock: systemClock };
    RpcServer.listen(options, (result) => (result instanceof Error ? reject(result) : resolve(result)));
  });
  t.after(() => new Promise<void>((done) => server.close(done)));
  return server.port;
}

test('a namenode that hangs does not hold up the others, and comes after them', async (t) => {
  const hung = createServer((socket) => void t.after(() => socket.destroy())).listen(0, '127.0.0.1');
  await once(hung, 'listening');
  t.after(() => hung.close());
  const { port } = hung.address() as { readonly port: number };
  const properties = {
    'dfs.nameservices': 'cluster',
    'dfs.ha.namenodes.cluster': 'hung,well',
    'dfs.namenode.rpc-address.cluster.hung': `127.0.0.1:${port}`,
    'dfs.namenode.rpc-address.cluster.well': `127.0.0.1:${await startObserver(t)}`,
    'dfs.namenode.http-address.cluster.hung': '127.0.0.1:1',
    'dfs.namenode.http-address.cluster.well': '127.0.0.1:2',
  };
  const addresses = await httpAddressesResponsiveFirst(
    'cluster',
    new HttpClient({ config: loadConfig(clientOptions, { properties }), user: 'ann' }),
  );
  assert.deepEqual(
    addresses.map((address) => address.port),
    [2, 1],
  );
});

test("a namenode that is named by its RPC address has that namenode's HTTP address", () => {
  const properties = {
    'dfs.nameservices': 'cluster',
    'dfs.ha.namenodes.cluster': 'nn1,nn2',
    'dfs.namenode.rpc-address.cluster.nn1': 'one:8020',
    'dfs.namenode.rpc-address.cluster.nn2': 'two:8020',
    'dfs.namenode.http-address.cluster.nn1': 'one:1',
    'dfs.namenode.http-address.cluster.nn2': '0.0.0.0:2',
  };
  const config = loadConfig(clientOptions, { properties });
  assert.deepEqual(configuredHttpAddresses('two:8020', config), [{ host: 'two', port: 2 }]);
  assert.deepEqual(configuredHttpAddresses('other:8020', config), [{ host: 'other', port: 9870 }]);
});

test('the active namenode is found although the configuration does not have it', async (t) => {
  const namenodes = [
    { state: 'standby', url: 'http://nn1:9870' },
    { state: 'active', url: 'http://nn5:9871' },
  ];
  const web = createWebServer((_request, response) => response.end(JSON.stringify({ namenodes })));
  await once(web.listen(0, '127.0.0.1'), 'listening');
  t.after(() => web.close());
  const properties = {
    'dfs.nameservices': 'cluster',
    'dfs.ha.namenodes.cluster': 'nn1,nn2',
    'dfs.namenode.rpc-address.cluster.nn1': '127.0.0.1:1',
    'dfs.namenode.rpc-address.cluster.nn2': `127.0.0.1:${await startObserver(t)}`,
    'dfs.namenode.http-address.cluster.nn1': '127.0.0.1:1',
    'dfs.namenode.http-address.cluster.nn2': `127.0.0.1:${(web.address() as AddressInfo).port}`,
  };
  const found = await activeHttpAddress(
    'cluster',
    new HttpClient({ config: loadConfig(clientOptions, { properties }), user: 'ann' }),
  );
  assert.deepEqual(found, { host: 'nn5', port: 9871 });
});
