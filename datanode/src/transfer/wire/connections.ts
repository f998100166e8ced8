import type { Clock, Timer } from '@rfs/base/env';

/** How often to look for idle connections. */
const SWEEP_MS = 1000;

interface Closable {
  isIdle(nowMs: number): boolean;
  destroy(): void;
}

/** The open connections of a worker. Closes those that are idle for too long. Without connections, it has no timer. */
export class OpenDataConnections<T extends Closable> extends Set<T> {
  private readonly clock: Clock;
  private timer: Timer | null = null;

  constructor(clock: Clock) {
    super();
    this.clock = clock;
  }

  override add(connection: T): this {
    this.timer ??= this.clock.setTimer(SWEEP_MS, this.sweep);
    return super.add(connection);
  }

  override delete(connection: T): boolean {
    const wasThere = super.delete(connection);
    if (this.size === 0) {
      this.timer?.cancel();
      this.timer = null;
    }
    return wasThere;
  }

  private readonly sweep = (): void => {
    this.timer = this.clock.setTimer(SWEEP_MS, this.sweep);
    const nowMs = this.clock.monotonicMs();
    for (const connection of this) if (connection.isIdle(nowMs)) connection.destroy();
  };
}
