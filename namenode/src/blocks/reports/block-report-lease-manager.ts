import type { Datanode } from '../datanodes/datanode.js';
import type { RandomSource } from '../types.js';

interface Lease {
  readonly id: number;
  readonly sinceMs: number;
}

/** Limits how many datanodes may send full reports at the same time (BlockReportLeaseManager). */
export class BlockReportLeaseManager {
  private readonly leases = new Map<Datanode, Lease>();
  private readonly random: RandomSource;
  private readonly maxLeases: number;
  private readonly lengthMs: number;

  constructor(random: RandomSource, maxLeases: number, lengthMs: number) {
    this.random = random;
    this.maxLeases = maxLeases;
    this.lengthMs = lengthMs;
  }

  /**
   * Returns a lease id, which is never 0, or 0 when no lease is free. A datanode that requests again gets a new lease.
   */
  request(datanode: Datanode, nowMs: number): number {
    this.leases.delete(datanode);
    for (const [holder, lease] of this.leases) {
      if (nowMs - lease.sinceMs < this.lengthMs) break;
      this.leases.delete(holder);
    }
    if (this.leases.size >= this.maxLeases) return 0;
    const id = 1 + this.random.below(0xfffffffe);
    this.leases.set(datanode, { id, sinceMs: nowMs });
    return id;
  }

  /** True when a report with this lease id may be accepted. Id 0 ignores the limit. */
  check(datanode: Datanode, id: number, nowMs: number): boolean {
    if (id === 0) return true;
    const lease = this.leases.get(datanode);
    if (lease === undefined || lease.id !== id) return false;
    if (nowMs - lease.sinceMs < this.lengthMs) return true;
    this.leases.delete(datanode);
    return false;
  }

  /** Releases the lease of a datanode that has finished its report or is lost. */
  release(datanode: Datanode): void {
    this.leases.delete(datanode);
  }
}
