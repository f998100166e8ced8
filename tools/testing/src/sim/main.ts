import { systemClock } from '@rfs/base/system';
import { commandOf, HELP, parseCommandLine, type SimCommand } from './command-line.js';
import type { SimReport } from './options.js';
import type { SimPlan } from './plan.js';
import { runSeeds, selectSeeds } from './seed-runner.js';

// The simulation is imported late, because some bugs are planted while the product is loaded.

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

/** Returns true if all seeds have passed. */
async function simulate(command: SimCommand): Promise<boolean> {
  const { options, world, log } = command;
  const { drawSimPlan } = await import('./plan.js');
  const { runSimulation } = await import('./simulate.js');
  const seeds = selectSeeds(command);
  if (world) {
    for (let seed = seeds.first; seed < seeds.first + seeds.runs; seed++)
      print(describeWorld(drawSimPlan({ ...options, seed })));
    return true;
  }
  const run = async (seed: number): Promise<string | undefined> => {
    const plan = drawSimPlan({ ...options, seed });
    if (log) print(describeWorld(plan));
    const report = await runSimulation({ ...options, seed }, {}, log ? print : undefined);
    print(lineOf(plan, report));
    return report.violation?.message;
  };
  return runSeeds(seeds, {
    run,
    commandOf: (seed) => `${commandOf({ ...options, seed })} --log`,
    print,
    monotonicMs: () => systemClock.monotonicMs(),
  });
}

/** Returns true if each bug whose name contains `part` was found. Throws if there is none. */
async function findBugs(part: string, command: SimCommand): Promise<boolean> {
  const { first, runs } = selectSeeds(command);
  const { findPlantedBug, PLANTED_BUGS } = await import('./bugs/find.js');
  const { real } = command.options;
  const bugs = PLANTED_BUGS.filter(
    ({ name, variant }) =>
      (part === 'all' || name.includes(part)) && (real === undefined || real === (variant?.real ?? false)),
  );
  if (bugs.length === 0) throw new Error(`No planted bug for these datanodes has "${part}" in its name`);
  let failed = 0;
  for (const bug of bugs) {
    const { isPassed, text } = await findPlantedBug(bug, first, runs, command.log ? print : undefined);
    print(`${bug.name}: ${text}`);
    if (!isPassed) failed++;
  }
  print(`${bugs.length - failed} passed, ${failed} failed`);
  return failed === 0;
}

function describeWorld({ faults, jobs, ...rest }: SimPlan): string {
  const [faultKinds, jobKinds] = [faults, jobs].map((mix) =>
    [...mix].map(([kind, { isHeavy }]) => (isHeavy ? `${kind} (heavy)` : kind)).join(', '),
  );
  return `${JSON.stringify(rest)}\n  faults: ${faultKinds}${rest.dataPath === undefined ? `\n  jobs: ${jobKinds}` : ''}`;
}

function lineOf(
  { dataPath, starts }: SimPlan,
  { seed, events, simulatedMs, counts, trace, violation }: SimReport,
): string {
  const outcome = violation === undefined ? 'well' : `${violation.check} at event ${violation.atEvent}`;
  const done = Object.entries(counts).flatMap(([name, count]) => (count === 0 ? [] : `${count} ${name}`));
  if (starts !== undefined) return `seed ${seed}: ${outcome}; ${done.join(', ')}`;
  const size = `${events} events, ${Math.round(simulatedMs / 1000)} s simulated`;
  return `seed ${seed} (${dataPath ? `real, ${dataPath.scenario}` : 'modelled'}): ${outcome}; ${[size, ...done, `trace ${trace}`].join(', ')}`;
}

const command = parseCommandLine();
// PERF: faults cause thousands of errors. With --log, an unexpected one has its stack.
if (!command.log) Error.stackTraceLimit = 0;
if (command.help) print(HELP);
else if (!(await (command.bug === undefined ? simulate(command) : findBugs(command.bug, command))))
  process.exitCode = 1;
