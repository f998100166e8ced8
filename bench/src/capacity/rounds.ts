import process from 'node:process';
import { cpuMs, cpuSecondsByThread, readThreadFile } from '../peers/index.js';
import { formatFigure } from '../report/index.js';
import type { CapacityCluster } from './clusters.js';
import type { CapacityGenerator, CapacityResult } from './generator.js';

/** A JVM is warm when its compiler threads have less than this share of the CPU time. */
const WARM_COMPILER_SHARE = 0.05;
const JVM_COMPILER_THREAD = /^C[12] CompilerThre/;
const MAX_WARM_UP_STEPS = 100;
/** Many busy handlers would leave the compilers little time. */
const COMPILING_CLIENTS = 4;

/** The figures of one round. CPU times are in µs per operation. */
export interface CapacityRound extends Pick<CapacityResult, 'p50Ms' | 'p99Ms' | 'evenness'> {
  /** The number of operations. */
  readonly count: number;
  readonly perSecond: number;
  /** The process of the active namenode. */
  readonly processUs: number;
  /** The other members of its group together. */
  readonly othersUs: number;
  /** The active namenode's busiest thread other than a compiler, whose time limits the rate on any number of cores. */
  readonly threadUs: number;
  /** The main thread of each namenode, with the active one first. */
  readonly mainThreadsUs: readonly number[];
  readonly generatorUs: number;
  /** The part of all members' time that JVMs have spent compiling, from 0 to 1. */
  readonly compilerShare: number;
}

/** One of the loads of bench/go/main.go, with its numbers of clients and users. */
export interface CapacityLoad {
  readonly load: string;
  readonly clients: number;
  readonly users: number;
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
  const compilerSeconds = (): number => [pid, ...otherPids].reduce((sum, each) => sum + compilerSecondsOf(each), 0);
  const before = {
    compilerSeconds: compilerSeconds(),
    mainSeconds: mainSeconds(),
    processMs: cpuMs(pid),
    othersMs: othersMs(),
    threads: cpuSecondsByThread(pid),
  };
  const { count, seconds, p50Ms, p99Ms, evenness, cpuSeconds, wrong, failed, retried } = await generator(command);
  if (wrong.count + failed.count > 0) throw new Error(`${name}, ${command}: ${JSON.stringify({ wrong, failed })}`);

  const processUs = ((cpuMs(pid) - before.processMs) * 1000) / count;
  const threads = Array.from(cpuSecondsByThread(pid), ([id, total]) => ({
    name: id === pid ? 'main' : threadName(pid, id),
    us: ((total - (before.threads.get(id) ?? 0)) * 1e6) / count,
  })).sort((a, b) => b.us - a.us);
  const othersUs = ((othersMs() - before.othersMs) * 1000) / count;
  const compilerUs = ((compilerSeconds() - before.compilerSeconds) * 1e6) / count;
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
    evenness,
    processUs,
    othersUs,
    threadUs,
    generatorUs: (cpuSeconds * 1e6) / count,
    compilerShare: compilerUs / (processUs + othersUs),
  };
}

/** Runs a load in steps of `seconds`, until a step with all clients finds a JVM's compilers idle. Throws if none does. */
export async function warmUp(
  subject: CapacitySubject,
  { load, clients, users }: CapacityLoad,
  seconds: number,
): Promise<void> {
  for (let step = 0, count = clients; step < MAX_WARM_UP_STEPS; step++) {
    const { compilerShare } = await measureRound(subject, `${load} ${seconds} ${count} ${users}`);
    const isCompiling = compilerShare >= WARM_COMPILER_SHARE;
    if (!isCompiling && count === clients) return;
    count = isCompiling ? Math.min(clients, COMPILING_CLIENTS) : clients;
  }
  throw new Error(`${subject.name} is still compiling its code`);
}

function threadName(pid: number, id: number): string {
  return readThreadFile(pid, id, 'comm') ?? 'an ended thread';
}

function compilerSecondsOf(pid: number): number {
  const compilers = [...cpuSecondsByThread(pid)].filter(([id]) => JVM_COMPILER_THREAD.test(threadName(pid, id)));
  return compilers.reduce((sum, [, seconds]) => sum + seconds, 0);
}
