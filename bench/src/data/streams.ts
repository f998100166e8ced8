import { spawn } from 'node:child_process';
import { randomFillSync } from 'node:crypto';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir, userInfo } from 'node:os';
import { join, resolve } from 'node:path';
import process from 'node:process';
import { createInterface } from 'node:readline';
import type { Writable } from 'node:stream';
import { protocols } from '@rfs/protocol/rpc';
import { readFirstBlock, writeSingleBlockFile } from '../blocks/index.js';
import { LoadConnection } from '../load/index.js';
import { clearDirectoryAndAwaitDeletion, FAST_DELETION_SETTINGS } from '../operations/index.js';
import { oneOf, option, parseNumber, parseOptions } from '../options/index.js';
import {
  type BenchmarkedSystem,
  cpuMs,
  exitedChildrenCpuMs,
  hadoopClassPath,
  preparePageCacheMemory,
  runProgram,
  SERVER_AND_LOAD_CORES,
  withAllSystemsRunning,
} from '../peers/index.js';
import { Comparison } from '../report/index.js';

/**
 * How fast do many clients write and read at the same time through one datanode, and how much CPU time does the
 * datanode need for it? The peers take turns, and all processes may use all cores. The data stays in the page cache, so
 * this measures the data path and not the disk.
 */
const options = parseOptions({
  peers: option.list('apache,rfs', String),
  clients: option.list('own,hadoop,go', oneOf(['own', 'hadoop', 'go'])),
  streams: option.list('1,4,16,64', parseNumber),
  /** All streams of a run together. */
  megabytes: option.number(1024),
  rounds: option.number(3),
  define: option.settings(),
});
const JAVA = resolve(import.meta.dirname, '../../java/Streams.java');
/** tools/testing/clients/native/go_hdfs.sh installs it. */
const GO = join(homedir(), '.cache/rfs-clients/go-hdfs-2.14.0/hdfs');
const DIRECTORY = '/streams';
const MB = 1024 * 1024;
/** The files of our own load have one block, and this is the usual size. */
const MAX_MEGABYTES = 128;
/** Free memory for the clients and the sockets. Also, much of the free memory is in pieces too small for large pages. */
const SPARE_MEGABYTES = 2560;

type Operation = 'write' | 'read';
/** Writes or reads one file in each of the streams. */
type Client = (peer: BenchmarkedSystem, operation: Operation, streams: number, megabytes: number) => Promise<void>;

interface Measure {
  readonly perSecond: number;
  /** The CPU time of the datanode, and that of the client. */
  readonly secondsPerGb: number;
  readonly clientSecondsPerGb: number;
}

const clients = { own, hadoop, go };
const scratch = mkdtempSync(join(tmpdir(), 'rfs-bench-streams-'));
let java: { readonly pid: number; readonly requests: Writable; readonly responses: AsyncIterator<string> } | undefined;
try {
  await withAllSystemsRunning(
    {
      peers: options.peers,
      datanodes: 1,
      cores: SERVER_AND_LOAD_CORES,
      properties: {
        'dfs.replication': '1',
        ...FAST_DELETION_SETTINGS,
        ...options.define,
      },
    },
    measureAll,
  );
} finally {
  java?.requests.end();
  rmSync(scratch, { recursive: true, force: true });
}

async function measureAll(peers: readonly BenchmarkedSystem[]): Promise<void> {
  for (const peer of peers) await clearDirectoryAndAwaitDeletion(peer, DIRECTORY);
  const names = peers.map(({ name }) => name);
  const [rates, costs] = [new Comparison('MB/s', names), new Comparison('CPU time per GB, s', names)];
  for (const client of options.clients) {
    for (const streams of options.streams) {
      const megabytes = Math.ceil(options.megabytes / streams);
      process.stderr.write(`${client}, ${streams} streams\n`);
      for (let round = 0; round <= options.rounds; round++) {
        for (const peer of peers) {
          const freeMemory = preparePageCacheMemory(options.megabytes + SPARE_MEGABYTES);
          for (const operation of ['write', 'read'] as const) {
            const measure = await measureOnce(peer, clients[client], operation, streams, megabytes);
            // The first round warms both sides up.
            if (round === 0) continue;
            const row = `${client}: ${operation} ${streams}`;
            rates.record(row, peer.name, [measure.perSecond]);
            costs.record(`${row}: datanode`, peer.name, [measure.secondsPerGb]);
            costs.record(`${row}: client`, peer.name, [measure.clientSecondsPerGb]);
          }
          await clearDirectoryAndAwaitDeletion(peer, DIRECTORY);
          freeMemory();
        }
      }
    }
  }
  process.stdout.write(rates.toMarkdown() + costs.toMarkdown());
}

