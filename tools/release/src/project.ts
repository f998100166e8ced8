import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** The directory of the clone. */
export const REPOSITORY_ROOT = join(import.meta.dirname, '../../..');
/** The directory for all that is packed. Git ignores it. */
export const OUTPUT_DIRECTORY = join(REPOSITORY_ROOT, 'dist');

/** The symbol tables of a large library take several megabytes. */
const MAX_OUTPUT_BYTES = 64 << 20;

/** The fields of a package.json that a release reads. All others are passed on. */
export interface PackageManifest {
  readonly name: string;
  readonly version: string;
  readonly description: string;
  readonly license: string;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
  readonly [field: string]: unknown;
}

/** A fault that stops a release. Its message says what to do. */
export class ReleaseError extends Error {}

/** The text of a file. `path` is relative to the clone. */
export const readText = (path: string): string => readFileSync(join(REPOSITORY_ROOT, path), 'utf8');

/** The package.json in a directory that is relative to the clone. */
export const readManifest = (directory: string): PackageManifest =>
  JSON.parse(readText(join(directory, 'package.json')));

/** JSON as npm writes it. */
export const formatJson = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`;

/** Runs a program and returns its standard output. Throws if its exit code is not 0. */
export function runAndCaptureStdout(program: string, args: readonly string[], directory = REPOSITORY_ROOT): string {
  return execFileSync(program, args, {
    cwd: directory,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
    maxBuffer: MAX_OUTPUT_BYTES,
  });
}

/** Calls `body` with a new directory, and removes that afterwards. */
export function withTemporaryDirectory<T>(body: (directory: string) => T): T {
  const directory = mkdtempSync(join(tmpdir(), 'rfs-release-'));
  try {
    return body(directory);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** `OWNER/NAME` of the repository while GitHub Actions makes a release, otherwise undefined. */
export const gitHubRepository = (): string | undefined => process.env.GITHUB_REPOSITORY;

/** Runs the body of a program. A `ReleaseError` is printed without its stack, and sets the exit code 1. */
export async function runMain(body: () => Promise<void>): Promise<void> {
  try {
    await body();
  } catch (error) {
    if (!(error instanceof ReleaseError)) throw error;
    process.stderr.write(`${error.message}\n`);
    process.exitCode = 1;
  }
}
