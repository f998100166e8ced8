import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { findFreePort } from '@rfs/base/network';
import { DaemonProcess, NamenodeProcess, runRfsInProcess, until } from '../cluster/index.js';

const SETTINGS = [
  'dfs.heartbeat.interval=200ms',
  'dfs.replication=1',
  'dfs.namenode.safemode.threshold-pct=1',
  'dfs.namenode.safemode.extension=0',
].flatMap((setting) => ['-D', setting]);
const PORTS = ['--address', '--ipc-address', '--http-address'].flatMap((flag) => [flag, '127.0.0.1:0']);

test('a namenode starts from its saved block map without a full replica list, but not from an outdated map', async () => {
  const root = mkdtempSync(join(tmpdir(), 'rfs-planned-'));
  const [local, file] = [join(root, 'local'), join(root, 'name', 'block-map')];
  const address = `127.0.0.1:${await findFreePort()}`;
  const start = () =>
    new NamenodeProcess([
      '--name-dir',
      join(root, 'name'),
      '--rpc-address',
      address,
      '--http-address',
      '127.0.0.1:0',
      ...SETTINGS,
    ]);
  let namenode = start();
  await namenode.rpc();
  const fs = ['-D', `fs.defaultFS=hdfs://${address}`, ...SETTINGS];
  const datanode = new DaemonProcess('datanode', ['--data-dir', join(root, 'data'), ...PORTS, ...fs]);
  const listed = () => Array.from(datanode.log.matchAll(/"listedReplicas":(\d+)/g), (match) => Number(match[1]));
  const rfs = async (command: string, ...words: readonly string[]): Promise<string> => {
    const { code, out, err } = await runRfsInProcess([command, ...fs, ...words], {});
    assert.equal(code, 0, err);
    return out;
  };
  /** Returns the number of replicas that the datanode has listed for the new process. */
  const restart = async (meanwhile: () => void): Promise<number | undefined> => {
    await namenode.end('SIGTERM');
    assert.match(namenode.log, /saved the block map/);
    meanwhile();
    const before = listed().length;
    namenode = start();
    await namenode.rpc();
    await until('the datanode has reported', () => listed().length > before);
    return listed()[before];
  };
  try {
    writeFileSync(local, 'x');
    await until('the datanode has reported', () => listed().length > 0);
    for (const path of ['/a', '/b']) await rfs('fs', '-put', local, path);
    await rfs('dfsadmin', '-allowSnapshot', '/');
    await rfs('fs', '-createSnapshot', '/', 's');
    await rfs('fs', '-rm', '-skipTrash', '/b');
    let first = Buffer.alloc(0);
    const keep = (): void => {
      first = readFileSync(file);
    };
    assert.equal(await restart(keep), 0);
    assert.match(namenode.log, /"blocks":2,.*loaded the saved block map/);
    assert.equal(await rfs('fs', '-cat', '/a', '/.snapshot/s/b'), 'xx');
    await rfs('fs', '-put', local, '/c');
    assert.equal(await restart(() => writeFileSync(file, first)), 3);
    assert.match(namenode.log, /another state of the namespace/);
    assert.equal(await rfs('fs', '-cat', '/a', '/.snapshot/s/b', '/c'), 'xxx');
  } finally {
    await Promise.all([namenode.end('SIGKILL'), datanode.end('SIGKILL')]);
    rmSync(root, { recursive: true, force: true });
  }
});
