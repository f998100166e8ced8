import type { DiskSpace } from '@rfs/base/disk';
import type { Clock, Timer } from '@rfs/base/env';
import type { Failure } from '@rfs/base/failure';
import type { Logger } from '@rfs/base/log';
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
  /** The free space inside the store's file, which never shrinks. */
  readonly reusableBytes: () => number;
  /** Called when the reserve is reached, and when it is free again. */
  readonly onChange: (isLow: boolean) => void;
}

/**
 * Reserves the last free space on a namenode's disk for superusers, because a deletion needs space in the journal and
 * in the store too (NameNodeResourceChecker). HDFS enters safe mode instead, in which nothing can be deleted.
 */
export class SuperuserDiskReserve {
  totalBytes = Number.POSITIVE_INFINITY;
  /** The refusal for the changes of ordinary users; undefined while there is enough space. */
  refusal: Failure | undefined;
  private readonly deps: SuperuserDiskReserveDeps;
  private readonly wantedBytes: number;
  private timer: Timer | undefined;
  private isClosed = false;

  /** @param wantedBytes dfs.namenode.resource.du.reserved */
  constructor(deps: SuperuserDiskReserveDeps, wantedBytes: number) {
    this.deps = deps;
    this.wantedBytes = wantedBytes;
  }

  /**
   * Checks the disk now and then periodically. Only one check runs at a time, so a hung disk blocks only one thread.
   */
  async start(): Promise<void> {
    const { clock, measure, logger } = this.deps;
    const space = await measure().catch((error) => logger.warn('the free space of the disk cannot be read', { error }));
    if (this.isClosed) return;
    const isNear = space !== undefined && this.evaluate(space.totalBytes, space.availableBytes);
    this.timer = clock.setTimer(isNear ? CHECK_MS / 10 : CHECK_MS, () => void this.start());
  }

  close(): void {
    this.isClosed = true;
    this.timer?.cancel();
  }

  /** Returns true when the reserve may be reached soon. */
  private evaluate(totalBytes: number, availableBytes: number): boolean {
    const { reusableBytes, logger, onChange } = this.deps;
    this.totalBytes = totalBytes;
    const reserveBytes = Math.min(this.wantedBytes, totalBytes * MAX_SHARE);
    // The journal cannot use the store's free pages, so they replace only half of the reserve.
    const isLow =
      availableBytes < reserveBytes && availableBytes + Math.min(reusableBytes(), reserveBytes / 2) < reserveBytes;
    if (isLow !== (this.refusal !== undefined)) {
      const text =
        'Resources are low on the namenode: its disk is nearly full, so only superusers can make changes. Add space, or delete files';
      this.refusal = isLow ? wrapAsRetriable(failure('SafeModeException', text)) : undefined;
      if (isLow)
        logger.warn('the disk is nearly full, so only superusers can make changes', { availableBytes, reserveBytes });
      else logger.info('the disk has free space again', { availableBytes });
      onChange(isLow);
    }
    return availableBytes < NEAR * reserveBytes;
  }
}
