import type { Clock, Timer } from '../env/index.js';
import type { ThreadChannel } from './channel.js';

/** A worker reports its connections as soon as this many are unreported. */
export const MAX_UNREPORTED_CONNECTIONS = 64;
/** A connection stays unreported for at most this long. */
const MAX_DELAY_MS = 1000;

/**
 * The open connections of a worker that the main thread does not count yet. PERF: most short connections close before they
 * are reported, and so cost no message.
 */
export class UnreportedConnections<T> {
  private readonly clock: Clock;
  private readonly channel: Pick<ThreadChannel<unknown>, 'flush'>;
  private readonly report: (connection: T) => void;
  private readonly connections = new Set<T>();
  private timer: Timer | undefined;

  /** @param report describes a connection with `notifyLater` of the channel. Older connections come first */
  constructor(clock: Clock, channel: Pick<ThreadChannel<unknown>, 'flush'>, report: (connection: T) => void) {
    this.clock = clock;
    this.channel = channel;
    this.report = report;
  }

  add(connection: T): void {
    if (this.connections.add(connection).size >= MAX_UNREPORTED_CONNECTIONS) this.flush();
    else
      this.timer ??= this.clock.setTimer(MAX_DELAY_MS, () => {
        this.timer = undefined;
        this.flush();
      });
  }

  has(connection: T): boolean {
    return this.connections.has(connection);
  }

  /** Forgets a closed connection. Returns false if it has been reported, so that its end must be reported too. */
  delete(connection: T): boolean {
    return this.connections.delete(connection);
  }

  /** Reports all connections now, and posts the deferred notifications of the channel. */
  flush(): void {
    for (const connection of this.connections) this.report(connection);
    this.connections.clear();
    this.channel.flush();
  }
}
