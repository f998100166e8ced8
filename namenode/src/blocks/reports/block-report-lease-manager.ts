import type { BlockManagerConfig } from '../config.js';
import type { Datanode } from '../datanodes/datanode.js';
import type { RandomSource } from '../types.js';

interface Lease {
  readonly id: number;
  readonly sinceMs: number;
}

/** A refused rfs datanode asks again after at least this time. */
const MIN_RETRY_MS = 100;
/** The time between the retries of any two datanodes. It limits the additional heartbeats to 500 per second. */
const RETRY_SPACING_MS = 2;

/** Limits how many datanodes may send full reports at the same time (BlockReportLeaseManager). */
export class BlockReportLeaseManager {
  private readonly leases = new Map<Datanode, Lease>();
  private readonly random: RandomSource;
  private readonly config: BlockManagerConfig;
  /** The time of the latest scheduled retry, in monotonic ms. */
  private lastRetryMs = 0;

  constructor(random: RandomSource, config: BlockManagerConfig) {
    this.random = random;
    this.config = config;
  }

  /**
   * Returns a lease id, which is never 0, or 0 when no lease is free. A datanode that requests again gets a new lease.
   */
  request(datanode: Datanode, nowMs: number): number {
    this.leases.delete(datanode);
    for (const [holder, lease] of this.leases) {
      if (nowMs - lease.sinceMs < this.config.reportLeaseMs) break;
      this.leases.delete(holder);
    }
    const { maxReportLeases, maxRfsReportLeases = maxReportLeases } = this.config;
    if (this.leases.size >= (datanode.isRfs ? maxRfsReportLeases : maxReportLeases)) return 0;
    const id = 1 + this.random.below(0xfffffffe);
    this.leases.set(datanode, { id, sinceMs: nowMs });
    return id;
  }

  /** Schedules the next request of a refused datanode. Returns its delay in ms, or undefined for the next heartbeat. */
  scheduleRetry(datanode: Datanode, nowMs: number): number | undefined {
    const delayMs = Math.max(MIN_RETRY_MS, this.lastRetryMs + RETRY_SPACING_MS - nowMs);
    if (!datanode.isRfs || delayMs >= this.config.heartbeatIntervalMs) return undefined;
    this.lastRetryMs = nowMs + delayMs;
    return Math.ceil(delayMs);
  }

  /** True when a report with this lease id may be accepted. Id 0 ignores the limit. */
  check(datanode: Datanode, id: number, nowMs: number): boolean {
    if (id === 0) return true;
    const lease = this.leases.get(datanode);
    if (lease === undefined || lease.id !== id) return false;
    if (nowMs - lease.sinceMs < this.config.reportLeaseMs) return true;
    this.leases.delete(datanode);
    return false;
  }

  /** Releases the lease of a datanode that has finished its report or is lost. */
  release(datanode: Datanode): void {
    this.leases.delete(datanode);
  }
}
