/**
 * main.js [--seed S] [--count N] [--only TEXT] measures the tests (npm run mutate; docs/contributing/testing.md).
 * It makes N random mutations of the compiled code, one at a time and in a copy of the project, and prints whether a
 * test notices each. With --only it tries only those of them whose path contains the text.
 */
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { createInterruptSignal, hasFailedTest, runTestProcess, type TestProcessSpec } from '../runner/index.js';
import { projectDirectory } from '../source/index.js';
import { findCoveredMutants } from './coverage.js';
import { applyMutant, type Mutant, mutantsOf, sampleMutants } from './mutants.js';

/** Each gets the same number of mutants. */
const AREAS = ['consensus/raft', 'namespace', 'blocks', 'federation'].map((name) => `namenode/dist/${name}`);
/** Where the tests are that may kill a mutant. Those with real processes and the slow ones are left out. */
const TEST_DIRECTORIES = ['namenode/dist', 'tools/testing/dist/sim', 'features'];
/** fast-path.test.js takes V8's coverage for itself, and would hide what the tests beside it execute. */
const TESTS = /(?<!\.it|^features.*\.ci|\.slow|\/default-path)\.test\.js$/;
/** The copy has its own fast-check, so it needs its own seed. */
const SETUP = 'tools/testing/checks/dist/test-setup.js';
const STOP_AT_FAILURE = fileURLToPath(new URL('./stop-at-failure.js', import.meta.url));
const BASELINE_TIMEOUT_MS = 30 * 60_000;
/** A mutant counts as an endless loop when tests take this much longer than without it. */
const TIMEOUT = { factor: 3, extraMs: 30_000 };

/** The tests of one directory, and what they do without a mutation. */
interface Baseline extends TestProcessSpec {
  readonly durationMs: number;
  readonly covered: ReadonlySet<Mutant>;
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

/** The compiled files below a directory. */
function filesBelow(directory: string): string[] {
  return readdirSync(join(copy, directory), { recursive: true, encoding: 'utf8' })
    .map((name) => join(directory, name))
    .sort();
}

function allMutants(area: string): Mutant[] {
  return filesBelow(area)
    .filter((path) => /(?<!\.(test|fixture|suite))\.js$/.test(path))
    .flatMap((path) => mutantsOf(path, readFileSync(join(copy, path), 'utf8')));
}

async function measureBaselines(mutants: readonly Mutant[]): Promise<Baseline[]> {
  const paths = TEST_DIRECTORIES.flatMap(filesBelow).filter((path) => TESTS.test(path));
  const baselines: Baseline[] = [];
  for (const name of new Set(paths.map(dirname))) {
    const files = [SETUP, ...paths.filter((path) => dirname(path) === name)].map((path) => join(copy, path));
    const { result, covered } = await findCoveredMutants({ name, files }, mutants, {
      directory: copy,
      stallTimeoutMs: BASELINE_TIMEOUT_MS,
      signal,
    });
    if (hasFailedTest(result))
      print(`LEFT OUT: the tests in ${name} fail without a mutation:\n${result.output.slice(-2000)}`);
    else baselines.push({ name, files, durationMs: result.durationMs, covered });
  }
  return baselines;
}

/** Runs the tests that execute the mutant's line: first those of its own directory, then the fastest. Says what killed it. */
async function findKiller(mutant: Mutant, baselines: readonly Baseline[]): Promise<string | undefined> {
  const cost = ({ name, durationMs }: Baseline): number => (name === dirname(mutant.path) ? 0 : durationMs);
  const covering = baselines.filter(({ covered }) => covered.has(mutant)).sort((a, b) => cost(a) - cost(b));
  const file = join(copy, mutant.path);
  const text = readFileSync(file, 'utf8');
  writeFileSync(file, applyMutant(text, mutant));
  try {
    for (const { name, files, durationMs } of covering) {
      const timeoutMs = Math.ceil(durationMs * TIMEOUT.factor + TIMEOUT.extraMs);
      const tests = { name, files: [STOP_AT_FAILURE, ...files] };
      const result = await runTestProcess(tests, { directory: copy, stallTimeoutMs: timeoutMs, signal });
      if (!hasFailedTest(result)) continue;
      return `${name}: ${result.durationMs >= timeoutMs ? 'a timeout' : result.output.trimEnd().split('\n').at(-1)}`;
    }
    return undefined;
  } finally {
    writeFileSync(file, text);
  }
}

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    count: { type: 'string', default: '100' },
    only: { type: 'string', default: '' },
  },
});
const copy = mkdtempSync(join(tmpdir(), 'rfs-mutants-'));
process.once('exit', () => rmSync(copy, { recursive: true }));
const signal = createInterruptSignal();
// The running tests get the signal first.
signal.addEventListener('abort', () => queueMicrotask(() => process.exit(130)));
cpSync(projectDirectory, copy, {
  recursive: true,
  verbatimSymlinks: true,
  filter: (path) => !path.endsWith('/.git'),
});
const mutants = AREAS.flatMap((area) =>
  sampleMutants(allMutants(area), Number(values.count) / AREAS.length, values.seed),
).filter(({ path }) => path.includes(values.only));
const baselines = await measureBaselines(mutants);
const killed: Mutant[] = [];
for (const mutant of mutants) {
  const killer = await findKiller(mutant, baselines);
  if (killer !== undefined) killed.push(mutant);
  const survived = baselines.some(({ covered }) => covered.has(mutant)) ? 'SURVIVED' : 'SURVIVED, never executed';
  print(`${mutant.path}:${mutant.line} ${killer === undefined ? survived : `killed in ${killer}`}`);
  print(`  - ${mutant.original}\n  + ${mutant.mutated}`);
}
for (const area of AREAS) {
  const count = (some: readonly Mutant[]): number => some.filter(({ path }) => path.startsWith(area)).length;
  print(`${area}: ${count(killed)} of ${count(mutants)} killed`);
}
