import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { END_OF_RESULTS, hasFailedTest, type TestProcessResult, type TestResult } from './results.js';
import { superviseProcess } from './supervise.js';

const REPORTER = new URL('./reporter.js', import.meta.url).href;

/** Test files that share one process. */
export interface TestProcessSpec {
  readonly name: string;
  /** Absolute paths of compiled test files. */
  readonly files: readonly string[];
}

export interface TestProcessOptions {
  /** An existing directory for the output, and for the logs of the clusters that the tests start. */
  readonly directory: string;
  /** The process fails when it has neither ended a test nor printed anything for this long. */
  readonly stallTimeoutMs: number;
  /** Added to the environment of the process. */
  readonly variables?: NodeJS.ProcessEnv;
  readonly signal?: AbortSignal;
}

/** Runs test files in a new process, with the options of this Node.js. A process that crashes or runs no test has failed. */
export async function runTestProcess(
  { name, files }: TestProcessSpec,
  { directory, stallTimeoutMs, variables, signal }: TestProcessOptions,
): Promise<TestProcessResult> {
  const main = join(directory, 'main.mjs');
  const logFile = join(directory, 'output.log');
  const resultFile = join(directory, 'results');
  writeFileSync(main, files.map((path) => `import '${pathToFileURL(path)}';\n`).join(''));
  for (const file of [logFile, resultFile]) writeFileSync(file, '');
  const reporters = ['--test-reporter=spec', '--test-reporter-destination=stdout'];
  reporters.push(`--test-reporter=${REPORTER}`, `--test-reporter-destination=${resultFile}`);
  const { status, durationMs } = await superviseProcess(
    [process.execPath, ...process.execArgv.filter(isPassedOn), ...reporters, main],
    { logFile, stallTimeoutMs, signal, env: { ...inheritedEnvironment(), ...variables, RFS_TEST_LOGS: directory } },
  );

  const lines = readFileSync(resultFile, 'utf8').split('\n').slice(0, -1);
  const tests = lines.filter((line) => line !== END_OF_RESULTS).map((line) => JSON.parse(line) as TestResult);
  const result = { name, tests, output: readFileSync(logFile, 'utf8'), durationMs };
  const fail = (reason: string) => tests.push({ name: reason, status: 'failed' });
  if (status === 'stalled') fail(`no test ended for ${stallTimeoutMs / 1000} s`);
  else if (status !== 0 && !(status === 1 && hasFailedTest(result))) fail(`the process ended with ${status}`);
  else if (tests.length === 0) fail('no test ran');
  else if (!lines.includes(END_OF_RESULTS)) fail('the process exited before its last test');
  return result;
}

function isPassedOn(option: string): boolean {
  return !option.startsWith('--test');
}

/**
 * Tests start their own clusters, so Hadoop's variables must not direct them to the caller's cluster or user.
 * CLIENT_TESTS=environment asks for exactly that cluster (see clients/native/node.sh).
 */
function inheritedEnvironment(): NodeJS.ProcessEnv {
  // The tests of this runner run inside a test, where this variable would replace the reporters.
  const { NODE_TEST_CONTEXT: _, ...env } = process.env;
  if (env.CLIENT_TESTS === 'environment') return env;
  return Object.fromEntries(Object.entries(env).filter(([name]) => !name.startsWith('HADOOP_')));
}
