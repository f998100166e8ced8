import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { cpuMs, exitedChildrenCpuMs, runProgram } from './processes.js';

const SCRIPT = resolve(import.meta.dirname, '../../../tools/testing/compat/postgres.sh');

/** A PostgreSQL on this machine, with its default settings. */
export interface Postgres {
  /** The value of `rfs.store`. */
  readonly url: string;
  /** The CPU time of its processes so far, also of those that have ended. */
  cpuMs(): number;
  /** The size of its tables and indexes on the disk. */
  storedMb(): number;
  /** Stops it, and removes its directory. */
  remove(): Promise<void>;
}

/** Starts it in `directory`. One that an interrupted run has left there is used again, with its data. */
export async function startPostgres(directory: string): Promise<Postgres> {
  mkdirSync(directory, { recursive: true });
  const pidFile = join(directory, 'data/postmaster.pid');
  const postmaster = (): number => Number.parseInt(readFileSync(pidFile, 'utf8'), 10);
  if (existsSync(pidFile) && existsSync(`/proc/${postmaster()}`)) await runProgram(SCRIPT, ['kill', directory]);
  const url = (await runProgram(SCRIPT, ['up', directory])).trim();
  const numbersOf = (program: string, ...args: string[]): number[] =>
    execFileSync(program, args, { encoding: 'utf8' }).match(/^\d+/gm)!.map(Number);
  return {
    url: `${url}?table=bench`,
    cpuMs: () =>
      numbersOf('pgrep', '-P', String(postmaster())).reduce(
        (sum, pid) => sum + cpuMs(pid),
        exitedChildrenCpuMs(postmaster()),
      ),
    storedMb: () => numbersOf('du', '-sm', join(directory, 'data/base'))[0]!,
    remove: async () => void (await runProgram(SCRIPT, ['down', directory])),
  };
}
