import type { Storage } from './datanodes/datanode.js';
import { ALIVE } from './datanodes/storage-table.js';
import { type BlockMap, NOT_GOOD, OTHER_DIGEST, SAME_DIGEST } from './map/block-map.js';
import type { Replicas } from './map/replicas.js';
import type { Fingerprint } from './types.js';
import { BlockState } from './types.js';

/** The state of the search for the wrong replica of a block whose good replicas differ. */
export type DigestDispute = 'checking' | 'undecided';

interface Dispute {
  /** The storages whose datanodes were asked to check their replica, with the time in monotonic ms. */
  readonly askedMs: Map<Storage, number>;
  /** The storages whose replicas were checked since then and match their own checksums. */
  readonly sound: Set<Storage>;
  decided: DigestDispute;
}

/** The number of disputes that are checked in one round. */
const ROUND_LIMIT = 1000;

/**
 * Compares the digests of a block's replicas. A block has one fingerprint, which is eight bytes of a BLAKE3 digest.
 * Each replica has two bits: they say whether it was reported with this fingerprint, with another one, or without one.
 * More data is only kept for blocks whose good replicas differ. A majority does not decide which replica is wrong.
 * Instead, the datanodes are asked to check their replicas. A replica that does not match its checksums is reported and
 * replaced, like any other damage. If all of them match their checksums, nothing is deleted, because it is unknown
 * which one is wrong. Block groups have no digests here, because their internal blocks differ by design.
 */
export class Digests {
  private readonly replicas: Replicas;
  private readonly map: BlockMap;
  private readonly disputes = new Map<number, Dispute>();

  constructor(replicas: Replicas) {
    this.replicas = replicas;
    this.map = replicas.map;
  }

  /** The number of blocks whose good replicas differ. */
  get disputedCount(): number {
    return this.disputes.size;
  }

  /** The fingerprint in hexadecimal; undefined for an unknown block or when no replica was reported with one. */
  textOf(slot: number): string | undefined {
    if (slot < 0) return undefined;
    const [high, low] = [this.map.printHighOf(slot), this.map.printLowOf(slot)];
    if (high === 0 && low === 0) return undefined;
    return [high, low].map((half) => (half >>> 0).toString(16).padStart(8, '0')).join('');
  }

  /** The fingerprint that a replica was reported with; undefined if there was none. */
  reportedPrint(slot: number, ref: number): Fingerprint | undefined {
    return (this.map.flagsAt(slot, ref) & (SAME_DIGEST | OTHER_DIGEST)) === 0 ? undefined : this.printOf(slot, ref);
  }

  /** Undefined when the known replicas of the block agree. */
  disputeOf(slot: number): DigestDispute | undefined {
    return this.disputes.get(slot)?.decided;
  }

  /** A finalized replica was reported with this digest. `compare` must be called afterwards. */
  record(slot: number, ref: number, high: number, low: number): void {
    const { map, replicas } = this;
    if (map.isGroup(slot)) return;
    const flags = map.flagsAt(slot, ref);
    const known = map.printHighOf(slot) !== 0 || map.printLowOf(slot) !== 0;
    const equal = map.printHighOf(slot) === high && map.printLowOf(slot) === low;
    if (known && !equal && this.anotherHas(slot, ref, SAME_DIGEST)) {
      replicas.setFlags(slot, ref, (flags & ~SAME_DIGEST) | OTHER_DIGEST);
      replicas.setOther(slot, ref, { high, low });
      return;
    }
    replicas.setFlags(slot, ref, (flags & ~OTHER_DIGEST) | SAME_DIGEST);
    if (equal) return;
    map.setPrint(slot, high, low);
    if (replicas.otherCount > 0) this.compareOthers(slot, high, low);
  }

  /** The replicas may have changed, so this starts or ends the dispute about the block. */
  compare(slot: number): void {
    if (this.replicas.otherCount === 0 && this.disputes.size === 0) return;
    const differ = this.map.stateOf(slot) === BlockState.COMPLETE && this.goodOnesDiffer(slot);
    const dispute = this.disputes.get(slot);
    if (!differ) {
      if (dispute !== undefined) this.disputes.delete(slot);
    } else if (dispute === undefined) {
      this.disputes.set(slot, { askedMs: new Map(), sound: new Set(), decided: 'checking' });
    } else dispute.decided = this.allSound(slot, dispute) ? 'undecided' : 'checking';
  }

