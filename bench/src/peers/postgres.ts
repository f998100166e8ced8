import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { runProgram } from './processes.js';

const SCRIPT = resolve(import.meta.dirname, '../../../tools/testing/compat/postgres.sh');

/** A PostgreSQL on this machine, with its default settings. */
export interface Postgres {
  /** The value of `rfs.store`. */
  readonly url: string;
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
  return {
    url: `${url}?table=bench`,
    storedMb: () =>
      Number.parseInt(execFileSync('du', ['-sm', join(directory, 'data/base')], { encoding: 'utf8' }), 10),
    remove: async () => void (await runProgram(SCRIPT, ['down', directory])),
  };
}
