import { parseArgs } from 'node:util';
import { systemClock } from '@rfs/base/system';
import { PLANTED_BUGS, type PlantedBug } from './bugs/planted-bugs.js';
import { findPlantedBug } from './bugs/search.js';
import { simCommandOf } from './commands.js';
import type { SimOptions, SimReport } from './options.js';
import { drawSimPlan } from './plan.js';
import { runSeeds, type SeedRunnerDeps, selectSeeds } from './seed-runner.js';
import { runClusterSimulation, SIM_EVENTS } from './simulate.js';
import { runVolumeSimulation } from './volumes/volume-simulation.js';

const HELP = `npm run sim -- [options]

Runs whole clusters in one process, with faults; the same seed does the same. Each seed draws
its own world: the machines, the kinds of faults and jobs, their rates, timeouts and sizes.

  --seed S     the first seed [1]
  --runs R     so many seeds, from the first on [1]
  --minutes M  instead of --runs: new seeds for so long, until one fails; the first is random without --seed
  --events N   events of a run, before all is left to become well again [${SIM_EVENTS}]
  --faults MS  between two faults, on average; 0 for none [as the seed says]
  --think MS   between two wishes of a client, on average [as the seed says]
  --namenodes N  the group has so many namenodes, and one more journal node [as the seed says]
  --datanodes N  0 for files without blocks [as the seed says]
  --racks N    the datanodes are spread over so many racks [as the seed says]
  --workers N  the worker threads of each namenode [as the seed says]
  --nameservices N  a federation of so many groups, whose subtrees move [1]
  --upgrades   the members are upgraded one by one
  --zones      clients make encryption zones [as the seed says]
  --caches     clients make cache directives [as the seed says]
  --retains    deleted entries are retained, and clients undelete them [as the seed says]
  --policies   the operator changes access policies
  --groups     most files are erasure-coded
  --ring       blocks are placed by consistent hashing
  --remote     the namespace is in a remote store
  --backups    namenodes take backups, and each is restored and checked
  --world      print the world of each seed instead of running it
  --starts N   instead of a cluster: N starts of one datanode's real store, with an operator who makes mistakes
  --bug NAME   look for the planted bugs whose names contain this, or for "all": skip the seeds
               whose world lacks what the bug needs, and run up to R others
`;

const { values } = parseArgs({
  options: {
    seed: { type: 'string' },
    runs: { type: 'string' },
    minutes: { type: 'string' },
    events: { type: 'string', default: String(SIM_EVENTS) },
    faults: { type: 'string' },
    think: { type: 'string' },
    datanodes: { type: 'string' },
    racks: { type: 'string' },
    workers: { type: 'string' },
    nameservices: { type: 'string' },
    namenodes: { type: 'string' },
    upgrades: { type: 'boolean', default: false },
    zones: { type: 'boolean' },
    caches: { type: 'boolean' },
    retains: { type: 'boolean' },
    policies: { type: 'boolean' },
    groups: { type: 'boolean' },
    ring: { type: 'boolean' },
    remote: { type: 'boolean' },
    backups: { type: 'boolean' },
    world: { type: 'boolean' },
    starts: { type: 'string' },
    bug: { type: 'string' },
    help: { type: 'boolean', default: false },
  },
});

const seeds = selectSeeds(values);
const { first, runs } = seeds;
if (values.minutes !== undefined && values.bug !== undefined) throw new Error('--minutes and --bug exclude each other');
const printLine = (text: string): void => {
  process.stdout.write(`${text}\n`);
};

if (values.help) printLine(HELP);
else if (values.starts !== undefined) await simulateAllVolumes(Number(values.starts));
else if (values.bug === undefined) await simulateAll();
else for (const bug of PLANTED_BUGS) if (values.bug === 'all' || bug.name.includes(values.bug)) await search(bug);

