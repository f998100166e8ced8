import { type BlockId, idToText } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import { type Block, formatBlock, type ReplicaStore, type ReplicaView, type Volume } from '../store/index.js';

/** The damaged replicas on all volumes. Namenodes keep them only in memory, so the datanode keeps them across restarts. */
export class DamagedReplicas {
  private readonly store: () => ReplicaStore | null;
  private readonly log: Logger;

  constructor(store: () => ReplicaStore | null, log: Logger) {
    this.store = store;
    this.log = log;
  }

  /** Marks a replica as damaged, and logs that the first time. */
  add(block: Block, { damaged, directory }: Volume): void {
    if (!damaged.blocks.has(block.blockId))
      this.log.warn('a replica is damaged', { block: formatBlock(block), directory });
    damaged.add(block.blockId).catch(this.warnOfFailure(block.blockId));
  }

  /** Removes the marker of a replica that was deleted, replaced or verified. */
  delete(blockId: BlockId): void {
    for (const { damaged, failure } of this.store()?.volumes ?? []) {
      if (failure === null && damaged.blocks.has(blockId)) damaged.delete(blockId).catch(this.warnOfFailure(blockId));
    }
  }

  /** The replica of the block, if it is marked. */
  find(blockId: BlockId): ReplicaView | undefined {
    const view = this.store()?.view(blockId);
    return view?.volume.damaged.blocks.has(blockId) ? view : undefined;
  }

  /** The ids of all marked replicas. */
  *ids(): Generator<BlockId> {
    for (const { damaged } of this.store()?.volumes ?? []) yield* damaged.blocks.keys();
  }

  private warnOfFailure(blockId: BlockId): (error: Error) => void {
    return (error) =>
      this.log.warn('the marker of a damaged replica could not be updated', { blockId: idToText(blockId), error });
  }
}
