import { LruCache } from '@rfs/base/collections';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';

/**
 * The same limits as in HDFS: this many replicas are remembered for this long after their check
 * (VolumeScanner.recentSuspectBlocks).
 */
const RECENT_LIMIT = 1000;
const RECENT_MS = 10 * 60_000;
/** The maximum number of queued suspect replicas. The regular scan covers the rest. */
const WAITING_LIMIT = 10_000;

interface Examined {
  readonly generationStamp: GenerationStamp;
  readonly atMs: number;
}

/** Replicas that are checked out of turn, but each at most once in ten minutes. */
export class SuspectBlocks {
  private readonly waiting = new Set<BlockId>();
  private readonly recent = new LruCache<BlockId, Examined>(RECENT_LIMIT);

  /** Returns false when the replica is already waiting or was checked recently. */
  add(blockId: BlockId, generationStamp: GenerationStamp, nowMs: number): boolean {
    if (this.waiting.has(blockId) || this.waiting.size >= WAITING_LIMIT) return false;
    const examined = this.recent.get(blockId);
    if (examined?.generationStamp === generationStamp && nowMs - examined.atMs < RECENT_MS) return false;
    this.recent.set(blockId, { generationStamp, atMs: nowMs });
    this.waiting.add(blockId);
    return true;
  }

  get count(): number {
    return this.waiting.size;
  }

  /** Returns the replica that has waited longest. */
  take(): BlockId | null {
    for (const blockId of this.waiting) {
      this.waiting.delete(blockId);
      return blockId;
    }
    return null;
  }
}
