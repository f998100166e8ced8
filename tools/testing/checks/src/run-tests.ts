/**
 * run-tests.js [--all] [PART_OF_PATH...] runs the compiled test files of the project, or those whose path contains one of
 * the arguments. Files named *.ci.test.js or *.slow.test.js run only with --all. With CI=true a skipped test counts as failed. The last
 * line of the output is "N passed, N failed".
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { mayTryAgain, type ProcessResult, runProcess, summarize, type TestProcess } from './runner/index.js';
import { projectDirectory, testedDirectories } from './source/index.js';

/** Tests with real processes wait for half of their time. Each takes up to 1 GB of memory. */
const CONCURRENT_PROCESSES = Math.min(availableParallelism() + 2, 8);
/** So that a test that hangs does not block the others forever. */
const PROCESS_TIMEOUT_MS = 5 * 60_000;
/** A slow test file takes minutes even on an idle machine. */
const SLOW_TIMEOUT_MS = 15 * 60_000;
/** Half a second to load the code is more than most test files need, so this many of one package share a process. */
const FILES_IN_PROCESS = 16;
/** Test files that get a process of their own, because they take long or start processes and threads. */
const OWN_PROCESS = /\.(it|sim|ci|slow)\.test\.js$/;
const SLOW = /\.(ci|slow)\.test\.js$/;
const SLOWEST_SHOWN = 8;
const OUTPUT_TAIL_CHARACTERS = 4000;
/** The totals of node:test for one process, and the heading of its list of failures. */
const TOTALS = /^ℹ (tests|suites|pass|fail|cancelled|skipped|todo|duration_ms) .*\n/gm;
const FAILURES = '✖ failing tests:';

/** Those with a process of their own come first, so that the run does not end with one long test and an idle core. */
function planProcesses(paths: readonly string[]): TestProcess[] {
  const own: TestProcess[] = [];
  const shared: { name: string; files: string[] }[] = [];
  for (const path of paths) {
    const file = join(projectDirectory, path);
    const name = path.slice(0, path.indexOf('/dist/'));
    const last = shared.at(-1);
    if (OWN_PROCESS.test(path)) own.push({ name: path, files: [file] });
    else if (last?.name === name && last.files.length < FILES_IN_PROCESS) last.files.push(file);
    else shared.push({ name, files: [file] });
  }
  return [...own, ...shared];
}

async function runAndPrint(tests: TestProcess): Promise<ProcessResult> {
  const result = await runProcess(tests, SLOW.test(tests.name) ? SLOW_TIMEOUT_MS : PROCESS_TIMEOUT_MS);
  const [progress = ''] = result.output.replace(TOTALS, '').split(FAILURES);
  process.stdout.write(`\n# ${withDuration(result)}\n${progress}`);
  return result;
}

/** A process that has crashed or hung has no list of failures. Then the end of its output must do. */
function describeFailures({ name, tests, output }: ProcessResult): string[] {
  if (tests.every(({ status }) => status === 'passed' || status === 'skipped')) return [];
  return [`# ${name}`, output.split(FAILURES)[1] ?? output.slice(-OUTPUT_TAIL_CHARACTERS)];
}

/** The optional features that a test file names in its first line, and that this checkout lacks. */
function missingFeatures(path: string): string[] {
  const source = readFileSync(join(projectDirectory, path.replace('/dist/', '/src/').replace(/js$/, 'ts')), 'utf8');
  const needed = /^\/\/ Needs the features: (.*)/.exec(source)?.[1]?.split(' ') ?? [];
  return needed.filter((name) => !existsSync(join(projectDirectory, 'features', name)));
}

function withDuration({ name, durationMs }: ProcessResult): string {
  return `${name}, ${(durationMs / 1000).toFixed(1)} s`;
}

const { values, positionals: parts } = parseArgs({ options: { all: { type: 'boolean' } }, allowPositionals: true });
const matching = testedDirectories(projectDirectory)
  .flatMap((directory) =>
    readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((name) => join(directory, name)),
  )
  .map((path) => relative(projectDirectory, path))
  .filter((path) => path.endsWith('.test.js') && (parts.length === 0 || parts.some((part) => path.includes(part))))
  .sort();
const wanted = matching.filter((path) => values.all || !SLOW.test(path));
const chosen = wanted.filter((path) => missingFeatures(path).length === 0);

const queue = planProcesses(chosen);
const results: ProcessResult[] = [];
const timedOut = new Map<TestProcess, ProcessResult>();
async function work(): Promise<void> {
  for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
    const result = await runAndPrint(next);
    if (mayTryAgain(result)) timedOut.set(next, result);
    else results.push(result);
  }
}
await Promise.all(Array.from({ length: CONCURRENT_PROCESSES }, work));
// A second try runs alone, so that the load of the other tests is not the cause.
for (const tests of timedOut.keys()) results.push(await runAndPrint(tests));

const firstTries = [...timedOut.values()];
const { lines, succeeded } = summarize(results, firstTries, process.env.CI === 'true');
const failures = [...results, ...firstTries].flatMap(describeFailures);
const slowest = results.toSorted((a, b) => b.durationMs - a.durationMs).slice(0, SLOWEST_SHOWN);
const leftOut = matching.length - wanted.length;
const ending = [
  ...(failures.length > 0 ? [FAILURES, ...failures] : []),
  ...(results.length > SLOWEST_SHOWN ? slowest.map((result) => `slowest: ${withDuration(result)}`) : []),
  ...(leftOut > 0 ? [`${leftOut} slow test files run only with --all (.ci/run or npm run test:all)`] : []),
  ...wanted
    .filter((path) => !chosen.includes(path))
    .map((path) => `not run without ${missingFeatures(path).join(', ')}: ${path}`),
  ...lines,
];
process.stdout.write(`\n${ending.join('\n')}\n`);
process.exitCode = succeeded ? 0 : 1;
