import { userInfo } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { protocols } from '@rfs/protocol/rpc';
import { Load } from '../load/index.js';
import { makeFilesWithBlocks, mkdirs, trueReply } from '../operations/index.js';
import { BOTH_CORES, cpuMs, type Daemon, inScratch, PROGRAM, rfsUp, runProgram, sleep } from '../peers/index.js';
import { median, table } from '../report/index.js';
import { ReportingDatanode } from '../reporting-datanodes/index.js';

/**
 * Does a group's CPU time for a new file grow with the number of groups? Each group makes the same number of files with one
 * block and three replicas. The datanodes decide with their real code who gets which report.
 */
const { values } = parseArgs({
  options: { files: { type: 'string', default: '2000' }, groups: { type: 'string', default: '1,2,4,8' } },
});
/** For each group and turn. */
const FILES = Number(values.files);
const WARM_UP_TURNS = 3;
const TURNS = 4;
const REPLICAS = 3;
/** What the store writes later belongs to the turn. */
const SETTLE_MS = 300;
const { username: user } = userInfo();

const rows = [['groups', 'cpu us for a file, median group', 'root group', 'reported replicas for a file, per group']];
for (const count of values.groups.split(',').map(Number)) {
  process.stderr.write(`${count} groups\n`);
  await inScratch('divided-reports', async (scratch) => {
    const layout = ['--dir', join(scratch, 'cluster'), '--nameservices', `${count}`, '--datanodes', '0'];
    const { description, stop } = await rfsUp(layout, BOTH_CORES);
    const namenodes = description.namenodes as readonly Daemon[];
    const addresses = namenodes.map(({ rpc }) => rpc);
    const datanodes: ReportingDatanode[] = [];
    try {
      const loads = await Promise.all(namenodes.map(mountPointOf));
      for (let index = 0; index < REPLICAS; index++)
        datanodes.push(await ReportingDatanode.start(addresses, index, join(scratch, `data${index}`)));
      rows.push([`${count}`, ...(await measure(namenodes, loads, datanodes))]);
    } finally {
      await Promise.all(datanodes.map((datanode) => datanode.stop()));
      await stop();
    }
  });
}
process.stdout.write(table(rows));
process.exit(0);

/** Gives a group its directory, and returns clients that call it. */
async function mountPointOf({ rpc }: Daemon, at: number): Promise<Load> {
  const load = await Load.open(rpc, protocols.client, { connections: 4, clients: 32, user });
  await load.run({ count: 1, make: () => mkdirs(`/g${at}`), check: trueReply });
  const move = ['federation', '-fs', `hdfs://${rpc}`, 'move', `/g${at}`, `ns${at + 1}`, '--json'];
  if (at > 0) await runProgram(process.execPath, [PROGRAM, ...move]);
  return load;
}

/** The groups work one after the other, so each has the machine as a single one would. Its time includes that of waiting. */
async function measure(
  namenodes: readonly Daemon[],
  loads: readonly Load[],
  datanodes: readonly ReportingDatanode[],
): Promise<string[]> {
  const reported = () => datanodes.reduce((sum, { reportedReplicas }) => sum + reportedReplicas, 0);
  let before = { cpu: [0], reported: 0 };
  for (let turn = -WARM_UP_TURNS; turn < TURNS; turn++) {
    if (turn === 0) before = { cpu: namenodes.map(({ pid }) => cpuMs(pid)), reported: reported() };
    for (const [at, load] of loads.entries())
      await makeFilesWithBlocks(load, datanodes, FILES, (index) => `/g${at}/t${turn}/f${index}`);
    await sleep(SETTLE_MS);
  }
  const files = FILES * TURNS;
  const costsUs = namenodes.map(({ pid }, at) => (1000 * (cpuMs(pid) - (before.cpu[at] as number))) / files);
  const replicas = (reported() - before.reported) / files / namenodes.length;
  return [median(costsUs).toFixed(0), (costsUs[0] as number).toFixed(0), replicas.toFixed(1)];
}
