import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { parseArgs } from 'node:util';
import { protocols } from '@rfs/protocol/rpc';
import { startFakeDatanodes } from './fake-datanodes/index.js';
import { type Call, Load } from './load/index.js';
import {
  anyReply,
  contentSummary,
  create,
  getFileInfo,
  listing,
  locations,
  makeFilesWithBlocks,
  makeHome,
} from './operations/index.js';
import { BOTH_CORES, rfsUp } from './peers/index.js';
import { table } from './report/index.js';

/**
 * What do threads for reads save the main thread of a namenode (rfs.namenode.reader.threads)? Namenodes with different
 * numbers of threads take turns. Nothing is pinned, so the rates say little on a small machine, but the processor time
 * shows what more cores would give.
 */
const { values } = parseArgs({
  options: {
    count: { type: 'string', default: '100000' },
    rounds: { type: 'string', default: '5' },
    threads: { type: 'string', default: '0,1,2' },
  },
});
const count = Number(values.count);
const FILES = 20_000;
const PER_FOLDER = 100;
const load = { connections: 8, clients: 16, user: 'bench' };

let made = 0;
const newFile = (): Call => create(`/bench/new/d${Math.floor(made / 1000)}/f${made++}`);
const file = (index: number): string => `/bench/files/d${Math.floor(index / PER_FOLDER)}/f${index}`;
const anyFile = (index: number): string => file((index * 7919) % FILES);
const info = (index: number): Call => getFileInfo(anyFile(index));
const sums = (): Call => contentSummary('/bench/files');

interface Case {
  readonly make: (index: number) => Call;
  readonly user?: string;
  /** Makes only one call in place of so many. */
  readonly each?: number;
}

const superuser = userInfo().username;
const CASES: Readonly<Record<string, Case>> = {
  getFileInfo: { make: info },
  getBlockLocations: { make: (index) => locations(anyFile(index)) },
  getListing: { make: (index) => listing(`/bench/files/d${index % (FILES / PER_FOLDER)}`) },
  'getContentSummary by a superuser': { make: sums, user: superuser },
  'getContentSummary by another user': { make: sums, each: 200 },
  '95 % getFileInfo, 5 % create': { make: (index) => (index % 20 === 0 ? newFile() : info(index)) },
  create: { make: newFile },
};

/** What a run used, in µs of processor time for each call, and the calls in a second. */
interface Cost {
  readonly mainUs: number;
  readonly othersUs: number;
  readonly perSecond: number;
}

const folder = mkdtempSync(join(tmpdir(), 'rfs-bench-readers-'));
const stops: (() => Promise<void>)[] = [];
try {
  const nodes = [];
  for (const threads of values.threads.split(',')) {
    const dir = join(folder, threads);
    mkdirSync(dir);
    const setting = `rfs.namenode.reader.threads=${threads}`;
    const args = ['--no-restart', '--dir', dir, '--datanodes', '0', '-D', setting];
    const { description, stop } = await rfsUp(args, BOTH_CORES);
    stops.push(stop);
    const [namenode] = description.namenodes;
    if (namenode === undefined) throw new Error('there is no namenode');
    await makeHome(namenode.rpc, load.user);
    const clients = new Map<string, Load>();
    for (const user of [superuser, load.user]) {
      clients.set(user, await Load.open(namenode.rpc, protocols.client, { ...load, user }));
    }
    const datanodes = await startFakeDatanodes(namenode.rpc, 3);
    await makeFilesWithBlocks(clients.get(load.user) as Load, datanodes, FILES, file);
    nodes.push({ threads, pid: namenode.pid, clients, datanodes });
  }
  const rows = [['', 'threads', 'main us', 'others us', 'calls/s']];
  for (const [name, { make, user = load.user, each = 1 }] of Object.entries(CASES)) {
    const costs = nodes.map((): Cost[] => []);
    for (let round = -1; round < Number(values.rounds); round++) {
      for (const [i, { pid, clients }] of nodes.entries()) {
        const cost = await measure(pid, clients.get(user) as Load, make, count / each);
        if (round >= 0) costs[i]?.push(cost); // the first round warms up
      }
    }
    for (const [i, { threads }] of nodes.entries()) {
      const seen = costs[i] as Cost[];
      const middle = (of: (cost: Cost) => number): number => seen.map(of).sort((a, b) => a - b)[seen.length >> 1] ?? 0;
      const rate = Math.round(middle((cost) => cost.perSecond)).toLocaleString('en');
      const spent = [middle((cost) => cost.mainUs), middle((cost) => cost.othersUs)].map((us) => us.toFixed(2));
      rows.push([name, threads, ...spent, rate]);
    }
  }
  process.stdout.write(table(rows));
  for (const { clients, datanodes } of nodes) {
    for (const one of clients.values()) one.close();
    for (const datanode of datanodes) datanode.stop();
  }
} finally {
  for (const stop of stops) await stop();
  rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
}

async function measure(pid: number, clients: Load, make: (index: number) => Call, count: number): Promise<Cost> {
  // A thread forgets the groups of a user after some seconds.
  await clients.run({ count: 100, make: info, check: anyReply });
  const before = threadTimes(pid);
  const { perSecond } = await clients.run({ count, make, check: anyReply });
  const after = threadTimes(pid);
  return {
    mainUs: (after.main - before.main) / count,
    othersUs: (after.others - before.others) / count,
    perSecond,
  };
}

/** The processor time of the main thread and of all other threads of a process, in µs. */
function threadTimes(pid: number): { readonly main: number; readonly others: number } {
  let main = 0;
  let others = 0;
  for (const thread of readdirSync(`/proc/${pid}/task`)) {
    const us = Number(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8').split(' ')[0]) / 1000;
    if (thread === String(pid)) main = us;
    else others += us;
  }
  return { main, others };
}
