import { readFileSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import process from 'node:process';
import { clearDirectoryAndAwaitDeletion, FAST_DELETION_SETTINGS } from '../operations/index.js';
import { option, parseOptions } from '../options/index.js';
import {
  type BenchmarkedSystem,
  cpuMs,
  exitedChildrenCpuMs,
  hadoopClassPath,
  preparePageCacheMemory,
  runProgram,
  SERVER_AND_LOAD_CORES,
  sparkPython,
  withAllSystemsRunning,
} from '../peers/index.js';
import { markdownTable, median, type RoundResults, resultsTable, resultsToJson } from '../report/index.js';

/**
 * How fast are whole jobs? Hadoop's TestDFSIO writes and reads files, and Spark a table with many partitions. Both run in
 * local mode, with one namenode and three datanodes with three replicas. The peers alternate in each round, after a
 * warm-up. A second table shows the CPU time of the datanodes and of the job. All processes may use both cores.
 */
const options = parseOptions({
  peers: option.list('apache,rfs,apache-sync', String),
  files: option.number(4),
  megabytes: option.number(256),
  rounds: option.number(3),
  partitions: option.number(1000),
  json: option.flag(),
});
const REPLICAS = 3;
const OPERATIONS = ['write', 'read'] as const;
type Operation = (typeof OPERATIONS)[number];
/** Free memory for the job and the sockets. */
const SPARE_MEGABYTES = 2048;
const PARTITIONS = resolve(import.meta.dirname, '../../python/partitions.py');

interface Cost {
  readonly perSecond: number;
  readonly datanodesMs: number;
  readonly jobMs: number;
}

const python = await sparkPython();
const megabytes = options.files * options.megabytes;
const properties = { 'dfs.replication': String(REPLICAS), ...FAST_DELETION_SETTINGS };
await withAllSystemsRunning(
  { peers: options.peers, datanodes: REPLICAS, cores: SERVER_AND_LOAD_CORES, properties },
  async (peers) => {
    const sides = peers.map((peer) => ({ peer, write: [] as Cost[], read: [] as Cost[] }));
    for (let round = 0; round <= options.rounds; round++) {
      for (const side of sides) {
        const freeMemory = preparePageCacheMemory(REPLICAS * megabytes + SPARE_MEGABYTES);
        for (const operation of OPERATIONS) side[operation].push(await testDfsIo(side.peer, operation));
        await clearDirectoryAndAwaitDeletion(side.peer, '/benchmarks');
        freeMemory();
      }
    }
    const middle = (all: readonly Cost[], figure: keyof Cost): number =>
      median(all.slice(1).map((each) => each[figure]));
    const results = new Map<string, RoundResults>();
    const sparkRates = await spark(peers);
    for (const [index, side] of sides.entries()) {
      const rates = OPERATIONS.map(
        (operation) =>
          [`TestDFSIO ${operation}, MB/s`, side[operation].slice(1).map(({ perSecond }) => perSecond)] as const,
      );
      results.set(side.peer.name, new Map([...rates, ...sparkRates[index]!]));
    }
    const costs = OPERATIONS.flatMap((operation) =>
      sides.map((side) => [
        `${operation} at ${side.peer.name}`,
        ...(['datanodesMs', 'jobMs'] as const).map((figure) => (middle(side[operation], figure) / 1000).toFixed(1)),
      ]),
    );
    const costTable = markdownTable([['CPU seconds of TestDFSIO', 'the datanodes', 'the job'], ...costs]);
    process.stdout.write(options.json ? resultsToJson(results) : resultsTable('whole jobs', results) + costTable);
  },
);

/** The throughput is the one that the job itself reports. */
async function testDfsIo(peer: BenchmarkedSystem, operation: Operation): Promise<Cost> {
  const datanodesMs = (): number => peer.datanodePids.reduce((sum, pid) => sum + cpuMs(pid), 0);
  const classes = await hadoopClassPath(peer.conf);
  const [datanodesBeforeMs, jobsBeforeMs] = [datanodesMs(), exitedChildrenCpuMs()];
  const scratch = dirname(peer.conf);
  const result = join(scratch, `dfsio-${operation}.txt`);
  // TestDFSIO appends to this file.
  rmSync(result, { force: true });
  await runProgram('java', [
    ...['-Xmx1g', '-cp', classes, 'org.apache.hadoop.fs.TestDFSIO'],
    ...['-D', `hadoop.tmp.dir=${scratch}/mapreduce`, '-D', `mapreduce.jobtracker.staging.root.dir=${scratch}/staging`],
    ...[`-${operation}`, '-nrFiles', `${options.files}`, '-size', `${options.megabytes}MB`, '-resFile', result],
  ]);
  const rate = /Throughput mb\/sec: ([\d.]+)/.exec(readFileSync(result, 'utf8'))?.[1];
  if (rate === undefined) throw new Error(`TestDFSIO reports no throughput in ${result}`);
  return {
    perSecond: Number(rate),
    datanodesMs: datanodesMs() - datanodesBeforeMs,
    jobMs: exitedChildrenCpuMs() - jobsBeforeMs,
  };
}

/** For each peer, the rates of all rounds. */
async function spark(peers: readonly BenchmarkedSystem[]): Promise<RoundResults[]> {
  const roots = peers.map(({ rpc }) => `hdfs://${rpc}/spark`);
  const output = await runProgram(python, [PARTITIONS, `${options.partitions}`, `${options.rounds}`, ...roots]);
  const durationsMs = JSON.parse(output.trim().split('\n').at(-1)!) as Record<Operation, number>[][];
  const rate = (ms: number): number => (1000 * options.partitions) / ms;
  return durationsMs.map(
    (rounds) =>
      new Map(
        OPERATIONS.map((operation) => [
          `Spark ${operation}, partitions/s`,
          rounds.map((round) => rate(round[operation])),
        ]),
      ),
  );
}
