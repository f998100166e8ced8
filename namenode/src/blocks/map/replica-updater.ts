import { assert } from '@rfs/base/assert';
import type { GenerationStamp } from '@rfs/base/ids';
import {
  FORCED_MISMATCH_STAMPS,
  REPORT_BUCKET_COUNT,
  type ReportBucketSet,
  reportBucketOf,
} from '@rfs/protocol/block-reports';
import type { DatanodeStorageInfo } from '../datanodes/datanode.js';
import { StorageBucketHashes } from '../datanodes/storage-bucket-hashes.js';
import { BlockState, type ReplicaFingerprint } from '../types.js';
import {
  type BlockMap,
  REPLICA_EXCESS,
  REPLICA_MISMATCHED,
  REPLICA_OTHER_DIGEST,
  REPLICA_SAME_DIGEST,
  REPORT_EPOCH_MASK,
  UNUSABLE_REPLICA_MASK,
} from './block-map.js';

/** The actual stamp and length of a replica that differs from its block. */
export interface MismatchedReplica {
  readonly stamp: GenerationStamp;
  readonly lengthBytes: number;
}

/** Reported replicas, with one array for each field. */
type ReplicaBatch = Readonly<Record<'ids' | 'stamps' | 'lengths', Float64Array>>;

/**
 * Changes replicas in the map, together with everything that depends on them: the counts by storage and epoch, the
 * bucket hashes, and the data about mismatched replicas.
 */
export class BlockMapReplicaUpdater {
  readonly map: BlockMap;
  /** See `reportBucketOf`. */
  readonly rangeBits: number;
  /** The number of replicas with the flag EXCESS. */
  excessCount = 0;
  private readonly odd = new Map<string, MismatchedReplica>();
  private readonly others = new Map<string, ReplicaFingerprint>();

  constructor(map: BlockMap, rangeBits: number) {
    this.rangeBits = rangeBits;
    this.map = map;
  }

  /**
   * Adds a replica on `storage`, which has no replica of this internal block yet. If another storage of the same
   * datanode has one, that replica has moved, because a datanode has each internal block only once
   * (DatanodeStorageInfo.addBlock). Returns true if the number of replicas increased.
   */
  add(slot: number, storage: DatanodeStorageInfo, blockIndex: number, flags: number, epoch: number): boolean {
    const owners = this.map.table.owners;
    const owner = storage.datanode.index;
    let added = true;
    for (let ref = this.map.first(slot); ref >= 0; ref = this.map.next(slot, ref)) {
      if (owners[this.map.storageAt(slot, ref)] !== owner || this.map.blockIndexAt(slot, ref) !== blockIndex) continue;
      this.drop(slot, ref);
      added = false;
      break;
    }
    storage.buckets ??= new StorageBucketHashes();
    const ref = this.map.addReplica(slot, storage.index, flags, blockIndex);
    this.setEpoch(slot, ref, storage, epoch);
    this.tally(slot, ref, 1);
    storage.replicaCount++;
    count(storage, epoch, 1);
    return added;
  }

  /**
   * Like `add` for the good replicas at the positions in `picked` that `BlockMap.addPlainReplica` accepts. Moves their
   * positions to the front, and returns their number. PERF: V8 inlines all calls only in loops as short as these.
   */
  addPlain(
    storage: DatanodeStorageInfo,
    batch: ReplicaBatch,
    slots: Int32Array,
    picked: Int32Array,
    epoch: number,
  ): number {
    storage.buckets ??= new StorageBucketHashes();
    const { map, rangeBits } = this;
    const { owners } = this.map.table;
    const { ids, stamps, lengths } = batch;
    const { buckets, index } = storage;
    const { epochOffsets, counts } = buckets;
    let added = 0;
    for (let i = 0; i < picked.length; i++) {
      const at = picked[i]!;
      const bucket = reportBucketOf(ids[at]!, rangeBits);
      const flags = (epoch - epochOffsets[bucket]!) & REPORT_EPOCH_MASK;
      if (!map.addPlainReplica(slots[at]!, stamps[at]!, lengths[at]!, index, flags, owners)) continue;
      counts[bucket]!++;
      picked[added++] = at;
    }
    this.hashAll(buckets, batch, picked, added);
    buckets.missingDigestCount += added;
    storage.replicaCount += added;
    count(storage, epoch, added);
    return added;
  }

