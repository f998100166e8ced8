import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadConfig, namenodeOptions } from '@rfs/base/config';
import { SimulatedDisk } from '@rfs/base/disk';
import { silentLogger } from '@rfs/base/log';
import { seededRandom, VirtualClock } from '@rfs/base/system';
import { NameDirectories } from './name-directories.js';

test('a name directory that hangs is probed once, and again after it has responded', () => {
  const clock = new VirtualClock();
  const disk = new SimulatedDisk();
  for (const directory of ['/a/journal', '/b/journal']) disk.makeDirectory(directory);
  const probed: string[] = [];
  disk.setFaults(({ path }) => void probed.push(path));
  const env = { clock, disk, random: seededRandom(1), log: silentLogger, user: 'hdfs', fatal: assert.ifError };
  new NameDirectories('/a', ['/b'], 0, loadConfig(namenodeOptions, {}), env).start();
  for (const round of [1, 2]) {
    clock.advance(60_000);
    disk.runAll();
    assert.deepEqual(probed.splice(0), ['/a/journal', '/b/journal'], `round ${round}`);
  }
});
