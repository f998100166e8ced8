import { workerData } from 'node:worker_threads';
import { pause } from '@rfs/base/env';
import { type Logger, silentLogger } from '@rfs/base/log';
import { systemClock } from '@rfs/base/system';
import { serveParent, type ThreadChannel } from '@rfs/base/threads';
import type { RemoteStoreQuery } from './connection.js';
import type { RemoteStoreDriver, RemoteStoreEngine } from './engine.js';
import { commitLatin1Rows, readRowsAsLatin1 } from './latin1-engine.js';
import type { BlockingReadResult, RemoteStoreWorkerData, RemoteStoreWorkerMethods } from './thread-connection.js';

/** The pause before a blocking read is repeated. */
const RETRY_MS = 100;

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

async function readUntil(
  engine: RemoteStoreEngine,
  query: RemoteStoreQuery,
  endMs: number,
): Promise<BlockingReadResult['result']> {
  for (;;) {
    const result = await readRowsAsLatin1(engine, query).catch(messageOf);
    if (typeof result !== 'string' || systemClock.monotonicMs() + 2 * RETRY_MS > endMs) return result;
    await pause(systemClock, RETRY_MS);
  }
}

/** Serves the `WorkerStoreConnection` that has started this thread. */
export async function serveEngineInWorker(open: RemoteStoreDriver['open']): Promise<void> {
  const { port, responseCount, ...settings } = workerData as RemoteStoreWorkerData;
  const engine = await open(settings, { ...silentLogger, warn: (...warning) => parent.notify('warn', ...warning) });
  const parent: ThreadChannel<Pick<Logger, 'warn'>> = serveParent({
    read: (query) => readRowsAsLatin1(engine, query),
    commit: (commit) => commitLatin1Rows(engine, commit),
    async readBlocking(id, query, waitMs) {
      const result = await readUntil(engine, query, systemClock.monotonicMs() + waitMs);
      port.postMessage({ id, result } satisfies BlockingReadResult);
      Atomics.add(responseCount, 0, 1);
      Atomics.notify(responseCount, 0);
    },
  } satisfies RemoteStoreWorkerMethods);
}
