import { addToMultimap } from '@rfs/base/collections';
import type { BlockId } from '@rfs/base/ids';
import type { ReplicaReportWatcher } from '../types.js';

/** The complete() and addBlock() calls that wait for a replica of a block to be reported. */
export class ReplicaReportWatchers {
  private readonly byBlock = new Map<BlockId, ReplicaReportWatcher[]>();

  get isEmpty(): boolean {
    return this.byBlock.size === 0;
  }

  add(block: BlockId, watcher: ReplicaReportWatcher): void {
    addToMultimap(this.byBlock, block, watcher);
  }

  remove(block: BlockId, watcher: ReplicaReportWatcher): void {
    const list = this.byBlock.get(block);
    if (list === undefined) return;
    const at = list.indexOf(watcher);
    if (at >= 0) list.splice(at, 1);
    if (list.length === 0) this.byBlock.delete(block);
  }

  /** Calls all watchers of the block. A watcher may remove itself during the call. */
  wake(block: BlockId): void {
    if (this.byBlock.size === 0) return;
    const list = this.byBlock.get(block);
    if (list === undefined) return;
    for (const watcher of [...list]) watcher.replicaReported(block);
  }
}
