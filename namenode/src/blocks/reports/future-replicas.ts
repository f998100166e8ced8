import { IdToIntMap } from '@rfs/base/collections';
import type { BlockId } from '@rfs/base/ids';
import { isStripedId, owningBlockId } from '@rfs/protocol/erasure-coding';
import type { IssuedStamps } from '../map/issued-stamps.js';
import type { NamenodeStatus } from '../namenode-status.js';

/**
 * An upper bound on the generation stamps that a lost log has issued, or has skipped in a restore. Higher stamps
 * come from corrupt file names.
 */
export const MAX_STAMP_GAP = 2 ** 43;

interface Deps {
  readonly status: NamenodeStatus;
  readonly stamps: IssuedStamps;
}

/**
 * Replicas with generation stamps that the log has not issued (BlockManagerSafeMode.checkBlocksWithFutureGS). On the
 * leader they show that the namespace is older than the data. On a follower they mean nothing, because its log may lag.
 * They stop counting once their stamps count as issued, as they do after `-safemode forceExit`.
 *
 * Only the first full report of a storage counts. Any client can write a replica with any stamp to a datanode, and must
 * not be able to stop a running cluster that way.
 */
export class FutureStampReplicas {
  private readonly deps: Deps;
  /**
   * The range of the future stamps; both 0 if there are none. The lowest may be a stamp that a restore skipped, even
   * after the log has reached the highest.
   */
  private lowestStamp = 0;
  private highestStamp = 0;
  private lengthBytes = 0;
  private internalLengthBytes = 0;
  private readonly blockIds = new IdToIntMap();

  constructor(deps: Deps) {
    this.deps = deps;
  }

  /** True if this node is the leader and knows replicas with future generation stamps. */
  get exist(): boolean {
    return this.deps.status.leader && this.areKnown;
  }

  private get areKnown(): boolean {
    return this.deps.stamps.isUnissued(this.highestStamp) || this.deps.stamps.isUnissued(this.lowestStamp);
  }

  /** The number of blocks and block groups with future replicas; 0 unless `exist` is true. */
  get blockCount(): number {
    return this.exist ? this.blockIds.size : 0;
  }

  /** The total length of the future replicas; 0 unless `exist` is true. */
  get bytes(): number {
    return this.exist ? this.lengthBytes : 0;
  }

  /** The part of `bytes` that is in internal blocks of block groups. */
  get internalBlockBytes(): number {
    return this.exist ? this.internalLengthBytes : 0;
  }

  /** Discards the recorded stamps, which may have been issued by other nameservices. */
  forget(): void {
    this.lowestStamp = 0;
    this.highestStamp = 0;
  }

  /** Checks a replica in the first full report of its storage. */
  check(id: BlockId, stamp: number, lengthBytes: number): void {
    const { stamps } = this.deps;
    if (!(stamps.isUnissued(stamp) && stamp < stamps.highest + MAX_STAMP_GAP && stamps.isOwn(stamp))) return;
    if (!this.areKnown) {
      this.lowestStamp = stamp;
      this.lengthBytes = 0;
      this.internalLengthBytes = 0;
      this.blockIds.clear();
    }
    this.blockIds.set(owningBlockId(id), 0);
    this.lowestStamp = Math.min(this.lowestStamp, stamp);
    this.highestStamp = Math.max(this.highestStamp, stamp);
    this.lengthBytes += lengthBytes;
    if (isStripedId(id)) this.internalLengthBytes += lengthBytes;
  }
}
