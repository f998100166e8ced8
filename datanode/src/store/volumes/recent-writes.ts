import type { BlockId } from '@rfs/base/ids';

/** Twice the time for which Linux leaves a page dirty by default (vm.dirty_expire_centisecs). */
const WINDOW_MS = 60_000;
/** Bounds memory and reads if all files have the same time, for example after a volume was copied. */
const MAX_REPLICAS = 50_000;

/** Selects the replicas of a volume that were written within a minute of the newest one. */
export class RecentlyWrittenReplicas {
  private replicas: { readonly blockId: BlockId; readonly modifiedMs: number }[] = [];
  private fromMs = Number.NEGATIVE_INFINITY;

  /** @param modifiedMs the modification time of the replica's data file */
  add(blockId: BlockId, modifiedMs: number): void {
    this.fromMs = Math.max(this.fromMs, modifiedMs - WINDOW_MS);
    if (modifiedMs < this.fromMs) return;
    if (this.replicas.push({ blockId, modifiedMs }) >= 2 * MAX_REPLICAS) this.prune();
  }

  /** Returns the selected replicas, newest first, and forgets them. */
  take(): BlockId[] {
    this.prune();
    return this.replicas.splice(0).map(({ blockId }) => blockId);
  }

  private prune(): void {
    this.replicas = this.replicas
      .filter(({ modifiedMs }) => modifiedMs >= this.fromMs)
      .sort((a, b) => b.modifiedMs - a.modifiedMs)
      .slice(0, MAX_REPLICAS);
  }
}
