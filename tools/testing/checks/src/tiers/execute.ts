import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { superviseProcess } from '../runner/index.js';

/** A script prints a line for each check. One check can include the download and the build of a client. */
const STALL_TIMEOUT_MS = 20 * 60_000;
/** The exit code of `not_possible` in clients/lib.sh. */
const NOT_POSSIBLE = 117;
const DAEMON_EXIT_SECONDS = 60;

export type TierRunOutcome = { readonly output: string; readonly durationMs: number } & (
  | { readonly status: 'passed'; readonly checks: number }
  | { readonly status: 'failed' | 'forbidden'; readonly reason: string }
);

/** Executes the command of a run, once. It passes if it exits with 0, has checked something, and leaves no daemon behind. */
export async function executeTierRun(
  command: readonly string[],
  logFile: string,
  signal?: AbortSignal,
): Promise<TierRunOutcome> {
  // CI=true makes a skipped test a failure. RFS_TEST_RUN marks the processes of this run.
  const env = { ...process.env, CI: 'true', RFS_TEST_RUN: logFile };
  const { status, durationMs } = await superviseProcess(['env', ...command], {
    logFile,
    stallTimeoutMs: STALL_TIMEOUT_MS,
    env,
    signal,
  });
  const leftBehind = await killRemainingDaemons(`RFS_TEST_RUN=${logFile}`);
  const output = readFileSync(logFile, 'utf8').trimEnd();
  const lastLine = output.slice(output.lastIndexOf('\n') + 1);
  const checks = Number(/^(\d+) passed, 0 failed$/.exec(lastLine)?.[1] ?? output.match(/^ok /gm)?.length ?? 0);
  const failed = (reason: string): TierRunOutcome => ({ status: 'failed', reason, output, durationMs });
  if (status === NOT_POSSIBLE) return { status: 'forbidden', reason: lastLine, output, durationMs };
  if (status === 'stalled') return failed(`no output for ${STALL_TIMEOUT_MS / 1000} s`);
  if (status !== 0) return failed(`exited with ${status}`);
  if (leftBehind > 0) return failed(`left ${leftBehind} daemons running`);
  return checks > 0 ? { status: 'passed', checks, output, durationMs } : failed('checked nothing');
}

/** Waits for the rfs processes that have this environment variable to exit. Kills the rest, and returns their number. */
async function killRemainingDaemons(variable: string): Promise<number> {
  const find = () =>
    readdirSync('/proc').filter(
      (pid) =>
        /^\d+$/.test(pid) &&
        processFile(pid, 'cmdline').some((word) => /\/rfs(\.js)?$/.test(word)) &&
        processFile(pid, 'environ').includes(variable),
    );
  for (let second = 0; second < DAEMON_EXIT_SECONDS && find().length > 0; second++) await sleep(1000);
  const remaining = find();
  for (const pid of remaining) process.kill(Number(pid), 'SIGKILL');
  return remaining.length;
}

/** Empty if the process has exited, or belongs to another user. */
function processFile(pid: string, name: 'cmdline' | 'environ'): string[] {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8').split('\0');
  } catch (error) {
    if (['ENOENT', 'ESRCH', 'EACCES'].includes((error as NodeJS.ErrnoException).code ?? '')) return [];
    throw error;
  }
}
