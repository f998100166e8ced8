import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  DaemonProcess,
  dfsClientOf,
  ProcessCluster,
  runRfsInProcess,
  STABLE_LEADER_ARGS,
  until,
} from '../cluster/index.js';

const SETTINGS = [
  'dfs.heartbeat.interval=200ms',
  'dfs.namenode.redundancy.interval.seconds=200ms',
  'dfs.replication=2',
  'dfs.block.scanner.volume.bytes.per.second=0',
].flatMap((setting) => ['-D', setting]);
const PORTS = ['--address', '--ipc-address', '--http-address'].flatMap((flag) => [flag, '127.0.0.1:0']);

test('replicas that vanish while a datanode is cleanly stopped are not relied on, and are detected and replaced', async () => {
  const cluster = await ProcessCluster.start(
    '--namenodes',
    '3',
    '--datanodes',
    '0',
    ...STABLE_LEADER_ARGS,
    ...SETTINGS,
  );
  const { conf, hdfs } = cluster.description;
  const root = mkdtempSync(join(tmpdir(), 'rfs-restart-'));
  const hold = join(root, 'hold');
  const start = (name: string, more: readonly string[], environment = {}) =>
    new DaemonProcess(
      'datanode',
      ['--conf', conf, '--data-dir', join(root, name), ...PORTS, ...SETTINGS, ...more],
      environment,
    );
  // Of two replicas, the one on the fuller datanode is deleted.
  const other = start('other', ['-D', 'dfs.datanode.du.reserved=1g']);
  let restarted = start('restarted', []);
  const client = dfsClientOf(cluster, new URL(hdfs).host);
  const rfs = (...words: readonly string[]) => runRfsInProcess(words, { HADOOP_CONF_DIR: conf });
  const blockOf = async (path: string) => (await client.blockLocations(path, 0, 1)).blocks[0]!;
  const fileOf = async (name: string, path: string): Promise<string | undefined> => {
    const { blockId } = (await blockOf(path)).b;
    const all = readdirSync(join(root, name), { recursive: true, encoding: 'utf8' });
    return all.map((each) => join(root, name, each)).find((each) => each.endsWith(`/blk_${blockId}`));
  };
  try {
    await until(
      'both datanodes serve',
      async () => (await client.datanodeReport()).filter((one) => one.remaining).length === 2,
    );
    for (const path of ['/reduced', '/repaired', '/intact']) {
      const out = await client.create(path);
      await out.write(Buffer.from(path));
      await out.close();
    }
    // On a busy disk, the sync may not end within the time for a stop.
    await until('the replica map is saved', async () => {
      await until('the replicas are loaded', () => restarted.log.includes('sent a full block report'));
      await restarted.end('SIGTERM');
      if (!restarted.log.includes('could not be synced in time')) return true;
      restarted = start('restarted', []);
      return false;
    });
    assert.match(restarted.log, /saved the replica maps/);
    const lost = [(await fileOf('restarted', '/reduced'))!, (await fileOf('restarted', '/repaired'))!];
    for (const path of lost) rmSync(path);
    writeFileSync(hold, '');
    const preload = new URL('./held-listings.fixture.js', import.meta.url);
    restarted = start('restarted', [], { NODE_OPTIONS: `--import ${preload}`, HOLD_FILE: hold });
    const explain = async (path: string) => (await rfs('fsck', path, '--explain')).out;
    await until('the saved map is reported', async () => (await explain('/intact')).includes('not verified yet'));

    await rfs('fs', '-setrep', '1', '/reduced');
    assert.match(await explain('/reduced'), /it has 1 replica too many/);
    const otherPort = /"data":(\d+)/.exec(other.log)?.[1];
    const refusal = await rfs('ok-to-stop', '--datanode', `127.0.0.1:${otherPort}`);
    assert.match(refusal.out, /3 blocks would become unreadable.*not verified yet/s);

    rmSync(hold);
    await until('the lost replica is copied back', () => existsSync(lost[1]!));
    await until('the other loss is known', async () => (await blockOf('/reduced')).locs.length === 1);
    assert.ok(await fileOf('other', '/reduced'));
    await until('the storage is verified', async () => !(await explain('/intact')).includes('not verified yet'));
    assert.match((await rfs('fsck', '/')).out, /is HEALTHY/);
    assert.equal((await rfs('fs', '-cat', '/reduced', '/repaired', '/intact')).out, '/reduced/repaired/intact');
  } finally {
    client.close();
    await Promise.all([other, restarted].map((datanode) => datanode.end('SIGKILL')));
    await cluster.stop();
    rmSync(root, { recursive: true });
  }
});
