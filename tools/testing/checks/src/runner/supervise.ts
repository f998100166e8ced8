import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, fstatSync, openSync } from 'node:fs';
import { projectDirectory } from '../source/index.js';

const CHECKS_PER_TIMEOUT = 10;
/** The time for cleaning up between SIGTERM and SIGKILL. */
const GRACE_MS = 30_000;

export interface SuperviseOptions {
  /** Receives the standard output and standard error. A daemon that is left behind would keep a pipe open. */
  readonly logFile: string;
  /** The command is terminated when its log has not been modified for this long. Its total time has no limit. */
  readonly stallTimeoutMs: number;
  readonly env: NodeJS.ProcessEnv;
  /** Interrupts the command, as Ctrl-C would. */
  readonly signal?: AbortSignal | undefined;
}

export interface ProcessExit {
  /** The exit code, or the signal that ended the command. */
  readonly status: number | NodeJS.Signals | 'stalled';
  readonly durationMs: number;
}

/** Runs a command in the project's directory and in its own process group, for as long as it makes progress. */
export async function superviseProcess(
  [program, ...args]: readonly [string, ...string[]],
  { logFile, stallTimeoutMs, env, signal }: SuperviseOptions,
): Promise<ProcessExit> {
  const startedMs = performance.now();
  const log = openSync(logFile, 'a');
  const child = spawn(program, args, { cwd: projectDirectory, env, stdio: ['ignore', log, log], detached: true });
  const signalGroup = (name: NodeJS.Signals) => process.kill(-(child.pid as number), name);
  let killTimer: NodeJS.Timeout | undefined;
  const terminate = (name: NodeJS.Signals): void => {
    if (killTimer !== undefined) return;
    signalGroup(name);
    killTimer = setTimeout(signalGroup, GRACE_MS, 'SIGKILL');
  };
  const interrupt = () => terminate('SIGINT');
  signal?.addEventListener('abort', interrupt);

  // Checks are counted instead of time, so that a suspended machine causes no timeout.
  let [modifiedMs, idleChecks, hasStalled] = [0, 0, false];
  const watchdog = setInterval(() => {
    const { mtimeMs } = fstatSync(log);
    idleChecks = mtimeMs === modifiedMs ? idleChecks + 1 : 0;
    modifiedMs = mtimeMs;
    hasStalled ||= idleChecks === CHECKS_PER_TIMEOUT;
    if (hasStalled) terminate('SIGTERM');
  }, stallTimeoutMs / CHECKS_PER_TIMEOUT);
  try {
    const [code, signalName] = (await once(child, 'exit')) as [number | null, NodeJS.Signals];
    return { status: hasStalled ? 'stalled' : (code ?? signalName), durationMs: performance.now() - startedMs };
  } finally {
    clearInterval(watchdog);
    clearTimeout(killTimer);
    signal?.removeEventListener('abort', interrupt);
    closeSync(log);
  }
}

/** Returns a signal that aborts when this process is asked to end. The process then continues, so that it can clean up. */
export function createInterruptSignal(): AbortSignal {
  const controller = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => controller.abort());
  process.stdout.on('error', () => controller.abort());
  return controller.signal;
}

/** Calls `run` for the items in their order, at most `concurrency` at a time. Starts no more once `signal` has aborted. */
export async function runConcurrently<Item>(
  items: readonly Item[],
  concurrency: number,
  signal: AbortSignal,
  run: (item: Item) => Promise<void>,
): Promise<void> {
  const queue = items.values();
  const work = async (): Promise<void> => {
    for (const item of queue) if (!signal.aborted) await run(item);
  };
  await Promise.all(Array.from({ length: concurrency }, work));
}
