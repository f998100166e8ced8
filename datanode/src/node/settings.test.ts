import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clientOptions, datanodeOptions, findUnusedSettings, loadConfig } from '@rfs/base/config';
import { transferSettings } from '../transfer/index.js';
import { diskSettings, reservedSpaceOf, stripedReadSettings, volumeLocations, workerCount } from './settings.js';

function workers(cores: number, disks: number, given: Readonly<Record<string, string>> = {}): number {
  const directories = Array.from({ length: disks }, (_, disk) => `/disk${disk}`).join(',');
  const properties = { 'dfs.datanode.data.dir': directories, ...given };
  return workerCount(loadConfig(datanodeOptions, { properties, system: { 'user.name': 'hdfs' } }), cores);
}

test('the number of workers follows the cores and the disks, unless it is set', () => {
  assert.deepEqual(
    [workers(1, 1), workers(2, 12), workers(16, 1), workers(32, 12), workers(128, 24)],
    [1, 1, 4, 31, 32],
  );
  assert.equal(workers(2, 1, { 'rfs.datanode.workers': '8' }), 8);
});

test('space is reserved by directory and storage type, by directory, by type, or for all volumes', () => {
  const properties = {
    'dfs.datanode.data.dir': '[SSD]/a,[SSD]file:///b/,[SSD]/c,/d',
    'dfs.datanode.du.reserved./a.ssd': '1',
    'dfs.datanode.du.reserved./a': '9',
    'dfs.datanode.du.reserved./b': '2',
    'dfs.datanode.du.reserved.ssd': '3',
    'dfs.datanode.du.reserved': '4',
    'dfs.datanode.du.reserved.pct.disk': '5',
  };
  const config = loadConfig(datanodeOptions, { properties });
  const reserved = volumeLocations(config).map((location) => Object.values(reservedSpaceOf(config, location)).join());
  assert.deepEqual(reserved, ['1,0', '2,0', '3,0', '4,5']);
  const { missing, misspelt } = findUnusedSettings(config);
  assert.deepEqual([...missing, ...misspelt], []);
});

test("the clients' socket timeout lengthens the datanode's deadlines, but never shortens them", () => {
  const deadlines = (timeout: string): number[] => {
    const properties = { 'dfs.client.socket-timeout': timeout };
    const config = loadConfig(
      { ...clientOptions, ...datanodeOptions },
      { properties, system: { 'user.name': 'hdfs' } },
    );
    const { stallMs } = diskSettings(config).timeouts;
    return [transferSettings(config).readTimeoutMs, stripedReadSettings(config).socketTimeoutMs, stallMs];
  };
  assert.deepEqual(deadlines('10000'), [60_000, 60_000, 30_000]);
  assert.deepEqual(deadlines('120000'), [120_000, 120_000, 60_000]);
});
