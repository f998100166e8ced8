import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { isStripedId } from '@rfs/protocol/erasure-coding';

const CHUNK = 1024;

/**
 * The reason for deleting a replica: the log removed the block, the replica is excess, the namespace has no such
 * block and this namenode has not seen its deletion, or fsck removed the block.
 */
export const ReplicaDeletionReason = { REMOVED: 0, SURPLUS: 1, UNKNOWN: 2, FSCK: 3 } as const;
export type ReplicaDeletionReason = (typeof ReplicaDeletionReason)[keyof typeof ReplicaDeletionReason];

interface Chunk {
  readonly ids: Float64Array;
  readonly stamps: Float64Array;
  readonly reasons: Uint8Array;
  next: Chunk | undefined;
}

/**
 * The replicas that one datanode must delete, first in, first out, with 17 bytes each. Deleting a million files adds a
 * million entries. An entry may be in the queue twice, which is harmless.
 */
export class InvalidateBlocks {
  size = 0;
  /** The number of entries that are internal blocks of block groups. */
  internalBlockCount = 0;
  private head: Chunk = chunk();
  private tail: Chunk = this.head;
  private first = 0;
  private end = 0;
  /** The fields of the entry that `shift` returned last. */
  id = 0 as BlockId;
  stamp = 0 as GenerationStamp;
  reason: ReplicaDeletionReason = ReplicaDeletionReason.REMOVED;

  push(id: BlockId, stamp: GenerationStamp, reason: ReplicaDeletionReason = ReplicaDeletionReason.REMOVED): void {
    if (this.end === CHUNK) {
      const grown = chunk();
      this.tail.next = grown;
      this.tail = grown;
      this.end = 0;
    }
    this.tail.ids[this.end] = id;
    this.tail.stamps[this.end] = stamp;
    this.tail.reasons[this.end] = reason;
    this.end++;
    this.size++;
    if (isStripedId(id)) this.internalBlockCount++;
  }

  /** Returns the oldest `limit` entries without removing them. */
  peek(limit: number): { readonly id: BlockId; readonly stamp: GenerationStamp }[] {
    const entries: { id: BlockId; stamp: GenerationStamp }[] = [];
    let at = this.first;
    for (let chunk: Chunk | undefined = this.head; entries.length < Math.min(limit, this.size); at++) {
      if (at === CHUNK) {
        chunk = chunk?.next;
        at = 0;
      }
      if (chunk === undefined) break;
      entries.push({ id: chunk.ids[at] as BlockId, stamp: chunk.stamps[at] as GenerationStamp });
    }
    return entries;
  }

  /** Moves the oldest entry into `id`, `stamp` and `reason`. Returns false when the queue is empty. */
  shift(): boolean {
    if (this.size === 0) return false;
    this.id = this.head.ids[this.first] as BlockId;
    this.stamp = this.head.stamps[this.first] as GenerationStamp;
    this.reason = this.head.reasons[this.first] as ReplicaDeletionReason;
    this.first++;
    this.size--;
    if (isStripedId(this.id)) this.internalBlockCount--;
    if (this.size === 0) {
      this.head = this.tail;
      this.first = 0;
      this.end = 0;
    } else if (this.first === CHUNK) {
      this.head = this.head.next as Chunk;
      this.first = 0;
    }
    return true;
  }

  clear(): void {
    this.tail.next = undefined;
    this.head = this.tail;
    this.first = 0;
    this.end = 0;
    this.size = 0;
    this.internalBlockCount = 0;
  }
}

function chunk(): Chunk {
  return {
    ids: new Float64Array(CHUNK),
    stamps: new Float64Array(CHUNK),
    reasons: new Uint8Array(CHUNK),
    next: undefined,
  };
}
