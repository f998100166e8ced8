import { closeSync, ftruncateSync, mkdirSync, openSync, readdirSync, renameSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type BenchmarkedSystemName, sparkPython } from '../peers/index.js';
import { blockIdOf, FILE_BYTES, generationStampOf } from '../scale/index.js';
import { DiskBenchCluster } from './cluster.js';
import { EmulatedDisk, formatDiskActivity, formatDiskCost, UNLIMITED_DISK_SPEED } from './emulated-disk.js';
import type { Testbed } from './testbed.js';
import {
  COLUMN_BYTES,
  COLUMNS,
  DIRTY_LIMIT_BYTES,
  type DiskBenchPlan,
  FILE_LENGTH,
  FILES,
  HEALTHY_DISK_SPEED,
  MIB,
  SLOW_DISK_SPEED,
} from './workloads.js';

const PARQUET_QUERY = resolve(import.meta.dirname, '../../python/parquet_query.py');
const LARGE_FILES = `name=/large/ files=${FILES} length=${FILE_LENGTH}`;

/** Measures the rows that need one disk with large files. */
export async function measureOneDisk(
  testbed: Testbed,
  peer: BenchmarkedSystemName,
  plan: DiskBenchPlan,
): Promise<void> {
  const runs = plan.runsOf(['hflush', 'pread', 'parquet', 'sequential', 'hsync', 'shared', 'spark']);
  if (runs.length === 0) return;
  const disk = new EmulatedDisk(testbed, 'disk', plan.fileSystem, DIRTY_LIMIT_BYTES);
  const cluster = await DiskBenchCluster.start(testbed, peer, [[disk]]);
  const { load } = cluster;
  const { seconds } = plan;
  const readers = `read ${LARGE_FILES} threads=8 + pread ${LARGE_FILES} size=65536 threads=16`;
  const bulkWriter = `write name=/bulk/ files=1 length=${1024 * MIB}`;
  let query: (() => Promise<number>) | undefined;
  const measures = {
    hflush: async () => (await load(`hflush size=300 rate=50 seconds=${Math.ceil(seconds / 2)} + ${readers}`)).medianMs,
    pread: async () => (await load(`pread ${LARGE_FILES} size=${MIB} threads=8 count=64`)).perSecond,
    parquet: async () => (await load(`parquet ${LARGE_FILES} size=${COLUMN_BYTES} threads=8 count=${FILES}`)).perSecond,
    sequential: async () =>
      (await load(`read ${LARGE_FILES} threads=8 count=${FILES} seconds=${seconds}`)).megabytesPerSecond,
    hsync: async () => (await load(`hsync size=300 seconds=${2 * seconds} + ${bulkWriter}`)).maxMs / 1000,
    shared: async () => (await load(`pread ${LARGE_FILES} size=${MIB} threads=8 count=64 + ${bulkWriter}`)).perSecond,
    spark: () => query!(),
  };
  for (const [index, { settings, rows }] of runs.entries()) {
    await cluster.killDatanodes();
    await cluster.startDatanodes(settings);
    if (index === 0) await load(`write ${LARGE_FILES} count=${FILES}`);
    if (rows.includes('spark')) query ??= await prepareSpark(testbed, cluster);
    // The warm-up of the compilers.
    await load(`hflush size=300 count=500 + read ${LARGE_FILES} + pread ${LARGE_FILES} size=65536`);
    for (const row of repeated(rows, plan.rounds)) {
      await disk.evictReplicas();
      await disk.setSpeed(plan.disk);
      const { result, work } = await EmulatedDisk.during([disk], measures[row]);
      plan.record(row, settings, result, formatDiskActivity(work));
      await disk.setSpeed(UNLIMITED_DISK_SPEED);
    }
  }
}

function repeated<T>(items: readonly T[], count: number): T[] {
  return Array.from({ length: count }, () => items).flat();
}

/** Writes the table and warms Spark up. Returns a function that runs the query, and gives its duration in seconds. */
async function prepareSpark(testbed: Testbed, cluster: DiskBenchCluster): Promise<() => Promise<number>> {
  const shape = [FILES, COLUMN_BYTES / BigInt64Array.BYTES_PER_ELEMENT, COLUMNS].map(String);
  const command = [await sparkPython(), PARQUET_QUERY, testbed.subdirectory('spark'), ...shape];
  const spark = testbed.startCoprocess<{ seconds: number }>('spark', command);
  const query = async (): Promise<number> => (await spark(`query ${cluster.uri}/table`)).seconds;
  await spark(`write ${cluster.uri}/table`);
  for (let round = 0; round < 5; round++) await query();
  return query;
}

