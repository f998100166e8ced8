import { inspect } from 'node:util';
import type { ConnectionCounter } from '../connections/index.js';
import type { Clock } from '../env/index.js';
import type { LogFields, Logger } from '../log/index.js';
import type { ThreadChannel } from './channel.js';
import type { PoolWorkerData, WorkerToPoolCalls } from './protocol.js';
import { UnreportedConnections } from './unreported-connections.js';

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

interface CountedConnection {
  readonly id: number;
  readonly address: string;
  readonly close: () => void;
  /** Undefined until the first login. */
  user: string | undefined;
}

/** Counts a worker's connections in the main thread, because the limits are those of the process. */
export class WorkerConnectionCounter implements ConnectionCounter {
  private readonly pool: ThreadChannel<WorkerToPoolCalls>;
  private readonly counted = new Map<object, CountedConnection>();
  private readonly byId = new Map<number, CountedConnection>();
  private readonly unreported: UnreportedConnections<CountedConnection>;
  private lastId = 0;

  constructor(pool: ThreadChannel<WorkerToPoolCalls>, clock: Clock) {
    this.pool = pool;
    this.unreported = new UnreportedConnections(clock, pool, ({ id, address, user }) => {
      pool.notifyLater('pool.count', id, address);
      if (user !== undefined) pool.notifyLater('pool.logIn', id, user);
    });
  }

  add(connection: object, address: string, close: () => void): void {
    const counted = { id: ++this.lastId, address, close, user: undefined };
    this.counted.set(connection, counted);
    this.byId.set(counted.id, counted);
    this.unreported.add(counted);
  }

  logIn(connection: object, user: string): void {
    const counted = this.counted.get(connection);
    if (counted === undefined || counted.user !== undefined) return;
    counted.user = user;
    if (!this.unreported.has(counted)) this.pool.notifyLater('pool.logIn', counted.id, user);
  }

  remove(connection: object): void {
    const counted = this.counted.get(connection);
    if (counted === undefined) return;
    this.counted.delete(connection);
    this.byId.delete(counted.id);
    if (!this.unreported.delete(counted)) this.pool.notifyLater('pool.uncount', counted.id);
  }

  /** Reports all connections now. */
  flush(): void {
    this.unreported.flush();
  }

  evict(id: number): void {
    this.byId.get(id)?.close();
  }
}
