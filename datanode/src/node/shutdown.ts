import { type Clock, pause } from '@rfs/base/env';
import type { BlockPoolService } from '../namenodes/index.js';
import type { TransferCounters } from '../transfer/index.js';

/** The grace period for clients whose pipelines were allocated before the namenodes learned of the shutdown. */
const ARRIVAL_MS = 300;
/** Writers that have not finished within this time are disconnected and must recover their pipeline. */
const LEAVE_MS = 2000;
/** Writers have this long to react to the restart ack. */
const RESTART_ACK_MS = 1000;
const POLL_MS = 20;

/**
 * Prepares the shutdown of a datanode: no new pipelines go through it, and existing ones may finish. Otherwise some
 * clients would fail: colinmarc/hdfs cannot recover a pipeline, and hdfs-native cannot do it with only three datanodes.
 * @param announceRestart sends the restart ack to those remaining writers that need it
 */
export async function drainPipelinesForShutdown(
  pool: BlockPoolService,
  counters: Pick<TransferCounters, 'writers'>,
  clock: Clock,
  announceRestart: () => void,
): Promise<void> {
  if (!pool.namenodes.some(({ isRegistered }) => isRegistered)) return;
  pool.announceShutdown();
  let quietFromMs = Number.POSITIVE_INFINITY;
  await pollUntil(clock, LEAVE_MS, (nowMs) => {
    if (pool.isShutdownKnown) quietFromMs = Math.min(quietFromMs, nowMs + ARRIVAL_MS);
    return nowMs >= quietFromMs && counters.writers === 0 && pool.isShutdownKnown;
  });
  announceRestart();
  await pollUntil(clock, RESTART_ACK_MS, () => counters.writers === 0);
}

async function pollUntil(clock: Clock, timeoutMs: number, isDone: (nowMs: number) => boolean): Promise<void> {
  const latestMs = clock.monotonicMs() + timeoutMs;
  while (!isDone(clock.monotonicMs()) && clock.monotonicMs() < latestMs) await pause(clock, POLL_MS);
}
