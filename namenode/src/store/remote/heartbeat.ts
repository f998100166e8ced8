import { type Clock, PeriodicTask, pause } from '@rfs/base/env';
import type { RemoteStoreConnection } from './connection.js';
import type { RemoteStoreEngine } from './engine.js';
import { readRowsAsLatin1 } from './latin1-engine.js';
import { NAMESPACE_KEY_UPPER_BOUND } from './undo-log.js';

/** The heartbeat's key sorts after all undo rows. */
const HEARTBEAT_KEY = `${NAMESPACE_KEY_UPPER_BOUND}heartbeat`;
const INTERVAL_MS = 1000;
/** How long `isRemoteStoreInUse` watches the store. It covers several heartbeats, because an election may come between two. */
const WATCH_MS = 5 * INTERVAL_MS;
const POLL_MS = 250;

/**
 * Marks a store as in use by a group: while the leader writes no checkpoints, it updates one row every second. The head
 * is not changed.
 * @param leaderHead the newest head while this member leads, and otherwise undefined
 * @returns a function that stops the heartbeat
 */
export function startRemoteStoreHeartbeat(
  connection: RemoteStoreConnection,
  clock: Clock,
  leaderHead: () => string | undefined,
): () => void {
  let previous: string | undefined;
  const heartbeat = new PeriodicTask(clock, INTERVAL_MS, (run) => {
    const head = leaderHead();
    const isIdle = head === previous;
    previous = head;
    if (head === undefined || !isIdle) return;
    const done = run.defer();
    // Errors are ignored, because the member's own reads report an unresponsive store.
    connection.commit({ expectedHead: head, head, writes: new Map([[HEARTBEAT_KEY, `${clock.nowMs()}`]]) }, () =>
      done(),
    );
  }).runNow();
  return () => heartbeat.stop();
}

/**
 * True if a checkpoint or a heartbeat is written within a few seconds. Clocks of different machines are not compared.
 */
export async function isRemoteStoreInUse(engine: RemoteStoreEngine, clock: Clock): Promise<boolean> {
  const read = () => readRowsAsLatin1(engine, { keys: [HEARTBEAT_KEY], ranges: [] });
  const before = await read();
  if (before.head === undefined) return false;
  for (let waitedMs = 0; waitedMs < WATCH_MS; waitedMs += POLL_MS) {
    await pause(clock, POLL_MS);
    const now = await read();
    if (now.head !== before.head || now.values[0] !== before.values[0]) return true;
  }
  return false;
}
