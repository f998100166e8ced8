// Runs test files (docs/contributing/testing.md). The last line of the output is "N passed, N failed".
import { mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  createInterruptSignal,
  findTestFiles,
  hasFailedTest,
  missingFeaturesForTest,
  runConcurrently,
  runTestProcess,
  summarizeTestResults,
  type TestProcessResult,
} from './runner/index.js';
import { PROPERTY_TEST_SEED } from './seed.js';
import { projectDirectory } from './source/index.js';

const USAGE = `Usage: npm test -- [--all] [--titles] [PART_OF_PATH...]
       npm run test:files -- [--titles] PART_OF_PATH...

Runs the test files whose path contains one of the arguments, such as namenode/src/consensus/raft. Files named
*.ci.test.ts or *.slow.test.ts run only with --all, which test:files implies. With CI=true a skipped test fails.
--titles prints the title and the time of every test, and the slowest processes.
`;
const SETUP = fileURLToPath(new URL('./test-setup.js', import.meta.url));
/** Tests with real processes wait for part of their time. Each takes up to 1 GB of memory. */
const CONCURRENT_PROCESSES = Math.min(availableParallelism() + 1, 8);
/** The longest single tests take about two minutes on an idle machine. */
const STALL_TIMEOUT_MS = 10 * 60_000;
/** A long batch is named at this interval, so that its log can be read while it runs. */
const NOTICE_MS = 3 * 60_000;
/** Loading and optimizing the code takes longer than most test files, so this many share a process. */
const FILES_IN_PROCESS = 64;
/** Test files that get a process of their own, because they take long or start processes and threads. */
const OWN_PROCESS = /\.(it|sim|ci|slow)\.test\.ts$/;
const LATER_TIER = /\.(ci|slow)\.test\.ts$/;
const SLOWEST_SHOWN = 8;
const PROGRESS_MS = 30_000;
const OUTPUT_TAIL_CHARACTERS = 4000;
/** The totals of node:test for one process, and the heading of its list of failures. */
const TOTALS = /^ℹ (tests|suites|pass|fail|cancelled|skipped|todo|duration_ms) .*\n/gm;
const FAILURES = '✖ failing tests:';

/** The source files of the tests that share one process. */
interface Batch {
  readonly name: string;
  readonly paths: string[];
}

function packageOf(path: string): string {
  return path.slice(0, path.indexOf('/src/'));
}

/**
 * Small packages share a process. The largest packages have the longest tests and come first, so that the run does not
 * end with one long batch and an idle core.
 */
function planBatches(paths: readonly string[]): Batch[] {
  const own = paths.filter((path) => OWN_PROCESS.test(path));
  const byPackage = new Map<string, string[]>();
  for (const path of paths.filter((each) => !own.includes(each)))
    byPackage.set(packageOf(path), [...(byPackage.get(packageOf(path)) ?? []), path]);
  const others = [...byPackage.values()].sort((a, b) => b.length - a.length).flat();
  const shared = Array.from({ length: Math.ceil(others.length / FILES_IN_PROCESS) }, (_, at) =>
    others.slice(at * FILES_IN_PROCESS, (at + 1) * FILES_IN_PROCESS),
  );
  return [
    ...own.map((path) => ({ name: path, paths: [path] })),
    ...shared.map((each) => ({ name: [...new Set(each.map(packageOf))].join(' '), paths: each })),
  ];
}

function compiledFile(path: string): string {
  return join(projectDirectory, path.replace('/src/', '/dist/').replace(/ts$/, 'js'));
}

/** The command for the files with failed tests, or for the whole batch if a failure has no test file. */
function repeatCommand({ paths }: Batch, { tests }: TestProcessResult): string {
  const failed = tests
    .filter(({ status }) => status === 'failed')
    .flatMap(({ file }) => paths.find((path) => file?.endsWith(compiledFile(path))) ?? paths);
  return `PROPERTY_SEED=${PROPERTY_TEST_SEED} npm run test:files -- ${[...new Set(failed)].join(' ')}`;
}

function withDuration({ name, durationMs }: TestProcessResult): string {
  return `${name}, ${(durationMs / 1000).toFixed(1)} s`;
}

const parts = process.argv.slice(2).filter((word) => word !== '--all' && word !== '--titles');
const printsTitles = process.argv.includes('--titles');
if (parts.includes('--help')) {
  process.stdout.write(USAGE);
  process.exit(0);
}
const matching = findTestFiles().filter((path) => parts.length === 0 || parts.some((part) => path.includes(part)));
const unknown = parts.find((part) => !matching.some((path) => path.includes(part)));
if (unknown !== undefined) {
  process.stderr.write(`No path of a test file contains "${unknown}".\n\n${USAGE}`);
  process.exit(2);
}
const wanted = matching.filter((path) => process.argv.includes('--all') || !LATER_TIER.test(path));
const chosen = wanted.filter((path) => missingFeaturesForTest(path).length === 0);

const signal = createInterruptSignal();
const results: TestProcessResult[] = [];
const failures: string[] = [];
const nextSteps: string[] = [];
let endedFiles = 0;
const progressTimer = setInterval(() => {
  const failed = results.flatMap(({ tests }) => tests).filter(({ status }) => status === 'failed').length;
  const seconds = Math.round(process.uptime());
  process.stdout.write(`${endedFiles} of ${chosen.length} test files after ${seconds} s, ${failed} tests failed\n`);
}, PROGRESS_MS).unref();
await runConcurrently(planBatches(chosen), CONCURRENT_PROCESSES, signal, async (batch) => {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-tests-'));
  const tests = { name: batch.name, files: [SETUP, ...batch.paths.map(compiledFile)] };
  const notice = setInterval(() => process.stdout.write(`still running: ${batch.name} (${directory})\n`), NOTICE_MS);
  const result = await runTestProcess(tests, { directory, stallTimeoutMs: STALL_TIMEOUT_MS, signal });
  clearInterval(notice);
  results.push(result);
  endedFiles += batch.paths.length;
  const [progress = '', details] = result.output.replace(TOTALS, '').split(FAILURES);
  if (printsTitles) process.stdout.write(`\n# ${withDuration(result)}\n${progress}`);
  if (signal.aborted || !hasFailedTest(result)) return rmSync(directory, { recursive: true });
  // A process that has crashed or hung has no list of failures.
  failures.push(`# ${batch.name}`, details ?? progress.slice(-OUTPUT_TAIL_CHARACTERS));
  nextSteps.push(`logs: ${directory}`, `repeat: ${repeatCommand(batch, result)}`);
});
clearInterval(progressTimer);

const { lines, succeeded } = summarizeTestResults(results, process.env.CI === 'true');
const slowest = results.toSorted((a, b) => b.durationMs - a.durationMs).slice(0, SLOWEST_SHOWN);
const leftOut = matching.length - wanted.length;
const ending = [
  ...(failures.length > 0 ? [FAILURES, ...failures] : []),
  ...(printsTitles && results.length > SLOWEST_SHOWN
    ? slowest.map((result) => `slowest: ${withDuration(result)}`)
    : []),
  ...(leftOut > 0 ? [`${leftOut} test files belong to later tiers. To run some: npm run test:files -- PATH`] : []),
  ...wanted
    .filter((path) => !chosen.includes(path))
    .map((path) => `not run without ${missingFeaturesForTest(path).join(', ')}: ${path}`),
  ...nextSteps,
  ...lines,
];
process.stdout.write(`\n${ending.join('\n')}\n`);
process.exitCode = succeeded && !signal.aborted ? 0 : 1;
