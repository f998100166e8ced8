// Needs the features: console
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { Server, Socket } from 'node:net';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { DfsClient } from '@rfs/client/dfs';
import type { SlowOperationsReport } from '@rfs/namenode/endpoints';
import { DaemonProcess, dfsClientOf, ProcessCluster, runRfsInProcess, until } from '../cluster/index.js';
import { ADDRESS, RELAY, slowRelay } from './slow-relay.fixture.js';

const MB = 1024 * 1024;
const FILE = new Uint8Array(4 * MB);
/** The thresholds are far above the delays of a busy test machine, and each fault is far above the thresholds. */
const SETTINGS = [
  'dfs.datanode.slow.io.warning.threshold.ms=3000',
  'ipc.server.log.slow.rpc.threshold.ms=5000',
  'rfs.raft.election-timeout=10s',
  'rfs.raft.disk-timeout=30s',
  'rfs.namenode.rpc.workers=1',
  'dfs.block.access.token.enable=true',
  'dfs.datanode.hostname=127.0.0.1',
  'dfs.datanode.use.datanode.hostname=true',
];
const FAULT_MS = 7000;
const SLOW_BYTES_PER_SECOND = MB / 2;
const FAULTY_DISK_SOURCE = fileURLToPath(new URL('../../clients/disks/faulty_disk.c', import.meta.url));

const root = mkdtempSync(join(tmpdir(), 'rfs-slow-operations-'));
const states = join(root, 'states');
const disks = ['datanode3/data', ...[1, 2, 3].map((n) => `namenode${n}/name/journal`)].map((each) =>
  join(root, 'cluster', each),
);
const sockets = new Set<Socket>();
let cluster: ProcessCluster;
let client: DfsClient;
let fifth: DaemonProcess | undefined;
let relay: Server | undefined;

before(async () => {
  const library = join(root, 'faulty_disk.so');
  execFileSync('gcc', ['-std=c23', '-shared', '-fPIC', '-O1', '-o', library, FAULTY_DISK_SOURCE, '-ldl']);
  writeFileSync(states, '.'.repeat(8));
  // The library removes itself from the environment, so rfs up must set the variable for its daemons.
  writeFileSync(join(root, 'preload.cjs'), `process.env.LD_PRELOAD = ${JSON.stringify(library)};`);
  process.env.NODE_OPTIONS = `${process.env.NODE_OPTIONS ?? ''} --require ${join(root, 'preload.cjs')}`;
  Object.assign(process.env, { FAULTY_DISKS: [states, ...disks].join(':'), UV_USE_IO_URING: '0' });
  cluster = await ProcessCluster.start(
    ...['--dir', join(root, 'cluster'), '--namenodes', '3', '--datanodes', '4', '--no-flight'],
    ...SETTINGS.flatMap((each) => ['-D', each]),
  );
  client = dfsClientOf(cluster);
});

after(async () => {
  client?.close();
  relay?.close();
  await fifth?.end('SIGKILL');
  for (const socket of sockets) socket.destroy();
  await cluster?.stop();
  rmSync(root, { recursive: true });
});

async function rfs(words: readonly string[], environment = {}): Promise<string> {
  const { code, out, err } = await runRfsInProcess(words, {
    HADOOP_CONF_DIR: cluster.description.conf,
    ...environment,
  });
  assert.deepEqual([code, err], [0, '']);
  return out;
}

const report = async (words: readonly string[], environment = {}) =>
  JSON.parse(await rfs(['top', '--slow', '--json', ...words], environment)) as SlowOperationsReport;

/** Waits for a record, which follows the response to the client. Returns the texts of the causes without their times. */
async function causes(...words: readonly string[]): Promise<string[]> {
  await until('a slow operation is recorded', async () => (await report(words)).causes.length > 0);
  return (await report(words)).causes.map(({ text }) => text.replace(/ took .*/, ''));
}

const datanode = (n: number) => cluster.description.datanodes[n - 1]!;

/** Writes a file through a pipeline of these datanodes. `between` runs when the pipeline is open. */
async function write(path: string, favoredNodes: string[], between?: () => void): Promise<void> {
  const out = await client.create(path, { favoredNodes, replication: favoredNodes.length });
  await out.write(FILE.subarray(0, 1));
  await out.hflush();
  between?.();
  await out.write(FILE);
  await out.close();
}

/** Makes one of `disks` hang for a while. */
async function stall(disk: number): Promise<void> {
  writeFileSync(states, `${'.'.repeat(disk)}h`, { flag: 'r+' });
  await sleep(FAULT_MS);
  writeFileSync(states, '.'.repeat(8), { flag: 'r+' });
}

test('a healthy run has no cause', async () => {
  await write(
    '/healthy',
    [1, 2, 3].map((n) => datanode(n).data),
  );
  let bytes = 0;
  for await (const piece of (await client.open('/healthy')).stream()) bytes += piece.length;
  assert.equal(bytes, FILE.length + 1);
  assert.match(await rfs(['top', '--slow']), /^No slow operations\./);
  const reversed = `http://${cluster.description.namenodes[0]!.http}/api/v1/slow-operations?user.name=ann&sinceMs=2&untilMs=1`;
  assert.equal((await fetch(reversed)).status, 400);
});

