import { IdToIntMap } from '@rfs/base/collections';
import type { BlockId } from '@rfs/base/ids';
import type { Datanode } from './datanodes/datanode.js';
import type { RandomSource } from './types.js';

/**
 * Memory is locked in whole pages. On systems with larger pages, a datanode with a full cache rejects some cache
 * commands.
 */
const PAGE_BYTES = 4096;
/** If a datanode has not cached a block within this time, another datanode may be chosen. */
const COMMAND_TIMEOUT_SECONDS = 60;

/** The memory that a replica of this length takes. */
export function cacheMemoryBytesOf(lengthBytes: number): number {
  return Math.ceil(lengthBytes / PAGE_BYTES) * PAGE_BYTES;
}

/** The planned cache contents of one datanode. */
interface Share {
  readonly blocks: IdToIntMap;
  /** The planned blocks that the datanode has not cached yet, with the values of `DatanodeCacheState.scheduled`. */
  readonly scheduled: IdToIntMap;
  readonly toCache: BlockId[];
  freeBytes: number;
}

/**
 * Decides in one pass over all directives which datanode caches which replica (CacheReplicationMonitor). Cached
 * replicas that are still required stay where they are. Free memory goes to blocks in the order of the `want` calls.
 * The plan takes effect only when `schedule` is called.
 */
export class CacheReplicationPlan {
  private readonly shares = new Map<Datanode, Share>();
  private readonly random: RandomSource;
  private readonly nowSeconds: number;

  /** @param nowMs monotonic */
  constructor(random: RandomSource, nowMs: number) {
    this.random = random;
    this.nowSeconds = Math.floor(nowMs / 1000);
  }

  /**
   * Records that a directive requires the block to be cached on `replication` datanodes. If several directives cover
   * the block, the highest replication applies.
   * @param datanodes the datanodes that store a good replica
   * @returns the number of required replicas that are currently cached
   */
  want(block: BlockId, lengthBytes: number, datanodes: readonly Datanode[], replication: number): number {
    const usable = datanodes.filter(({ inService, cacheCapacityBytes }) => inService && cacheCapacityBytes > 0);
    const others = usable.filter((datanode) => !this.shareOf(datanode).blocks.has(block));
    const lockedBytes = cacheMemoryBytesOf(lengthBytes);
    for (let count = usable.length - others.length; count < replication; count++) {
      const chosen =
        others.find(({ cache }) => cache.has(block)) ??
        others.find((datanode) => this.awaitedSince(datanode, block) !== undefined) ??
        this.withRoom(others, lockedBytes);
      if (chosen === undefined) break;
      others.splice(others.indexOf(chosen), 1);
      this.assign(chosen, block, lockedBytes);
    }
    return Math.min(replication, datanodes.filter(({ cache }) => cache.has(block)).length);
  }

  /** Replaces the datanode's pending cache commands with those that implement this plan. */
  schedule(datanode: Datanode): void {
    const { cache, storages } = datanode;
    const share = this.shares.get(datanode);
    cache.scheduled = share?.scheduled;
    cache.toCache = share?.toCache ?? [];
    // Until its block reports arrive, the datanode has no known replicas, although its cached replicas may still be
    // required.
    const isKnown = storages.length > 0 && storages.every((each) => each.hasReported || each.health === 'FAILED');
    const unwanted = isKnown ? cache.reported.filter((block) => share?.blocks.has(block) !== true) : [];
    cache.toUncache = [...unwanted] as BlockId[];
  }

  private assign(datanode: Datanode, block: BlockId, lockedBytes: number): void {
    const share = this.shareOf(datanode);
    share.blocks.set(block, 0);
    if (datanode.cache.has(block)) return;
    share.scheduled.set(block, this.awaitedSince(datanode, block) ?? this.nowSeconds);
    share.toCache.push(block);
    share.freeBytes -= lockedBytes;
  }

  /**
   * The time of the cache command for the block, if the command is recent enough to be still in progress; otherwise
   * undefined.
   */
  private awaitedSince({ cache }: Datanode, block: BlockId): number | undefined {
    const since = cache.scheduled?.get(block) ?? IdToIntMap.ABSENT;
    return since !== IdToIntMap.ABSENT && this.nowSeconds - since < COMMAND_TIMEOUT_SECONDS ? since : undefined;
  }

  /**
   * Picks the datanode with more free cache of two random candidates. This evens out usage without always choosing the
   * same one.
   */
  private withRoom(datanodes: readonly Datanode[], lockedBytes: number): Datanode | undefined {
    const fitting = datanodes.filter((datanode) => this.shareOf(datanode).freeBytes >= lockedBytes);
    if (fitting.length === 0) return undefined;
    const draw = (): Datanode => fitting[this.random.below(fitting.length)] as Datanode;
    const [first, second] = [draw(), draw()];
    return this.shareOf(first).freeBytes >= this.shareOf(second).freeBytes ? first : second;
  }

  private shareOf(datanode: Datanode): Share {
    let share = this.shares.get(datanode);
    if (share === undefined) {
      const freeBytes = datanode.cacheCapacityBytes - datanode.cacheUsedBytes;
      share = { blocks: new IdToIntMap(), scheduled: new IdToIntMap(), toCache: [], freeBytes };
      this.shares.set(datanode, share);
    }
    return share;
  }
}
