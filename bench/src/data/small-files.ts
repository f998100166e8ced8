import { spawn } from 'node:child_process';
import { resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { option, parseOptions } from '../options/index.js';
import {
  type BenchmarkedSystem,
  cpuMs,
  cpuSecondsByThread,
  hadoopClassPath,
  readThreadFile,
  runProgram,
  SERVER_AND_LOAD_CORES,
  withAllSystemsRunning,
} from '../peers/index.js';
import { Comparison } from '../report/index.js';

/**
 * What does a file of 4 KB with three replicas cost the servers? Hadoop's client writes and reads with 16 threads. The peers take
 * turns, and all processes may use all cores. The last line has the cost of a replica in bench/block-floor.mjs.
 */
const options = parseOptions({
  peers: option.list('apache,rfs', String),
  rounds: option.number(3),
  seconds: option.number(10),
  /** Both peers get faster for about this many files. */
  'warm-up': option.number(10_000, 0),
  define: option.settings(),
});

const JAVA = resolve(import.meta.dirname, '../../java/SmallFiles.java');
const FLOOR = resolve(import.meta.dirname, '../../block-floor.mjs');
const OPERATIONS = ['write', 'read'] as const;
const THREAD_KINDS = ['main thread', 'workers', 'thread pool', 'V8'] as const;
/** Node.js starts these threads first, for the compiler, the garbage collector and the inspector. */
const V8_THREADS = 6;

type Operation = (typeof OPERATIONS)[number];
/** Runs the client for one round, and returns the number of files. */
type Client = (peer: BenchmarkedSystem, operation: Operation) => Promise<number>;

/** The rate in files/s, and the CPU time in µs per file. */
type Round = Record<'rate' | 'namenode' | 'datanodes' | 'servers' | (typeof THREAD_KINDS)[number], number>;

const choice = {
  peers: options.peers,
  datanodes: 3,
  cores: SERVER_AND_LOAD_CORES,
  properties: { 'dfs.replication': '3', ...options.define },
};
await withAllSystemsRunning(choice, async (peers) => {
  const args = ['-Xmx1g', '-cp', await hadoopClassPath(peers[0]!.conf), JAVA, '4096', '16'];
  const { stdin, stdout } = spawn('java', args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const lines = createInterface(stdout)[Symbol.asyncIterator]();
  const client: Client = async (peer, operation) => {
    stdin.write(`${operation} hdfs://${peer.rpc}/small ${options.seconds}\n`);
    const { done, value } = await lines.next();
    if (done) throw new Error(`Hadoop's client could not ${operation} at ${peer.name}`);
    return Number(value);
  };
  await compare(peers, client).finally(() => stdin.end());
});
process.stdout.write(await runProgram(process.execPath, [FLOOR]));

async function compare(peers: readonly BenchmarkedSystem[], client: Client): Promise<void> {
  const names = peers.map(({ name }) => name);
  const [rates, costs] = [new Comparison('files/s', names), new Comparison('CPU time per file, µs', names)];
  for (const operation of OPERATIONS) {
    await warmUp(peers, operation, client);
    for (let round = 0; round < options.rounds; round++) {
      for (const peer of peers) {
        const figures = await measure(peer, operation, client);
        rates.record(operation, peer.name, [figures.rate]);
        for (const key of ['servers', 'namenode', 'datanodes'] as const)
          costs.record(`${operation}: ${key}`, peer.name, [figures[key]]);
        if (peer.name === 'apache') continue;
        for (const kind of THREAD_KINDS) costs.record(`${operation}: datanodes, ${kind}`, peer.name, [figures[kind]]);
      }
    }
  }
  process.stdout.write(rates.toMarkdown() + costs.toMarkdown());
}

/** The peers take turns here too. V8 discards compiled code in an idle process, so all must have waited equally long. */
async function warmUp(peers: readonly BenchmarkedSystem[], operation: Operation, client: Client): Promise<void> {
  const files = peers.map(() => 0);
  while (Math.min(...files) < options['warm-up']) {
    for (const [at, peer] of peers.entries()) files[at]! += await client(peer, operation);
  }
}

async function measure(peer: BenchmarkedSystem, operation: Operation, client: Client): Promise<Round> {
  const { namenodePid, datanodePids } = peer;
  const datanodesMs = (): number => datanodePids.reduce((sum, pid) => sum + cpuMs(pid), 0);
  // Apache's threads come and go.
  const before = (peer.name === 'apache' ? [] : datanodePids).map((pid) => ({ pid, threads: cpuSecondsByThread(pid) }));
  const [namenodeBeforeMs, datanodesBeforeMs, startMs] = [cpuMs(namenodePid), datanodesMs(), performance.now()];
  const files = await client(peer, operation);
  const rate = (1000 * files) / (performance.now() - startMs);
  const namenode = (1000 * (cpuMs(namenodePid) - namenodeBeforeMs)) / files;
  const datanodes = (1000 * (datanodesMs() - datanodesBeforeMs)) / files;
  const round: Round = {
    rate,
    namenode,
    datanodes,
    servers: namenode + datanodes,
    'main thread': 0,
    workers: 0,
    'thread pool': 0,
    V8: 0,
  };
  for (const { pid, threads } of before) {
    for (const [at, [id, seconds]] of [...cpuSecondsByThread(pid)].entries()) {
      round[kindOf(pid, id, at)] += (1e6 * (seconds - (threads.get(id) ?? 0))) / files;
    }
  }
  return round;
}

/** An idle thread of the pool waits for a futex, and a worker for its event loop. */
function kindOf(pid: number, id: number, position: number): (typeof THREAD_KINDS)[number] {
  if (id === pid) return 'main thread';
  if (position <= V8_THREADS) return 'V8';
  return readThreadFile(pid, id, 'wchan')?.includes('futex') ? 'thread pool' : 'workers';
}
