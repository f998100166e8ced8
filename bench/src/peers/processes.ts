import { execFileSync, spawn } from 'node:child_process';
import { opendirSync, openSync, readFileSync } from 'node:fs';
import { connect } from 'node:net';
import process from 'node:process';
import { hasErrorCode } from '@rfs/base/disk';
import { LOAD_GENERATOR_CORE } from './peer.js';

const POLL_MS = 50;
/** The length of a clock tick in /proc (USER_HZ). */
const MS_PER_TICK = 10;
const LOG_TAIL_CHARACTERS = 2000;

interface ServerProcess {
  readonly pid: number;
  /** The path of the file with its output. */
  readonly log: string;
}

/** Pins all threads of this process to the core for the load. */
export function pinToLoadCore(): void {
  pinToCores(process.pid, LOAD_GENERATOR_CORE);
}

/**
 * Resolves when something listens at `address`.
 * @throws Error with the end of the server's log, when the server has exited or the time is over
 */
export async function waitForPort(address: string, server: ServerProcess, timeoutMs = 60_000): Promise<void> {
  const [host, port] = address.split(':') as [string, string];
  const deadlineMs = performance.now() + timeoutMs;
  while (!(await accepts(host, Number(port)))) {
    const isRunning = signal(server.pid, 0);
    if (!isRunning || performance.now() > deadlineMs) {
      const cause = isRunning ? `does not listen after ${timeoutMs} ms` : 'has exited';
      const tail = readFileSync(server.log, 'utf8').slice(-LOG_TAIL_CHARACTERS);
      throw new Error(`the server for ${address} ${cause}. Its log ends with:\n${tail}`);
    }
    await sleep(POLL_MS);
  }
}

/** CPU time in ms that all threads of a process have used so far. */
export function cpuMs(pid: number): number {
  return ticksOf(pid, 11) * MS_PER_TICK;
}

/** The memory of a process that belongs to no file, in MB. */
export function anonymousMemoryMb(pid: number): number {
  return Number(/RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024;
}

/** The most memory that a process has had so far, in MB. */
export function peakMemoryMb(pid: number): number {
  return Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024;
}

/** The CPU time of the child processes that have exited. */
export function exitedChildrenCpuMs(): number {
  return ticksOf(process.pid, 13) * MS_PER_TICK;
}

/** The sum of two neighbouring fields of a process: time in the program, and time in the kernel. */
function ticksOf(pid: number, first: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /, '')
    .split(' ');
  return Number(fields[first]) + Number(fields[first + 1]);
}

/** Pins all threads of a process to these cores. */
export function pinToCores(pid: number, ...cores: readonly number[]): void {
  execFileSync('taskset', ['-a', '-c', '-p', cores.join(','), String(pid)], { stdio: 'ignore' });
}

/**
 * Runs a program to its end and returns its standard output. Its standard error goes to `log`, or to that of this
 * process.
 */
export function runProgram(program: string, args: readonly string[], log?: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, {
      stdio: ['ignore', 'pipe', log === undefined ? 'inherit' : openSync(log, 'a')],
    });
    let output = '';
    child.stdout?.setEncoding('utf8').on('data', (text: string) => {
      output += text;
    });
    child.once('error', reject);
    // At the 'exit' event, some output may not have been read yet.
    child.once('close', (code) => (code === 0 ? resolve(output) : reject(new Error(`${program} exited with ${code}`))));
  });
}

/** Ends a process and waits until it is gone. */
export async function endProcess(pid: number, timeoutMs = 5000): Promise<void> {
  const deadlineMs = performance.now() + timeoutMs;
  signal(pid, 'SIGTERM');
  while (signal(pid, 0)) {
    if (performance.now() > deadlineMs) signal(pid, 'SIGKILL');
    await sleep(POLL_MS);
  }
}

export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/** Returns false when there is no such process. */
function signal(pid: number, name: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(pid, name);
  } catch {
    return false;
  }
}

function accepts(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port });
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => resolve(false));
  });
}

/** The CPU time of each thread of a process by its id, in the order of their creation. */
export function cpuSecondsByThread(pid: number): Map<number, number> {
  const seconds = new Map<number, number>();
  // readdirSync would sort the names.
  const tasks = opendirSync(`/proc/${pid}/task`);
  for (let task = tasks.readSync(); task !== null; task = tasks.readSync()) {
    const id = Number(task.name);
    const times = readThreadFile(pid, id, 'schedstat');
    if (times !== undefined) seconds.set(id, Number.parseInt(times, 10) / 1e9);
  }
  tasks.closeSync();
  return seconds;
}

/** A thread's file in /proc. Returns undefined if the thread has ended, as those of a JVM do at any time. */
export function readThreadFile(pid: number, id: number, name: string): string | undefined {
  try {
    return readFileSync(`/proc/${pid}/task/${id}/${name}`, 'utf8').trim();
  } catch (error) {
    if (hasErrorCode(error, 'ENOENT') || hasErrorCode(error, 'ESRCH')) return undefined;
    throw error;
  }
}