async function simulateAll(): Promise<void> {
  const { faults, think, datanodes, racks, workers, nameservices, namenodes } = values;
  const options = {
    events: Number(values.events),
    ...(faults !== undefined && { faultMs: Number(faults) }),
    ...(think !== undefined && { thinkMs: Number(think) }),
    ...(datanodes !== undefined && { datanodes: Number(datanodes) }),
    ...(racks !== undefined && { racks: Number(racks) }),
    ...(workers !== undefined && { workers: Number(workers) }),
    ...(nameservices !== undefined && { nameservices: Number(nameservices) }),
    ...(namenodes !== undefined && { namenodes: Number(namenodes) }),
    ...(values.upgrades && { upgrades: true }),
    ...(values.groups && { groups: true }),
    ...(values.ring && { ring: true }),
    ...(values.remote && { remote: true }),
    ...(values.backups && { backups: true }),
    ...(values.zones && { zones: true }),
    ...(values.policies && { policies: true }),
    ...(values.caches && { caches: true }),
    ...(values.retains && { retains: true }),
  };
  if (values.world) {
    for (let seed = first; seed < first + runs; seed++) printLine(describeWorld({ seed, ...options }));
    return;
  }
  await runSelectedSeeds((seed) => {
    const report = runClusterSimulation({ seed, ...options });
    printLine(lineOf(report));
    return report.violation?.message;
  });
}

function simulateAllVolumes(starts: number): Promise<void> {
  return runSelectedSeeds(async (seed) => {
    const { mistakes, violation } = await runVolumeSimulation(seed, starts);
    const count = Object.values(mistakes).reduce((sum, times) => sum + times, 0);
    printLine(
      `seed ${seed}: ${violation ? `${violation.check} at start ${violation.atStart}` : 'well'}; ${count} mistakes`,
    );
    return violation?.message;
  });
}

async function runSelectedSeeds(run: SeedRunnerDeps['run']): Promise<void> {
  const { seed: _seed, runs: _runs, minutes: _minutes, ...flags } = values;
  const commandOf = (seed: number): string => simCommandOf(seed, flags);
  if (!(await runSeeds(seeds, { run, commandOf, print: printLine, monotonicMs: () => systemClock.monotonicMs() })))
    process.exitCode = 1;
}

function describeWorld(options: SimOptions): string {
  const { faults, jobs, ...rest } = drawSimPlan(options);
  const [faultKinds, jobKinds] = [faults, jobs].map((mix) =>
    [...mix].map(([kind, { isHeavy }]) => (isHeavy ? `${kind} (heavy)` : kind)).join(', '),
  );
  return `${JSON.stringify(rest)}\n  faults: ${faultKinds}\n  jobs: ${jobKinds}`;
}

async function search(bug: PlantedBug): Promise<void> {
  const { isPassed, text } = await findPlantedBug(bug, first, runs);
  printLine(`${bug.name}: ${text}`);
  if (!isPassed) process.exitCode = 1;
}

function lineOf(report: SimReport): string {
  const { seed, events, simulatedMs, committed, changes, reads, blocks, blockReads, keptBlocks, emptied } = report;
  const { groups, decodedBlocks, leaders, movedRanges, coordinatedChanges, trace, violation } = report;
  const across =
    values.nameservices === undefined
      ? ''
      : `${movedRanges} ranges moved, ${coordinatedChanges} changes in several groups, ${report.joinedScans} scans joined, `;
  const outcome = violation === undefined ? 'well' : `${violation.check} at event ${violation.atEvent}`;
  return (
    `seed ${seed}: ${outcome}; ${events} events, ${Math.round(simulatedMs / 1000)} s simulated, ${committed} entries, ` +
    `${changes} changes and ${reads} reads answered, ${report.workerReads} by workers, ${blocks} blocks written, ${blockReads} read, ${keptBlocks} kept, ${groups} groups written, ${decodedBlocks} internal blocks decoded, ${emptied} datanodes emptied, ${report.jumps} jumps to a checkpoint, ${report.restoredBackups} backups restored, ${leaders} leaders, ${across}trace ${trace}`
  );
}
