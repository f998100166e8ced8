import type { Profiler } from 'node:inspector';
import { join } from 'node:path';
import process from 'node:process';
import { recordDuring } from './probe.js';

/** Records CPU profiles of the main threads of the rfs daemons that this process starts after the constructor. */
export class CpuProfiler {
  private readonly directory: string;

  /** @param directory an existing directory for the sockets of the probes */
  constructor(directory: string) {
    this.directory = directory;
    process.env.RFS_PROBE_DIRECTORY = directory;
    process.env.RFS_NODE_FLAGS = `${process.env.RFS_NODE_FLAGS ?? ''} --require ${join(import.meta.dirname, 'cpu-probe.js')}`;
  }

  /** Returns a profile for each of `pids` that covers exactly `work`, and the result of `work`. */
  record<Result>(
    pids: readonly number[],
    work: () => Promise<Result>,
  ): Promise<{ recordings: Profiler.Profile[]; result: Result }> {
    return recordDuring(
      pids.map((pid) => join(this.directory, String(pid))),
      work,
    );
  }
}
