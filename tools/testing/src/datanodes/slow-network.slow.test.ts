import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import type { Server, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { DaemonProcess, dfsClientOf, fetchJmxBean, ProcessCluster, runRfs, until } from '../cluster/index.js';
import { ADDRESS, RELAY, slowRelay } from './slow-relay.fixture.js';

const MB = 1024 * 1024;
/** Longer than what the buffers of the system take at once. */
const FILE = new Uint8Array(24 * MB);

const settings = (given: Readonly<Record<string, string>>) =>
  Object.entries(given).flatMap(([name, value]) => ['-D', `${name}=${value}`]);

test('a datanode with a slow network is reported as slow', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-slow-'));
  const cluster = await ProcessCluster.start(
    ...['--datanodes', '2'],
    ...settings({
      'dfs.replication': '2',
      'dfs.heartbeat.interval': '200ms',
      'dfs.datanode.hostname': '127.0.0.1',
      'dfs.datanode.use.datanode.hostname': 'true',
      'dfs.datanode.peer.metrics.min.outlier.detection.samples': '100',
      'dfs.datanode.slowpeer.low.threshold.ms': '1',
    }),
  );
  const { conf, namenodes } = cluster.description;
  const ports = ['--address', '--ipc-address', '--http-address'].flatMap((flag) => [flag, `${ADDRESS}:0`]);
  const datanode = new DaemonProcess('datanode', [
    ...['--conf', conf, '--data-dir', directory, ...ports],
    ...settings({ 'dfs.datanode.hostname': RELAY }),
  ]);
  const client = dfsClientOf(cluster);
  const sockets = new Set<Socket>();
  let relay: Server | undefined;
  const report = () => runRfs(['dfsadmin', '--conf', conf, '-report', '-slownodes']);
  try {
    const found = async () => (await client.datanodeReport()).find(({ id }) => id.ipAddr === ADDRESS);
    await until('the datanode serves', async () => (await found()) !== undefined);
    const { id } = (await found())!;
    relay = await slowRelay(id.xferPort, sockets, 4 * MB);
    assert.match((await report()).out, /Slow datanodes \(0\)/);

    // Either datanode of the first pair has measured the other one and the slow one then.
    const [one, two] = cluster.description.datanodes.map(({ data }) => data) as [string, string];
    const slowOne = `${ADDRESS}:${id.xferPort}`;
    const pairs = [
      [one, two],
      [one, slowOne],
      [two, slowOne],
    ];
    const write = async (favoredNodes: string[], file: number) => {
      const out = await client.create(`/file${file}`, { favoredNodes, overwrite: true });
      await out.write(FILE);
      await out.close();
    };
    // On a busy machine, the others may have been slow too. Then later files show the difference.
    await until('the others report it', async () => {
      await Promise.all(pairs.map(write));
      return /Slow datanodes \(1\)/.test((await report()).out);
    });
    assert.match((await report()).out, new RegExp(`Name: ${slowOne} `));
    const status = await fetchJmxBean(namenodes[0]!.http, 'Hadoop:service=NameNode,name=NameNodeStatus');
    const [slow] = JSON.parse(status.SlowPeersReport as string) as { SlowNode: string }[];
    assert.equal(slow?.SlowNode, `${ADDRESS}:${id.infoPort}`);
    const advice = `${RELAY}:${id.xferPort} receives data far more slowly than other datanodes.\n +Check its disks and its network`;
    assert.match((await runRfs(['doctor', '--conf', conf])).out, new RegExp(advice));
  } finally {
    client.close();
    relay?.close();
    await datanode.end('SIGKILL');
    for (const socket of sockets) socket.destroy();
    await cluster.stop();
    rmSync(directory, { recursive: true });
  }
});
