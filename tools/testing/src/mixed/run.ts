import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { DfsClient } from '@rfs/client/dfs';
import type { ClusterDescription } from '../cluster/index.js';
import { ExpectedFileSystem, WorkloadCheckError } from './model.js';

/** How long the cluster may take to repair something. */
const HEAL_MS = 120_000;
const READ_ATTEMPTS = 4;
/** A long run measures latency, so it leaves the machine mostly idle. */
const LONG_RUN_SLOWDOWN = 8;

/** A write whose result is not known. The file is unchanged, or a prefix of `whole` with at least `durableBytes`. */
export interface InterruptedWrite {
  readonly path: string;
  readonly whole: Buffer;
  readonly durableBytes: number;
}

/** What the parts of one run of the workload share. */
export class MixedWorkloadContext {
  readonly model = new ExpectedFileSystem();
  /** How often each thing has happened. */
  readonly counts = new Map<string, number>();
  readonly dfs: DfsClient;
  /** The `--dir` of `rfs up`. */
  readonly directory: string;
  /** A long run never kills the first namenode and the first datanode, so that their leaks would add up. */
  readonly isLong: boolean;
  /** True from a power cut until the files were checked. Reads may fail meanwhile, and nothing needs to heal. */
  isAfterPowerCut = false;
  /** The write that has failed at the power cut. */
  interrupted: InterruptedWrite | undefined;
  /** The file whose truncate may not have completed. Until then it is read with its old length, as in HDFS. */
  truncating: string | undefined;

  constructor(dfs: DfsClient, directory: string, isLong: boolean) {
    this.dfs = dfs;
    this.directory = directory;
    this.isLong = isLong;
  }

  /** The pause between two steps of the user, the operator or the faults. */
  pause(delayMs: number): Promise<void> {
    return sleep(this.isLong ? LONG_RUN_SLOWDOWN * delayMs : delayMs);
  }

  /** The daemons as they are now. One that is being restarted has the process id 0. */
  get daemons(): ClusterDescription {
    return JSON.parse(readFileSync(join(this.directory, 'cluster.json'), 'utf8')) as ClusterDescription;
  }

  /** Counts an event, and prints it with its time. */
  note(event: string, details = ''): void {
    this.counts.set(event, (this.counts.get(event) ?? 0) + 1);
    process.stdout.write(`${new Date().toISOString().slice(11, 23)} ${event} ${details}\n`);
  }

  /** Waits until `find` returns no problem and throws no error. Throws a WorkloadCheckError with the last problem if that takes too long. */
  async eventually(find: () => Promise<string | undefined>): Promise<void> {
    const deadlineMs = performance.now() + HEAL_MS;
    for (;;) {
      const problem = await find().catch(errorFirstLine);
      if (problem === undefined) return;
      if (performance.now() > deadlineMs) throw new WorkloadCheckError(`after ${HEAL_MS / 1000} s: ${problem}`);
      await sleep(500);
    }
  }

  /** Each recoverLease starts the recovery again, so it is repeated seldom. */
  recoverLease(path: string): Promise<void> {
    const { dfs } = this;
    let polls = 0;
    return this.eventually(async () => {
      const isClosed = polls++ % 30 === 0 ? await dfs.recoverLease(path) : await dfs.isFileClosed(path);
      return isClosed || this.isAfterPowerCut ? undefined : `the lease of ${path} is not recovered`;
    });
  }

  /** Waits for the truncate of `truncating`. After a power cut it returns early, because a salvage may be needed first. */
  async awaitTruncate(): Promise<void> {
    const path = this.truncating;
    if (path === undefined) return;
    await this.eventually(async () => {
      if (this.isAfterPowerCut) return undefined;
      if (!(await this.dfs.isFileClosed(path))) return `${path} is still open`;
      this.truncating = undefined;
      return undefined;
    });
  }

  /** Repeats a read that fails. The faults stay within the redundancy, so several failures in a row are a WorkloadCheckError. */
  async retrying<T>(read: () => Promise<T>): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await read();
      } catch (error) {
        if (this.isAfterPowerCut) throw error;
        if (attempt === READ_ATTEMPTS)
          throw new WorkloadCheckError(`a read has failed ${attempt} times: ${errorFirstLine(error)}`);
        this.note('read repeated', errorFirstLine(error));
        await sleep(3000);
      }
    }
  }

  /** All bytes of a file, read by the project's client. With `raw`, those of an encrypted file stay encrypted. */
  read(path: string, raw = false): Promise<Buffer> {
    return this.retrying(async () => {
      const input = await this.dfs.open(path, { raw });
      const bytes = Buffer.alloc(input.lengthBytes);
      return bytes.subarray(0, await input.read(0, bytes));
    });
  }
}

export function errorFirstLine(error: unknown): string {
  return (error instanceof Error ? error.message : String(error)).split('\n', 1).join().slice(0, 300);
}
