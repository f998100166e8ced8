import type { Clock } from '@rfs/base/env';
import { checkSocketHandles } from '@rfs/base/network';
import type { Terminal } from '../terminal/index.js';
import { notifyStarted } from './started.js';

/** A running daemon of any kind. */
export interface Running {
  /** Stops in order: accepts no more work, finishes the running work, and closes its files. */
  close(): Promise<void>;
}

/** After a signal, a daemon may take this long to stop. Then the process is terminated; only synced data is kept. */
const TIMEOUT_MS = 8000;
/** A daemon that could not start has this long to write its log. */
const LAST_WORDS_MS = 200;

/**
 * Runs a daemon in the foreground until it gets SIGINT, SIGTERM or an operator's shutdown command. A child of `rfs up`
 * also stops when its parent exits for any reason. Returns the exit code.
 * @param start starts the daemon; calling `end` stops it like a signal, and `changed` tells `rfs up` that its role has
 * changed
 * @param reasonOf describes for the operator why the daemon could not start
 * @param timeoutMs the time for a stop
 */
export async function runInForeground(
  start: (end: () => void, changed: () => void) => Promise<Running>,
  reasonOf: (error: unknown) => string,
  clock: Clock,
  terminal: Terminal,
  timeoutMs = TIMEOUT_MS,
): Promise<number> {
  let end: () => void = () => undefined;
  const asked = new Promise<void>((resolve) => {
    end = resolve;
    process.on('SIGINT', resolve);
    process.on('SIGTERM', resolve);
    process.on('disconnect', resolve);
  });
  let running: Running | undefined;
  const changed = (): void => {
    // If the parent exits at this moment, the message is no longer needed.
    if (running !== undefined && process.connected) process.send?.({ changed: true }, () => undefined);
  };
  try {
    const obstacle = await checkSocketHandles();
    if (obstacle) terminal.err(`The sockets of Node.js could not be checked on 127.0.0.1: ${obstacle.message}\n`);
    running = await start(end, changed);
  } catch (error) {
    terminal.err(`${reasonOf(error)}\n`);
    // Things that were opened before the error, such as a port, would keep the process running and the directory locked.
    clock.setTimer(LAST_WORDS_MS, () => process.exit(1));
    return 1;
  }
  process.send?.({ ready: true });
  notifyStarted();
  await asked;
  const deadline = clock.setTimer(timeoutMs, () => process.exit(1));
  await running.close();
  deadline.cancel();
  if (process.connected) process.disconnect();
  return 0;
}
