import { statSync } from 'node:fs';
import process from 'node:process';
import { Testbed } from '../disks/index.js';
import { oneOf, option, parseNumber, parseOptions } from '../options/index.js';
import { type BenchmarkedSystemName, parseSystemName } from '../peers/index.js';
import { CpuProfiler } from '../profile/index.js';
import { Comparison } from '../report/index.js';
import { auditLogOf, type CapacityCluster, type CapacitySystem, MAX_USERS, startCapacityCluster } from './clusters.js';
import { startCapacityGenerator } from './generator.js';
import { profileRound } from './profiled-round.js';
import { type CapacityLoad, type CapacityRound, type CapacitySubject, measureRound, warmUp } from './rounds.js';

interface CapacitySetup {
  readonly title: string;
  /** Each build of rfs gets a column for each of these groups, as in `rfs up --namenodes`. */
  readonly groups: readonly string[];
  readonly isProduction?: true;
}

interface CapacityRow extends CapacityLoad {
  readonly setup: CapacitySetup;
}

const SETUPS: Readonly<Record<string, CapacitySetup>> = {
  one: { title: 'one namenode', groups: ['1'] },
  ha: { title: 'high availability', groups: ['2+1', '3'] },
  two: { title: 'two namenodes and a journal node', groups: ['2+1'] },
  three: { title: 'three namenodes', groups: ['3'] },
  production: { title: 'production settings', groups: ['1'], isProduction: true },
};
const DEFAULT_ROWS = [
  ...['one:mix', 'one:mix:1', 'one:files'],
  ...['ha:mix', 'ha:files', 'ha:mix::10', 'ha:files::10'],
  ...['production:mix', 'production:files'],
];
/** The loads of bench/go/main.go. */
const LOADS = ['mix', 'files', 'open', 'stat', 'list'];
/** The rows of a table. A figure that a setup lacks is undefined. */
const FIGURES: Readonly<Record<string, (round: CapacityRound, subject: CapacitySubject) => number | undefined>> = {
  'operations per second': (round) => round.perSecond,
  'p50, ms': (round) => round.p50Ms,
  'p99, ms': (round) => round.p99Ms,
  "a client's rate at the slowest namenode, % of the fastest": (round, { cluster }) =>
    cluster.servingCount > 1 ? 100 * round.evenness : undefined,
  'CPU time of the active namenode, µs': (round) => round.processUs,
  '... of its busiest thread, µs': (round) => round.threadUs,
  'CPU time of the other members, µs': (round, { cluster }) =>
    cluster.namenodes.length > 1 ? round.othersUs : undefined,
  "... of a follower's main thread, µs": (round, { isApache }) => (isApache ? undefined : round.mainThreadsUs[1]),
  'CPU time of the load generator in µs (not compared)': (round) => round.generatorUs,
};

/** How many calls does a namenode serve for a large cluster, and which thread limits that? docs/performance/metadata.md#capacity-of-a-namenode describes the rows. */
const options = parseOptions({
  peers: option.list('apache,rfs', parsePeer),
  rows: option.list(DEFAULT_ROWS.join(','), parseRow),
  /** Each build of rfs runs once with each of these numbers of worker threads. */
  workers: option.list('default', (text) => (text === 'default' ? undefined : parseNumber(text, 0))),
  rounds: option.number(3),
  seconds: option.number(3),
  /** Seconds of `mix` after the start. Worker threads need about 30, because each compiles its own code. Each row has a further warm-up of one round. */
  'warm-up': option.number(6, 0),
  clients: option.number(1000),
  datanodes: option.number(100),
  /** The number of files before the first row. The default gives each client one full directory. */
  files: option.number(16_000),
  define: option.settings(),
  /** Profiles one more round of each row on rfs, and prints the main threads' time by subsystem. */
  profile: option.flag(),
  /** How many functions that table lists for each subsystem. */
  functions: option.number(0, 0),
});
const profiler = options.profile ? new CpuProfiler(new Testbed().directory) : undefined;
const rows: CapacityRow[] = options.rows.map((row) => ({ ...row, clients: row.clients ?? options.clients }));
const clusters: CapacityCluster[] = [];
// Apache's daemons would outlive this process, and only a regular exit removes the testbeds.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => stopClusters().finally(() => process.exit(1)));

for (const setup of new Set(rows.map(({ setup }) => setup))) await measureSetup(setup);

