import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { DatanodeReportTypeProto, type GetDatanodeReportResponseProto } from '@rfs/protocol/messages';
import {
  EmulatedDisk,
  formatDiskCost,
  HARD_DISK_SPEED,
  type HadoopSettings,
  hasExited,
  startHadoopLoadClient,
  writeConfiguration,
} from '../disks/index.js';
import { hadoopClassPath } from '../peers/index.js';
import { REPLICAS } from '../scale/index.js';
import { NamenodeCluster } from './cluster.js';
import {
  apacheReplicationStreamSettings,
  type FleetScenario,
  MB,
  type ScenarioRun,
  secondsUntil,
  sum,
} from './scenario.js';

const NAMES = ['dn0', 'dn1', 'dn2', 'dn3', 'dn4'];
const START_SECONDS = 240;
const TINY = { files: 2000, bytes: 512, watchedSeconds: 20 };
const READ_BYTES = 1024 * MB;
const READERS = 8;
const DIRTY_LIMIT_BYTES = 32 * MB;
/** The data would fit into the page cache, which that of a real datanode does not. */
const UNCACHED: HadoopSettings = {
  'dfs.datanode.drop.cache.behind.reads': true,
  'dfs.datanode.drop.cache.behind.writes': true,
};

export const tinyBlockRepairScenario: FleetScenario = {
  play: copyTinyBlocks,
  tuning: apacheReplicationStreamSettings(100),
};
export const repairWithReadersScenario: FleetScenario = {
  play: repairBesideReaders,
  tuning: apacheReplicationStreamSettings(20),
};

async function copyTinyBlocks(run: ScenarioRun): Promise<void> {
  const cluster = await startWithFiles(
    run,
    NAMES.map((name) => run.testbed.subdirectory(name)),
    TINY,
  );
  const lost = await cluster.killDatanode();
  const seconds = await secondsUntil(cluster.isRedundant, TINY.watchedSeconds);
  const copied = lost - (await cluster.missingReplicas());
  run.record('tiny blocks that four real datanodes copy per second', copied / Math.min(seconds, TINY.watchedSeconds));
}

async function repairBesideReaders(run: ScenarioRun): Promise<void> {
  const { testbed, blockBytes: bytes } = run;
  const files = Math.ceil(READ_BYTES / bytes);
  if (process.getuid?.() !== 0) throw new Error('the disk model needs root, for FUSE and loop devices');
  const disks = NAMES.map(
    (name) => new EmulatedDisk(testbed, name, { type: 'ext4', readaheadKb: 4096 }, DIRTY_LIMIT_BYTES),
  );
  const cluster = await startWithFiles(
    run,
    disks.map(({ mountPoint }) => join(mountPoint, 'data')),
    { files, bytes },
    UNCACHED,
  );
  for (const disk of disks) {
    await disk.evictReplicas();
    await disk.setSpeed(HARD_DISK_SPEED);
  }
  const readDuring = async (action: () => Promise<number>) => {
    const flag = join(testbed.directory, 'reading');
    writeFileSync(flag, '');
    const [read, measured] = await Promise.all([
      cluster.load(`read files=${files} threads=${READERS} while=${flag}`),
      EmulatedDisk.during(disks.slice(1), action).finally(() => rmSync(flag)),
    ]);
    return { ...read, ...measured };
  };
  // Until the datanode is declared dead, the readers have the same four disks as during the repair.
  const before = await readDuring(cluster.killDatanode);
  const during = await readDuring(() => secondsUntil(cluster.isRedundant, run.timeoutSeconds));
  const copiedMegabytes = (before.result * bytes) / 1e6;
  process.stderr.write(
    `${run.system.name}: before the repair: ${formatDiskCost(before.work, before.megabytes)}\n` +
      `${run.system.name}: during the repair: ${formatDiskCost(during.work, during.megabytes + 2 * copiedMegabytes)}\n`,
  );
  run.record('one of five real datanodes is killed while clients read: full redundancy, s', during.result);
  run.record('... repair, MB/s', copiedMegabytes / during.result);
  run.record('... readers before the repair, MB/s', before.megabytesPerSecond);
  run.record('... readers during the repair, MB/s', during.megabytesPerSecond);
}

/** Starts a real datanode on each directory. Hadoop's client then writes files of one block. */
async function startWithFiles(
  run: ScenarioRun,
  directories: readonly string[],
  { files, bytes }: { files: number; bytes: number },
  settings: HadoopSettings = {},
) {
  const { testbed } = run;
  const cluster = await NamenodeCluster.start(run, {
    files: 0,
    settings: { 'dfs.block.scanner.volume.bytes.per.second': 0, ...settings },
  });
  const datanodes = await Promise.all(NAMES.map((name, at) => cluster.startDatanode(name, directories[at]!)));
  const load = startHadoopLoadClient(testbed, await hadoopClassPath(writeConfiguration(testbed, cluster.settings)));
  const { leader } = cluster;
  const report = { method: 'getDatanodeReport', message: { type: DatanodeReportTypeProto.LIVE } };
  const live = async () => (await leader.call<GetDatanodeReportResponseProto>(report)).di;
  const missingReplicas = async (): Promise<number> =>
    REPLICAS * files - sum((await live()).map(({ numBlocks = 0 }) => numBlocks));
  const isRedundant = async (): Promise<boolean> => (await missingReplicas()) <= 0;
  const areReady = async (): Promise<boolean> => {
    const exited = datanodes.findIndex(hasExited);
    if (exited >= 0) throw testbed.exitError(NAMES[exited]!);
    return (await live()).filter(({ capacity }) => capacity).length === NAMES.length;
  };
  if (!Number.isFinite(await secondsUntil(areReady, START_SECONDS)))
    throw new Error(`the datanodes are not ready after ${START_SECONDS} s; ${(await live()).length} have registered`);
  await cluster.leaveSafeMode();
  await load(`write length=${bytes} count=${files} threads=8`);
  await leader.until(isRedundant);
  /** Resolves to the number of lost replicas, when the namenode has declared the datanode dead. */
  const killDatanode = async (): Promise<number> => {
    const before = await live();
    datanodes[0]!.kill('SIGKILL');
    await leader.until(async () => (await live()).length < NAMES.length, 100);
    const left = (await live()).map(({ id }) => id.datanodeUuid);
    return before.find(({ id }) => !left.includes(id.datanodeUuid))!.numBlocks!;
  };
  return { load, killDatanode, missingReplicas, isRedundant };
}
