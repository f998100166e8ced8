import type { DiskSpace } from '@rfs/base/disk';
import { type Clock, PeriodicTask } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
import { formatBytes } from '@rfs/base/text';
import { failure, wrapAsRetriable } from '@rfs/protocol/exceptions';

const CHECK_MS = 1000;
/** When the free space is below this multiple of the reserve, the disk is checked ten times as often. */
const NEAR = 4;
/** The reserve is at most this fraction of the disk, which matters on small disks. */
const MAX_SHARE = 0.25;

export interface SuperuserDiskReserveDeps {
  readonly clock: Clock;
  readonly logger: Pick<Logger, 'warn' | 'info'>;
  /** Measures the disk that holds the store. */
  readonly measure: () => Promise<DiskSpace>;
}

/**
 * Reserves the last free space on a namenode's disk for superusers, because a deletion needs space in the journal and
 * in the store too (NameNodeResourceChecker). HDFS enters safe mode instead, in which nothing can be deleted.
 */
export class SuperuserDiskReserve {
  totalBytes = Number.POSITIVE_INFINITY;
  /** The refusal for the changes of ordinary users; undefined while there is enough space. */
  refusal: Failure | undefined;
  /** The local store, once it is open. */
  store: { readonly space: { readonly reusableBytes: number }; readonly isDiskFull: boolean } | undefined;
  /** Called when `isLow` has changed. */
  onChange: () => void = () => undefined;
  private availableBytes = Number.POSITIVE_INFINITY;
  /** The final size of the copies that are being written. */
  private claimedBytes = 0;
  private readonly deps: SuperuserDiskReserveDeps;
  private readonly wantedBytes: number;
  private readonly task: PeriodicTask;

  /** @param wantedBytes dfs.namenode.resource.du.reserved */
  constructor(deps: SuperuserDiskReserveDeps, wantedBytes: number) {
    this.deps = deps;
    this.wantedBytes = wantedBytes;
    const intervalMs = () => (this.availableBytes < NEAR * this.reserveBytes ? CHECK_MS / 10 : CHECK_MS);
    this.task = new PeriodicTask(deps.clock, intervalMs, () => this.check());
  }

  /** True if only the reserve is left, or if the store has had to postpone a flush. */
  get isLow(): boolean {
    return this.refusal !== undefined;
  }

  /** Why a copy of the store with this size does not fit beside the reserve; undefined if it fits. */
  checkRoom(bytes: number): string | undefined {
    const neededBytes = bytes + this.reserveBytes;
    if (neededBytes <= this.availableBytes) return undefined;
    return `a copy of the store needs at least ${formatBytes(neededBytes)} of free space`;
  }

  /** Runs `copy` if its size fits beside the reserve and the other running copies. Otherwise rejects with the reason. */
  async withRoom(bytes: number, copy: () => Promise<void>): Promise<void> {
    this.availableBytes = (await this.deps.measure()).availableBytes;
    const shortage = this.checkRoom(this.claimedBytes + bytes);
    if (shortage !== undefined) throw new Error(shortage);
    this.claimedBytes += bytes;
    try {
      await copy();
    } finally {
      this.claimedBytes -= bytes;
    }
  }

  /**
   * Checks the disk now and then periodically. Only one check runs at a time, so a hung disk blocks only one thread.
   */
  async start(): Promise<void> {
    this.task.start();
    await this.check();
  }

  close(): void {
    this.task.stop();
  }

  private async check(): Promise<void> {
    const { measure, logger } = this.deps;
    const space = await measure().catch((error) => logger.warn('the free space of the disk cannot be read', { error }));
    if (space !== undefined && this.task.isStarted) this.evaluate(space);
  }

  private get reserveBytes(): number {
    return Math.min(this.wantedBytes, this.totalBytes * MAX_SHARE);
  }

  private evaluate({ totalBytes, availableBytes }: DiskSpace): void {
    const { logger } = this.deps;
    this.totalBytes = totalBytes;
    this.availableBytes = availableBytes;
    const { reserveBytes, store } = this;
    // The journal cannot use the store's free pages, so they replace only half of the reserve.
    const isLow =
      store?.isDiskFull === true ||
      (availableBytes < reserveBytes &&
        availableBytes + Math.min(store?.space.reusableBytes ?? 0, reserveBytes / 2) < reserveBytes);
    if (isLow !== this.isLow) {
      const text =
        'Resources are low on the namenode: its disk is nearly full, so only superusers can make changes. Add space, or delete files';
      this.refusal = isLow ? wrapAsRetriable(failure('SafeModeException', text)) : undefined;
      if (isLow) logger.warn('the disk is nearly full', { availableBytes, reserveBytes });
      else logger.info('the disk has free space again', { availableBytes });
      this.onChange();
    }
  }
}
