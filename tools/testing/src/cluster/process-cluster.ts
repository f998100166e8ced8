import {
  existsSync,
  linkSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { LocalClusterProcess } from '@rfs/client/local-cluster';
import { RFS_PROGRAM_PATH } from './run-rfs.js';

/** Polls become rarer, because many conditions cost CPU time that the cluster needs. */
const FIRST_POLL_MS = 20;
const MAX_POLL_MS = 200;
/** What rfs up says about a daemon that has ended in a way that no test asks for. */
const CRASH = /^(\S+) (?:was terminated by (?!SIGKILL|SIGTERM)|exited with code (?!0)).*/m;
const CRASH_LOG_LINES = 10;
/** EX_SOFTWARE of sysexits.h. */
const CRASH_EXIT_CODE = 70;

/**
 * Arguments of `rfs up` for a test that relies on knowing the leader. With the default timeouts, a busy machine or a
 * slow disk can cause an election that the test did not ask for.
 */
export const STABLE_LEADER_ARGS = ['-D', 'rfs.raft.election-timeout=3s', '-D', 'rfs.raft.disk-timeout=10s'];

/** How long a test waits for one event. It only ends a test that hangs, and is no limit on latency. */
export const WAIT_TIMEOUT_MS = 90_000;

/** What `rfs up --json` prints. */
export interface ClusterDescription {
  readonly kms?: { readonly uri: string };
  readonly s3?: {
    readonly pid: number;
    readonly endpoint: string;
    readonly http: string;
    readonly accessKey: string;
    readonly secretKey: string;
  };
  readonly hdfs: string;
  readonly webhdfs: string;
  readonly conf: string;
  /** Only a secure cluster has this. */
  readonly tls?: { readonly ca: string; readonly directory: string };
  readonly spares?: readonly Pick<ClusterDescription['namenodes'][number], 'id' | 'pid' | 'rpc' | 'http' | 'dir'>[];
  readonly namenodes: readonly {
    readonly id: string;
    /** Only with `--nameservices`: ns1, ns2 and so on. */
    readonly nameservice?: string;
    readonly pid: number;
    readonly rpc: string;
    readonly http: string;
    readonly state: string;
    readonly dir: string;
  }[];
  readonly datanodes: readonly {
    readonly id: string;
    readonly pid: number;
    readonly data: string;
    readonly http: string;
    readonly ipc: string;
    /** Absent with `--no-flight`. */
    readonly flight?: string;
    readonly dir: string;
  }[];
}

/** How `rfs up` ended. */
export interface ClusterExit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** The time from the signal to the end. */
  readonly tookMs: number;
}

/**
 * A cluster of real processes: `rfs up` and the description that it prints. It does not keep this process alive, and it
 * ends when this process ends. So a test that fails before it stops its cluster does not hang, and leaves no processes
 * behind. When a daemon crashes, this process ends at once with an error, although rfs up would restart the daemon.
 */
export class ProcessCluster {
  readonly description: ClusterDescription;
  /** The time from the start of the command until it prints its description. */
  readonly readyMs: number;
  /** What rfs up has written to its standard error since it was ready. */
  complaints = '';
  private readonly up: LocalClusterProcess<ClusterDescription>;

  private constructor(up: LocalClusterProcess<ClusterDescription>, readyMs: number) {
    this.up = up;
    this.description = up.description;
    this.readyMs = readyMs;
    up.child.stderr?.on('data', (text: string) => {
      this.complaints += text;
      this.failOnCrash(text);
    });
    saveClusterLogs(up.description.conf);
  }

  /** Starts `rfs up --json` with more arguments, and waits for its description. */
  static async start(...words: readonly string[]): Promise<ProcessCluster> {
    const startedMs = performance.now();
    const up = await LocalClusterProcess.start<ClusterDescription>(RFS_PROGRAM_PATH, words);
    return new ProcessCluster(up, performance.now() - startedMs);
  }

  /** Process ids of rfs up and of the daemons that it started first. */
  get pids(): readonly number[] {
    const { namenodes, datanodes } = this.description;
    return [this.up.child.pid as number, ...namenodes.map(({ pid }) => pid), ...datanodes.map(({ pid }) => pid)];
  }

  /** host:port of the first namenode's RPC. */
  get rpc(): string {
    return this.description.namenodes[0]?.rpc as string;
  }

  /** The current description of the cluster. Restarted daemons have new process ids. */
  now(): ClusterDescription {
    const file = join(dirname(this.description.conf), 'cluster.json');
    return JSON.parse(readFileSync(file, 'utf8')) as ClusterDescription;
  }

