import type { Clock, Timer } from '@rfs/base/env';
import { selfTestSocketHandles } from '@rfs/base/network';
import { type Terminal, trustedLines } from '../terminal/index.js';
import { notifyLauncherOfStart } from './notify-started.js';

/** A running daemon of any kind. */
export interface DaemonHandle {
  /** Stops in order: accepts no more work, finishes the running work, and closes its files. */
  close(): Promise<void>;
}

/** What a running daemon tells `rfs up`: that its role has changed, or how much more time its stop may take. */
export type DaemonToSupervisorMessage = { readonly changed: true } | { readonly stopTimeoutMs: number };

/** After a signal, a daemon may take this long to stop. Then the process is terminated; only synced data is kept. */
const TIMEOUT_MS = 8000;
/** A daemon that could not start has this long to write its log. */
const LAST_WORDS_MS = 200;

/**
 * Runs a daemon in the foreground until it gets SIGINT, SIGTERM or an operator's shutdown command. A child of `rfs up`
 * also stops when its parent exits for any reason. Returns the exit code.
 * @param start starts the daemon; calling `end` stops it like a signal, `changed` tells `rfs up` that its role has
 * changed, and `extendStop` restarts the timeout of a stop that makes progress
 * @param reasonOf describes for the operator why the daemon could not start
 * @param timeoutMs the time for a stop
 */
export async function runInForeground(
  start: (end: () => void, changed: () => void, extendStop: () => void) => Promise<DaemonHandle>,
  reasonOf: (error: unknown) => string,
  clock: Clock,
  terminal: Terminal,
  timeoutMs = TIMEOUT_MS,
): Promise<number> {
  let end: () => void = () => undefined;
  const stopRequested = new Promise<void>((resolve) => {
    end = resolve;
    process.on('SIGINT', resolve);
    process.on('SIGTERM', resolve);
    process.on('disconnect', resolve);
  });
  let running: DaemonHandle | undefined;
  let deadline: Timer | undefined;
  const notifyParent = (message: DaemonToSupervisorMessage): void => {
    // If the parent exits at this moment, the message is no longer needed.
    if (running !== undefined && process.connected) process.send?.(message, () => undefined);
  };
  const restartTimeout = (): void => {
    deadline?.cancel();
    deadline = clock.setTimer(timeoutMs, () => process.exit(1));
  };
  const extendStop = (): void => {
    if (deadline === undefined) return;
    restartTimeout();
    notifyParent({ stopTimeoutMs: timeoutMs });
  };
  // A start may wait without end, for example for other members.
  void stopRequested.then(restartTimeout);
  try {
    const obstacle = await selfTestSocketHandles();
    if (obstacle) terminal.err(`The sockets of Node.js could not be checked on 127.0.0.1: ${obstacle.message}\n`);
    running = await start(end, () => notifyParent({ changed: true }), extendStop);
  } catch (error) {
    terminal.err(trustedLines(`${reasonOf(error)}\n`));
    // Things that were opened before the error, such as a port, would keep the process running and the directory locked.
    clock.setTimer(LAST_WORDS_MS, () => process.exit(1));
    return 1;
  }
  process.send?.({ ready: true });
  notifyLauncherOfStart();
  await stopRequested;
  restartTimeout();
  await running.close();
  deadline?.cancel();
  if (process.connected) process.disconnect?.();
  return 0;
}
