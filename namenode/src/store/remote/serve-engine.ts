import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { type Logger, silentLogger } from '@rfs/base/log';
import { systemClock } from '@rfs/base/system';
import type { Query } from './connection.js';
import type { RemoteEngine, StoreDriver } from './engine.js';
import { commitText, readText } from './text-engine.js';
import type { Answer, FromThread, ThreadStart, ToThread } from './thread-connection.js';

/** The pause before a blocking read is repeated. */
const RETRY_MS = 100;

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

async function readUntil(engine: RemoteEngine, query: Query, endMs: number): Promise<Answer['result']> {
  for (;;) {
    const result = await readText(engine, query).catch(messageOf);
    if (typeof result !== 'string' || systemClock.monotonicMs() + 2 * RETRY_MS > endMs) return result;
    await new Promise<void>((resolve) => systemClock.setTimer(RETRY_MS, resolve));
  }
}

/** Answers the `ThreadConnection` that has started this thread. */
export async function serveEngine(open: StoreDriver['open']): Promise<void> {
  const parent = parentPort as MessagePort;
  const { port, answered, ...settings } = workerData as ThreadStart;
  const log: Logger = { ...silentLogger, warn: (...warning) => parent.postMessage({ warning } satisfies FromThread) };
  const engine = await open(settings, log);
  parent.on('message', async (message: ToThread) => {
    const { id } = message;
    if ('query' in message && message.waitMs !== undefined) {
      const result = await readUntil(engine, message.query, systemClock.monotonicMs() + message.waitMs);
      port.postMessage({ id, result } satisfies Answer);
      Atomics.add(answered, 0, 1);
      Atomics.notify(answered, 0);
      return;
    }
    const call = 'query' in message ? readText(engine, message.query) : commitText(engine, message.commit);
    parent.postMessage({ id, result: await call.catch(messageOf) } satisfies Answer);
  });
}
