import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readlinkSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { seededRandom } from '@rfs/base/system';
import type { DfsClient } from '@rfs/client/dfs';
import { DaemonProcess, dfsClientOf, ProcessCluster, until } from '../cluster/index.js';

const DATA = Buffer.from(seededRandom(1).bytes(300_001));

async function read(client: DfsClient, path: string): Promise<Buffer> {
  const into = Buffer.alloc(DATA.length + 1);
  return into.subarray(0, await (await client.open(path)).read(0, into));
}

/** The files of replicas that a process has open. */
function openReplicaFiles(pid: number): string[] {
  const targetOf = (descriptor: string): string => {
    try {
      return readlinkSync(`/proc/${pid}/fd/${descriptor}`);
    } catch {
      return 'closed meanwhile';
    }
  };
  return readdirSync(`/proc/${pid}/fd`)
    .map(targetOf)
    .filter((path) => path.includes('/blk_'));
}

/** Loses the only worker of a datanode while it writes one replica and has another open for readers. */
export async function runLostWorkerScenario(fault: 'dies' | 'hangs'): Promise<void> {
  const cluster = await ProcessCluster.start('--datanodes', '0', '-D', 'dfs.replication=1');
  const root = mkdtempSync(join(tmpdir(), 'rfs-workers-'));
  const ports = ['--address', '--ipc-address', '--http-address'].flatMap((flag) => [flag, '127.0.0.1:0']);
  const words = ['--conf', cluster.description.conf, '--data-dir', join(root, 'data'), ...ports];
  const datanode = new DaemonProcess('datanode', [...words, '-D', 'dfs.heartbeat.interval=200ms'], {
    NODE_OPTIONS: `--import ${new URL('../cluster/failing-workers.fixture.js', import.meta.url)}`,
    FAULT_FILE: join(root, 'fault'),
    RFS_DATANODE_WORKERS: '1',
  });
  const [writer, client] = [dfsClientOf(cluster), dfsClientOf(cluster)];
  try {
    await until('the datanode serves', async () => (await client.datanodeReport()).length === 1);
    const { ipAddr, infoPort } = (await client.datanodeReport())[0]!.id;
    const metrics = async (...names: string[]): Promise<string> => {
      const text = await (await fetch(`http://${ipAddr}:${infoPort}/metrics`)).text();
      return names.map((name) => new RegExp(`^rfs_${name} (.*)$`, 'm').exec(text)?.[1]).join(' ');
    };
    const put = async (path: string): Promise<void> => {
      const out = await client.create(path);
      await out.write(DATA);
      await out.close();
      assert.deepEqual(await read(client, path), DATA);
    };
    await put('/before');
    const open = await writer.create('/open');
    await open.write(DATA);
    await open.hflush();
    assert.equal(await metrics('datanode_writers'), '1');

    writeFileSync(join(root, 'next'), fault);
    renameSync(join(root, 'next'), join(root, 'fault'));
    // The worker serves /metrics too, so a request may be lost with it.
    const state = () =>
      metrics('workers_lost_total', 'workers', 'datanode_writers', 'datanode_transfers').catch(String);
    await until('the worker is replaced', async () => (await state()) === '1 1 0 0', 120_000);
    await until('its files are closed', () => openReplicaFiles(datanode.pid).length === 0);
    await until('the open file is recovered', () => client.recoverLease('/open'));
    assert.deepEqual(await read(client, '/open'), DATA);
    await put('/after');
    assert.equal(await metrics('datanode_blocks_written_total'), '3');
  } finally {
    for (const each of [writer, client]) each.close();
    await datanode.end('SIGTERM');
    await cluster.stop();
    rmSync(root, { recursive: true });
  }
}
