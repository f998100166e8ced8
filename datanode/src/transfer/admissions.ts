import type { Channel } from '@rfs/base/threads';
import type { TransferCounters } from './counters.js';
import type { ConnectionCalls } from './main-calls.js';
import type { Connection } from './wire/connection.js';

/** A worker's connections that count for a limit of the datanode (dfs.datanode.max.transfer.threads). */
export class Admissions {
  private readonly main: Channel<ConnectionCalls>;
  private readonly counters: TransferCounters;
  private readonly connections = new Map<number, Connection>();
  private lastId = 0;

  constructor(main: Channel<ConnectionCalls>, counters: TransferCounters) {
    this.main = main;
    this.counters = counters;
  }

  /** Counts a connection of the data port. False if it is one too many. Only near the limit does it wait for an answer. */
  async admit(connection: Connection, user: string, maxConnections: number): Promise<boolean> {
    const { main, counters } = this;
    const id = this.add(connection);
    counters.add('connections', 1);
    void connection.gone().then(() => counters.add('connections', -1));
    if (counters.connections > maxConnections) return main.call('admit', id, user);
    main.notifyLater('admit', id, user);
    return true;
  }

  /** Counts a connection of the UNIX domain socket. Resolves to its id; undefined if it is one too many. */
  async admitLocal(connection: Connection, userId: number): Promise<number | undefined> {
    const id = this.add(connection);
    return (await this.main.call('admitLocal', id, userId)) ? id : undefined;
  }

  /** Another connection needs the place of this one. */
  evict(id: number): void {
    this.connections.get(id)?.destroy();
  }

  private add(connection: Connection): number {
    const id = ++this.lastId;
    this.connections.set(id, connection);
    void connection.gone().then(() => {
      this.connections.delete(id);
      this.main.notify('leave', id);
    });
    return id;
  }
}
