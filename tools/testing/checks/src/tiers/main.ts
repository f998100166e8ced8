// main.js ci|release|all [OPTION...] [FILTER...] executes the runs of a tier (docs/contributing/testing.md).
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { createInterruptSignal, findTestFiles, runConcurrently } from '../runner/index.js';
import { projectDirectory } from '../source/index.js';
import { executeTierRun } from './execute.js';
import { parseTierRuns, selectTierRuns, TEST_TIERS, type TierRun } from './runs.js';

const USAGE = `Usage: npm run test:ci|test:release|test:all -- [--list] [--resume] [FILTER...]

  FILTER    a part of tools/testing/clients/runs.txt, or a text in the names of its runs
  --list    prints the part, the tier and the name of each run, and executes none
  --resume  skips the runs whose last execution in this clone has passed, even if the code has changed since`;
const OPTIONS = { list: { type: 'boolean' }, resume: { type: 'boolean' }, help: { type: 'boolean' } } as const;

/** The scripts wait for much of their time. */
const CONCURRENT_RUNS = 2;
const FAILURE_TAIL_LINES = 100;
const TESTING = join(projectDirectory, 'tools/testing');
/** The names of the runs that `--resume` skips. Git ignores this file. */
const PASSED_FILE = join(projectDirectory, '.passed-runs');

const signal = createInterruptSignal();

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

function readPassed(): string[] {
  return existsSync(PASSED_FILE) ? readFileSync(PASSED_FILE, 'utf8').split('\n').slice(0, -1) : [];
}

function writePassed(names: readonly string[]): void {
  writeFileSync(PASSED_FILE, names.map((name) => `${name}\n`).join(''));
}

/** Executes the runs and prints their results. Returns true if none has failed. */
async function executeAll(runs: readonly TierRun[]): Promise<boolean> {
  const notes: string[] = [];
  let [passed, failed, ended] = [0, 0, 0];
  const seconds = (ms: number): string => `${Math.round(ms / 1000)} s`;
  const executeOne = async ({ name, command }: TierRun): Promise<void> => {
    const directory = mkdtempSync(join(tmpdir(), 'rfs-run-'));
    const logFile = join(directory, 'output.log');
    print(`started: ${name} (${logFile})`);
    const outcome = await executeTierRun(command, logFile, signal);
    if (signal.aborted || outcome.status !== 'failed') rmSync(directory, { recursive: true });
    if (signal.aborted) return;
    print(`${outcome.status}: ${name}, ${seconds(outcome.durationMs)} (${++ended} of ${runs.length})`);
    if (outcome.status === 'passed') {
      passed += outcome.checks;
      writePassed([...readPassed(), name]);
    } else if (outcome.status === 'forbidden') notes.push(`NOT TESTED: ${name}: ${outcome.reason}`);
    else {
      failed++;
      const lines = outcome.output.split('\n');
      print(lines.slice(-FAILURE_TAIL_LINES).join('\n').replace(/^/gm, '  | '));
      const details = lines.filter((line) => /^(WRONG|FAILED:|logs:|repeat:| {2}again:) /.test(line));
      const repeat = `repeat the run: ${command.join(' ')}`;
      notes.push([`FAILED: ${name}: ${outcome.reason}`, ...details, `output: ${logFile}`, repeat].join('\n  '));
    }
  };
  writePassed(readPassed().filter((name) => !runs.some((run) => run.name === name)));
  const [alone, together] = [runs.filter((run) => run.isAlone), runs.filter((run) => !run.isAlone)];
  await runConcurrently(alone, 1, signal, executeOne);
  await runConcurrently(together, CONCURRENT_RUNS, signal, executeOne);
  if (signal.aborted) notes.push('INTERRUPTED: continue with --resume');
  print(
    ['', `${ended} runs in ${seconds(performance.now())}`, ...notes, `${passed} passed, ${failed} failed`].join('\n'),
  );
  return failed === 0 && !signal.aborted;
}

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({ options: OPTIONS, allowPositionals: true });
  if (values.help) return print(USAGE);
  const tier = TEST_TIERS.find((each) => each === positionals[0]);
  if (tier === undefined) throw new Error(USAGE);
  const filters = positionals.slice(1);
  const all = parseTierRuns(readFileSync(join(TESTING, 'clients/runs.txt'), 'utf8'), findTestFiles());
  const selected = selectTierRuns(all, tier, filters);
  const skipped = values.resume ? readPassed() : [];
  const runs = selected.filter(({ name }) => !skipped.includes(name));
  if (values.list)
    return print(runs.map((run) => `${run.part.padEnd(20)} ${run.tier.padEnd(8)} ${run.name}`).join('\n'));
  if (values.resume) print(`${selected.length - runs.length} runs have passed before, and are skipped`);
  // A few chosen runs need few programs, and name a missing one themselves.
  if (filters.length === 0) execFileSync('bash', [join(TESTING, 'packages.sh'), 'check', tier], { stdio: 'pipe' });
  process.exitCode = (await executeAll(runs)) ? 0 : 1;
}

await main().catch((error: Error) => {
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 2;
});
