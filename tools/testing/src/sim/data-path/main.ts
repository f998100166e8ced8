import { parseArgs } from 'node:util';
import { systemClock } from '@rfs/base/system';
import { dataPathCommandOf } from '../commands.js';
import { runSeeds, selectSeeds } from '../seed-runner.js';
import { DATA_PATH_BUGS } from './bugs/planted-bugs.js';

const HELP = `npm run sim:data -- [options]

Runs the product's clients and datanodes in one process, with faults. The seed draws everything else.

  --seed S     the first seed [1]
  --runs R     so many seeds, from the first on [1]
  --minutes M  instead of --runs: new seeds for so long, until one fails; the first is random without --seed
  --log        prints the faults, the logs of all datanodes and clients, and what the seed has drawn
  --bug NAME   look for the planted bugs whose names contain this; "all" for each
`;

const { values } = parseArgs({
  options: {
    seed: { type: 'string' },
    runs: { type: 'string' },
    minutes: { type: 'string' },
    log: { type: 'boolean', default: false },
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
const printLog = values.log ? printLine : undefined;

// The simulation is imported late, because bugs are planted while it is loaded.
if (values.help) printLine(HELP);
else if (values.bug === undefined) await simulateAll();
else await findBugs(values.bug);

async function simulateAll(): Promise<void> {
  const { runDataPathSimulation } = await import('./simulation.js');
  const run = async (seed: number): Promise<string | undefined> => {
    const { plan, violation, events, simulatedMs, ...report } = await runDataPathSimulation(seed, printLog);
    const { files, flushes, reads, failedWrites, faults, trace } = report;
    printLog?.(JSON.stringify(plan));
    printLine(
      `seed ${seed} (${plan.scenario}): ${violation?.check ?? 'well'}; ${events} events, ${Math.round(simulatedMs / 1000)} s simulated, ` +
        `${faults} faults, ${files} files, ${flushes} flushes, ${reads} reads, ${failedWrites} writers failed, trace ${trace}`,
    );
    return violation?.message;
  };
  if (
    !(await runSeeds(seeds, {
      run,
      commandOf: dataPathCommandOf,
      print: printLine,
      monotonicMs: () => systemClock.monotonicMs(),
    }))
  )
    process.exitCode = 1;
}

async function findBugs(part: string): Promise<void> {
  const { findDataPathBug } = await import('./bugs/search.js');
  for (const name of Object.keys(DATA_PATH_BUGS).filter((each) => part === 'all' || each.includes(part))) {
    const { isPassed, text } = await findDataPathBug(name, first, runs, printLog);
    printLine(`${name}: ${text}`);
    if (!isPassed) process.exitCode = 1;
  }
}
