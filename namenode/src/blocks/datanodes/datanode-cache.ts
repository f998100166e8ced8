import { IdToIntMap } from '@rfs/base/collections';
import type { BlockId } from '@rfs/base/ids';

/**
 * The maximum number of ids in one cache report. Linux gives a process far fewer mappings, unless vm.max_map_count is
 * raised.
 */
export const MAX_CACHED_REPLICAS = 1_000_000;

/** The replicas that a datanode has locked in memory, and its pending cache commands. */
export class DatanodeCacheState {
  /** The block ids in the datanode's last cache report. */
  reported: Float64Array = new Float64Array(0);
  /** For each block that is not cached yet, the time of the leader's first cache command, in monotonic seconds. */
  scheduled: IdToIntMap | undefined;
  toCache: BlockId[] = [];
  toUncache: BlockId[] = [];
  private index: IdToIntMap | undefined;

  has(block: BlockId): boolean {
    return this.index?.has(block) === true;
  }

  /** Records a cache report. Returns false if nothing has changed. */
  report(blocks: readonly number[]): boolean {
    if (blocks.length === this.reported.length && blocks.every((block) => this.has(block as BlockId))) return false;
    const index = new IdToIntMap();
    this.reported = Float64Array.from(blocks.filter((block) => index.set(block, 0) === IdToIntMap.ABSENT));
    this.index = index;
    return true;
  }

  dropCommands(): void {
    this.scheduled = undefined;
    this.toCache = [];
    this.toUncache = [];
  }
}
