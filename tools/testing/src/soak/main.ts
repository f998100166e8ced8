import { userInfo } from 'node:os';
import { seededRandom } from '@rfs/base/system';
import type { DfsClient } from '@rfs/client/dfs';
import { DatanodeReportTypeProto } from '@rfs/protocol/messages';
import { dfsClientOf, ProcessCluster, until } from '../cluster/index.js';
import { injectDatanodeFaults, injectNamenodeFaults, type SoakFaultOptions } from './faults.js';
import { FaultyDatanode } from './faulty-datanode.js';
import { formatResourceSampleRow, type ProcessResourceSample, sampleProcessResources } from './resource-samples.js';
import type { SoakTestFile } from './test-file.js';
import { type SoakTotals, SoakWorker } from './traffic.js';
import { findUnhealthyBlocks, fsckCorruptBlockLines } from './unhealthy-blocks.js';
import { SoakWebHdfsClient } from './webhdfs-client.js';

/**
 * `main.js MINUTES LIBRARY WORK SEED`: runs a cluster of three namenodes and four datanodes with mixed traffic, while
 * one daemon after another fails. Prints a line that begins with ok for each successful check. The exit code is 1 when
 * a byte was wrong or lost. LIBRARY is made from `tools/testing/clients/disks/faulty_disk.c`.
 */
const [minutes = '10', library = '', work = '', seed = '1'] = process.argv.slice(2);
const DATANODES = 4;
const LANES = 6;
const SAMPLES = 30;
/**
 * An increase above these limits cannot be explained by the garbage collector or by connections that stay open for a
 * while.
 */
const MORE_MIB = 150;
const MORE_FILES = 30;
const SETTINGS = {
  'dfs.replication': '3',
  'dfs.heartbeat.interval': '500ms',
  'dfs.namenode.heartbeat.recheck-interval': '5000',
  'dfs.namenode.redundancy.interval.seconds': '1',
  'dfs.namenode.reconstruction.pending.timeout-sec': '10',
  'dfs.client.socket-timeout': '5000',
  'rfs.datanode.socket-timeout.min': '5000',
  'dfs.datanode.disk.check.timeout': '12s',
  'dfs.datanode.failed.volumes.tolerated': '1',
};

const begunMs = performance.now();
const seconds = (): string => ((performance.now() - begunMs) / 1000).toFixed(0).padStart(5);
const printLine = (text: string): void => {
  process.stdout.write(`${text}\n`);
};
const log = (text: string): void => printLine(`${seconds()} s  ${text}`);

for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1));

const words = Object.entries(SETTINGS).flatMap(([name, value]) => ['-D', `${name}=${value}`]);
const cluster = await ProcessCluster.start(
  '--dir',
  `${work}/cluster`,
  '--namenodes',
  '3',
  '--datanodes',
  '0',
  ...words,
);
const conf = ['--conf', cluster.description.conf, ...words];
const datanodes = Array.from(
  { length: DATANODES },
  (_, number) => new FaultyDatanode(`datanode${number + 1}`, library, work, conf),
);
const clients: DfsClient[] = [];
const all = new Set<SoakTestFile>();
const tally: SoakTotals = { writes: 0, reads: 0, readBytes: 0, failures: new Map() };

/** Memory and file descriptors of each daemon, the namenodes first. */
const samples = (): (ProcessResourceSample | undefined)[] =>
  [...cluster.now().namenodes, ...datanodes].map(({ pid }) => sampleProcessResources(pid));

/** Runs traffic and faults. Prints a row of the table from time to time. */
async function soak(shouldContinue: () => boolean): Promise<void> {
  let broken = false;
  const breaking = async (work: Promise<void>): Promise<void> => {
    try {
      await work;
    } catch (error) {
      broken = true;
      throw error;
    }
  };
  const still = (): boolean => !broken && shouldContinue();
  const optionsOf = (whose: string): SoakFaultOptions => ({
    random: seededRandom(`${seed}/${whose}`),
    shouldContinue: still,
    log,
  });
  let number = 0;
  const lanes = clients.map((client, lane) => {
    const web = new SoakWebHdfsClient(`http://${cluster.description.namenodes[lane % 3]!.http}`, userInfo().username);
    return new SoakWorker(client, web, seededRandom(`${seed}/${lane}`), all, tally, () => number++, log);
  });
  const sampling = setInterval(
    () => printLine(formatResourceSampleRow(`${seconds()} s`, samples())),
    (Number(minutes) * 60_000) / SAMPLES,
  );
  const parts = [
    ...lanes.map((lane) => breaking(lane.run(still))),
    breaking(injectDatanodeFaults(datanodes, optionsOf('datanodes'))),
    breaking(injectNamenodeFaults(cluster, optionsOf('namenodes'))),
  ];
  try {
    await Promise.all(parts);
  } finally {
    clearInterval(sampling);
    // After a fault, the others end soon. Until then they may still start a daemon again.
    await Promise.allSettled(parts);
    for (const [text, count] of tally.failures) log(`${count} times failed: ${text}`);
  }
  await until('all datanodes serve again', () => allServe());
  log('all datanodes serve again');
  for (const file of all) await lanes[0]!.read(file);
}

async function allServe(): Promise<boolean> {
  const ports = new Set((await clients[0]!.datanodeReport(DatanodeReportTypeProto.LIVE)).map(({ id }) => id.xferPort));
  return ports.size >= DATANODES;
}

async function run(): Promise<void> {
  for (let lane = 0; lane < LANES; lane++) clients.push(dfsClientOf(cluster, 'rfs'));
  await Promise.all(datanodes.map((datanode) => datanode.start()));
  await until('all datanodes serve', allServe);
  const names = [...cluster.description.namenodes.map(({ id }) => id), ...datanodes.map(({ name }) => name)];
  log('MiB of memory and descriptors of each daemon');
  printLine(formatResourceSampleRow('', names));
  const before = samples();
  printLine(formatResourceSampleRow('begin', before));
  const endMs = performance.now() + Number(minutes) * 60_000;
  await soak(() => performance.now() < endMs);
  const { writes, reads, readBytes } = tally;
  printLine(`ok ${writes} changes, ${reads} reads of ${Math.round(readBytes / 2 ** 20)} MiB: every byte right`);
  let healthProblems = '';
  const isHealthy = async (): Promise<boolean> => {
    healthProblems = await findUnhealthyBlocks(cluster);
    return healthProblems === '';
  };
  await until('every namenode finds every block well', isHealthy).finally(async () => {
    if (healthProblems !== '') log(`${healthProblems}\n${await fsckCorruptBlockLines(cluster)}`);
  });
  printLine('ok every block has its replicas again');
  for (const client of clients.slice(1)) client.close();
  const isFlat = (): boolean =>
    samples().every((sample, index) => {
      const { mib, files } = before[index]!;
      return sample !== undefined && sample.files <= files + MORE_FILES && sample.mib <= mib + MORE_MIB;
    });
  await until('memory and descriptors are given back', isFlat).finally(() =>
    printLine(formatResourceSampleRow('end', samples())),
  );
  printLine('ok nobody keeps memory or descriptors');
}

try {
  await run();
} catch (error) {
  log(`WRONG ${(error as Error).stack}`);
  process.exitCode = 1;
} finally {
  for (const client of clients) client.close();
  for (const datanode of datanodes) {
    for (const disk of [0, 1]) datanode.setDisk(disk, 'works');
    await datanode.end('SIGKILL');
  }
  await cluster.stop();
}
