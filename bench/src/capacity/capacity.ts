import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import process from 'node:process';
import type { OptionTable } from '@rfs/base/config';
import { Testbed } from '../disks/index.js';
import { oneOf, option, parseNumber, parseOptions } from '../options/index.js';
import { parseSystemName, THIS_CHECKOUT } from '../peers/index.js';
import { CpuProfiler } from '../profile/index.js';
import { Comparison } from '../report/index.js';
import {
  auditLogOf,
  type CapacityCluster,
  type CapacitySetup,
  type CapacitySystem,
  startCapacityCluster,
} from './clusters.js';
import { startCapacityGenerator } from './generator.js';
import { profileRound } from './profiled-round.js';
import { type CapacityRound, type CapacitySubject, measureRound, warmUp } from './rounds.js';

const WORKERS_KEY = 'rfs.namenode.rpc.workers';
const SETUPS: Readonly<Record<string, CapacitySetup>> = {
  one: { title: 'one namenode', isReplicated: false, isProduction: false },
  three: { title: 'three members', isReplicated: true, isProduction: false },
  production: { title: 'production settings', isReplicated: false, isProduction: true },
};
/** The loads of bench/go/main.go. */
const LOADS = ['mix', 'files', 'open', 'stat', 'list'];
/** The rows of a table. A figure that a setup lacks is undefined. */
const FIGURES: Readonly<Record<string, (round: CapacityRound, setup: CapacitySetup) => number | undefined>> = {
  'operations per second': (round) => round.perSecond,
  'p50, ms': (round) => round.p50Ms,
  'p99, ms': (round) => round.p99Ms,
  'CPU time of the active namenode, µs': (round) => round.processUs,
  '... of its busiest thread, µs': (round) => round.threadUs,
  'CPU time of the other members, µs': (round, setup) => (setup.isReplicated ? round.othersUs : undefined),
  "... of a follower's main thread, µs": (round) => round.mainThreadsUs[1],
  'CPU time of the load generator in µs (not compared)': (round) => round.generatorUs,
};

/** How many calls does a namenode serve for a large cluster, and which thread limits that? bench/results/capacity.md describes the rows. */
const options = parseOptions({
  peers: option.list('apache,rfs', String),
  rows: option.list('one:mix,one:mix:1,one:files,three:mix,three:files,production:mix', parseRow),
  /** Each build of rfs that has worker threads runs once with each of these numbers. */
  workers: option.list('0,8', (text) => parseNumber(text, 0)),
  rounds: option.number(3),
  seconds: option.number(3),
  /** Seconds of `mix` after the start, in which each worker thread compiles its own code. Each row has a further warm-up of one round. */
  'warm-up': option.number(30, 0),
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
const rows = options.rows.map((row) => ({ ...row, clients: row.clients ?? options.clients }));
const systems = (await Promise.all(options.peers.map(systemsOf))).flat();
const clusters: CapacityCluster[] = [];
// Apache's daemons would outlive this process, and only a regular exit removes the testbeds.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => stopClusters().finally(() => process.exit(1)));

for (const setup of new Set(rows.map(({ setup }) => setup))) await measureSetup(setup);

/** Parses SETUP:LOAD, or SETUP:LOAD:CLIENTS. */
function parseRow(text: string): { setup: CapacitySetup; load: string; clients: number | undefined } {
  const [setup = '', load = '', clients] = text.split(':');
  return {
    setup: SETUPS[oneOf(Object.keys(SETUPS))(setup)]!,
    load: oneOf(LOADS)(load),
    clients: clients === undefined ? undefined : parseNumber(clients),
  };
}

/** The columns for one name of `--peers`. */
async function systemsOf(text: string): Promise<CapacitySystem[]> {
  const { name, checkout = THIS_CHECKOUT, nodeVersion } = parseSystemName(text);
  if (nodeVersion !== undefined) throw new Error(`--peers: ${text} is not supported by this benchmark`);
  const settings = options.define;
  const system = { name, checkout, isApache: name === 'apache', settings };
  if (system.isApache || !(await hasWorkers(checkout))) return [system];
  return options.workers.map((workers) => ({
    ...system,
    name: `${name}, ${workers} workers`,
    settings: { ...settings, [WORKERS_KEY]: String(workers) },
  }));
}

async function hasWorkers(checkout: string): Promise<boolean> {
  const config: { namenodeOptions: OptionTable } = await import(resolve(checkout, 'common/base/dist/config/index.js'));
  return Object.values(config.namenodeOptions).some(({ key }) => key === WORKERS_KEY);
}

async function stopClusters(): Promise<void> {
  await Promise.all(clusters.splice(0).map((cluster) => cluster.stop()));
}

/** Starts all systems at the same time, so that they can take turns, and prints a table for each row of the setup. */
async function measureSetup(setup: CapacitySetup): Promise<void> {
  const testbeds = systems.map(() => new Testbed());
  try {
    const subjects: CapacitySubject[] = [];
    for (const [at, system] of systems.entries()) {
      const testbed = testbeds[at]!;
      const cluster = await startCapacityCluster(testbed, system, setup);
      clusters.push(cluster);
      const generator = await startCapacityGenerator(testbed, {
        namenodes: cluster.namenodes.map(({ rpc }) => rpc),
        clients: options.clients,
        datanodes: options.datanodes,
        usesTokens: setup.isProduction,
      });
      subjects.push({ name: system.name, isApache: system.isApache, cluster, generator });
      await measureRound(subjects[at]!, `fill ${options.files}`);
      await measureRound(subjects[at]!, `mix ${options['warm-up']}`);
      if (setup.isProduction && statSync(auditLogOf(testbed)).size === 0)
        throw new Error(`${system.name} writes no audit log`);
    }
    for (const row of rows.filter((each) => each.setup === setup))
      process.stdout.write(await measureRow(subjects, row));
    for (const subject of subjects) await measureRound(subject, 'verify');
  } finally {
    await stopClusters();
    for (const testbed of testbeds) testbed.close();
  }
}

async function measureRow(
  subjects: readonly CapacitySubject[],
  { setup, load, clients }: (typeof rows)[number],
): Promise<string> {
  const table = new Comparison(
    `${setup.title}, \`${load}\`, ${clients === 1 ? 'one client' : `${clients} clients`}`,
    subjects.map(({ name }) => name),
  );
  const command = `${load} ${options.seconds} ${clients}`;
  for (const subject of subjects) await warmUp(subject, load, options.seconds, clients);
  for (let count = 0; count < options.rounds; count++) {
    for (const subject of subjects) {
      const round = await measureRound(subject, command);
      for (const [title, figureOf] of Object.entries(FIGURES)) {
        const figure = figureOf(round, setup);
        if (figure !== undefined) table.record(title, subject.name, [figure]);
      }
    }
  }
  const tables = [table.toMarkdown()];
  for (const subject of subjects.filter(({ isApache }) => !isApache))
    if (profiler !== undefined) tables.push(await profileRound(profiler, subject, command, options.functions));
  return tables.join('');
}
