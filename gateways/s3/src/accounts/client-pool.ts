import type { Clock, Timer } from '@rfs/base/env';
import type { DfsClient } from '@rfs/client/dfs';
import type { Account } from './accounts.js';

/** An unused client is closed after this time. */
export const CLIENT_IDLE_TIMEOUT_MS = 60_000;
/** The limit of one worker on unused clients. The others are limited by the number of running requests. */
export const MAX_IDLE_CLIENTS = 256;

interface PooledClient {
  readonly name: string;
  readonly client: DfsClient;
  requestCount: number;
}

/** The DFS clients of one worker. Concurrent and successive requests with the same name share a client. */
export class ClientPool {
  private readonly clock: Clock;
  private readonly clients = new Map<string, PooledClient>();
  /** The unused clients, least recently used first. */
  private readonly idle = new Map<string, Timer>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** Returns the client with this name. Calls `open` if there is none. */
  acquire(name: string, open: () => DfsClient): ReturnType<Account['acquire']> {
    const pooled = this.clients.get(name) ?? { name, client: open(), requestCount: 0 };
    this.clients.set(name, pooled);
    this.cancelIdleTimer(name);
    pooled.requestCount++;
    return { client: pooled.client, release: () => this.release(pooled) };
  }

  /** Closes the clients whose names begin with `prefix`. This also ends their running requests. */
  closeAll(prefix = ''): void {
    for (const name of this.clients.keys()) if (name.startsWith(prefix)) this.close(name);
  }

  private release(pooled: PooledClient): void {
    const { name } = pooled;
    if (--pooled.requestCount > 0 || this.clients.get(name) !== pooled) return;
    const timer = this.clock.setTimer(CLIENT_IDLE_TIMEOUT_MS, () => this.close(name));
    this.idle.set(name, timer);
    if (this.idle.size > MAX_IDLE_CLIENTS) this.close(this.idle.keys().next().value as string);
  }

  private close(name: string): void {
    this.cancelIdleTimer(name);
    this.clients.get(name)?.client.close();
    this.clients.delete(name);
  }

  private cancelIdleTimer(name: string): void {
    this.idle.get(name)?.cancel();
    this.idle.delete(name);
  }
}
