import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import process from 'node:process';
import { Worker } from 'node:worker_threads';
import { anonymousMemoryMb, cpuMs } from '../peers/index.js';
import { isRunning } from './machine.js';
import { formatPhaseRow, type PhaseResult, type StepResult } from './results.js';

const SAMPLE_MS = 200;

/** Measures the phases of one step. */
export class PhaseMeter implements StepResult {
  readonly files: number;
  readonly phases: PhaseResult[] = [];
  readonly facts: Record<string, number> = {};
  /** The CPU time of each process when it was added, and at the last sample. */
  private readonly watched = new Map<ChildProcess, { readonly firstMs: number; lastMs: number }>();
  private client: Worker | undefined;
  private startMs: number | undefined;
  private memoryBytes = 0;
  private loads: number[] = [];

  constructor(files: number) {
    this.files = files;
  }

  /** Counts the CPU time and the memory of this process from now on. */
  watch(child: ChildProcess): void {
    const firstMs = cpuMs(child.pid as number);
    this.watched.set(child, { firstMs, lastMs: firstMs });
  }

  /** Starts a client that reads the status of random files and makes directories, as soon as the namenode at `rpc` lets it. */
  async startClient(rpc: string): Promise<void> {
    this.client = new Worker(new URL('./client-thread.js', import.meta.url), {
      workerData: { rpc, files: this.files },
    });
    await once(this.client, 'message');
  }

  /** The step begins with its first phase. */
  async phase(name: string, work: () => Promise<unknown>): Promise<void> {
    this.startMs ??= performance.now();
    this.memoryBytes = 0;
    this.loads = [];
    const sampler = setInterval(() => this.sample(), SAMPLE_MS);
    await work().finally(() => clearInterval(sampler));
    const seconds = (performance.now() - this.startMs) / 1000;
    this.sample();
    const cpuSeconds =
      [...this.watched.values()].reduce((sum, { firstMs, lastMs }) => sum + lastMs - firstMs, 0) / 1000;
    const load = this.loads.reduce((sum, one) => sum + one) / this.loads.length;
    const phase = { name, seconds, cpuSeconds, memoryBytes: this.memoryBytes, ...(await this.takeWaits()), load };
    this.phases.push(phase);
    process.stderr.write(`${formatPhaseRow(phase).join('  ')}\n`);
  }

  async close(): Promise<void> {
    await this.client?.terminate();
  }

  private async takeWaits(): Promise<Pick<PhaseResult, 'reads' | 'changes'>> {
    if (this.client === undefined) return {};
    this.client.postMessage('take');
    return (await once(this.client, 'message'))[0];
  }

  private sample(): void {
    // The thread that reads this is one of them.
    this.loads.push(Number(/ (\d+)\//.exec(readFileSync('/proc/loadavg', 'utf8'))?.[1]) - 1);
    for (const [child, cpu] of this.watched) {
      if (!isRunning(child)) continue;
      cpu.lastMs = cpuMs(child.pid as number);
      // A process that has just ended has no memory.
      this.memoryBytes = Math.max(this.memoryBytes, (anonymousMemoryMb(child.pid as number) || 0) * 2 ** 20);
    }
  }
}
