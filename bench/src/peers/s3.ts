import { spawn } from 'node:child_process';
import { mkdirSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { findFreePort } from '@rfs/base/network';
import { SERVER_CORE } from './peer.js';
import { endProcess, waitForPort } from './processes.js';
import { rfsUp } from './rfs.js';

/** An S3 server with one replica, whose processes all run on the core for servers. */
export interface BenchmarkedS3Server {
  readonly name: string;
  readonly endpoint: string;
  readonly accessKey: string;
  readonly secretKey: string;
  /** The first one serves S3. */
  readonly pids: readonly number[];
  stop(): Promise<void>;
}

export async function startRfsS3(directory: string): Promise<BenchmarkedS3Server> {
  const { description, stop } = await rfsUp(['--s3', '--no-flight', '--no-restart', '--dir', directory], [SERVER_CORE]);
  const { s3, namenodes, datanodes } = description;
  if (s3 === undefined) throw new Error('rfs up has no S3 gateway');
  return { ...s3, name: 'rfs', pids: [s3, ...namenodes, ...datanodes].map(({ pid }) => pid), stop };
}

/** Master, volume server, filer and S3 in one process. It syncs the data of an object, but not the filer's entry. */
export async function startSeaweed(directory: string, program: string): Promise<BenchmarkedS3Server> {
  const key = { accessKey: 'bench', secretKey: 'secret of the benchmark' };
  const users = join(directory, 'users.json');
  mkdirSync(directory, { recursive: true });
  writeFileSync(users, JSON.stringify({ identities: [{ name: 'bench', credentials: [key], actions: ['Admin'] }] }));
  const args = ['server', `-dir=${directory}`, '-ip=127.0.0.1', '-s3', `-s3.config=${users}`, '-s3.port.iceberg=0'];
  const port = await findFreePort();
  args.push('-volume.max=100', '-master.volumeSizeLimitMB=1024', `-s3.port=${port}`);
  const filerPort = await findFreePort();
  args.push(`-filer.port=${filerPort}`);
  for (const name of ['master.port', 'volume.port']) args.push(`-${name}=${await findFreePort()}`);
  for (const name of ['master', 'volume', 'filer', 's3']) args.push(`-${name}.port.grpc=${await findFreePort()}`);
  const log = openSync(join(directory, 'log'), 'a');
  const child = spawn('taskset', ['-c', String(SERVER_CORE), program, ...args], { stdio: ['ignore', log, log] });
  process.once('exit', () => child.kill('SIGKILL'));
  const pid = child.pid as number;
  await waitForPort(`127.0.0.1:${port}`, { pid, log: join(directory, 'log') });
  const body = JSON.stringify({ locations: [{ locationPrefix: '/buckets/', fsync: true }] });
  const configured = await fetch(`http://127.0.0.1:${filerPort}/etc/seaweedfs/filer.conf`, { method: 'PUT', body });
  if (!configured.ok) throw new Error(`SeaweedFS does not take the setting fsync: ${await configured.text()}`);
  return { ...key, name: 'SeaweedFS', endpoint: `http://127.0.0.1:${port}`, pids: [pid], stop: () => endProcess(pid) };
}
