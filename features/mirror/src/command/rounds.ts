import { PeriodicTask, pause } from '@rfs/base/env';
import { FailureError } from '@rfs/base/failure';
import { errorMessageOf } from '@rfs/cli/options';
import { humanSize } from '@rfs/cli/text';
import type { Mirror, MirrorEnvironment } from '../engine/index.js';
import type { MirrorArguments } from './args.js';
import { serveMetrics } from './metrics.js';

const PROGRESS_MS = 5000;

/**
 * Runs one round, or rounds until the process is stopped. In continuous mode, a cluster failure only delays the next
 * round.
 */
export async function runRounds(
  mirror: Mirror,
  args: MirrorArguments,
  environment: MirrorEnvironment,
  printLine: (line: string) => void,
): Promise<void> {
  const { clock, stop, notify } = environment;
  let failedRounds = 0;
  const closeMetrics = args.metrics && (await serveMetrics(args.metrics, mirror, () => failedRounds));
  try {
    for (let { isFull } = args; !stop.aborted;) {
      const nextMs = clock.monotonicMs() + args.intervalMs;
      try {
        printLine(await roundWithProgress(mirror, isFull, environment));
        if (args.isOnce) return;
        isFull = false;
      } catch (error) {
        if (args.isOnce || !(error instanceof FailureError)) throw error;
        failedRounds++;
        notify(`The round failed and will be retried: ${errorMessageOf(error)}`);
      }
      await pause(clock, Math.max(0, nextMs - clock.monotonicMs()), stop);
    }
    stop.throwIfAborted();
  } finally {
    closeMetrics?.();
  }
}

/** Returns the line that sums up the round. */
async function roundWithProgress(
  mirror: Mirror,
  isFull: boolean,
  { clock, notify }: MirrorEnvironment,
): Promise<string> {
  const before = { ...mirror.totals };
  const startMs = clock.monotonicMs();
  const done = (): string => {
    const { files, bytes } = mirror.totals;
    const seconds = ((clock.monotonicMs() - startMs) / 1000).toFixed(1);
    return `files copied: ${files - before.files}, bytes: ${humanSize(bytes - before.bytes)}, ${seconds} s`;
  };
  const progress = new PeriodicTask(clock, PROGRESS_MS, () => notify(`So far ${done()}`)).start();
  try {
    const snapshot = await mirror.round(isFull);
    return `${snapshot} is complete; ${done()}`;
  } finally {
    progress.stop();
  }
}