  private hashAll(
    { hashes }: StorageBucketHashes,
    { ids, stamps, lengths }: ReplicaBatch,
    picked: Int32Array,
    end: number,
  ): void {
    const { rangeBits } = this;
    for (let i = 0; i < end; i++) {
      const at = picked[i]!;
      hashes.add(reportBucketOf(ids[at]!, rangeBits), ids[at]!, stamps[at]!, lengths[at]!);
    }
  }

  /** Removes a replica. Afterwards refs of this block are invalid. */
  drop(slot: number, ref: number): void {
    const index = this.map.storageAt(slot, ref);
    const flags = this.map.flagsAt(slot, ref);
    const storage = this.map.table.get(index);
    if (storage !== undefined) {
      assert(storage.replicaCount > 0, 'a storage loses more replicas than it has');
      storage.replicaCount--;
      count(storage, this.epochAt(slot, ref, storage), -1);
      this.tally(slot, ref, -1);
    }
    if ((flags & REPLICA_MISMATCHED) !== 0) this.odd.delete(this.keyOf(slot, ref));
    if ((flags & REPLICA_OTHER_DIGEST) !== 0) this.others.delete(this.keyOf(slot, ref));
    if ((flags & REPLICA_EXCESS) !== 0) this.excessCount--;
    this.map.removeReplica(slot, ref);
  }

  /**
   * Sets all flags of a replica that was just reported, and assigns `epoch`: the storage's newest report epoch, or that
   * of the full report that lists the replica.
   */
  touch(slot: number, ref: number, storage: DatanodeStorageInfo, flags: number, epoch = storage.epoch): void {
    count(storage, this.epochAt(slot, ref, storage), -1);
    count(storage, epoch, 1);
    this.setEpoch(slot, ref, storage, epoch);
    this.setFlags(slot, ref, flags);
  }

  /** Gives the storage's newest epoch to the replicas outside the `listed` buckets, which must have the epoch before. */
  touchUnlisted(storage: DatanodeStorageInfo, listed: ReportBucketSet): void {
    const { buckets, epoch } = storage;
    if (buckets === undefined) return;
    let touched = 0;
    for (let bucket = 0; bucket < REPORT_BUCKET_COUNT; bucket++) {
      if (listed.has(bucket)) continue;
      buckets.epochOffsets[bucket]!++;
      touched += buckets.counts[bucket]!;
    }
    count(storage, (epoch - 1) & REPORT_EPOCH_MASK, -touched);
    count(storage, epoch, touched);
  }

  /** The epoch of the last report about a replica of `storage`. */
  epochAt(slot: number, ref: number, storage: DatanodeStorageInfo): number {
    return (this.map.flagsAt(slot, ref) + this.epochOffset(slot, ref, storage)) & REPORT_EPOCH_MASK;
  }

  /** Changes the flags of a replica that was not reported. */
  setFlags(slot: number, ref: number, flags: number): void {
    const before = this.map.flagsAt(slot, ref);
    const after = (flags & ~REPORT_EPOCH_MASK) | (before & REPORT_EPOCH_MASK);
    if (after === before) return;
    this.settle(slot, ref, before, after);
    this.tally(slot, ref, -1);
    this.map.setFlagsAt(slot, ref, after);
    this.tally(slot, ref, 1);
  }

