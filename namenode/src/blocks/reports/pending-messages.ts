import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { owningBlockId } from '@rfs/protocol/erasure-coding';
import type { DatanodeStorageInfo } from '../datanodes/datanode.js';
import type { ReplicaFingerprint, ReplicaState } from '../types.js';

/** A report that arrived before the log contained its block. If `state` is undefined, the replica was deleted. */
export interface PendingDatanodeMessage {
  /** The id of the replica. For an internal block it differs from that of the block. */
  readonly id: BlockId;
  readonly storage: DatanodeStorageInfo;
  /**
   * The storage's index at the time of the report. If the storage was lost since, the index differs and the message is
   * outdated.
   */
  readonly storageIndex: number;
  readonly stamp: GenerationStamp;
  readonly lengthBytes: number;
  readonly state: ReplicaState | undefined;
  readonly fingerprint: ReplicaFingerprint | undefined;
}

/**
 * Reports about blocks that this node has not applied yet, the oldest first for each block (PendingDataNodeMessages).
 */
export class PendingDatanodeMessages {
  count = 0;
  private readonly limit: number;
  private readonly byBlock = new Map<BlockId, PendingDatanodeMessage[]>();

  constructor(limit: number) {
    this.limit = limit;
  }

  /**
   * Returns false when the limit is reached and the message was dropped. A message that repeats the storage's last one
   * is not stored again.
   */
  add(message: PendingDatanodeMessage): boolean {
    const block = owningBlockId(message.id);
    const queue = this.byBlock.get(block);
    const last = queue?.findLast(({ id, storage }) => id === message.id && storage === message.storage);
    if (last !== undefined && isSameMessage(last, message)) return true;
    if (this.count >= this.limit) return false;
    if (queue === undefined) this.byBlock.set(block, [message]);
    else queue.push(message);
    this.count++;
    return true;
  }

  /** The messages that are queued for the block, the oldest first. */
  peek(block: BlockId): readonly PendingDatanodeMessage[] {
    return this.byBlock.get(block) ?? [];
  }

  /** Returns and removes the messages that are queued for the block. */
  poll(block: BlockId): readonly PendingDatanodeMessage[] | undefined {
    if (this.count === 0) return undefined;
    const queue = this.byBlock.get(block);
    if (queue === undefined) return undefined;
    this.byBlock.delete(block);
    this.count -= queue.length;
    return queue;
  }

  /** Removes the storage's queued messages about a replica, up to `stamp`, because a newer report has arrived. */
  supersede(id: BlockId, storage: DatanodeStorageInfo, stamp: GenerationStamp): void {
    if (this.count === 0) return;
    const block = owningBlockId(id);
    const queue = this.byBlock.get(block);
    if (queue === undefined) return;
    const rest = queue.filter((message) => message.id !== id || message.storage !== storage || message.stamp > stamp);
    this.count -= queue.length - rest.length;
    if (rest.length > 0) this.byBlock.set(block, rest);
    else this.byBlock.delete(block);
  }

  /** The blocks that have messages. */
  blocks(): BlockId[] {
    return [...this.byBlock.keys()];
  }
}

function isSameMessage(a: PendingDatanodeMessage, b: PendingDatanodeMessage): boolean {
  const sameReplica = a.stamp === b.stamp && a.lengthBytes === b.lengthBytes && a.state === b.state;
  return (
    sameReplica && a.storageIndex === b.storageIndex && (b.fingerprint === undefined || a.fingerprint !== undefined)
  );
}
