import { IdMap } from '@rfs/base/collections';
import type { BlockId } from '@rfs/base/ids';
import { isStripedId, owningBlockId } from '@rfs/protocol/erasure-coding';

/**
 * No log gives out so many block ids or generation stamps while a datanode is away. Numbers that are still higher come
 * from damaged names of files.
 */
export const MAX_LEAD = 2 ** 40;

interface AppliedLog {
  readonly leader: boolean;
  /** The highest generation stamp that the applied log has given out. */
  readonly maxStamp: number;
  isOwnStamp(stamp: number): boolean;
  isUnissued(stamp: number): boolean;
}

/**
 * Replicas with generation stamps that the log has not given out (BlockManagerSafeMode.checkBlocksWithFutureGS). On the
 * leader they show that the namespace is older than the data. On a follower they mean nothing, because its log may lag.
 * They stop counting once their stamps count as issued, which `-safemode forceExit` brings about.
 *
 * Only the first full report of a storage counts. Any client can write a replica with any stamp to a datanode, and must
 * not be able to stop a running cluster with it.
 */
export class FutureReplicas {
  private readonly log: AppliedLog;
  /** Both are 0 without such replicas. The lowest may be a skipped stamp while the highest is one that the log reaches. */
  private lowestStamp = 0;
  private highestStamp = 0;
  private lengthBytes = 0;
  private unitLengthBytes = 0;
  private readonly blockIds = new IdMap();

  constructor(log: AppliedLog) {
    this.log = log;
  }

  /** True when this node leads and there are such replicas. */
  get exist(): boolean {
    return this.log.leader && this.areKnown;
  }

  private get areKnown(): boolean {
    return this.log.isUnissued(this.highestStamp) || this.log.isUnissued(this.lowestStamp);
  }

  /** The number of their blocks and block groups; 0 unless they `exist`. */
  get blockCount(): number {
    return this.exist ? this.blockIds.size : 0;
  }

  /** The sum of their lengths; 0 unless they `exist`. */
  get bytes(): number {
    return this.exist ? this.lengthBytes : 0;
  }

  /** The part of `bytes` that is in internal blocks of block groups. */
  get internalBlockBytes(): number {
    return this.exist ? this.unitLengthBytes : 0;
  }

  /** The stamps so far may have been those of other nameservices. */
  forget(): void {
    this.lowestStamp = 0;
    this.highestStamp = 0;
  }

  /** Checks a replica in the first full report of its storage. */
  check(id: BlockId, stamp: number, lengthBytes: number): void {
    const { log } = this;
    if (!(log.isUnissued(stamp) && stamp < log.maxStamp + MAX_LEAD && log.isOwnStamp(stamp))) return;
    if (!this.areKnown) {
      this.lowestStamp = stamp;
      this.lengthBytes = 0;
      this.unitLengthBytes = 0;
      this.blockIds.clear();
    }
    this.blockIds.set(owningBlockId(id), 0);
    this.lowestStamp = Math.min(this.lowestStamp, stamp);
    this.highestStamp = Math.max(this.highestStamp, stamp);
    this.lengthBytes += lengthBytes;
    if (isStripedId(id)) this.unitLengthBytes += lengthBytes;
  }
}
