import type { DatanodeStorageInfo } from '../datanodes/datanode.js';
import { STORAGE_ALIVE_BIT } from '../datanodes/storage-table.js';
import { type BlockMap, REPLICA_OTHER_DIGEST, REPLICA_SAME_DIGEST, UNUSABLE_REPLICA_MASK } from '../map/block-map.js';
import type { BlockMapReplicaUpdater } from '../map/replica-updater.js';
import type { ReplicaFingerprint } from '../types.js';
import { BlockState } from '../types.js';

/** The state of the search for the corrupt replica of a block whose good replicas have different digests. */
export type ReplicaDigestDispute = 'checking' | 'undecided';

interface Dispute {
  /** The storages that were sent a verification request, with the time of the request in monotonic ms. */
  readonly requestedMs: Map<DatanodeStorageInfo, number>;
  /** The storages whose replicas have since been verified against their own checksums. */
  readonly sound: Set<DatanodeStorageInfo>;
  decided: ReplicaDigestDispute;
}

/** The number of disputes that are checked in one round. */
const ROUND_LIMIT = 1000;

/**
 * Compares the digests of a block's replicas. A block has one fingerprint, which is eight bytes of a BLAKE3 digest.
 * Each replica has two bits: they record whether the replica was reported with this fingerprint, with another one, or
 * without one. More data is only kept for blocks whose good replicas differ. A majority does not decide which replica
 * is wrong. Instead, the datanodes verify their replicas. A replica that does not match its checksums is reported and
 * replaced, like any other corrupt replica. If all replicas match their checksums, nothing is deleted, because it is
 * unknown which one is wrong. Block groups have no digests here, because their internal blocks differ by design.
 */
export class ReplicaDigestComparer {
  private readonly replicas: BlockMapReplicaUpdater;
  private readonly map: BlockMap;
  private readonly disputes = new Map<number, Dispute>();

  constructor(replicas: BlockMapReplicaUpdater) {
    this.replicas = replicas;
    this.map = replicas.map;
    this.map.changes.subscribe((slot) => this.compare(slot));
    this.map.onRemove((slot) => this.disputes.delete(slot));
  }

  /** The number of blocks whose good replicas differ. */
  get disputedCount(): number {
    return this.disputes.size;
  }

  /** The fingerprint in hexadecimal; undefined for an unknown block or when no replica was reported with one. */
  formatDigest(slot: number): string | undefined {
    if (slot < 0) return undefined;
    const [high, low] = [this.map.fingerprintHighOf(slot), this.map.fingerprintLowOf(slot)];
    if (high === 0 && low === 0) return undefined;
    return [high, low].map((half) => (half >>> 0).toString(16).padStart(8, '0')).join('');
  }

  /** The fingerprint that a replica was reported with; undefined if there was none. */
  reportedFingerprint(slot: number, ref: number): ReplicaFingerprint | undefined {
    return (this.map.flagsAt(slot, ref) & (REPLICA_SAME_DIGEST | REPLICA_OTHER_DIGEST)) === 0
      ? undefined
      : this.fingerprintOf(slot, ref);
  }

  /** The state of the block's digest dispute; undefined if all known replicas agree. */
  disputeOf(slot: number): ReplicaDigestDispute | undefined {
    return this.disputes.get(slot)?.decided;
  }

  /** Records the digest that was reported for a finalized replica. */
  record(slot: number, ref: number, high: number, low: number): void {
    const { map, replicas } = this;
    if (map.isGroup(slot)) return;
    const flags = map.flagsAt(slot, ref);
    const known = map.fingerprintHighOf(slot) !== 0 || map.fingerprintLowOf(slot) !== 0;
    const equal = map.fingerprintHighOf(slot) === high && map.fingerprintLowOf(slot) === low;
    if ((known && !equal) || replicas.otherCount > 0) map.changes.add(slot);
    if (known && !equal && this.anotherHas(slot, ref, REPLICA_SAME_DIGEST)) {
      replicas.setFlags(slot, ref, (flags & ~REPLICA_SAME_DIGEST) | REPLICA_OTHER_DIGEST);
      replicas.setOther(slot, ref, { high, low });
      return;
    }
    replicas.setFlags(slot, ref, (flags & ~REPLICA_OTHER_DIGEST) | REPLICA_SAME_DIGEST);
    if (equal) return;
    map.setFingerprint(slot, high, low);
    if (replicas.otherCount > 0) this.compareOthers(slot, high, low);
  }

  /** Starts, updates or ends the block's digest dispute after its replicas may have changed. */
  private compare(slot: number): void {
    if (this.replicas.otherCount === 0 && this.disputes.size === 0) return;
    const differ = this.map.stateOf(slot) === BlockState.COMPLETE && this.goodOnesDiffer(slot);
    const dispute = this.disputes.get(slot);
    if (!differ) {
      if (dispute !== undefined) this.disputes.delete(slot);
    } else if (dispute === undefined) {
      this.disputes.set(slot, { requestedMs: new Map(), sound: new Set(), decided: 'checking' });
    } else dispute.decided = this.allSound(slot, dispute) ? 'undecided' : 'checking';
  }

  /** Records that the datanode has verified its replica against the checksums. */
  verified(slot: number, storage: DatanodeStorageInfo): void {
    const dispute = this.disputes.get(slot);
    if (dispute === undefined) return;
    dispute.sound.add(storage);
    this.compare(slot);
  }