async function measureOnce(
  peer: BenchmarkedSystem,
  client: Client,
  operation: Operation,
  streams: number,
  megabytes: number,
): Promise<Measure> {
  const [datanode] = peer.datanodePids as [number];
  const total = streams * megabytes;
  const clientsMs = (): number => cpuMs(process.pid) + exitedChildrenCpuMs() + (java ? cpuMs(java.pid) : 0);
  const [beforeMs, clientsBeforeMs] = [cpuMs(datanode), clientsMs()];
  const startMs = performance.now();
  await client(peer, operation, streams, megabytes);
  const tookMs = performance.now() - startMs;
  return {
    perSecond: total / (tookMs / 1000),
    secondsPerGb: (cpuMs(datanode) - beforeMs) / 1000 / (total / 1024),
    clientSecondsPerGb: (clientsMs() - clientsBeforeMs) / 1000 / (total / 1024),
  };
}

/**
 * A cheap load in this process, which leaves most of the two cores to the datanode. Each stream moves one file of one
 * block after another.
 */
async function own(peer: BenchmarkedSystem, operation: Operation, streams: number, megabytes: number): Promise<void> {
  await Promise.all(
    Array.from({ length: streams }, async (_, stream) => {
      const namenode = await LoadConnection.open(peer.rpc, protocols.client, userInfo().username);
      for (let from = 0; from < megabytes; from += MAX_MEGABYTES) {
        const path = `${DIRECTORY}/own-${stream}-${from}`;
        const lengthBytes = Math.min(MAX_MEGABYTES, megabytes - from) * MB;
        if (operation === 'write') await writeSingleBlockFile(namenode, path, lengthBytes);
        else await readFirstBlock(namenode, path);
      }
      namenode.close();
    }),
  );
}

/** Hadoop's own client: one process for all runs, with a thread for each stream. */
async function hadoop(
  peer: BenchmarkedSystem,
  operation: Operation,
  streams: number,
  megabytes: number,
): Promise<void> {
  if (java === undefined) {
    const args = ['-Xmx1g', '-cp', await hadoopClassPath(peer.conf), JAVA];
    const { pid, stdin, stdout } = spawn('java', args, { stdio: ['pipe', 'pipe', 'inherit'] });
    java = { pid: pid as number, requests: stdin, responses: createInterface(stdout)[Symbol.asyncIterator]() };
  }
  java.requests.write(`hdfs://${peer.rpc}${DIRECTORY} ${operation} ${streams} ${megabytes}\n`);
  if ((await java.responses.next()).done) throw new Error(`Hadoop's client could not ${operation} at ${peer.name}`);
}

/** The Go client (colinmarc/hdfs): one process for each stream. */
async function go(peer: BenchmarkedSystem, operation: Operation, streams: number, megabytes: number): Promise<void> {
  const source = join(scratch, `${megabytes}`);
  // This happens in the first round, which does not count.
  if (!existsSync(source))
    writeFileSync(source, randomFillSync(Buffer.allocUnsafeSlow(megabytes * MB)), { flush: true });
  const command = operation === 'write' ? '"$0" put "$1" "$2"' : '"$0" cat "$2" > /dev/null';
  await Promise.all(
    Array.from({ length: streams }, (_, stream) =>
      runProgram('sh', ['-c', command, GO, source, `hdfs://${peer.rpc}${DIRECTORY}/go-${stream}`]),
    ),
  );
}
