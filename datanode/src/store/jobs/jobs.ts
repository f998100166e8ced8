import { copyReplicaContent } from '../compress-dedup/data-file.js';
import { measureIntactPrefix } from '../content/integrity.js';
import type { FileSystem } from '../disk/file-system.js';
import type { JobThrottle } from './job-throttle.js';
import { areDataFilesEqual, transcodeDataFile } from './rewrite.js';
import { copyVerified, verifyReplicaFiles } from './verify.js';

/**
 * The jobs on whole replicas that the main thread delegates to workers. A job operates only on files. The caller
 * selects the files, and checks afterwards that the replica has not changed.
 */
const JOBS = {
  verify: verifyReplicaFiles,
  verifyForClient: verifyReplicaFiles,
  measureIntactPrefix,
  copyVerified,
  copyContent: copyReplicaContent,
  recode: transcodeDataFile,
  areEqual: areDataFilesEqual,
};

type Jobs = typeof JOBS;
export type ReplicaJobName = keyof Jobs;

/** Runs a job. Once the promise has settled, the job no longer accesses its files. */
export type ReplicaJobRunner = <Name extends ReplicaJobName>(
  name: Name,
  args: Parameters<Jobs[Name]>[1],
  pace?: JobThrottle,
) => Promise<Awaited<ReturnType<Jobs[Name]>>>;

/** The jobs that an append, a truncation or a recovery waits for. All others yield to clients. */
const FOREGROUND_JOBS: readonly ReplicaJobName[] = ['copyContent', 'verifyForClient', 'measureIntactPrefix'];

/** Runs jobs on the thread that calls it. */
export function createLocalJobRunner(files: FileSystem, backgroundFiles = files): ReplicaJobRunner {
  return (name, args, pace = {}) =>
    JOBS[name](FOREGROUND_JOBS.includes(name) ? files : backgroundFiles, args as never, pace) as never;
}
