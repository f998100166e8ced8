import assert from 'node:assert/strict';
import { test } from 'node:test';
import { discoverUnlistedNamenodes } from './namenode-discovery.js';

test('a datanode discovers namenodes that the settings do not list, but not those that they list under another name', async () => {
  const numbers = new Map([
    ['node1', '10.0.0.1'],
    ['alias1', '10.0.0.1'],
    ['node5', '10.0.0.5'],
  ]);
  const listed = ['node1', 'node3'].map((host) => ({ host, port: 8020 }));
  const found: string[] = [];
  const take = discoverUnlistedNamenodes(
    listed,
    async (host) => numbers.get(host),
    ({ host, port }) => found.push(`${host}:${port}`),
  );
  const announce = async (): Promise<void> => {
    take(['node1:8020', 'alias1:8020', 'node5:8020', 'node6:8020', 'nonsense', 'node7:99999']);
    await new Promise(setImmediate);
  };
  await announce();
  assert.deepEqual(found, ['node5:8020']);
  numbers.set('node6', '10.0.0.6');
  await announce();
  await announce();
  assert.deepEqual(found, ['node5:8020', 'node6:8020'], 'a host whose name was not known at first');
});
