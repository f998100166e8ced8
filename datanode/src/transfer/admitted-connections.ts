import type { Clock } from '@rfs/base/env';
import { MAX_UNREPORTED_CONNECTIONS, type ThreadChannel, UnreportedConnections } from '@rfs/base/threads';
import type { DataConnection } from '@rfs/protocol/transfer';
import type { TransferCounters } from './counters.js';
import type { MainThreadConnectionCalls } from './main-thread-calls.js';

/** With 32 workers, the main thread does not know of at most this many connections. */
const MAX_UNREPORTED = 32 * MAX_UNREPORTED_CONNECTIONS;

interface Admission {
  readonly id: number;
  readonly user: string;
  readonly maxConnections: number;
}

/** A worker's connections that count for a limit of the datanode (dfs.datanode.max.transfer.threads). */
export class AdmittedConnections {
  private readonly main: ThreadChannel<MainThreadConnectionCalls>;
  private readonly counters: TransferCounters;
  private readonly connections = new Map<number, DataConnection>();
  private readonly unreported: UnreportedConnections<Admission>;
  private lastId = 0;

  constructor(main: ThreadChannel<MainThreadConnectionCalls>, counters: TransferCounters, clock: Clock) {
    this.main = main;
    this.counters = counters;
    this.unreported = new UnreportedConnections(clock, main, ({ id, user, maxConnections }) =>
      main.notifyLater('admit', id, user, maxConnections),
    );
  }

  /**
   * Admits a data port connection. Returns false if it exceeds the limit. Waits for the main thread only if the shared
   * counter is over the limit.
   */
  async admit(connection: DataConnection, user: string, maxConnections: number): Promise<boolean> {
    const { main, counters, unreported } = this;
    // Far below the limit, the main thread need not know of each connection at once.
    const flushNearLimit = (): void => {
      if (counters.connections + MAX_UNREPORTED >= maxConnections) unreported.flush();
    };
    const id = this.add(connection, () => {
      if (!unreported.delete(admission)) main.notifyLater('leave', id);
      flushNearLimit();
      counters.add('connections', -1);
    });
    const admission = { id, user, maxConnections };
    counters.add('connections', 1);
    const isOverLimit = counters.connections > maxConnections;
    if (!isOverLimit) unreported.add(admission);
    flushNearLimit();
    return isOverLimit ? main.call('admit', id, user, maxConnections) : true;
  }

  /** Admits a UNIX domain socket connection. Resolves to its id, or undefined if it exceeds the limit. */
  async admitLocal(connection: DataConnection, userId: number): Promise<number | undefined> {
    const id: number = this.add(connection, () => this.main.notify('leave', id));
    return (await this.main.call('admitLocal', id, userId)) ? id : undefined;
  }

  /** Reports all connections to the main thread now, as is needed when the limit has been lowered. */
  flush(): void {
    this.unreported.flush();
  }

  /** Closes a connection to make room for another one. */
  evict(id: number): void {
    this.connections.get(id)?.destroy();
  }

  private add(connection: DataConnection, onLeft: () => void): number {
    const id = ++this.lastId;
    this.connections.set(id, connection);
    void connection.gone().then(() => {
      this.connections.delete(id);
      onLeft();
    });
    return id;
  }
}