/** Measures the start of a datanode after a clean stop and a reboot, until a client has read a file. */
export async function measureDatanodeRestart(
  testbed: Testbed,
  peer: BenchmarkedSystemName,
  plan: DiskBenchPlan,
): Promise<void> {
  const [run] = plan.runsOf(['restart']);
  if (run === undefined) return;
  const disk = new EmulatedDisk(testbed, 'disk', plan.fileSystem, DIRTY_LIMIT_BYTES);
  const cluster = await DiskBenchCluster.start(testbed, peer, [[disk]], plan.replicas);
  await cluster.startDatanodes(run.settings, 'write name=/file length=1000 count=1');
  await cluster.killDatanodes();
  createSparseReplicas(join(disk.mountPoint, 'data/current'), plan.replicas);
  const serve = () => cluster.startDatanodes(run.settings, 'read name=/file count=1');
  await serve();
  for (let round = 0; round < plan.rounds; round++) {
    await cluster.stopDatanodes();
    disk.remount();
    // At the reduced speed of the other rows, a scan would take minutes.
    await disk.setSpeed(plan.disk.kind === 'hdd' ? { iops: 150, megabytesPerSecond: 150, kind: 'hdd' } : plan.disk);
    const { work } = await EmulatedDisk.during([disk], serve);
    plan.record('restart', run.settings, work.busySeconds, formatDiskActivity(work));
    await disk.setSpeed(UNLIMITED_DISK_SPEED);
  }
}

/** The replicas of the files of bench/src/scale. They are created in rbw and moved in a scattered order, as in a large cluster. */
function createSparseReplicas(current: string, count: number): void {
  const PRIME = 611_953;
  const META_BYTES = 7 + 4 * Math.ceil(FILE_BYTES / 512);
  const pool = join(current, readdirSync(current).find((name) => name.startsWith('BP-'))!, 'current');
  const subdirectory = (id: number): string => `${pool}/finalized/subdir${(id >> 16) & 31}/subdir${(id >> 8) & 31}`;
  const create = (path: string, bytes: number): void => {
    const file = openSync(`${pool}/rbw/new`, 'w');
    ftruncateSync(file, bytes);
    closeSync(file);
    renameSync(`${pool}/rbw/new`, path);
  };
  for (let file = 0; file < count; file++) mkdirSync(subdirectory(blockIdOf(file)), { recursive: true });
  for (let at = 0; at < count; at++) {
    const file = (at * PRIME) % count;
    const block = `${subdirectory(blockIdOf(file))}/blk_${blockIdOf(file)}`;
    create(block, FILE_BYTES);
    create(`${block}_${generationStampOf(file)}.meta`, META_BYTES);
  }
}

/** Measures four writers on a datanode with four disks. The time that it needs to notice the slow disk is included. */
export async function measureFourDisks(
  testbed: Testbed,
  peer: BenchmarkedSystemName,
  plan: DiskBenchPlan,
): Promise<void> {
  const runs = plan.runsOf(['equal', 'slow']);
  if (runs.length === 0) return;
  const disks = [1, 2, 3, 4].map((number) => new EmulatedDisk(testbed, `disk${number}`, plan.fileSystem, 8 * MIB));
  const cluster = await DiskBenchCluster.start(testbed, peer, [disks]);
  // Each round has a new datanode process, which does not know the slow disk yet.
  for (const [round, { settings, rows }] of repeated(runs, plan.rounds).entries()) {
    for (const disk of disks) await disk.setSpeed(UNLIMITED_DISK_SPEED);
    await cluster.killDatanodes();
    await cluster.startDatanodes(settings);
    // The warm-up of the compilers. It also creates the directory for the replicas on each disk.
    await cluster.load(`write name=/${round}/warm-up/ length=${8 * MIB} threads=4 count=8`);
    for (const row of rows) {
      for (const [index, disk] of disks.entries()) {
        await disk.evictReplicas();
        await disk.setSpeed(row === 'slow' && index === 0 ? SLOW_DISK_SPEED : HEALTHY_DISK_SPEED);
      }
      const seconds = row === 'slow' ? 2 * plan.seconds : plan.seconds;
      const write = () => cluster.load(`write name=/${round}/${row}/ length=${8 * MIB} threads=4 seconds=${seconds}`);
      const { result, work } = await EmulatedDisk.during(disks, write);
      plan.record(row, settings, result.megabytesPerSecond, formatDiskCost(work, result.megabytes));
    }
  }
}
