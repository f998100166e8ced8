import process from 'node:process';
import { parseArgs } from 'node:util';
import { protocols } from '@rfs/protocol/rpc';
import { Load, LoadConnection, type Measure, summarize, type Work } from '../load/index.js';
import { FileTree, makeHome, mkdirs, trueReply } from '../operations/index.js';
import { cpuMs, onQuorums, type Quorum, sleep } from '../peers/index.js';
import { jsonOf, median, metadataTable, type ServerMeasure } from '../report/index.js';

/**
 * How many changes per second does a group do that writes each change to two of three disks? How long does one change
 * take under light load, and how much CPU time do the active namenode and the others need? Three rfs namenodes
 * are compared with Apache's active namenode and three journal nodes. The two groups take turns of about ten thousand
 * changes, so that both are affected equally by other work on the machine. All processes, also the load, share all
 * cores and the disk.
 */
const { values } = parseArgs({
  options: {
    peers: { type: 'string', default: 'apache,rfs' },
    namenodes: { type: 'string', default: '3' },
    count: { type: 'string', default: '200000' },
    connections: { type: 'string', default: '8' },
    clients: { type: 'string', default: '32' },
    light: { type: 'string', default: '500' },
    only: { type: 'string', default: '' },
    json: { type: 'boolean', default: false },
  },
});
/** Each client creates and deletes files of its own, one after the other, as a job does when it commits its output. */
const LIVES = 'create to delete';
const CHANGES = new Set(['mkdirs', 'create', 'complete', 'rename', 'delete', LIVES]);
const LIGHT = 'mkdirs, one client, 50/s';
const LIGHT_PERIOD_MS = 20;
/** Each group does its share of an operation in this many turns. */
const TURNS = 5;
const PAUSE_MS = 300;
const USER = 'bench';

const clients = { connections: Number(values.connections), clients: Number(values.clients) };
const results = await onQuorums(values.peers.split(','), values.namenodes, measureAll);
process.stdout.write(values.json ? jsonOf(results) : metadataTable(results));

async function measureAll(quorums: readonly Quorum[]): Promise<Map<string, Map<string, ServerMeasure>>> {
  const tree = new FileTree(Number(values.count), 3);
  const terms = await Promise.all(quorums.map(({ term }) => term?.()));
  const loads: Load[] = [];
  for (const { active } of quorums) {
    await makeHome(active.rpc, USER);
    const load = await Load.open(active.rpc, protocols.client, { ...clients, user: USER });
    await tree.prepare(load);
    loads.push(load);
  }
  const results = new Map(quorums.map(({ name }) => [name, new Map<string, ServerMeasure>()]));
  const note = async (name: string, turns: number, work: (peer: number, turn: number) => Promise<Measure>) => {
    const parts = quorums.map((): ServerMeasure[] => []);
    for (let turn = 0; turn < turns; turn++) {
      for (const [peer, quorum] of quorums.entries()) {
        parts[peer]!.push(await costed(quorum, () => work(peer, turn)));
      }
    }
    for (const [peer, quorum] of quorums.entries()) {
      const measure = together(parts[peer]!);
      results.get(quorum.name)?.set(name, measure);
      process.stderr.write(`${quorum.name} ${name} ${Math.round(measure.perSecond)}/s\n`);
    }
  };
  const lives = tree.lives(clients.connections, clients.clients);
  for (const [name, { warmUp, measured }] of [...tree.operations(), [LIVES, lives] as const]) {
    if (!CHANGES.has(name) || (values.only !== '' && !values.only.split(',').includes(name))) continue;
    for (const load of loads) await load.run(warmUp);
    await note(name, TURNS, (peer, turn) => (loads[peer] as Load).run(partOf(measured, turn)));
  }
  for (const load of loads) load.close();
  await note(LIGHT, TURNS, (peer, turn) => lightLoad((quorums[peer] as Quorum).active.rpc, turn));
  for (const [peer, { name, term }] of quorums.entries()) {
    // Nobody has failed, so each election is a false alarm.
    if (term !== undefined) process.stderr.write(`${name}: ${(await term()) - (terms[peer] as number)} elections\n`);
  }
  return results;
}

/** The calls of one turn out of {@link TURNS}. */
function partOf({ count, make, check }: Work, turn: number): Work {
  const from = Math.floor((count * turn) / TURNS);
  return { count: Math.floor((count * (turn + 1)) / TURNS) - from, make: (index) => make(from + index), check };
}

/**
 * Waits a little after the last answer. So what a store writes later counts as this group's cost and does not disturb
 * the next group.
 */
async function costed(quorum: Quorum, work: () => Promise<Measure>): Promise<ServerMeasure> {
  const before = usedMs(quorum);
  const measure = await work();
  await sleep(PAUSE_MS);
  const after = usedMs(quorum);
  const perCall = 1000 / measure.count;
  const cpuUs = (after.active - before.active) * perCall;
  return { ...measure, cpuUs, othersUs: (after.others - before.others) * perCall };
}

/**
 * Combines the turns of one operation: sums of counts and times, the quantiles of the median turn, and the longest wait
 * of all turns.
 */
function together(parts: readonly ServerMeasure[]): ServerMeasure {
  const count = parts.reduce((sum, part) => sum + part.count, 0);
  const each = (value: (part: ServerMeasure) => number): number =>
    parts.reduce((sum, part) => sum + value(part) * part.count, 0) / count;
  return {
    count,
    perSecond: 1 / each(({ perSecond }) => 1 / perSecond),
    p50Ms: median(parts.map(({ p50Ms }) => p50Ms)),
    p99Ms: median(parts.map(({ p99Ms }) => p99Ms)),
    maxMs: Math.max(...parts.map(({ maxMs }) => maxMs)),
    cpuUs: each(({ cpuUs }) => cpuUs),
    othersUs: each(({ othersUs = 0 }) => othersUs),
  };
}

/** Makes one change after another and measures each one separately. */
async function lightLoad(rpc: string, turn: number): Promise<Measure> {
  const connection = await LoadConnection.open(rpc, protocols.client, USER);
  const count = Math.ceil(Number(values.light) / TURNS);
  const takenMs = new Float64Array(count);
  const startMs = performance.now();
  for (let i = 0; i < count; i++) {
    await sleep(startMs + i * LIGHT_PERIOD_MS - performance.now());
    const call = connection.encode(1, () => mkdirs(`/bench/made/light${turn}-${i}`));
    await connection.send(call, 1, trueReply, takenMs.subarray(i, i + 1));
  }
  connection.close();
  return summarize([takenMs], performance.now() - startMs);
}

/** CPU time that all daemons have used so far. */
function usedMs({ active, others }: Quorum): { readonly active: number; readonly others: number } {
  return { active: cpuMs(active.pid), others: others.reduce((sum, { pid }) => sum + cpuMs(pid), 0) };
}
