import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { isFailure } from '@rfs/base/failure';
import { systemClock, systemRandom } from '@rfs/base/system';
import { callAsync, protocols, ReconnectingRpcClient, RpcClientIdentity } from '@rfs/protocol/rpc';
import { NamenodeProcess, runRfs, until } from '../cluster/index.js';

const WORKERS = 3;
const root = mkdtempSync(join(tmpdir(), 'rfs-rpc-workers-'));
const conf = join(root, 'conf');
const auditFile = join(root, 'audit.log');
const clients: ReconnectingRpcClient[] = [];
let namenode: NamenodeProcess;
let rpc: string;

function writeBlockedUsers(users: string): void {
  const property = `<property><name>security.client.protocol.acl.blocked</name><value>${users}</value></property>`;
  writeFileSync(join(conf, 'hadoop-policy.xml'), `<configuration>${property}</configuration>`);
}

before(async () => {
  mkdirSync(conf);
  writeBlockedUsers('');
  const settings = [`rfs.audit.file=${auditFile}`, 'hadoop.security.authorization=true'];
  const ports = ['--rpc-address', '127.0.0.1:0', '--http-address', '127.0.0.1:0'];
  namenode = new NamenodeProcess(
    ['--conf', conf, '--name-dir', join(root, 'name'), ...ports, ...settings.flatMap((setting) => ['-D', setting])],
    {
      NODE_OPTIONS: `--import ${new URL('../cluster/failing-workers.fixture.js', import.meta.url)}`,
      FAULT_FILE: join(root, 'fault'),
      RFS_NAMENODE_RPC_WORKERS: String(WORKERS),
    },
  );
  rpc = await namenode.rpc();
});

after(async () => {
  for (const client of clients) client.close();
  await namenode.end('SIGTERM');
  assert.deepEqual(namenode.complaints, []);
  rmSync(root, { recursive: true });
});

function connect(user = userInfo().username): ReconnectingRpcClient {
  const [host, port] = rpc.split(':') as [string, string];
  const identity = new RpcClientIdentity(systemRandom());
  const options = { host, port: Number(port), user, protocol: protocols.client, identity, clock: systemClock };
  const client = new ReconnectingRpcClient(options, { firstMs: 0, maxMs: 0 });
  clients.push(client);
  return client;
}

/** "found", "absent" or the exception. */
async function stat(client: ReconnectingRpcClient, src: string): Promise<string> {
  const response = await callAsync(client, protocols.client, 'getFileInfo', { src });
  return isFailure(response) ? response.code : response.fs ? 'found' : 'absent';
}

async function mkdir(client: ReconnectingRpcClient, src: string): Promise<boolean> {
  const request = { src, masked: { perm: 0o755 }, createParent: true };
  return !isFailure(await callAsync(client, protocols.client, 'mkdirs', request));
}

/** The sum of the series that begin with `name`. */
async function metric(name: string): Promise<number> {
  const http = /"http":"([^"]*)"[^\n]*namenode serves/.exec(namenode.log)?.[1];
  const lines = (await (await fetch(`http://${http}/metrics`)).text()).split('\n');
  const series = lines.filter((line) => line.startsWith(`${name} `) || line.startsWith(`${name}{`));
  return series.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
}

/** Connections of a user, one on each worker, whose reads the workers serve. */
async function connectToAll(user: string): Promise<ReconnectingRpcClient[]> {
  const all = Array.from({ length: 2 * WORKERS }, () => connect(user));
  await until('the workers serve reads', async () => {
    const served = await metric('rfs_worker_reads_total');
    for (const client of all) await stat(client, '/');
    return (await metric('rfs_worker_reads_total')) === served + all.length;
  });
  return all;
}

test('a read on any worker sees each acknowledged change, and is audited and counted once', async () => {
  const readers = await connectToAll('ann');
  const writer = connect();
  const counted = 'rfs_rpc_call_seconds_count{method="ClientProtocol.getFileInfo"}';
  const served = await metric('rfs_worker_reads_total');
  for (let round = 0; round < 50; round++) {
    assert.ok(await mkdir(writer, `/seen/${round}`));
    for (const outcome of await Promise.all(readers.map((reader) => stat(reader, `/seen/${round}`))))
      assert.equal(outcome, 'found');
  }
  const reads = 50 * readers.length;
  assert.ok((await metric('rfs_worker_reads_total')) > served + reads / 2);
  const audited = (pattern: RegExp): number => readFileSync(auditFile, 'utf8').match(pattern)?.length ?? 0;
  await until('the reads are audited', () => audited(/ugi=ann .*cmd=getfileinfo\tsrc=\/seen\//g) === reads);
  await until('the reads are counted', async () => (await metric(counted)) === audited(/cmd=getfileinfo/g));
});

test('a refreshed service ACL applies to the open connections of all workers', async () => {
  const readers = await connectToAll('bob');
  writeBlockedUsers('bob');
  const refreshed = await runRfs(['dfsadmin', '-fs', `hdfs://${rpc}`, '-refreshServiceAcl']);
  assert.equal(refreshed.code, 0, refreshed.err);
  for (const reader of readers) assert.equal(await stat(reader, '/'), 'AuthorizationException');
});

test('a request and responses that are larger than the window of the relay arrive whole', async () => {
  const client = connect();
  const name = 'n'.repeat(200);
  await Promise.all(Array.from({ length: 500 }, (_, at) => mkdir(client, `/large/${name}${at}`)));
  const paths = Array.from({ length: 40 }, () => `/large${'/'.repeat(10_000)}`);
  const batched = await callAsync(client, protocols.client, 'getBatchedListing', {
    paths,
    startAfter: new Uint8Array(0),
    needLocation: false,
  });
  assert.ok(!isFailure(batched) && batched.listings.length > 0, JSON.stringify(batched).slice(0, 200));
  const range = { query: { xattrNames: [] }, prefix: '', from: '', limit: 1000 };
  const pages = await Promise.all(
    Array.from({ length: 200 }, () => callAsync(client, protocols.client, 'rfsListEntries', { src: '/large', range })),
  );
  for (const page of pages) assert.equal(!isFailure(page) && page.page?.entries.length, 500);
});

test('a worker that dies is replaced, and meanwhile no read is wrong', async () => {
  const readers = await connectToAll('carl');
  const writer = connect();
  writeFileSync(join(root, 'next'), 'dies');
  renameSync(join(root, 'next'), join(root, 'fault'));
  let round = 0;
  await until('the worker is replaced', async () => {
    const path = `/meanwhile/${round++}`;
    if (await mkdir(writer, path)) for (const reader of readers) assert.notEqual(await stat(reader, path), 'absent');
    return (await metric('rfs_workers_lost_total')) === 1 && (await metric('rfs_workers')) === WORKERS;
  });
  await connectToAll('carl');
  for (const client of clients.splice(0)) client.close();
  await until('no connection and no call is left', async () => (await metric('rfs_rpc_connections')) === 0);
  assert.equal(await metric('rfs_rpc_calls_in_flight'), 0);
});
