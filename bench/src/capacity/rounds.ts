import { readFileSync } from 'node:fs';
import process from 'node:process';
import { cpuMs, cpuSecondsByThread } from '../peers/index.js';
import { formatFigure } from '../report/index.js';
import type { CapacityCluster } from './clusters.js';
import type { CapacityGenerator, CapacityResult } from './generator.js';

/** A JVM is warm when its compiler threads have less than this share of the process's CPU time. */
const WARM_COMPILER_SHARE = 0.05;
const JVM_COMPILER_THREAD = /^C[12] CompilerThre/;
const MAX_WARM_UP_STEPS = 100;
/** Many busy handlers would leave the compilers little time. */
const COMPILING_CLIENTS = 4;

/** The figures of one round. CPU times are in µs per operation. */
export interface CapacityRound extends Pick<CapacityResult, 'p50Ms' | 'p99Ms'> {
  /** The number of operations. */
  readonly count: number;
  readonly perSecond: number;
  /** The process of the active namenode. */
  readonly processUs: number;
  /** The other members of its group together. */
  readonly othersUs: number;
  /** The active namenode's busiest thread other than a compiler, whose time limits the rate on any number of cores. */
  readonly threadUs: number;
  readonly threadPercent: number;
  /** The main thread of each namenode, with the active one first. */
  readonly mainThreadsUs: readonly number[];
  readonly generatorUs: number;
  /** The part of the active namenode's time that a JVM has spent compiling, from 0 to 1. */
  readonly compilerShare: number;
}

/** A cluster under load. */
export interface CapacitySubject {
  readonly name: string;
  readonly isApache: boolean;
  readonly cluster: CapacityCluster;
  readonly generator: CapacityGenerator;
}

/** Runs a command of the generator, and reports on standard error. Throws if a response is wrong, or an operation fails. */
export async function measureRound(
  { name, cluster, generator }: CapacitySubject,
  command: string,
): Promise<CapacityRound> {
  const [pid = 0, ...otherPids] = [...cluster.namenodes, ...cluster.journalNodes].map(({ pid }) => pid);
  const othersMs = (): number => otherPids.reduce((sum, other) => sum + cpuMs(other), 0);
  const mainSeconds = (): number[] => cluster.namenodes.map(({ pid }) => cpuSecondsByThread(pid).get(pid)!);
  const before = {
    mainSeconds: mainSeconds(),
    processMs: cpuMs(pid),
    othersMs: othersMs(),
    threads: cpuSecondsByThread(pid),
  };
  const { count, seconds, p50Ms, p99Ms, cpuSeconds, wrong, failed, retried } = await generator(command);
  if (wrong.count + failed.count > 0) throw new Error(`${name}, ${command}: ${JSON.stringify({ wrong, failed })}`);

  const processUs = ((cpuMs(pid) - before.processMs) * 1000) / count;
  const threads = Array.from(cpuSecondsByThread(pid), ([id, total]) => ({
    name: id === pid ? 'main' : readFileSync(`/proc/${pid}/task/${id}/comm`, 'utf8').trim(),
    us: ((total - (before.threads.get(id) ?? 0)) * 1e6) / count,
  })).sort((a, b) => b.us - a.us);
  const compilerUs = threads.reduce((sum, { name, us }) => sum + (JVM_COMPILER_THREAD.test(name) ? us : 0), 0);
  const threadUs = threads.find(({ name }) => !JVM_COMPILER_THREAD.test(name))!.us;
  const busiest = threads.slice(0, 3).map(({ name, us }) => `${name} ${formatFigure(us)}`);
  process.stderr.write(
    `after ${Math.round(process.uptime())} s: ${name}, ${command}: ${formatFigure(count / seconds)}/s, ` +
      `${formatFigure(processUs)} µs (${busiest.join(', ')})${retried.count > 0 ? `, retried ${JSON.stringify(retried)}` : ''}\n`,
  );
  return {
    count,
    mainThreadsUs: mainSeconds().map((total, at) => ((total - before.mainSeconds[at]!) * 1e6) / count),
    perSecond: count / seconds,
    p50Ms,
    p99Ms,
    processUs,
    othersUs: ((othersMs() - before.othersMs) * 1000) / count,
    threadUs,
    threadPercent: (100 * threadUs) / processUs,
    generatorUs: (cpuSeconds * 1e6) / count,
    compilerShare: compilerUs / processUs,
  };
}

/** Runs a load in steps of `seconds`, until a step with all clients finds a JVM's compilers idle. Throws if none does. */
export async function warmUp(subject: CapacitySubject, load: string, seconds: number, clients: number): Promise<void> {
  for (let step = 0, count = clients; step < MAX_WARM_UP_STEPS; step++) {
    const { compilerShare } = await measureRound(subject, `${load} ${seconds} ${count}`);
    const isCompiling = compilerShare >= WARM_COMPILER_SHARE;
    if (!isCompiling && count === clients) return;
    count = isCompiling ? Math.min(clients, COMPILING_CLIENTS) : clients;
  }
  throw new Error(`${subject.name} is still compiling its code`);
}