  /** Changes the fields of a block on which the hashes of its replicas depend. */
  setBlock(slot: number, stamp: GenerationStamp, lengthBytes: number, state: BlockState): void {
    const { map } = this;
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) this.tally(slot, ref, -1);
    map.setContent(slot, stamp, lengthBytes);
    map.setState(slot, state);
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) this.tally(slot, ref, 1);
  }

  /** True for a good replica of a complete block. Reporting such a replica again changes nothing. */
  isSettled(slot: number, ref: number): boolean {
    return (
      this.map.stateOf(slot) === BlockState.COMPLETE && (this.map.flagsAt(slot, ref) & UNUSABLE_REPLICA_MASK) === 0
    );
  }

  /** Records the actual stamp and length of a MISMATCHED replica. */
  setMismatch(slot: number, ref: number, stamp: GenerationStamp, lengthBytes: number): void {
    this.map.changes.add(slot);
    this.odd.set(this.keyOf(slot, ref), { stamp, lengthBytes });
  }

  /** The number of replicas with the flag REPLICA_OTHER_DIGEST. */
  get otherCount(): number {
    return this.others.size;
  }

  /** Records the digest of a replica with the flag REPLICA_OTHER_DIGEST. */
  setOther(slot: number, ref: number, fingerprint: ReplicaFingerprint): void {
    this.others.set(this.keyOf(slot, ref), fingerprint);
  }

  /** The digest of a replica with the flag REPLICA_OTHER_DIGEST. */
  otherAt(slot: number, ref: number): ReplicaFingerprint | undefined {
    return this.others.get(this.keyOf(slot, ref));
  }

  /** The stamp that the replica has on its datanode. */
  stampAt(slot: number, ref: number): GenerationStamp {
    return this.mismatchAt(slot, ref)?.stamp ?? this.map.stampOf(slot);
  }

  /** The actual stamp and length of a replica; undefined if they match the block's. */
  mismatchAt(slot: number, ref: number): MismatchedReplica | undefined {
    return (this.map.flagsAt(slot, ref) & REPLICA_MISMATCHED) === 0 ? undefined : this.odd.get(this.keyOf(slot, ref));
  }

  private epochOffset(slot: number, ref: number, { buckets }: DatanodeStorageInfo): number {
    return buckets!.epochOffsets[reportBucketOf(this.map.replicaIdAt(slot, ref), this.rangeBits)]!;
  }

  private setEpoch(slot: number, ref: number, storage: DatanodeStorageInfo, epoch: number): void {
    const bits = (epoch - this.epochOffset(slot, ref, storage)) & REPORT_EPOCH_MASK;
    this.map.setFlagsAt(slot, ref, (this.map.flagsAt(slot, ref) & ~REPORT_EPOCH_MASK) | bits);
  }

  /** Adds a replica to the buckets of its storage, or removes it. */
  private tally(slot: number, ref: number, sign: 1 | -1): void {
    const { map } = this;
    const buckets = map.storageOf(slot, ref)?.buckets;
    if (buckets === undefined) return;
    const id = map.replicaIdAt(slot, ref);
    const bucket = reportBucketOf(id, this.rangeBits);
    buckets.counts[bucket]! += sign;
    if (!this.isSettled(slot, ref)) {
      buckets.hashes.add(bucket, id, FORCED_MISMATCH_STAMPS.namenode, 0, sign);
      return;
    }
    buckets.hashes.add(bucket, id, map.stampOf(slot), map.internalLength(slot, map.blockIndexAt(slot, ref)), sign);
    if ((map.flagsAt(slot, ref) & (REPLICA_SAME_DIGEST | REPLICA_OTHER_DIGEST)) === 0 && !map.isGroup(slot))
      buckets.missingDigestCount += sign;
  }

  private keyOf(slot: number, ref: number): string {
    return `${slot} ${this.map.storageAt(slot, ref)} ${this.map.blockIndexAt(slot, ref)}`;
  }

  /** Updates everything else that depends on the flags of a replica. */
  private settle(slot: number, ref: number, before: number, after: number): void {
    if ((before & REPLICA_MISMATCHED) !== 0 && (after & REPLICA_MISMATCHED) === 0)
      this.odd.delete(this.keyOf(slot, ref));
    if ((before & REPLICA_OTHER_DIGEST) !== 0 && (after & REPLICA_OTHER_DIGEST) === 0)
      this.others.delete(this.keyOf(slot, ref));
    this.excessCount += ((after & REPLICA_EXCESS) === 0 ? 0 : 1) - ((before & REPLICA_EXCESS) === 0 ? 0 : 1);
  }
}

function count(storage: DatanodeStorageInfo, epoch: number, delta: number): void {
  storage.epochCounts[epoch] = (storage.epochCounts[epoch] as number) + delta;
}
