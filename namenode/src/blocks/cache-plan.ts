import { IdMap } from '@rfs/base/collections';
import type { BlockId } from '@rfs/base/ids';
import type { Datanode } from './datanodes/datanode.js';
import type { RandomSource } from './types.js';

/** Memory is locked in whole pages. Where they are larger, a full datanode refuses some orders. */
const PAGE_BYTES = 4096;
/** When a datanode has not cached a block after this time, another one gets the chance. */
const ORDER_TIMEOUT_SECONDS = 60;

/** The memory that a replica of this length takes. */
export function lockedBytesOf(lengthBytes: number): number {
  return Math.ceil(lengthBytes / PAGE_BYTES) * PAGE_BYTES;
}

/** What one datanode should have cached. */
interface Share {
  readonly blocks: IdMap;
  /** Those that it does not have yet, with the values of `DatanodeCache.ordered`. */
  readonly ordered: IdMap;
  readonly toCache: BlockId[];
  freeBytes: number;
}

/**
 * Decides in one pass over all directives which datanode caches which replica (CacheReplicationMonitor). What is cached
 * and still wanted stays where it is. Blocks that are wanted first get the free memory first. Nothing changes before `order`.
 */
export class CachePlan {
  private readonly shares = new Map<Datanode, Share>();
  private readonly random: RandomSource;
  private readonly nowSeconds: number;

  /** @param nowMs monotonic */
  constructor(random: RandomSource, nowMs: number) {
    this.random = random;
    this.nowSeconds = Math.floor(nowMs / 1000);
  }

  /**
   * A directive wants the block cached on so many datanodes. If several want it, the highest number counts.
   * @param holders the datanodes with a good replica
   * @returns how many of the wanted replicas are cached now
   */
  want(block: BlockId, lengthBytes: number, holders: readonly Datanode[], replication: number): number {
    const usable = holders.filter(({ inService, cacheCapacityBytes }) => inService && cacheCapacityBytes > 0);
    const others = usable.filter((datanode) => !this.shareOf(datanode).blocks.has(block));
    const lockedBytes = lockedBytesOf(lengthBytes);
    for (let count = usable.length - others.length; count < replication; count++) {
      const chosen =
        others.find(({ cache }) => cache.has(block)) ??
        others.find((datanode) => this.awaitedSince(datanode, block) !== undefined) ??
        this.withRoom(others, lockedBytes);
      if (chosen === undefined) break;
      others.splice(others.indexOf(chosen), 1);
      this.assign(chosen, block, lockedBytes);
    }
    return Math.min(replication, holders.filter(({ cache }) => cache.has(block)).length);
  }

  /** Replaces the orders of a datanode with those that lead to this plan. */
  order(datanode: Datanode): void {
    const { cache, storages } = datanode;
    const share = this.shares.get(datanode);
    cache.ordered = share?.ordered;
    cache.toCache = share?.toCache ?? [];
    // Before its block reports, the datanode is the holder of nothing, although its cached replicas may be wanted.
    const isKnown = storages.length > 0 && storages.every((each) => each.hasReported || each.health === 'FAILED');
    const unwanted = isKnown ? cache.reported.filter((block) => share?.blocks.has(block) !== true) : [];
    cache.toUncache = [...unwanted] as BlockId[];
  }

  private assign(datanode: Datanode, block: BlockId, lockedBytes: number): void {
    const share = this.shareOf(datanode);
    share.blocks.set(block, 0);
    if (datanode.cache.has(block)) return;
    share.ordered.set(block, this.awaitedSince(datanode, block) ?? this.nowSeconds);
    share.toCache.push(block);
    share.freeBytes -= lockedBytes;
  }

  /** Undefined unless the datanode has got the order a short time ago, and may be working on it. */
  private awaitedSince({ cache }: Datanode, block: BlockId): number | undefined {
    const since = cache.ordered?.get(block) ?? IdMap.ABSENT;
    return since !== IdMap.ABSENT && this.nowSeconds - since < ORDER_TIMEOUT_SECONDS ? since : undefined;
  }

  /** The one with more free memory of two that are drawn. So the use evens out, and no datanode is chosen for ever. */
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
      share = { blocks: new IdMap(), ordered: new IdMap(), toCache: [], freeBytes };
      this.shares.set(datanode, share);
    }
    return share;
  }
}
