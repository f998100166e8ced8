import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger } from '@rfs/base/log';
import { Metrics } from '@rfs/base/metrics';
import { HttpAuthenticator } from '@rfs/protocol/http';
import { confAndTopologyPages, openNamenodeHttpPort } from './index.js';
import { TEST_DATANODE_STATUS, TEST_NAMENODE_STATUS } from './namenode-status.fixture.js';

test('the configuration and the topology are served at the same HTTP paths as in Apache HDFS', async (t) => {
  const datanodes = [TEST_DATANODE_STATUS, { ...TEST_DATANODE_STATUS, rack: '/a', hostName: 'two' }];
  const setting = { name: 'dfs.replication', value: '3', default: '3', source: 'default', meaning: '' };
  const plugin = confAndTopologyPages({ snapshot: () => ({ ...TEST_NAMENODE_STATUS, datanodes }) }, () => [setting]);
  const metrics = new Metrics();
  const endpoint = await openNamenodeHttpPort({
    http: { host: '127.0.0.1', port: 0 },
    authenticator: new HttpAuthenticator({ staticUser: 'dr.who' }),
    metrics,
    logger: silentLogger,
    plugins: [plugin],
  });
  t.after(() => endpoint.close());
  const request = (path: string, accept = '*/*') =>
    fetch(`http://127.0.0.1:${endpoint.port}${path}`, { headers: { accept } });

  assert.match(await (await request('/conf')).text(), /<name>dfs.replication<\/name><value>3</);
  assert.equal((await request('/conf?name=none')).status, 404);
  assert.equal(
    await (await request('/topology')).text(),
    'Rack: /a\n   127.0.0.1:33187 (two)\n\nRack: /default-rack\n   127.0.0.1:33187 (localhost)\n\n',
  );
  assert.deepEqual(await (await request('/topology', 'application/json')).json(), [
    { '/a': [{ ip: '127.0.0.1:33187', hostname: 'two' }] },
    { '/default-rack': [{ ip: '127.0.0.1:33187', hostname: 'localhost' }] },
  ]);
});
