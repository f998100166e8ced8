import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import process from 'node:process';
import { parseArgs } from 'node:util';
import type { OptionTable } from '@rfs/base/config';
import { Testbed } from '../disks/index.js';
import { numberOption } from '../options/index.js';
import { parseSystemName, THIS_CHECKOUT } from '../peers/index.js';
import { Comparison } from '../report/index.js';
import {
  auditLogOf,
  type CapacityCluster,
  type CapacitySetup,
  type CapacitySystem,
  startCapacityCluster,
} from './clusters.js';
import { startCapacityGenerator } from './generator.js';
import { type CapacityRound, type CapacitySubject, measureRound, warmUp } from './rounds.js';

const WORKERS_KEY = 'rfs.namenode.rpc.workers';
const SETUPS: Readonly<Record<string, CapacitySetup>> = {
  one: { title: 'one namenode', isReplicated: false, isProduction: false },
  three: { title: 'three members', isReplicated: true, isProduction: false },
  production: { title: 'production settings', isReplicated: false, isProduction: true },
};
const FIGURES: Readonly<Record<Exclude<keyof CapacityRound, 'compilerShare'>, string>> = {
  perSecond: 'operations per second',
  p50Ms: 'p50, ms',
  p99Ms: 'p99, ms',
  processUs: 'CPU time of the active namenode, µs',
  threadUs: '... of its busiest thread, µs',
  threadPercent: '... share of that thread, %',
  othersUs: 'CPU time of the other members, µs',
  generatorUs: 'CPU time of the load generator in µs (not compared)',
};

/** How many calls does a namenode serve for a large cluster, and which thread limits that? bench/results/capacity.md describes the rows. */
const { values } = parseArgs({
  options: {
    peers: { type: 'string', default: 'apache,rfs' },
    /** Each is SETUP:LOAD, or SETUP:LOAD:CLIENTS. The loads are those of bench/go/main.go. */
    rows: { type: 'string', default: 'one:mix,one:mix:1,one:files,three:mix,three:files,production:mix' },
    /** Each build of rfs that has worker threads runs once with each of these numbers. */
    workers: { type: 'string', default: '0,8' },
    rounds: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '3' },
    /** Seconds of `mix` after the start, in which each worker thread compiles its own code. Each row has a further warm-up of one round. */
    'warm-up': { type: 'string', default: '30' },
    clients: { type: 'string', default: '1000' },
    datanodes: { type: 'string', default: '100' },
    /** The number of files before the first row. The default gives each client one full directory. */
    files: { type: 'string', default: '16000' },
    define: { type: 'string', short: 'D', multiple: true, default: [] },
  },
});
const rows = values.rows.split(',').map((row) => {
  const [setup = '', load = '', clients = values.clients] = row.split(':');
  if (SETUPS[setup] === undefined) throw new Error(`--rows: ${row} does not begin with one of ${Object.keys(SETUPS)}`);
  return { setup: SETUPS[setup], load, clients: Number(clients) };
});
const systems = (await Promise.all(values.peers.split(',').map(systemsOf))).flat();
const clusters: CapacityCluster[] = [];
// Apache's daemons would outlive this process, and only a regular exit removes the testbeds.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => stopClusters().finally(() => process.exit(1)));

for (const setup of new Set(rows.map(({ setup }) => setup))) await measureSetup(setup);

/** The columns for one name of `--peers`. */
async function systemsOf(text: string): Promise<CapacitySystem[]> {
  const { name, checkout = THIS_CHECKOUT, nodeVersion } = parseSystemName(text);
  if (nodeVersion !== undefined) throw new Error(`--peers: ${text} is not supported by this benchmark`);
  const settings = Object.fromEntries(values.define.map((each) => each.split(/=(.*)/)));
  const system = { name, checkout, isApache: name === 'apache', settings };
  if (system.isApache || !(await hasWorkers(checkout))) return [system];
  return values.workers.split(',').map((workers) => ({
    ...system,
    name: `${name}, ${workers} workers`,
    settings: { ...settings, [WORKERS_KEY]: workers },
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
        clients: numberOption(values, 'clients'),
        datanodes: numberOption(values, 'datanodes'),
        usesTokens: setup.isProduction,
      });
      subjects.push({ name: system.name, cluster, generator });
      await measureRound(subjects[at]!, `fill ${values.files}`);
      await measureRound(subjects[at]!, `mix ${values['warm-up']}`);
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
  const figures = Object.entries(FIGURES).filter(([key]) => setup.isReplicated || key !== 'othersUs');
  for (const subject of subjects) await warmUp(subject, load, numberOption(values, 'seconds'), clients);
  for (let count = 0; count < numberOption(values, 'rounds'); count++) {
    for (const subject of subjects) {
      const round = await measureRound(subject, `${load} ${values.seconds} ${clients}`);
      for (const [key, title] of figures) table.record(title, subject.name, [round[key as keyof CapacityRound]]);
    }
  }
  return table.toMarkdown();
}
