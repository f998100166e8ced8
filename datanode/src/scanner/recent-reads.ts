import type { BlockId } from '@rfs/base/ids';

/** The maximum number of queued replicas. The regular scan covers the rest. */
const WAITING_LIMIT = 1000;
const MAX_EXAMINED = 100_000;

/**
 * Replicas that clients have recently read, which are verified before the others. Each is verified this way at most
 * once per round and is then skipped by the regular scan, so the round does not take longer.
 */
export class RecentlyReadReplicas {
  private readonly waiting = new Set<BlockId>();
  private readonly examined = new Set<BlockId>();

  add(blockId: BlockId): void {
    if (this.waiting.size < WAITING_LIMIT) this.waiting.add(blockId);
  }

  /**
   * Returns the replica that has waited longest.
   * @param passed returns true for replicas that the round has already checked
   */
  take(passed: (blockId: BlockId) => boolean): BlockId | null {
    for (const blockId of this.waiting) {
      this.waiting.delete(blockId);
      if (this.examined.size >= MAX_EXAMINED || this.examined.has(blockId) || passed(blockId)) continue;
      this.examined.add(blockId);
      return blockId;
    }
    return null;
  }

  /** Returns true once for a replica that was taken in this round. */
  wasTaken(blockId: BlockId): boolean {
    return this.examined.delete(blockId);
  }

  beginRound(): void {
    this.examined.clear();
  }
}
