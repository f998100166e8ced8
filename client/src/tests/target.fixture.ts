import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { ConnectOptions, FileSystem } from 'rfs-hdfs-client';

/** The directory of the package. */
export const PACKAGE_DIRECTORY = join(import.meta.dirname, '../..');

/** The cluster on which the suites run. */
export interface ClusterUnderTest {
  /** A connection of the superuser. */
  readonly fs: FileSystem;
  /** The variables with which `connect` finds the cluster. */
  readonly env: NodeJS.ProcessEnv;
  /** How `connect` logs in as bob, who has no rights. */
  readonly bob: ConnectOptions;
}

/** Runs Node.js, by default where the package can be imported. Returns its output, and throws unless its exit code is 0. */
export async function runNode(
  words: readonly string[],
  env: NodeJS.ProcessEnv,
  cwd = PACKAGE_DIRECTORY,
): Promise<string> {
  return (await promisify(execFile)(process.execPath, words, { env: { ...process.env, ...env }, cwd })).stdout;
}

/** The arguments of Node.js for a program in a string. */
export function nodeEvalArguments(program: string): string[] {
  return ['--input-type=module', '--eval', program];
}

/** The compiled file of an example. */
export function examplePath(name: string): string {
  return join(PACKAGE_DIRECTORY, 'dist/examples', `${name}.js`);
}
