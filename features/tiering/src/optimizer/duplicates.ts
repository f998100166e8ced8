import { Blake3 } from '@rfs/base/checksum';
import { IdToIntMap, maxOf } from '@rfs/base/collections';
import type { Random } from '@rfs/base/env';
import type { Compression } from '@rfs/protocol/attributes';
import type { HdfsFileStatusProto } from '@rfs/protocol/messages';
import type { StoredBlock } from './stored-blocks.js';

/**
 * The maximum number of indexed blocks, at about 40 bytes each. Later blocks are matched against these, but not against
 * each other.
 */
const MAX_DISTINCT_BLOCKS = 4_194_304;
/** The words per slot: the file id, the block's position in the file, and the block's rank as a candidate original. */
const WORDS = 3;

/** Where a block is in the namespace. */
export interface BlockNamespacePosition {
  readonly fileId: number;
  readonly position: number;
}

/**
 * A key that is equal for blocks that may share data files; undefined if the block cannot share. It includes the owner,
 * because locations and sizes would otherwise reveal what another user stores. Internal blocks cannot be moved to a
 * common datanode, because each datanode already stores an internal block of the group.
 */
export function deduplicationKey(
  { owner, storagePolicy, ecPolicy }: HdfsFileStatusProto,
  compression: Compression | undefined,
  { replicas }: StoredBlock,
): string | undefined {
  const { digest, length } = replicas.find(({ stored }) => stored.digest !== undefined)?.stored ?? {};
  if (ecPolicy !== undefined || digest === undefined || length === 0) return undefined;
  return [Buffer.from(digest).toString('base64'), length, storagePolicy, compression ?? 'none', owner].join(' ');
}

/**
 * For each set of identical blocks, the original: the block to whose datanodes the others are moved. Stored off-heap.
 */
export class DedupOriginalIndex {
  private readonly slots = new IdToIntMap();
  /** Salts the key hashes, so that nobody can craft contents that collide in the map. */
  private readonly salt: Uint8Array;
  private words = new Float64Array(WORDS * 256);

  constructor(random: Random) {
    this.salt = random.bytes(16);
  }

  get isFull(): boolean {
    return this.slots.size >= MAX_DISTINCT_BLOCKS;
  }

  /**
   * Returns true if an identical block was offered before. The block with the most replicas becomes the original, so
   * that each replica has a partner. Ties go to the most shared block, which minimizes moves, and then to the oldest
   * file, so that passes agree.
   */
  offer(key: string, { fileId = 0, block_replication = 1 }: HdfsFileStatusProto, block: StoredBlock): boolean {
    const id = this.idOf(key);
    const links = maxOf(block.replicas.map(({ stored }) => stored.links));
    const rank = Math.min(block.replicas.length, block_replication) - 1 / (1 + links);
    const known = this.slots.get(id);
    if (known === IdToIntMap.ABSENT) {
      if (!this.isFull) this.put(this.newSlot(id), fileId, block.position, rank);
      return false;
    }
    const lead = rank - this.words[WORDS * known + 2]! || this.words[WORDS * known]! - fileId;
    if (lead > 0) this.put(known, fileId, block.position, rank);
    return true;
  }

  /** Only a hash of each key is kept, so the caller must compare the keys. */
  of(key: string): BlockNamespacePosition | undefined {
    const slot = this.slots.get(this.idOf(key));
    if (slot === IdToIntMap.ABSENT) return undefined;
    return { fileId: this.words[WORDS * slot]!, position: this.words[WORDS * slot + 1]! };
  }

  private idOf(key: string): number {
    return Buffer.from(new Blake3().update(this.salt).update(Buffer.from(key)).digest()).readUIntBE(0, 6);
  }

  private newSlot(id: number): number {
    const slot = this.slots.size;
    if (WORDS * slot === this.words.length) {
      const larger = new Float64Array(2 * this.words.length);
      larger.set(this.words);
      this.words = larger;
    }
    this.slots.set(id, slot);
    return slot;
  }

  private put(slot: number, fileId: number, position: number, rank: number): void {
    this.words.set([fileId, position, rank], WORDS * slot);
  }
}
