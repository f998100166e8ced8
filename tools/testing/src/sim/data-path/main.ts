import { parseArgs } from 'node:util';
import { dataPathCommandOf } from '../commands.js';
import { DATA_PATH_BUGS } from './bugs/planted-bugs.js';

const HELP = `npm run sim:data -- [options]

Runs the product's clients and datanodes in one process, with faults. The seed draws everything else.

  --seed S     the first seed [1]
  --runs R     so many seeds, from the first on [1]
  --log        prints the faults, the logs of all datanodes and clients, and what the seed has drawn
  --bug NAME   look for the planted bugs whose names contain this; "all" for each
`;

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    runs: { type: 'string', default: '1' },
    log: { type: 'boolean', default: false },
    bug: { type: 'string' },
    help: { type: 'boolean', default: false },
  },
});

const first = Number(values.seed);
const runs = Number(values.runs);
const printLine = (text: string): void => {
  process.stdout.write(`${text}\n`);
};
const printLog = values.log ? printLine : undefined;

// The product is imported late, because bugs are planted while it is loaded.
if (values.help) printLine(HELP);
else if (values.bug === undefined) await simulateAll();
else await findBugs(values.bug);

async function simulateAll(): Promise<void> {
  const { runDataPathSimulation } = await import('./simulation.js');
  for (let seed = first; seed < first + runs; seed++) {
    const { plan, violation, events, simulatedMs, ...report } = await runDataPathSimulation(seed, printLog);
    const { files, flushes, reads, failedWrites, faults, trace } = report;
    printLog?.(JSON.stringify(plan));
    printLine(
      `seed ${seed} (${plan.scenario}): ${violation?.check ?? 'well'}; ${events} events, ${Math.round(simulatedMs / 1000)} s simulated, ` +
        `${faults} faults, ${files} files, ${flushes} flushes, ${reads} reads, ${failedWrites} writers failed, trace ${trace}`,
    );
    if (violation === undefined) continue;
    printLine(`  ${violation.message}\n  again: ${dataPathCommandOf(seed)}`);
    process.exitCode = 1;
  }
}

async function findBugs(part: string): Promise<void> {
  const { findDataPathBug } = await import('./bugs/search.js');
  for (const name of Object.keys(DATA_PATH_BUGS).filter((each) => part === 'all' || each.includes(part))) {
    const { isPassed, text } = await findDataPathBug(name, first, runs, printLog);
    printLine(`${name}: ${text}`);
    if (!isPassed) process.exitCode = 1;
  }
}
