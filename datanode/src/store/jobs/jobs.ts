import { copyContent } from '../compress-dedup/data-file.js';
import type { FileSystem } from '../disk/files.js';
import { digest } from './digest.js';
import type { Pace } from './pace.js';
import { areEqual, recode } from './rewrite.js';
import { copyVerified, verify } from './verify.js';

/**
 * The jobs on whole replicas that the main thread delegates to workers. A job operates only on files. The caller
 * selects the files, and checks afterwards that the replica has not changed.
 */
const JOBS = { verify, digest, copyVerified, copyContent, recode, areEqual };

type Jobs = typeof JOBS;
export type JobName = keyof Jobs;

/** Runs a job. Once the promise has settled, the job no longer accesses its files. */
export type RunJob = <Name extends JobName>(
  name: Name,
  args: Parameters<Jobs[Name]>[1],
  pace?: Pace,
) => Promise<Awaited<ReturnType<Jobs[Name]>>>;

/** Runs jobs on the thread that calls it. All yield to clients, except the copy that an append or a truncation waits for. */
export function jobsOn(files: FileSystem, backgroundFiles = files): RunJob {
  return (name, args, pace = {}) =>
    JOBS[name](name === 'copyContent' ? files : backgroundFiles, args as never, pace) as never;
}
