import { RecentMap } from '@rfs/base/collections';
import type { BlockId } from '@rfs/base/ids';
import { owningBlockId } from '@rfs/protocol/erasure-coding';
import type { DatanodeStorageInfo } from '../datanodes/datanode.js';
import { type IncrementalReportEntry, ReplicaState } from '../types.js';
import type { PendingDatanodeMessage } from './pending-messages.js';

/** The reports of between one and two times this many blocks are retained, which takes a few megabytes. */
const GENERATION_BLOCKS = 8192;

const STATES = { RECEIVING: ReplicaState.RBW, RECEIVED: ReplicaState.FINALIZED, DELETED: undefined } as const;

/**
 * The last incremental report of each recently changed replica. A replica with an unknown owner may be reported after
 * the source nameservice has read the block's locations and before this node has applied the import.
 */
export class RecentIncrementalReports {
  private readonly byBlock = new RecentMap<BlockId, PendingDatanodeMessage[]>(GENERATION_BLOCKS);

  add(
    storage: DatanodeStorageInfo,
    { block: { id, stamp, lengthBytes }, status, fingerprint }: IncrementalReportEntry,
  ): void {
    const block = owningBlockId(id);
    const messages = this.of(block);
    const at = messages.findIndex((other) => other.id === id && other.storage === storage);
    if (at >= 0) messages.splice(at, 1);
    messages.push({ id, storage, storageIndex: storage.index, stamp, lengthBytes, state: STATES[status], fingerprint });
    this.byBlock.set(block, messages);
  }

  /** The recent reports about a block, oldest first. */
  of(block: BlockId): PendingDatanodeMessage[] {
    return this.byBlock.get(block) ?? [];
  }
}
