import { type Clock, PeriodicTask } from '@rfs/base/env';

/** How often to look for idle connections. */
const SWEEP_MS = 1000;

interface Closable {
  isIdle(nowMs: number): boolean;
  timeOut(): void;
}

/** The open connections of a worker or a client. Closes those that are idle for too long. Without connections, it has no timer. */
export class OpenDataConnections<T extends Closable> extends Set<T> {
  private readonly sweep: PeriodicTask;

  constructor(clock: Clock) {
    super();
    this.sweep = new PeriodicTask(clock, SWEEP_MS, () => {
      const nowMs = clock.monotonicMs();
      for (const connection of this) if (connection.isIdle(nowMs)) connection.timeOut();
    });
  }

  override add(connection: T): this {
    this.sweep.start();
    return super.add(connection);
  }

  override delete(connection: T): boolean {
    const wasThere = super.delete(connection);
    if (this.size === 0) this.sweep.stop();
    return wasThere;
  }
}