  /** Sends a signal to rfs up and waits until it has ended. Throws if a daemon has lost a worker, which it outlives. */
  async stop(signal: NodeJS.Signals = 'SIGINT'): Promise<ClusterExit> {
    const lost = this.lostWorkers();
    const startedMs = performance.now();
    const ending = await this.up.stop(signal);
    if (lost.length > 0) throw new Error(lost.join('\n'));
    return { ...ending, tookMs: performance.now() - startedMs };
  }

  /**
   * Stops the namenodes of a cluster with `--no-restart`, for a test that starts its own on their ports. After `stop`,
   * another cluster could take those, because it is rfs up that reserves them.
   */
  async stopNamenodes(): Promise<void> {
    const pids = this.description.namenodes.map(({ pid }) => pid);
    for (const pid of pids) requestProcessStop(pid);
    await until('the namenodes have exited', () => !pids.some(isProcessAlive));
  }

  private get logs(): string {
    return join(dirname(this.description.conf), 'logs');
  }

  private lostWorkers(): string[] {
    const { logs } = this;
    return (existsSync(logs) ? readdirSync(logs) : [])
      .filter((name) => /^(.*(name|data)node\d+|spare\d+|s3)\.log$/.test(name))
      .flatMap((name) => readFileSync(join(logs, name), 'utf8').split('\n'))
      .filter((line) => line.includes('a worker thread is lost'));
  }

  private failOnCrash(text: string): void {
    const [crash, daemon] = CRASH.exec(text) ?? [];
    if (crash === undefined) return;
    const log = readFileSync(join(this.logs, `${daemon}.log`), 'utf8');
    writeSync(2, `a daemon has crashed: ${crash}\n${log.split('\n').slice(-CRASH_LOG_LINES).join('\n')}\n`);
    // An exception could end as a mere diagnostic.
    process.exit(CRASH_EXIT_CODE);
  }
}

/** Saves the logs of the cluster with this configuration directory where the test runner keeps them after a failure. */
export function saveClusterLogs(conf: string): void {
  const { RFS_TEST_LOGS } = process.env;
  if (RFS_TEST_LOGS === undefined) return;
  const [from, to] = [join(dirname(conf), 'logs'), mkdtempSync(join(RFS_TEST_LOGS, 'cluster-'))];
  const names = readdirSync(from);
  if (statSync(from).dev === statSync(to).dev) {
    for (const name of names) linkSync(join(from, name), join(to, name));
    return;
  }
  // A descriptor outlives the cluster's directory.
  const logs = names.map((name) => ({ name, descriptor: openSync(join(from, name), 'r') }));
  process.once('exit', () => {
    for (const { name, descriptor } of logs) writeFileSync(join(to, name), readFileSync(descriptor));
  });
}

/**
 * Returns true while the process runs. In some containers, the first process never asks for the exit codes of orphans, so
 * they stay in the table of processes (state Z) after their end. The main thread can have that state while other threads still
 * keep the sockets open.
 */
export function isProcessAlive(pid: number): boolean {
  const status = `/proc/${pid}/status`;
  try {
    process.kill(pid, 0);
    return !existsSync(status) || !/^State:\s+Z.*^Threads:\s+1$/ms.test(readFileSync(status, 'utf8'));
  } catch {
    return false;
  }
}

/** Number of file descriptors that a process has open. */
export function countOpenDescriptors(pid: number): number {
  return readdirSync(`/proc/${pid}/fd`).length;
}

/** `rfs up` lists a daemon that it is restarting with the pid 0, which would signal the test's own process group. */
function signalProcess(pid: number, signal: NodeJS.Signals): void {
  if (pid <= 0) throw new Error(`${signal} cannot be sent to a daemon that is not running`);
  process.kill(pid, signal);
}

/** Kills a process with SIGKILL. */
export function killHard(pid: number): void {
  signalProcess(pid, 'SIGKILL');
}

/** Asks a process to shut down. */
export function requestProcessStop(pid: number): void {
  signalProcess(pid, 'SIGTERM');
}

/** Stops a process in the middle of its work. Others notice only that it does not respond. */
export function suspendProcess(pid: number): void {
  signalProcess(pid, 'SIGSTOP');
}

/** Lets a stopped process continue. */
export function resumeProcess(pid: number): void {
  signalProcess(pid, 'SIGCONT');
}

/** Resolves when `condition` returns true; throws when it still does not after `timeoutMs`. */
export async function until(
  what: string,
  condition: () => boolean | Promise<boolean>,
  timeoutMs = WAIT_TIMEOUT_MS,
): Promise<void> {
  const deadlineMs = performance.now() + timeoutMs;
  for (let pauseMs = FIRST_POLL_MS; !(await condition()); pauseMs = Math.min(1.25 * pauseMs, MAX_POLL_MS)) {
    if (performance.now() > deadlineMs) throw new Error(`still not after ${timeoutMs} ms: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, pauseMs));
  }
}
