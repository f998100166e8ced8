import { IdToIntMap } from '@rfs/base/collections';
import type { BlockId } from '@rfs/base/ids';

/** Between one and two times this many blocks are remembered, in at most 50 MB off the heap. */
const GENERATION_BLOCKS = 1_000_000;

/**
 * The blocks that the log has removed most recently. Their replicas can be reported afterwards: by a pipeline or a copy
 * that was still running, by a datanode that was down, or because a deletion command was lost with its leader.
 */
export class RecentlyRemovedBlocks {
  private newer = new IdToIntMap();
  private older = new IdToIntMap();

  add(block: BlockId): void {
    this.newer.set(block, 0);
    if (this.newer.size < GENERATION_BLOCKS) return;
    this.older = this.newer;
    this.newer = new IdToIntMap();
  }

  has(block: BlockId): boolean {
    return this.newer.has(block) || this.older.has(block);
  }
}
