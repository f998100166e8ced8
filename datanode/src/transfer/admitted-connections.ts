import { MAX_DEFERRED_NOTIFICATIONS, type ThreadChannel } from '@rfs/base/threads';
import type { DataConnection } from '@rfs/protocol/transfer';
import type { TransferCounters } from './counters.js';
import type { MainThreadConnectionCalls } from './main-thread-calls.js';

/** The deferred notifications of 32 workers concern at most this many connections. */
const MAX_UNREPORTED = 32 * MAX_DEFERRED_NOTIFICATIONS;

/** A worker's connections that count for a limit of the datanode (dfs.datanode.max.transfer.threads). */
export class AdmittedConnections {
  private readonly main: ThreadChannel<MainThreadConnectionCalls>;
  private readonly counters: TransferCounters;
  private readonly connections = new Map<number, DataConnection>();
  private lastId = 0;

  constructor(main: ThreadChannel<MainThreadConnectionCalls>, counters: TransferCounters) {
    this.main = main;
    this.counters = counters;
  }

  /**
   * Admits a data port connection. Returns false if it exceeds the limit. Waits for the main thread only if the shared
   * counter is over the limit.
   */
  async admit(connection: DataConnection, user: string, maxConnections: number): Promise<boolean> {
    const { main, counters } = this;
    // Far below the limit, notifications to the main thread may be delayed.
    const flushNearLimit = (): void => {
      if (counters.connections + MAX_UNREPORTED >= maxConnections) main.flush();
    };
    const id = this.add(connection, () => {
      flushNearLimit();
      counters.add('connections', -1);
    });
    counters.add('connections', 1);
    if (counters.connections > maxConnections) return main.call('admit', id, user);
    main.notifyLater('admit', id, user);
    flushNearLimit();
    return true;
  }

  /** Admits a UNIX domain socket connection. Resolves to its id, or undefined if it exceeds the limit. */
  async admitLocal(connection: DataConnection, userId: number): Promise<number | undefined> {
    const id = this.add(connection, () => this.main.flush());
    return (await this.main.call('admitLocal', id, userId)) ? id : undefined;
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
      this.main.notifyLater('leave', id);
      onLeft();
    });
    return id;
  }
}