/** Parses SETUP:LOAD[:CLIENTS[:USERS]]. An empty or missing number of clients is undefined. */
function parseRow(text: string): Omit<CapacityRow, 'clients'> & { clients: number | undefined } {
  const [setup = '', load = '', clients = '', users = '1'] = text.split(':');
  if (parseNumber(users) > MAX_USERS) throw new Error(`${text} has more than ${MAX_USERS} users`);
  return {
    setup: SETUPS[oneOf(Object.keys(SETUPS))(setup)]!,
    load: oneOf(LOADS)(load),
    clients: clients === '' ? undefined : parseNumber(clients),
    users: parseNumber(users),
  };
}

function parsePeer(text: string): BenchmarkedSystemName {
  const peer = parseSystemName(text);
  if (peer.nodeVersion !== undefined) throw new Error(`${text} is not supported by this benchmark`);
  return peer;
}

/** The columns of a setup for one name of `--peers`. */
function systemsOf(peer: BenchmarkedSystemName, { groups, isProduction }: CapacitySetup): CapacitySystem[] {
  const isApache = peer.name === 'apache';
  const system = {
    ...peer,
    isApache,
    settings: options.define,
    members: groups[0]!,
    isProduction: isProduction ?? false,
  };
  if (isApache) return [system];
  return groups.flatMap((members) =>
    options.workers.map((workers) => ({
      ...system,
      members,
      name: `${peer.name}${groups.length > 1 ? ` ${members}` : ''}${workers === undefined ? '' : `, ${workers} workers`}`,
      settings: { ...options.define, ...(workers !== undefined && { 'rfs.namenode.rpc.workers': String(workers) }) },
    })),
  );
}

async function stopClusters(): Promise<void> {
  await Promise.all(clusters.splice(0).map((cluster) => cluster.stop()));
}

/** Starts all systems at the same time, so that they can take turns, and prints a table for each row of the setup. */
async function measureSetup(setup: CapacitySetup): Promise<void> {
  const systems = options.peers.flatMap((peer) => systemsOf(peer, setup));
  const ownRows = rows.filter((row) => row.setup === setup);
  const userCounts = new Set(ownRows.map(({ users }) => users));
  const testbeds = systems.map(() => new Testbed());
  try {
    const subjects: CapacitySubject[] = [];
    for (const [at, system] of systems.entries()) {
      const testbed = testbeds[at]!;
      const cluster = await startCapacityCluster(testbed, system);
      clusters.push(cluster);
      const generator = await startCapacityGenerator(testbed, {
        namenodes: cluster.namenodes.map(({ rpc }) => rpc),
        servingCount: cluster.servingCount,
        clients: options.clients,
        datanodes: options.datanodes,
        usesTokens: system.isProduction,
      });
      subjects.push({ name: system.name, isApache: system.isApache, cluster, generator });
      for (const users of userCounts)
        await measureRound(subjects[at]!, `fill ${options.files} ${options.clients} ${users}`);
      await measureRound(subjects[at]!, `mix ${options['warm-up']} ${options.clients} ${ownRows[0]!.users}`);
      if (setup.isProduction && statSync(auditLogOf(testbed)).size === 0)
        throw new Error(`${system.name} writes no audit log`);
    }
    for (const row of ownRows) process.stdout.write(await measureRow(subjects, row));
    for (const subject of subjects) for (const users of userCounts) await measureRound(subject, `verify ${users}`);
  } finally {
    await stopClusters();
    for (const testbed of testbeds) testbed.close();
  }
}

async function measureRow(subjects: readonly CapacitySubject[], row: CapacityRow): Promise<string> {
  const { setup, load, clients, users } = row;
  const table = new Comparison(
    `${setup.title}, \`${load}\`, ${clients === 1 ? 'one client' : `${clients} clients`}${users > 1 ? `, ${users} users` : ''}`,
    subjects.map(({ name }) => name),
  );
  const command = `${load} ${options.seconds} ${clients} ${users}`;
  for (const subject of subjects) await warmUp(subject, row, options.seconds);
  const rounds: [CapacityRound, CapacitySubject][] = [];
  for (let count = 0; count < options.rounds; count++)
    for (const subject of subjects) rounds.push([await measureRound(subject, command), subject]);
  for (const [title, figureOf] of Object.entries(FIGURES)) {
    for (const [round, subject] of rounds) {
      const figure = figureOf(round, subject);
      if (figure !== undefined) table.record(title, subject.name, [figure]);
    }
  }
  const tables = [table.toMarkdown()];
  for (const subject of subjects.filter(({ isApache }) => !isApache))
    if (profiler !== undefined) tables.push(await profileRound(profiler, subject, command, options.functions));
  return tables.join('');
}
