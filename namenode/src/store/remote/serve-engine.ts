import { workerData } from 'node:worker_threads';
import { type Logger, silentLogger } from '@rfs/base/log';
import { systemClock } from '@rfs/base/system';
import { type Channel, serveParent } from '@rfs/base/threads';
import type { Query } from './connection.js';
import type { RemoteEngine, StoreDriver } from './engine.js';
import { commitText, readText } from './text-engine.js';
import type { BlockingResult, EngineThread, ThreadStart } from './thread-connection.js';

/** The pause before a blocking read is repeated. */
const RETRY_MS = 100;

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

async function readUntil(engine: RemoteEngine, query: Query, endMs: number): Promise<BlockingResult['result']> {
  for (;;) {
    const result = await readText(engine, query).catch(messageOf);
    if (typeof result !== 'string' || systemClock.monotonicMs() + 2 * RETRY_MS > endMs) return result;
    await new Promise<void>((resolve) => systemClock.setTimer(RETRY_MS, resolve));
  }
}

/** Serves the `ThreadConnection` that has started this thread. */
export async function serveEngine(open: StoreDriver['open']): Promise<void> {
  const { port, answered, ...settings } = workerData as ThreadStart;
  const engine = await open(settings, { ...silentLogger, warn: (...warning) => parent.notify('warn', ...warning) });
  const parent: Channel<Pick<Logger, 'warn'>> = serveParent({
    read: (query) => readText(engine, query),
    commit: (commit) => commitText(engine, commit),
    async readBlocking(id, query, waitMs) {
      const result = await readUntil(engine, query, systemClock.monotonicMs() + waitMs);
      port.postMessage({ id, result } satisfies BlockingResult);
      Atomics.add(answered, 0, 1);
      Atomics.notify(answered, 0);
    },
  } satisfies EngineThread);
}