test('a slow disk is named, and only those who may see the file get its path', async () => {
  await rfs(['fs', '-mkdir', '/private']);
  await rfs(['fs', '-chmod', '700', '/private']);
  await write(
    '/private/disk',
    [1, 2, 3].map((n) => datanode(n).data),
    () => void stall(0),
  );
  assert.deepEqual(await causes('--path', '/private'), [`the disk on ${datanode(3).data}:${disks[0]}`]);
  assert.match(await rfs(['top', '--slow', '--since', '1h']), /writeBlock +\S+ +the disk .* \/private\/disk\n/);
  const log = readFileSync(join(root, 'cluster/logs/datanode3.log'), 'utf8');
  assert.match(log, /"block":"\S+:blk_.*Slow BlockReceiver write data to disk/);
  assert.deepEqual((await report([], { HADOOP_USER_NAME: 'mallory' })).operations, []);
  assert.deepEqual((await report(['--user', 'mallory'])).operations, []);
  assert.equal((await fetch(`http://${datanode(3).http}/slow-operations?user.name=mallory`)).status, 403);
  const bundle = await (
    await fetch(`${cluster.description.webhdfs}/api/v1/support-bundle?user.name=${userInfo().username}`)
  ).text();
  assert.match(bundle, /"cause":"the disk /);
  assert.doesNotMatch(bundle, /\/private\/disk/);
});

test('a disk that still hangs is named, although the stream stays open', async () => {
  const favoredNodes = [1, 2, 3].map((n) => datanode(n).data);
  const out = await client.create('/wal', { favoredNodes });
  await out.write(FILE.subarray(0, 1));
  await out.hflush();
  writeFileSync(states, 'h', { flag: 'r+' });
  await out.write(FILE.subarray(0, 1));
  const flushed = out.hflush();
  const expected = `the disk on ${datanode(3).data}:${disks[0]}`;
  // The datanodes of the pipeline do not report at the same moment.
  await until('the disk is the only cause', async () => (await causes('--path', '/wal')).join() === expected);
  writeFileSync(states, '.', { flag: 'r+' });
  await flushed;
  await out.close();
});

test('ordinary users take turns', async () => {
  const ask = async (user: string) =>
    (await fetch(`http://${cluster.description.namenodes[0]!.http}/api/v1/slow-operations?user.name=${user}`)).status;
  assert.deepEqual(await Promise.all(['ann', 'bob', 'eve'].map(ask)), [200, 200, 200]);
});

test('a slow link is named', async () => {
  const ports = ['--address', '--ipc-address', '--http-address'].flatMap((flag) => [flag, `${ADDRESS}:0`]);
  const words = ['--conf', cluster.description.conf, '--data-dir', join(root, 'fifth'), ...ports];
  fifth = new DaemonProcess('datanode', [...words, '-D', `dfs.datanode.hostname=${RELAY}`]);
  const found = async () => (await client.datanodeReport()).find(({ id }) => id.ipAddr === ADDRESS);
  await until('the fifth datanode serves', async () => (await found()) !== undefined);
  const { xferPort } = (await found())!.id;
  relay = await slowRelay(xferPort, sockets, SLOW_BYTES_PER_SECOND);
  const slow = `${ADDRESS}:${xferPort}`;
  await write('/link', [datanode(1).data, datanode(2).data, slow]);
  const [cause, ...others] = await causes('--path', '/link');
  assert.match(cause!, new RegExp(`^the link from \\S+ to ${slow},`));
  assert.deepEqual(others, []);
});

test('a bandwidth limit is named', async () => {
  const { dir, ipc, data } = datanode(4);
  const file = join(dir, 'conf/hdfs-site.xml');
  const limit = `<property><name>dfs.datanode.data.write.bandwidthPerSec</name><value>${SLOW_BYTES_PER_SECOND}</value></property>`;
  writeFileSync(file, readFileSync(file, 'utf8').replace('</configuration>', `${limit}</configuration>`));
  const reconfig = (action: string) => rfs(['dfsadmin', '-reconfig', 'datanode', ipc, action]);
  await reconfig('start');
  await until('the limit applies', async () => (await reconfig('status')).includes('SUCCESS'));
  await write('/limit', [datanode(1).data, datanode(2).data, data]);
  assert.deepEqual(await causes('--path', '/limit'), [`the wait for the bandwidth limit of ${data}`]);
});

test('a slow journal is named', async () => {
  const { namenodes } = cluster.description;
  const leader = namenodes.findIndex(({ state }) => state === 'active');
  const since = new Date().toISOString();
  await Promise.all([stall(1 + leader), write('/journal', [datanode(1).data])]);
  const [cause, ...others] = await causes('--since', since);
  assert.match(cause!, new RegExp(`^the sync of the journal on \\S+:${disks[1 + leader]}$`));
  assert.deepEqual(others, []);
});
