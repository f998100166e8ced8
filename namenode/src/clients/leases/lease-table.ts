import { MAX_PRINCIPAL_NAME_LENGTH } from '../../namespace/index.js';

/** Callers can invent any number of holder names. Beyond this limit, a holder is added only when it is looked up. */
const MAX_HOLDERS = 200_000;

/** Limits in ms (HdfsConstants.LEASE_SOFTLIMIT_PERIOD, dfs.namenode.lease-hard-limit-sec). */
export interface LeaseLimits {
  readonly softMs: number;
  readonly hardMs: number;
}

/**
 * When each lease was last renewed. This is only kept in the leader's memory: every client renews its lease every 30 s,
 * and renewals never go into the log. Only the consequences of an expired lease do. A holder that this leader has not
 * seen a renewal from yet counts as just renewed (LeaseManager.renewAllLeases when a namenode becomes active).
 *
 * The open files of a holder are stored in the namespace, not here. Times are in monotonic ms.
 */
export class LeaseTable {
  private readonly renewedMs = new Map<string, number>();
  private readonly limits: LeaseLimits;

  constructor(limits: LeaseLimits) {
    this.limits = limits;
  }

  /** Renews a holder's lease after a call of renewLease, create or append. */
  renew(holder: string, nowMs: number): void {
    const { renewedMs } = this;
    const fits = renewedMs.size < MAX_HOLDERS && holder.length <= MAX_PRINCIPAL_NAME_LENGTH;
    if (fits || renewedMs.has(holder)) renewedMs.set(holder, nowMs);
  }

  /** After the soft limit, another client may take over the file. */
  softExpired(holder: string, nowMs: number): boolean {
    return nowMs - this.renewedAt(holder, nowMs) > this.limits.softMs;
  }

  /** After the hard limit, the namenode itself closes the holder's files. */
  hardExpired(holder: string, nowMs: number): boolean {
    return nowMs - this.renewedAt(holder, nowMs) > this.limits.hardMs;
  }

  /**
   * Removes holders that have no open files and have not renewed for longer than the hard limit. This limits the size
   * of the table. It yields after each holder.
   */
  *forgetIdle(hasOpenFiles: (holder: string) => boolean, nowMs: number): Generator<void, void> {
    for (const [holder, seenMs] of this.renewedMs) {
      if (nowMs - seenMs > this.limits.hardMs && !hasOpenFiles(holder)) this.renewedMs.delete(holder);
      yield;
    }
  }

  /** Afterwards, every holder counts as just renewed. */
  clear(): void {
    this.renewedMs.clear();
  }

  private renewedAt(holder: string, nowMs: number): number {
    const seenMs = this.renewedMs.get(holder);
    if (seenMs !== undefined) return seenMs;
    this.renewedMs.set(holder, nowMs);
    return nowMs;
  }
}
