import { LruCache } from '@rfs/base/collections';
import type { Clock } from '@rfs/base/env';
import { type CallContext, hasCallId } from '@rfs/protocol/service';
import type { RaftGroup } from '../consensus/replicator/index.js';

const PROBE_INTERVAL_MS = 250;
/** A client is redirected only after it has been slowed down for this long, so that single commands are always served. */
const GRACE_MS = 3000;
const GRACE_CALLS = 5;
const MAX_CLIENTS = 10_000;

interface Client {
  /** The slow period in which `sinceMs` and `calls` were counted. */
  period: number;
  sinceMs: number;
  calls: number;
  wasRedirected: boolean;
}

/**
 * Decides when a follower that is far behind the leader redirects a client. Failover proxies stay at the namenode that
 * responded last, so only a StandbyException moves them. No field of Hadoop's RPC says whether a client knows other
 * namenodes. So each client is refused at most once, and is served from then on.
 */
export class LaggingFollowerRedirector {
  private readonly group: Pick<RaftGroup, 'readIndex'>;
  private readonly clock: Clock;
  private readonly thresholdMs: number;
  private readonly clients = new LruCache<string, Client>(MAX_CLIENTS);
  /**
   * True while every probe takes at least the threshold. One fast probe resets it, so a pause of the leader does not
   * redirect clients.
   */
  private isSlow = false;
  private period = 0;
  /** The time of the next probe; Infinity while a probe is in flight. */
  private nextProbeMs = 0;

  /** @param thresholdMs the ReadIndex latency from which the follower counts as slow; 0 disables redirection */
  constructor(group: Pick<RaftGroup, 'readIndex'>, clock: Clock, thresholdMs: number) {
    this.group = group;
    this.clock = clock;
    this.thresholdMs = thresholdMs;
  }

  /** True if this follower is far behind the leader, by its probes. Asking keeps the probes going. */
  isLagging(): boolean {
    if (this.thresholdMs === 0) return false;
    const nowMs = this.clock.monotonicMs();
    if (nowMs >= this.nextProbeMs) this.probe(nowMs);
    return this.isSlow;
  }

  /** Counts a call that this follower has received from a client. Returns true if it must be refused. */
  redirects(context: CallContext): boolean {
    // A retry may have come from another slow follower. Clients without a retry count do not repeat calls.
    if (context.retryCount !== 0 || context.protocol !== undefined || !hasCallId(context) || !this.isLagging())
      return false;
    const nowMs = this.clock.monotonicMs();
    const { period } = this;
    const id = Buffer.from(context.clientId).toString('hex');
    const known = this.clients.get(id);
    if (known?.wasRedirected) return false;
    const client = known?.period === period ? known : { period, sinceMs: nowMs, calls: 0, wasRedirected: false };
    client.wasRedirected = ++client.calls > GRACE_CALLS && nowMs - client.sinceMs >= GRACE_MS;
    this.clients.set(id, client);
    return client.wasRedirected;
  }

  private probe(startMs: number): void {
    this.nextProbeMs = Number.POSITIVE_INFINITY;
    const end = (isSlow: boolean): void => {
      if (!isSlow) this.period++;
      this.isSlow = isSlow;
      this.nextProbeMs = startMs + PROBE_INTERVAL_MS;
    };
    this.group.readIndex({
      readable: () => end(this.clock.monotonicMs() - startMs >= this.thresholdMs),
      // Without a leader, no other namenode is faster.
      refused: () => end(false),
    });
  }
}
