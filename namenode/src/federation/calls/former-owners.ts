import type { Clock } from '@rfs/base/env';
import type { MountTable } from '../../generated/mounts.js';
import { RETRY_CACHE_EXPIRY_MS } from '../../namespace/index.js';

/**
 * Tracks the nameservices that exported entries so recently that their retry cache may have the response to a retried
 * call. The age of an export is measured on this process's monotonic clock, from when the process first saw the export
 * in its mount table. That is never before the export, regardless of clock skew.
 */
export class FormerOwnerNameservices {
  private readonly clock: Clock;
  private table: MountTable | undefined;
  /** The last export of each nameservice, by nameservice number. */
  private exports: readonly { readonly epoch: number | undefined; readonly seenMs: number }[] = [];

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** Records the exports in this namenode's mount table. */
  observe(table: MountTable): void {
    if (table === this.table) return;
    this.table = table;
    this.exports = table.nameservices.map(({ exportedEpoch: epoch }, nameservice) => {
      const known = this.exports[nameservice];
      return known !== undefined && known.epoch === epoch ? known : { epoch, seenMs: this.clock.monotonicMs() };
    });
  }

  /** The numbers of the nameservices that recently exported entries, according to `table` or a newer mount table. */
  of(table: MountTable): number[] {
    if (table.epoch > (this.table?.epoch ?? -1)) this.observe(table);
    const sinceMs = this.clock.monotonicMs() - RETRY_CACHE_EXPIRY_MS;
    return [...table.nameservices.keys()].filter((nameservice) => {
      const last = this.exports[nameservice];
      return !table.nameservices[nameservice]?.isRemoved && last?.epoch !== undefined && last.seenMs > sinceMs;
    });
  }
}
