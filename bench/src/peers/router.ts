import { spawn } from 'node:child_process';
import { mkdirSync, openSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import process from 'node:process';
import { findFreePort } from '@rfs/base/network';
import { hadoopClassPath } from './apache.js';
import type { BenchmarkedSystem } from './peer.js';
import { endProcess, runProgram, sleep, waitForPort } from './processes.js';
import type { QuorumDaemon } from './quorum.js';

/** Writes the settings of a Router. */
const SETTINGS = resolve(import.meta.dirname, '../../../tools/testing/clients/hadoop/router/settings.py');
/** tools/testing/clients/hadoop/router.sh fetches these. */
const JARS = join(process.env.RFS_CLIENTS_CACHE ?? join(homedir(), '.cache/rfs-clients'), 'router-3.4.3/lib/*');
/** The Router reads its mount table and asks the namenodes for their roles once a second. */
const SETTLE_MS = 3000;

/** Apache's Router in front of two clusters. Each path of `mounts` is the same path in its cluster. */
export async function startApacheRouter(
  directory: string,
  clusters: readonly [BenchmarkedSystem, BenchmarkedSystem],
  mounts: readonly [string, string],
): Promise<QuorumDaemon & { readonly classes: string; stop(): Promise<void> }> {
  mkdirSync(join(directory, 'webapps/router'), { recursive: true });
  const ports = [await findFreePort(), await findFreePort(), await findFreePort()].map(String);
  const described = clusters.map(({ rpc, http }) => JSON.stringify({ namenodes: [{ id: 'nn', rpc, http }] }));
  await runProgram('python3', [SETTINGS, directory, ...described, ...ports]);
  const classes = `${await hadoopClassPath(directory)}:${JARS}`;
  const log = openSync(join(directory, 'log'), 'a');
  // With its default of 10 handlers, calls would wait for a thread.
  const router = [
    'org.apache.hadoop.hdfs.server.federation.router.DFSRouter',
    '-Ddfs.federation.router.handler.count=64',
  ];
  const pid = spawn('java', ['-Xmx1g', '-cp', classes, ...router], { stdio: ['ignore', log, log] }).pid as number;
  await waitForPort(`127.0.0.1:${ports[1]}`, { pid, log: join(directory, 'log') });
  for (const [at, path] of mounts.entries()) {
    const mount = ['-add', path, at === 0 ? 'first' : 'second', path];
    await runProgram('java', ['-cp', classes, 'org.apache.hadoop.hdfs.tools.federation.RouterAdmin', ...mount]);
  }
  await sleep(SETTLE_MS);
  return { pid, rpc: `127.0.0.1:${ports[0]}`, classes, stop: () => endProcess(pid) };
}
