import type { Random } from '@rfs/base/env';
import type { DfsClient } from '@rfs/client/dfs';
import { SoakFault } from './content.js';
import { SOAK_OPERATION_TIMEOUT_MS, SoakTestFile } from './test-file.js';
import type { SoakWebHdfsClient } from './webhdfs-client.js';

const MAX_FILES = 12;
const LONGEST_BYTES = 1_500_000;

type Change = 'append' | 'truncate' | 'rename' | 'delete';
const CHANGES: readonly Change[] = ['append', 'append', 'append', 'truncate', 'rename', 'delete'];
/** Operations that take longer than this are reported. */
const SLOW_MS = 30_000;

/** Totals of all lanes. */
export interface SoakTotals {
  writes: number;
  reads: number;
  readBytes: number;
  /** Number of failures by operation and error. Some operations fail because daemons die. */
  readonly failures: Map<string, number>;
}

/** Makes one operation after another. It changes only its own files, and reads those of all lanes. */
export class SoakWorker {
  private readonly client: DfsClient;
  private readonly web: SoakWebHdfsClient;
  private readonly random: Random;
  private readonly all: Set<SoakTestFile>;
  private readonly tally: SoakTotals;
  private readonly nextNumber: () => number;
  private readonly log: (text: string) => void;
  private own: SoakTestFile[] = [];

  constructor(
    client: DfsClient,
    web: SoakWebHdfsClient,
    random: Random,
    all: Set<SoakTestFile>,
    tally: SoakTotals,
    nextNumber: () => number,
    log: (text: string) => void,
  ) {
    this.client = client;
    this.web = web;
    this.random = random;
    this.all = all;
    this.tally = tally;
    this.nextNumber = nextNumber;
    this.log = log;
  }

  async run(shouldContinue: () => boolean): Promise<void> {
    while (shouldContinue()) {
      if (this.random.below(3) === 0) await this.change();
      else await this.read(this.anyFile());
    }
  }

  /** Reads one file. Tries again when the reason for a failure may be temporary. */
  async read(file: SoakTestFile | undefined): Promise<void> {
    if (file === undefined) return;
    const sinceMs = performance.now();
    for (;;) {
      const offset = this.random.below(2) === 0 ? 0 : this.random.below(file.ackedBytes + 1);
      try {
        this.tally.readBytes += await file.check(offset, this.random.below(3) === 0);
        this.tally.reads++;
        this.slow(`read of ${file.path}`, sinceMs);
        return;
      } catch (error) {
        if (error instanceof SoakFault) throw error;
        if (file.isRemoved) return;
        this.failed('read', error);
        if (performance.now() - sinceMs > SOAK_OPERATION_TIMEOUT_MS)
          throw new SoakFault(`${file.path} cannot be read: ${error}`);
        await new Promise((resolve) => setTimeout(resolve, 200));
      }
    }
  }

  private async change(): Promise<void> {
    const { random } = this;
    const isNew = this.own.length === 0 || random.below(3) === 0;
    const file = isNew
      ? new SoakTestFile(this.nextNumber(), this.client, this.web)
      : this.own[random.below(this.own.length)]!;
    if (isNew) {
      this.own.push(file);
      this.all.add(file);
    }
    const what = isNew ? 'create' : this.own.length > MAX_FILES ? 'delete' : CHANGES[random.below(CHANGES.length)]!;
    const sinceMs = performance.now();
    try {
      await this.perform(file, what);
      this.tally.writes++;
    } catch (error) {
      if (error instanceof SoakFault) throw error;
      this.failed(what, error);
      this.slow(`${what} of ${file.path} (${error})`, sinceMs);
      const settlesMs = performance.now();
      await file.settle();
      this.slow(`to close ${file.path}`, settlesMs);
    }
    this.slow(`${what} of ${file.path}`, sinceMs);
    if (!file.isRemoved) return;
    this.own = this.own.filter((other) => other !== file);
    this.all.delete(file);
  }

  private async perform(file: SoakTestFile, what: Change | 'create'): Promise<void> {
    const { random } = this;
    if (what === 'delete') return file.remove();
    if (what === 'rename') return file.rename();
    if (what === 'truncate') return file.truncate(random.below(file.ackedBytes + 1));
    if (random.below(4) === 0) return file.writeOverWeb(what, random.below(LONGEST_BYTES));
    return file.write(what, [random.below(1000), random.below(LONGEST_BYTES), random.below(100_000)]);
  }

  private anyFile(): SoakTestFile | undefined {
    const files = [...this.all].filter(({ ackedBytes }) => ackedBytes > 0);
    return files.length === 0 ? undefined : files[this.random.below(files.length)];
  }

  private slow(what: string, sinceMs: number): void {
    const tookMs = performance.now() - sinceMs;
    if (tookMs > SLOW_MS) this.log(`${Math.round(tookMs / 1000)} s: ${what}`);
  }

  /** Reports every change that failed. Of failed reads, only the first one of each kind. */
  private failed(what: string, error: unknown): void {
    const full = `${what}: ${String(error).split('\n')[0]!}`;
    const text = full.replaceAll(/\d+/g, 'N').slice(0, 100);
    const count = this.tally.failures.get(text) ?? 0;
    this.tally.failures.set(text, count + 1);
    if (count === 0 || what !== 'read') this.log(`failed: ${full.slice(0, 800)}`);
  }
}
