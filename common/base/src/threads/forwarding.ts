import { inspect } from 'node:util';
import type { ConnectionCounter } from '../connections/index.js';
import type { LogFields, Logger } from '../log/index.js';
import type { ThreadChannel } from './channel.js';
import type { PoolWorkerData, WorkerToPoolCalls } from './protocol.js';

/** A worker's logger. The main thread writes its lines. */
export function forwardingLogger(
  pool: ThreadChannel<WorkerToPoolCalls>,
  logs: PoolWorkerData['logs'],
  own: () => LogFields,
): Logger {
  const writer = (level: 'debug' | 'info' | 'warn' | 'error') => (message: string, facts?: LogFields) => {
    if ((level === 'debug' || level === 'info') && !logs[level]) return;
    const entries = Object.entries({ ...own(), ...facts });
    const send = (convert: (value: unknown) => unknown): void =>
      pool.notify('pool.log', level, message, Object.fromEntries(entries.map(([key, value]) => [key, convert(value)])));
    try {
      send(pool.errors.encode);
    } catch {
      // A fact cannot be cloned.
      send((value) => (typeof value === 'string' ? value : inspect(value)));
    }
  };
  return {
    debug: writer('debug'),
    info: writer('info'),
    warn: writer('warn'),
    error: writer('error'),
    child: (facts) => forwardingLogger(pool, logs, () => ({ ...own(), ...facts })),
    writes: (level) => logs[level],
  };
}

/** Counts a worker's connections in the main thread, because the limits are those of the process. */
export class WorkerConnectionCounter implements ConnectionCounter {
  private readonly pool: ThreadChannel<WorkerToPoolCalls>;
  private readonly counted = new Map<object, { readonly id: number; isAnonymous: boolean }>();
  private readonly closers = new Map<number, () => void>();
  private lastId = 0;

  constructor(pool: ThreadChannel<WorkerToPoolCalls>) {
    this.pool = pool;
  }

  add(connection: object, address: string, close: () => void): void {
    const id = ++this.lastId;
    this.counted.set(connection, { id, isAnonymous: true });
    this.closers.set(id, close);
    this.pool.notifyLater('pool.count', id, address);
  }

  logIn(connection: object, user: string): void {
    const counted = this.counted.get(connection);
    if (counted?.isAnonymous !== true) return;
    counted.isAnonymous = false;
    this.pool.notifyLater('pool.logIn', counted.id, user);
  }

  remove(connection: object): void {
    const counted = this.counted.get(connection);
    if (counted === undefined) return;
    this.counted.delete(connection);
    this.closers.delete(counted.id);
    this.pool.notifyLater('pool.uncount', counted.id);
  }

  evict(id: number): void {
    this.closers.get(id)?.();
  }
}
