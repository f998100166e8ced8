import { IdMap } from '@rfs/base/collections';
import type { BlockId } from '@rfs/base/ids';

/** The most ids in one cache report. Linux gives a process far fewer mappings, unless vm.max_map_count is raised. */
export const MAX_CACHED_REPLICAS = 1_000_000;

/** The replicas that a datanode has locked in memory, and its orders about them. */
export class DatanodeCache {
  /** The ids in its last cache report. */
  reported: Float64Array = new Float64Array(0);
  /** By block: since when the leader has wanted it cached here in vain, in monotonic seconds. */
  ordered: IdMap | undefined;
  toCache: BlockId[] = [];
  toUncache: BlockId[] = [];
  private index: IdMap | undefined;

  has(block: BlockId): boolean {
    return this.index?.has(block) === true;
  }

  /** Takes a cache report. Returns false if it says nothing new. */
  report(blocks: readonly number[]): boolean {
    if (blocks.length === this.reported.length && blocks.every((block) => this.has(block as BlockId))) return false;
    const index = new IdMap();
    this.reported = Float64Array.from(blocks.filter((block) => index.set(block, 0) === IdMap.ABSENT));
    this.index = index;
    return true;
  }

  dropOrders(): void {
    this.ordered = undefined;
    this.toCache = [];
    this.toUncache = [];
  }
}
