import { userInfo } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { protocols } from '@rfs/protocol/rpc';
import { type FakeDatanode, startFakeDatanodes } from '../fake-datanodes/index.js';
import { RpcLoadGenerator } from '../load/index.js';
import { expectTrueReply, makeFilesWithBlocks, mkdirsCall } from '../operations/index.js';
import { option, parseNumber, parseOptions } from '../options/index.js';
import {
  cpuMs,
  type QuorumDaemon,
  RFS_PROGRAM_PATH,
  rfsUp,
  runProgram,
  SERVER_AND_LOAD_CORES,
  sleep,
  withScratchDirectory,
} from '../peers/index.js';
import { formatRounds, markdownTable, median } from '../report/index.js';

/**
 * Does a group's CPU time for a new file grow with the number of groups? Each group makes the same number of files with one
 * block and three replicas. The datanodes decide with their real code who gets which report.
 */
const options = parseOptions({
  files: option.number(2000),
  groups: option.list('1,2,4,8', parseNumber),
  rounds: option.number(3),
});
/** For each group and turn. */
const FILES = options.files;
const WARM_UP_TURNS = 3;
const TURNS = 4;
const REPLICAS = 3;
/** What the store writes later belongs to the turn. */
const SETTLE_MS = 300;
const IDLE_MS = 5000;
const { username: user } = userInfo();
const TITLES = [
  'groups',
  'CPU µs for a file',
  'without the idle time',
  'idle, % of a core',
  'reported replicas for a file, per group',
];

const rounds: number[][][] = options.groups.map(() => []);
// The sizes take turns, because the speed of a machine drifts.
for (let round = 0; round < options.rounds; round++) {
  for (const [at, count] of options.groups.entries()) rounds[at]!.push(await measureNewCluster(count));
}
const rows = rounds.map((figures, at) => [
  `${options.groups[at]}`,
  ...TITLES.slice(1).map((_, column) => formatRounds(figures.map((round) => round[column]!))),
]);
process.stdout.write(markdownTable([TITLES, ...rows]));
process.exit(0);

function measureNewCluster(groupCount: number): Promise<number[]> {
  process.stderr.write(`${groupCount} groups\n`);
  return withScratchDirectory('divided-reports', async (scratch) => {
    const layout = ['--dir', join(scratch, 'cluster'), '--nameservices', `${groupCount}`, '--datanodes', '0'];
    const { description, stop } = await rfsUp(layout, SERVER_AND_LOAD_CORES);
    const namenodes = description.namenodes as readonly QuorumDaemon[];
    const addresses = namenodes.map(({ rpc }) => rpc);
    const datanodes: FakeDatanode[] = [];
    try {
      const loads = await Promise.all(namenodes.map(mountPointOf));
      datanodes.push(...(await startFakeDatanodes(addresses, REPLICAS)));
      return await measure(namenodes, loads, datanodes);
    } finally {
      for (const datanode of datanodes) datanode.stop();
      await stop();
    }
  });
}

/** Gives a group its directory, and returns clients that call it. */
async function mountPointOf({ rpc }: QuorumDaemon, at: number): Promise<RpcLoadGenerator> {
  const load = await RpcLoadGenerator.open(rpc, protocols.client, { connections: 4, clients: 32, user });
  await load.run({ count: 1, make: () => mkdirsCall(`/g${at}`), check: expectTrueReply });
  const move = ['federation', '-fs', `hdfs://${rpc}`, 'move', `/g${at}`, `ns${at + 1}`, '--json'];
  if (at > 0) await runProgram(process.execPath, [RFS_PROGRAM_PATH, ...move]);
  return load;
}

/**
 * The groups work one after the other, so each has the machine as a single one would. A run with more groups takes
 * longer, so the CPU time of an idle group is measured too. The figures are those of the median group.
 */
async function measure(
  namenodes: readonly QuorumDaemon[],
  loads: readonly RpcLoadGenerator[],
  datanodes: readonly FakeDatanode[],
): Promise<number[]> {
  const reported = () => datanodes.reduce((sum, { reportedReplicas }) => sum + reportedReplicas, 0);
  const usedMs = () => namenodes.map(({ pid }) => cpuMs(pid));
  /** What each group uses during `work`, and how long that takes. */
  const during = async (work: () => Promise<unknown>) => {
    const [before, startMs] = [usedMs(), performance.now()];
    await work();
    return { cpuMs: usedMs().map((ms, at) => ms - (before[at] as number)), tookMs: performance.now() - startMs };
  };
  const play = async (name: string, turns: number): Promise<void> => {
    for (let turn = 0; turn < turns; turn++) {
      for (const [at, load] of loads.entries())
        await makeFilesWithBlocks(load, datanodes, FILES, (index) => `/g${at}/${name}${turn}/f${index}`);
      await sleep(SETTLE_MS);
    }
  };
  await play('warm', WARM_UP_TURNS);
  const reportedBefore = reported();
  const busy = await during(() => play('turn', TURNS));
  const files = FILES * TURNS;
  const replicas = (reported() - reportedBefore) / files / namenodes.length;
  const idle = await during(() => sleep(IDLE_MS));
  const idleShare = median(idle.cpuMs) / idle.tookMs;
  const costsMs = [median(busy.cpuMs), median(busy.cpuMs) - idleShare * busy.tookMs];
  return [...costsMs.map((ms) => (1000 * ms) / files), 100 * idleShare, replicas];
}
