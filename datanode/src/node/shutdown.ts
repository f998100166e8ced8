import type { Clock } from '@rfs/base/env';
import type { BlockPoolService } from '../reports/index.js';
import type { TransferCounters } from '../transfer/index.js';

/** The grace period for clients whose pipelines were allocated before the namenodes learned of the shutdown. */
const ARRIVAL_MS = 300;
/** Writers that have not finished within this time are disconnected and must recover their pipeline. */
const LEAVE_MS = 2000;
const POLL_MS = 20;

/**
 * Prepares the shutdown of a datanode: no new pipelines go through it, and existing ones may finish. Otherwise some
 * clients would fail: colinmarc/hdfs cannot recover a pipeline, and hdfs-native cannot do it with only three datanodes.
 */
export function drainPipelinesForShutdown(
  pool: BlockPoolService,
  counters: Pick<TransferCounters, 'writers'>,
  clock: Clock,
): Promise<void> {
  if (!pool.namenodes.some(({ isRegistered }) => isRegistered)) return Promise.resolve();
  pool.announceShutdown();
  const latestMs = clock.monotonicMs() + LEAVE_MS;
  let quietFromMs = Number.POSITIVE_INFINITY;
  return new Promise((resolve) => {
    const poll = (): void => {
      const nowMs = clock.monotonicMs();
      if (pool.isShutdownKnown) quietFromMs = Math.min(quietFromMs, nowMs + ARRIVAL_MS);
      const done = nowMs >= quietFromMs && counters.writers === 0 && pool.isShutdownKnown;
      if (done || nowMs >= latestMs) resolve();
      else clock.setTimer(POLL_MS, poll);
    };
    poll();
  });
}
