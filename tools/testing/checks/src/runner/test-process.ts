import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { ProcessResult, TestResult } from './results.js';

const REPORTER = new URL('./reporter.js', import.meta.url).href;

/** Test files that share one process. */
export interface TestProcess {
  readonly name: string;
  /** Absolute paths of compiled test files. */
  readonly files: readonly string[];
}

/**
 * Runs test files in a new process, with the options of this Node.js. A process that crashes or runs no test has
 * failed. One that is still there after `timeoutMs` is ended and has timed out.
 * @param variables what is added to the environment of the process
 */
export async function runProcess(
  { name, files }: TestProcess,
  timeoutMs: number,
  variables: NodeJS.ProcessEnv = {},
): Promise<ProcessResult> {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-tests-'));
  const main = join(directory, 'main.mjs');
  const outputFile = join(directory, 'output');
  const resultFile = join(directory, 'results');
  writeFileSync(main, files.map((path) => `import '${pathToFileURL(path)}';\n`).join(''));
  writeFileSync(resultFile, '');
  const reporters = ['--test-reporter=spec', '--test-reporter-destination=stdout'];
  reporters.push(`--test-reporter=${REPORTER}`, `--test-reporter-destination=${resultFile}`);

  const startedMs = performance.now();
  // A file, because a daemon that is left behind would keep a pipe open.
  const output = openSync(outputFile, 'a');
  const child = spawn(process.execPath, [...process.execArgv.filter(isPassedOn), ...reporters, main], {
    stdio: ['ignore', output, output],
    env: { ...inheritedEnvironment(), ...variables },
    timeout: timeoutMs,
    killSignal: 'SIGKILL',
  });
  closeSync(output);
  const [code, signal] = (await once(child, 'exit')) as [number | null, string | null];
  const durationMs = performance.now() - startedMs;

  const lines = readFileSync(resultFile, 'utf8').split('\n').slice(0, -1);
  const tests = lines.map((line) => JSON.parse(line) as TestResult);
  const hasFailure = tests.some(({ status }) => status === 'failed' || status === 'timed out');
  if (child.killed) tests.push({ name: `the process did not end in ${timeoutMs / 1000} s`, status: 'timed out' });
  else if (code !== 0 && !(code === 1 && hasFailure)) {
    tests.push({ name: `the process ended with ${signal ?? code}`, status: 'failed' });
  } else if (tests.length === 0) tests.push({ name: 'no test ran', status: 'failed' });
  const result = { name, tests, output: readFileSync(outputFile, 'utf8'), durationMs };
  rmSync(directory, { recursive: true });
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
