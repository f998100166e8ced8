import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startApache } from './apache.js';
import { startApacheQuorum } from './apache-namenodes.js';
import { APACHE_MODES, type BenchmarkedSystem, parseSystemName, SERVER_CORE } from './peer.js';
import type { QuorumCluster } from './quorum.js';
import { startRfs } from './rfs.js';
import { startRfsQuorum } from './rfs-quorum.js';
import { startSecureCluster } from './secure-cluster.js';

export { hadoopClassPath, startApache } from './apache.js';
export { startApacheNamenodes } from './apache-namenodes.js';
export { preparePageCacheMemory } from './memory.js';
export { readMetrics } from './metrics.js';
export { withMount } from './mount.js';
export { NamenodeProcess } from './namenode-process.js';
export type { BenchmarkedSystem, BenchmarkedSystemName } from './peer.js';
export { APACHE_MODES, parseSystemName, SERVER_AND_LOAD_CORES, SERVER_CORE } from './peer.js';
export { startPostgres } from './postgres.js';
export {
  anonymousMemoryMb,
  cpuMs,
  cpuSecondsByThread,
  exitedChildrenCpuMs,
  peakMemoryMb,
  pinToCores,
  pinToLoadCore,
  readThreadFile,
  runProgram,
  sleep,
} from './processes.js';
export type { QuorumCluster, QuorumDaemon } from './quorum.js';
export {
  daemonNodeJsFlags,
  RFS_PROGRAM_PATH,
  readClusterDescription,
  rfsCommand,
  rfsUp,
} from './rfs.js';
export { startRfsQuorum } from './rfs-quorum.js';
export { startApacheRouter } from './router.js';
export { type BenchmarkedS3Server, startRfsS3, startSeaweed } from './s3.js';
export { sparkPython } from './spark.js';

/** Options of every benchmark. */
export interface CommonBenchmarkOptions {
  /** Which peers to measure, in this order: see {@link parseSystemName}. */
  readonly peers: readonly string[];
  readonly datanodes: number;
  readonly properties: Readonly<Record<string, string>>;
  /** The cores that the daemons may use; by default only the one for the servers. */
  readonly cores?: readonly number[];
  /** With Kerberos, tokens and HTTPS. */
  readonly isSecured?: boolean;
}

/** Starts each peer in turn in a temporary directory, measures it, and removes everything afterwards. */
export async function measureEachSystem<T>(
  choice: CommonBenchmarkOptions,
  measure: (peer: BenchmarkedSystem) => Promise<T>,
): Promise<Map<string, T>> {
  const results = new Map<string, T>();
  for (const name of choice.peers) {
    await withAllSystemsRunning({ ...choice, peers: [name] }, async ([peer]) => {
      if (peer !== undefined) results.set(peer.name, await measure(peer));
    });
  }
  return results;
}

/** Starts all peers at the same time, so that they can take turns, and removes everything afterwards. */
export function withAllSystemsRunning<T>(
  choice: CommonBenchmarkOptions,
  measure: (peers: readonly BenchmarkedSystem[]) => Promise<T>,
): Promise<T> {
  const { datanodes, properties, cores = [SERVER_CORE] } = choice;
  return withScratchDirectory('peers', async (scratch) => {
    const peers: BenchmarkedSystem[] = [];
    try {
      for (const one of choice.peers.map(parseSystemName)) {
        const directory = join(scratch, one.name);
        mkdirSync(directory);
        const options = { directory, datanodes, properties, cores };
        if (choice.isSecured) peers.push(await startSecureCluster(options, one.name));
        else peers.push(await (APACHE_MODES.has(one.name) ? startApache(options, one.name) : startRfs(options, one)));
      }
      return await measure(peers);
    } finally {
      await Promise.all(peers.map((peer) => peer.stop()));
    }
  });
}

/**
 * Starts a group of three voters of every peer at the same time, measures the groups, and removes everything
 * afterwards. `namenodes` says which voters are rfs namenodes.
 */
export function withQuorumClusters<T>(
  peers: readonly string[],
  namenodes: string,
  measure: (quorums: readonly QuorumCluster[]) => Promise<T>,
): Promise<T> {
  return withScratchDirectory('quorums', async (directory) => {
    const quorums: QuorumCluster[] = [];
    try {
      for (const one of peers.map(parseSystemName)) {
        const own = join(directory, one.name);
        mkdirSync(own);
        const isApache = one.name === 'apache';
        const quorum = await (isApache ? startApacheQuorum(own) : startRfsQuorum(own, false, [], namenodes, one));
        quorums.push(quorum);
      }
      return await measure(quorums);
    } finally {
      await Promise.all(quorums.map((quorum) => quorum.stop()));
    }
  });
}

/** Runs `work` with a temporary directory. */
export async function withScratchDirectory<T>(name: string, work: (directory: string) => Promise<T>): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), `rfs-bench-${name}-`));
  try {
    return await work(directory);
  } finally {
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
  }
}
