import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { openApacheStorage } from '../apache/storage/index.js';
import { createTestNameDirectories, testApacheEnv } from '../apache/storage/storage.fixture.js';
import { checkHadoopVersions } from './hadoop-versions.js';
import { StoppedNamenodeFixture } from './stopped-namenode.fixture.js';

test('the check demands tokens for old datanodes, and warns of untested and unknown versions', async (t) => {
  const beans = [{ SoftwareVersion: '3.2.4', LiveNodes: JSON.stringify({ dn1: { version: '3.1.1.3.1.0.0-78' } }) }];
  const http = createServer((_, response) => response.setHeader('connection', 'close').end(JSON.stringify({ beans })));
  await new Promise<void>((resolve) => http.listen(0, '127.0.0.1', resolve));
  t.after(() => http.close());
  const check = async (fields: string) => {
    const { config } = createTestNameDirectories(t, () => ({
      'dfs.ha.namenodes.ns': 'nn1',
      'dfs.namenode.rpc-address.ns.nn1': '127.0.0.1:1',
      'dfs.namenode.http-address.ns.nn1': `127.0.0.1:${(http.address() as AddressInfo).port}`,
      'dfs.block.access.token.enable': 'true',
      'rfs.block.access.token.fields': fields,
    }));
    return checkHadoopVersions(await openApacheStorage(config), testApacheEnv);
  };
  assert.match((await check('all')).refusals.join(), /Hadoop 3\.1\.1.*fields to hadoop-3/);
  const { refusals, warnings } = await check('hadoop-3');
  assert.deepEqual([refusals, warnings.length], [[], 1]);
  assert.match(warnings.join(), /3\.2\.4 is untested/);
  beans.pop();
  assert.match((await check('all')).warnings.join(), /are unknown: .*jmx cannot be read/);
});

test('the cutover of an old cluster demands the fields of block tokens before it fences Apache', async (t) => {
  const namenode = new StoppedNamenodeFixture(t);
  for (const path of ['a', 'b'].map((name) => namenode.path(name, 'current', 'VERSION')))
    writeFileSync(path, readFileSync(path, 'utf8').replace(/layoutVersion=.*/, 'layoutVersion=-64'));
  namenode.settings['dfs.block.access.token.enable'] = 'true';
  await assert.rejects(namenode.adopt(), /Hadoop 3\.0 and 3\.1.*Set rfs\.block\.access\.token\.fields/);
  assert.equal((await openApacheStorage(namenode.config)).version.isFenced, false);
  namenode.settings['rfs.block.access.token.fields'] = 'all';
  await namenode.adopt();
});
