import { assert } from '@rfs/base/assert';
import type { GenerationStamp } from '@rfs/base/ids';
import type { Storage } from '../datanodes/datanode.js';
import type { StorageTable } from '../datanodes/storage-table.js';
import type { Fingerprint } from '../types.js';
import type { BlockMap } from './block-map.js';
import { EPOCH_MASK, EXCESS, MISMATCHED, OTHER_DIGEST } from './block-map.js';

/** The actual stamp and length of a replica that differs from its block. */
export interface MismatchedReplica {
  readonly stamp: GenerationStamp;
  readonly lengthBytes: number;
}

/**
 * Changes replicas in the map, together with everything that depends on them: the counts by storage and epoch, and the
 * data about mismatched replicas.
 */
export class Replicas {
  readonly map: BlockMap;
  readonly table: StorageTable;
  /** The number of replicas with the flag EXCESS. */
  excessCount = 0;
  private readonly odd = new Map<string, MismatchedReplica>();
  private readonly others = new Map<string, Fingerprint>();

  constructor(map: BlockMap, table: StorageTable) {
    this.map = map;
    this.table = table;
  }

  /**
   * Adds a replica on `storage`, which has no replica of this internal block yet. If another storage of the same
   * datanode has one, that replica has moved, because a datanode has each internal block only once
   * (DatanodeStorageInfo.addBlock). Returns true if the number of replicas increased.
   */
  add(slot: number, storage: Storage, blockIndex: number, flags: number, epoch: number): boolean {
    const owners = this.table.owners;
    const owner = storage.datanode.index;
    let added = true;
    for (let ref = this.map.first(slot); ref >= 0; ref = this.map.next(slot, ref)) {
      if (owners[this.map.storageAt(slot, ref)] !== owner || this.map.blockIndexAt(slot, ref) !== blockIndex) continue;
      this.drop(slot, ref);
      added = false;
      break;
    }
    this.map.addReplica(slot, storage.index, (flags & ~EPOCH_MASK) | epoch, blockIndex);
    storage.replicaCount++;
    count(storage, epoch, 1);
    return added;
  }

  /** Removes a replica. Afterwards refs of this block are invalid. */
  drop(slot: number, ref: number): void {
    const index = this.map.storageAt(slot, ref);
    const flags = this.map.flagsAt(slot, ref);
    const storage = this.table.get(index);
    if (storage !== undefined) {
      assert(storage.replicaCount > 0, 'a storage loses more replicas than it has');
      storage.replicaCount--;
      count(storage, flags & EPOCH_MASK, -1);
    }
    if ((flags & MISMATCHED) !== 0) this.odd.delete(this.keyOf(slot, ref));
    if ((flags & OTHER_DIGEST) !== 0) this.others.delete(this.keyOf(slot, ref));
    if ((flags & EXCESS) !== 0) this.excessCount--;
    this.map.removeReplica(slot, ref);
  }

  /**
   * Sets all flags of a replica that was just reported, and assigns `epoch`: the storage's newest report epoch, or that
   * of the full report that lists the replica.
   */
  touch(slot: number, ref: number, storage: Storage, flags: number, epoch = storage.epoch): void {
    const before = this.map.flagsAt(slot, ref);
    const beforeEpoch = before & EPOCH_MASK;
    if (beforeEpoch !== epoch) {
      count(storage, beforeEpoch, -1);
      count(storage, epoch, 1);
    }
    if ((before & ~EPOCH_MASK) !== (flags & ~EPOCH_MASK)) this.settle(slot, ref, before, flags);
    this.map.setFlagsAt(slot, ref, (flags & ~EPOCH_MASK) | epoch);
  }

  /** Changes the flags of a replica that was not reported. */
  setFlags(slot: number, ref: number, flags: number): void {
    const before = this.map.flagsAt(slot, ref);
    this.settle(slot, ref, before, flags);
    this.map.setFlagsAt(slot, ref, (flags & ~EPOCH_MASK) | (before & EPOCH_MASK));
  }

  /** Records the actual stamp and length of a MISMATCHED replica. */
  setMismatch(slot: number, ref: number, stamp: GenerationStamp, lengthBytes: number): void {
    this.odd.set(this.keyOf(slot, ref), { stamp, lengthBytes });
  }

  /** The number of replicas with the flag OTHER_DIGEST. */
  get otherCount(): number {
    return this.others.size;
  }

  /** Records the digest of a replica with the flag OTHER_DIGEST. */
  setOther(slot: number, ref: number, fingerprint: Fingerprint): void {
    this.others.set(this.keyOf(slot, ref), fingerprint);
  }

  /** The digest of a replica with the flag OTHER_DIGEST. */
  otherAt(slot: number, ref: number): Fingerprint | undefined {
    return this.others.get(this.keyOf(slot, ref));
  }

  /** The stamp that the replica has on its datanode. */
  stampAt(slot: number, ref: number): GenerationStamp {
    return this.mismatchAt(slot, ref)?.stamp ?? this.map.stampOf(slot);
  }

  /** The actual stamp and length of a replica; undefined if they match the block's. */
  mismatchAt(slot: number, ref: number): MismatchedReplica | undefined {
    return (this.map.flagsAt(slot, ref) & MISMATCHED) === 0 ? undefined : this.odd.get(this.keyOf(slot, ref));
  }

  private keyOf(slot: number, ref: number): string {
    return `${slot} ${this.map.storageAt(slot, ref)} ${this.map.blockIndexAt(slot, ref)}`;
  }

  /** Updates everything else that depends on the flags of a replica. */
  private settle(slot: number, ref: number, before: number, after: number): void {
    if ((before & MISMATCHED) !== 0 && (after & MISMATCHED) === 0) this.odd.delete(this.keyOf(slot, ref));
    if ((before & OTHER_DIGEST) !== 0 && (after & OTHER_DIGEST) === 0) this.others.delete(this.keyOf(slot, ref));
    this.excessCount += ((after & EXCESS) === 0 ? 0 : 1) - ((before & EXCESS) === 0 ? 0 : 1);
  }
}

function count(storage: Storage, epoch: number, delta: number): void {
  storage.epochCounts[epoch] = (storage.epochCounts[epoch] as number) + delta;
}
