import type { BlockId } from '@rfs/base/ids';
import { owningBlockId } from '@rfs/protocol/erasure-coding';
import type { Storage } from '../datanodes/datanode.js';
import type { QueuedMessage } from '../reports/pending-messages.js';
import { type IncrementalEntry, ReplicaState } from '../types.js';

/** The reports of between this many and twice as many blocks are kept: some megabytes. */
const GENERATION_BLOCKS = 8192;

const STATES = { RECEIVING: ReplicaState.RBW, RECEIVED: ReplicaState.FINALIZED, DELETED: undefined } as const;

/**
 * The last incremental report about each replica that has changed lately. A replica whose owner is not known may be reported
 * after another nameservice has read the locations of its block, and before this node has applied their import.
 */
export class RecentReports {
  private newer = new Map<BlockId, QueuedMessage[]>();
  private older = new Map<BlockId, QueuedMessage[]>();

  add(storage: Storage, { block: { id, stamp, lengthBytes }, status, print }: IncrementalEntry): void {
    const block = owningBlockId(id);
    const messages = this.of(block);
    const at = messages.findIndex((other) => other.id === id && other.storage === storage);
    if (at >= 0) messages.splice(at, 1);
    messages.push({ id, storage, storageIndex: storage.index, stamp, lengthBytes, state: STATES[status], print });
    this.newer.set(block, messages);
    if (this.newer.size < GENERATION_BLOCKS) return;
    this.older = this.newer;
    this.newer = new Map();
  }

  /** The oldest is first. */
  of(block: BlockId): QueuedMessage[] {
    return this.newer.get(block) ?? this.older.get(block) ?? [];
  }
}