  /** The datanode has checked its replica, and it matches its checksums. */
  verified(slot: number, storage: Storage): void {
    const dispute = this.disputes.get(slot);
    if (dispute === undefined) return;
    dispute.sound.add(storage);
    this.compare(slot);
  }

  /**
   * The block gets new content. Old digests are dropped, except for the replicas that `keeps` selects: their reports
   * are already about the new content.
   */
  reset(slot: number, keeps: (ref: number) => boolean): void {
    const { map, replicas } = this;
    const kept: { readonly ref: number; readonly print: Fingerprint }[] = [];
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const flags = map.flagsAt(slot, ref);
      if ((flags & (SAME_DIGEST | OTHER_DIGEST)) === 0) continue;
      if (keeps(ref)) kept.push({ ref, print: this.printOf(slot, ref) });
      replicas.setFlags(slot, ref, flags & ~(SAME_DIGEST | OTHER_DIGEST));
    }
    map.setPrint(slot, 0, 0);
    this.disputes.delete(slot);
    for (const { ref, print } of kept) this.record(slot, ref, print.high, print.low);
  }

  /** The block is removed from the map. */
  forget(slot: number): void {
    if (this.disputes.size > 0) this.disputes.delete(slot);
  }

  /**
   * Asks datanodes to check replicas that differ and were not checked. Asks again if there was no answer for `retryMs`.
   */
  order(nowMs: number, retryMs: number): void {
    let left = Math.min(this.disputes.size, ROUND_LIMIT);
    for (const [slot, dispute] of this.disputes) {
      if (left-- === 0) break;
      // Undecided disputes never end, so those that were checked go to the end.
      this.disputes.delete(slot);
      this.disputes.set(slot, dispute);
      this.orderFor(slot, dispute, nowMs, retryMs);
    }
  }

  /** This node no longer sends such orders, because it has stopped leading. */
  forgetOrders(): void {
    for (const dispute of this.disputes.values()) dispute.askedMs.clear();
  }

  private orderFor(slot: number, dispute: Dispute, nowMs: number, retryMs: number): void {
    const { map } = this;
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const storage = this.comparable(slot, ref);
      if (storage === undefined || dispute.sound.has(storage)) continue;
      const askedMs = dispute.askedMs.get(storage);
      if (askedMs !== undefined && nowMs - askedMs < retryMs) continue;
      dispute.askedMs.set(storage, nowMs);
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

  /** The fingerprint that a replica with one of the two bits was reported with. */
  private printOf(slot: number, ref: number): Fingerprint {
    const { map, replicas } = this;
    const other = (map.flagsAt(slot, ref) & OTHER_DIGEST) !== 0;
    const kept = other ? replicas.otherAt(slot, ref) : undefined;
    return kept ?? { high: map.printHighOf(slot), low: map.printLowOf(slot) };
  }

  private goodOnesDiffer(slot: number): boolean {
    const { map } = this;
    let first: Fingerprint | undefined;
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      if (this.comparable(slot, ref) === undefined) continue;
      const print = this.printOf(slot, ref);
      first ??= print;
      if (first.high !== print.high || first.low !== print.low) return true;
    }
    return false;
  }

  /** The storage of a good replica whose digest is known and whose datanode is alive; undefined for other replicas. */
  private comparable(slot: number, ref: number): Storage | undefined {
    const { map, replicas } = this;
    const flags = map.flagsAt(slot, ref);
    if ((flags & NOT_GOOD) !== 0 || (flags & (SAME_DIGEST | OTHER_DIGEST)) === 0) return undefined;
    const index = map.storageAt(slot, ref);
    return ((replicas.table.bits[index] as number) & ALIVE) === 0 ? undefined : replicas.table.get(index);
  }

  private anotherHas(slot: number, ref: number, flag: number): boolean {
    const { map } = this;
    for (let one = map.first(slot); one >= 0; one = map.next(slot, one)) {
      if (one !== ref && (map.flagsAt(slot, one) & flag) !== 0) return true;
    }
    return false;
  }

  /** The block has a new fingerprint. Replicas that were reported with it no longer differ. */
  private compareOthers(slot: number, high: number, low: number): void {
    const { map, replicas } = this;
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const flags = map.flagsAt(slot, ref);
      if ((flags & OTHER_DIGEST) === 0) continue;
      const other = replicas.otherAt(slot, ref);
      if (other?.high !== high || other.low !== low) continue;
      replicas.setFlags(slot, ref, (flags & ~OTHER_DIGEST) | SAME_DIGEST);
    }
  }
}
