import assert from 'node:assert/strict';
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { seededRandom } from '@rfs/base/system';
import type { DfsClient } from '@rfs/client/dfs';
import { dfsClientOf, ProcessCluster, RFS_PROGRAM_PATH, until } from '../cluster/index.js';

/** So many that each of the two disks gets more files than it has threads. */
const FILES = 40;
const QUICK = {
  'dfs.heartbeat.interval': '200ms',
  'dfs.namenode.redundancy.interval.seconds': '200ms',
  'dfs.replication': '2',
};
const TWO_DISKS = {
  'dfs.client.socket-timeout': '2000',
  'rfs.datanode.socket-timeout.min': '2000',
  'dfs.datanode.disk.check.timeout': '4s',
  'dfs.datanode.failed.volumes.tolerated': '1',
};

const settings = (given: Readonly<Record<string, string>>) =>
  Object.entries(given).flatMap(([name, value]) => ['-D', `${name}=${value}`]);

/** Starts a datanode of the cluster with a disk in each directory. @param limits shell commands that set limits first */
function startDatanode({ description }: ProcessCluster, disks: readonly string[], limits = ':'): ChildProcess {
  const ports = ['--address', '--ipc-address', '--http-address'].flatMap((flag) => [flag, '127.0.0.1:0']);
  const words = ['--conf', description.conf, '--data-dir', disks.join(','), ...ports, ...settings(TWO_DISKS)];
  const command = [process.execPath, RFS_PROGRAM_PATH, 'datanode', ...words, ...settings(QUICK)];
  return spawn('sh', ['-c', `${limits}; exec "$0" "$@"`, ...command], { stdio: 'ignore' });
}

/** Replaces the block files by pipes that nobody writes to, so that opening one never returns. */
function hang(disk: string): number {
  const blocks = readdirSync(disk, { recursive: true, encoding: 'utf8' }).filter((name) => /\/blk_\d+$/.test(name));
  for (const name of blocks) {
    renameSync(join(disk, name), join(disk, `${name}.kept`));
    assert.equal(spawnSync('mkfifo', [join(disk, name)]).status, 0);
  }
  return blocks.length;
}

async function read(client: DfsClient, file: number): Promise<void> {
  const pieces: Uint8Array[] = [];
  for await (const piece of (await client.open(`/file${file}`)).stream()) pieces.push(Uint8Array.from(piece));
  assert.deepEqual(Buffer.from(pieces[0]!), Buffer.from(seededRandom(file).bytes(1000)));
}

test('one of two disks hangs: files stay readable, its blocks are copied, and the datanode can shut down', async () => {
  const cluster = await ProcessCluster.start('--datanodes', '1', ...settings(QUICK));
  const root = mkdtempSync(join(tmpdir(), 'rfs-disks-'));
  const disks = ['a', 'b'].map((name) => join(root, name));
  const datanode = startDatanode(cluster, disks);
  const ended = once(datanode, 'exit');
  const client = dfsClientOf(cluster);
  const all = Array.from({ length: FILES }, (_, file) => file);
  try {
    await until('both datanodes serve', async () => (await client.datanodeReport()).length === 2);
    for (const file of all) {
      const out = await client.create(`/file${file}`);
      await out.write(seededRandom(file).bytes(1000));
      await out.close();
    }
    const storage = /^storageID=(.*)$/m.exec(readFileSync(join(disks[0]!, 'current/VERSION'), 'utf8'))?.[1];
    assert.ok(hang(disks[0]!) >= FILES / 2 - 1);
    const isElsewhere = async (file: number): Promise<boolean> => {
      const [block] = (await client.blockLocations(`/file${file}`, 0, 1)).blocks;
      return block!.locs.length === 2 && !block!.storageIDs.includes(storage!);
    };
    await until('two others have what was on the disk', async () => {
      await Promise.all(all.map((file) => read(client, file)));
      return (await Promise.all(all.map(isElsewhere))).every(Boolean);
    });
    datanode.kill('SIGTERM');
    await ended;
  } finally {
    datanode.kill('SIGKILL');
    await ended;
    client.close();
    await cluster.stop();
    rmSync(root, { recursive: true });
  }
});

/** Connects to a datanode until it has no file descriptor left. It closes the next connection at once. */
async function takeDescriptors(port: number): Promise<Socket[]> {
  const taken: Socket[] = [];
  for (;;) {
    const socket = connect(port, '127.0.0.1');
    socket.on('error', () => undefined);
    await once(socket, 'connect');
    taken.push(socket);
    // The datanode sends nothing on an accepted connection. Only a later connection shows whether this one was
    // accepted.
    if (taken.some(({ closed, readableEnded }) => closed || readableEnded)) return taken;
    socket.resume();
    await new Promise(setImmediate);
  }
}

test('a datanode that runs out of file descriptors recovers later, and reports no replica as corrupt', async () => {
  const cluster = await ProcessCluster.start('--datanodes', '0', ...settings(QUICK));
  const root = mkdtempSync(join(tmpdir(), 'rfs-descriptors-'));
  const datanode = startDatanode(cluster, [join(root, 'a'), join(root, 'b')], 'ulimit -n 400');
  const ended = once(datanode, 'exit');
  const client = dfsClientOf(cluster);
  const write = async (file: number): Promise<void> => {
    const out = await client.create(`/file${file}`, { replication: 1 });
    await out.write(seededRandom(file).bytes(1000));
    await out.close();
  };
  try {
    await until('the datanode serves', async () => (await client.datanodeReport()).length === 1);
    await write(0);
    const [serving] = await client.datanodeReport();
    const taken = await takeDescriptors(serving!.id.xferPort);
    // The datanode closes idle connections.
    await until('it serves again', () =>
      read(client, 0).then(
        () => true,
        () => false,
      ),
    );
    for (const socket of taken) socket.destroy();
    await write(1);
    assert.equal((await client.fsStats()).corruptBlocks, 0);
  } finally {
    datanode.kill('SIGKILL');
    await ended;
    client.close();
    await cluster.stop();
    rmSync(root, { recursive: true });
  }
});