  /** Drops the digest of a replica whose content has changed. */
  forget(slot: number, ref: number): void {
    this.replicas.setFlags(slot, ref, this.map.flagsAt(slot, ref) & ~(REPLICA_SAME_DIGEST | REPLICA_OTHER_DIGEST));
  }

  /**
   * Drops the digests of a block whose content changes, except for the replicas that `keeps` selects, whose reports
   * already describe the new content.
   */
  reset(slot: number, keeps: (ref: number) => boolean): void {
    const { map } = this;
    const kept: { readonly ref: number; readonly fingerprint: ReplicaFingerprint }[] = [];
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const flags = map.flagsAt(slot, ref);
      if ((flags & (REPLICA_SAME_DIGEST | REPLICA_OTHER_DIGEST)) === 0) continue;
      if (keeps(ref)) kept.push({ ref, fingerprint: this.fingerprintOf(slot, ref) });
      this.forget(slot, ref);
    }
    map.setFingerprint(slot, 0, 0);
    this.disputes.delete(slot);
    for (const { ref, fingerprint } of kept) this.record(slot, ref, fingerprint.high, fingerprint.low);
  }

  /**
   * Requests verification of the unverified replicas in dispute. A request without a response is repeated after
   * `retryMs`.
   */
  schedule(nowMs: number, retryMs: number): void {
    let left = Math.min(this.disputes.size, ROUND_LIMIT);
    for (const [slot, dispute] of this.disputes) {
      if (left-- === 0) break;
      // Undecided disputes never end, so move each visited dispute to the end of the queue.
      this.disputes.delete(slot);
      this.disputes.set(slot, dispute);
      this.scheduleWork(slot, dispute, nowMs, retryMs);
    }
  }

  /** Discards the outstanding verification requests, because this node is no longer the leader. */
  forgetRequests(): void {
    for (const dispute of this.disputes.values()) dispute.requestedMs.clear();
  }

  private scheduleWork(slot: number, dispute: Dispute, nowMs: number, retryMs: number): void {
    const { map } = this;
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const storage = this.comparable(slot, ref);
      if (storage === undefined || dispute.sound.has(storage)) continue;
      const requestedMs = dispute.requestedMs.get(storage);
      if (requestedMs !== undefined && nowMs - requestedMs < retryMs) continue;
      dispute.requestedMs.set(storage, nowMs);
      storage.datanode.verifies.push(map.idOf(slot));
    }
  }

  private allSound(slot: number, dispute: Dispute): boolean {
    for (let ref = this.map.first(slot); ref >= 0; ref = this.map.next(slot, ref)) {
      const storage = this.comparable(slot, ref);
      if (storage !== undefined && !dispute.sound.has(storage)) return false;
    }
    return true;
  }

  /** The reported fingerprint of a replica that has REPLICA_SAME_DIGEST or REPLICA_OTHER_DIGEST. */
  private fingerprintOf(slot: number, ref: number): ReplicaFingerprint {
    const { map, replicas } = this;
    const other = (map.flagsAt(slot, ref) & REPLICA_OTHER_DIGEST) !== 0;
    const kept = other ? replicas.otherAt(slot, ref) : undefined;
    return kept ?? { high: map.fingerprintHighOf(slot), low: map.fingerprintLowOf(slot) };
  }

  private goodOnesDiffer(slot: number): boolean {
    const { map } = this;
    let first: ReplicaFingerprint | undefined;
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      if (this.comparable(slot, ref) === undefined) continue;
      const fingerprint = this.fingerprintOf(slot, ref);
      first ??= fingerprint;
      if (first.high !== fingerprint.high || first.low !== fingerprint.low) return true;
    }
    return false;
  }

  /** The storage of a good replica whose digest is known and whose datanode is alive; undefined for other replicas. */
  private comparable(slot: number, ref: number): DatanodeStorageInfo | undefined {
    const { map } = this;
    const flags = map.flagsAt(slot, ref);
    if ((flags & UNUSABLE_REPLICA_MASK) !== 0 || (flags & (REPLICA_SAME_DIGEST | REPLICA_OTHER_DIGEST)) === 0)
      return undefined;
    return (map.storageBitsAt(slot, ref) & STORAGE_ALIVE_BIT) === 0 ? undefined : map.storageOf(slot, ref);
  }

  private anotherHas(slot: number, ref: number, flag: number): boolean {
    const { map } = this;
    for (let one = map.first(slot); one >= 0; one = map.next(slot, one)) {
      if (one !== ref && (map.flagsAt(slot, one) & flag) !== 0) return true;
    }
    return false;
  }

  /**
   * After the block's fingerprint has changed, marks the replicas that were reported with the new fingerprint as
   * matching.
   */
  private compareOthers(slot: number, high: number, low: number): void {
    const { map, replicas } = this;
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const flags = map.flagsAt(slot, ref);
      if ((flags & REPLICA_OTHER_DIGEST) === 0) continue;
      const other = replicas.otherAt(slot, ref);
      if (other?.high !== high || other.low !== low) continue;
      replicas.setFlags(slot, ref, (flags & ~REPLICA_OTHER_DIGEST) | REPLICA_SAME_DIGEST);
    }
  }
}
