import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startApache } from './apache.js';
import { startApacheQuorum } from './apache-quorum.js';
import { type Peer, parsePeer, SERVER_CORE } from './peer.js';
import type { Quorum } from './quorum.js';
import { startRfs } from './rfs.js';
import { startRfsQuorum } from './rfs-quorum.js';
import { startSecured } from './secured.js';

export { classPath, startApache } from './apache.js';
export { keepMemoryReady } from './memory.js';
export { readMetrics } from './metrics.js';
export { NamenodeProcess } from './namenode-process.js';
export type { Peer, PeerName } from './peer.js';
export { BOTH_CORES, LOAD_CORE, parsePeer, SERVER_CORE } from './peer.js';
export { startPostgres } from './postgres.js';
export {
  anonymousMb,
  cpuMs,
  endedProgramsMs,
  freePort,
  peakMb,
  pin,
  pinLoad,
  runProgram,
  sleep,
  threadSeconds,
} from './processes.js';
export type { Daemon, Quorum } from './quorum.js';
export { describeNow, nodeFlags, PROGRAM, rfsCommand, rfsUp } from './rfs.js';
export { startRfsQuorum } from './rfs-quorum.js';
export { startRouter } from './router.js';
export { type S3Peer, startRfsS3, startSeaweed } from './s3.js';
export { sparkPython } from './spark.js';

/** Options of every benchmark. */
export interface PeerChoice {
  /** Which peers to measure, in this order: see {@link parsePeer}. */
  readonly peers: readonly string[];
  readonly datanodes: number;
  readonly properties: Readonly<Record<string, string>>;
  /** The cores that the daemons may use; by default only the one for the servers. */
  readonly cores?: readonly number[];
  /** With Kerberos, tokens and HTTPS. */
  readonly isSecured?: boolean;
}

/** Starts each peer in turn in a temporary directory, measures it, and removes everything afterwards. */
export async function onEachPeer<T>(choice: PeerChoice, measure: (peer: Peer) => Promise<T>): Promise<Map<string, T>> {
  const results = new Map<string, T>();
  for (const name of choice.peers) {
    await onAllPeers({ ...choice, peers: [name] }, async ([peer]) => {
      if (peer !== undefined) results.set(peer.name, await measure(peer));
    });
  }
  return results;
}

/** Starts all peers at the same time, so that they can take turns, and removes everything afterwards. */
export function onAllPeers<T>(choice: PeerChoice, measure: (peers: readonly Peer[]) => Promise<T>): Promise<T> {
  const { datanodes, properties, cores = [SERVER_CORE] } = choice;
  return inScratch('peers', async (scratch) => {
    const peers: Peer[] = [];
    try {
      for (const one of choice.peers.map(parsePeer)) {
        const directory = join(scratch, one.name);
        mkdirSync(directory);
        const options = { directory, datanodes, properties, cores };
        if (choice.isSecured) peers.push(await startSecured(options, one.name));
        else peers.push(await (one.name === 'apache' ? startApache(options) : startRfs(options, one)));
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
export function onQuorums<T>(
  peers: readonly string[],
  namenodes: string,
  measure: (quorums: readonly Quorum[]) => Promise<T>,
): Promise<T> {
  return inScratch('quorums', async (directory) => {
    const quorums: Quorum[] = [];
    try {
      for (const one of peers.map(parsePeer)) {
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
export async function inScratch<T>(name: string, work: (directory: string) => Promise<T>): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), `rfs-bench-${name}-`));
  try {
    return await work(directory);
  } finally {
    rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
  }
}
