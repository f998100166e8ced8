import { type Clock, PeriodicTask } from '@rfs/base/env';
import type { HdfsFailure } from '@rfs/protocol/exceptions';
import type { NamenodeCalls } from '../namenodes/index.js';

/** Half of the soft limit. After the soft limit, other clients may take over a file (LeaseRenewer). */
const RENEW_MS = 30_000;
const RETRY_MS = 1000;
/** Without a renewal for this long, the namenode has closed the files (dfs.namenode.lease-hard-limit-sec). */
const HARD_LIMIT_MS = 20 * 60_000;

/** A file that is open for writing. */
export interface LeasedFile {
  /** Called when the lease is lost. Nothing more can be written to the file. */
  leaseLost(reason: HdfsFailure): void;
}

/** Renews the client's lease, but only while files are open for writing. */
export class LeaseRenewer {
  readonly clientName: string;
  private readonly namenodes: NamenodeCalls;
  private readonly clock: Clock;
  private readonly holders = new Set<LeasedFile>();
  private readonly renewals: PeriodicTask;
  private hasFailed = false;
  private renewedMs = 0;

  constructor(clientName: string, namenodes: NamenodeCalls, clock: Clock) {
    this.clientName = clientName;
    this.namenodes = namenodes;
    this.clock = clock;
    const intervalMs = (): number => (this.hasFailed ? RETRY_MS : RENEW_MS);
    this.renewals = new PeriodicTask(clock, intervalMs, ({ signal }) => this.renew(signal));
  }

  add(holder: LeasedFile): void {
    if (this.holders.size === 0) this.renewedMs = this.clock.monotonicMs();
    this.holders.add(holder);
    this.renewals.start();
  }

  remove(holder: LeasedFile): void {
    this.holders.delete(holder);
    if (this.holders.size > 0) return;
    this.renewals.stop();
    this.hasFailed = false;
  }

  private async renew(stop: AbortSignal): Promise<void> {
    const sentMs = this.clock.monotonicMs();
    const { clientName } = this;
    const result = await this.namenodes.attempt('renewLease', { clientName, namespaces: [] });
    if (stop.aborted) return;
    this.hasFailed = 'code' in result;
    if (!('code' in result)) this.renewedMs = sentMs;
    else if (this.clock.monotonicMs() - this.renewedMs > HARD_LIMIT_MS) {
      this.renewals.stop();
      for (const holder of [...this.holders]) holder.leaseLost(result);
    }
  }
}
