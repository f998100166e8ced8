import type { BlockMap } from '../map/block-map.js';
import { SlotBytes } from '../map/slot-collections.js';

/** The cost of a replica in addition to its bytes: a hard disk transfers this much in the time of a seek. */
export const REPLICA_OVERHEAD_BYTES = 1024 * 1024;
/** The rate is an exponentially weighted average with this time constant. */
const RATE_HORIZON_MS = 30_000;
/** Repairs finish in bursts, so a shorter period gives no reliable rate. */
const MIN_PERIOD_MS = 3000;
/** After this time without progress, the repair counts as stalled. */
const STALL_MS = 120_000;
/** The number of lacking replicas is stored in one byte. */
const MAX_REPLICAS = 255;

/** The bytes that the repair still has to write, and the rate at which they shrink. Times are monotonic ms. */
export class RepairBacklog {
  remainingBytes = 0;
  /** How often a block has come to lack fewer replicas. */
  progressCount = 0;
  private readonly map: BlockMap;
  /** The number of replicas or internal blocks that each slot lacks. */
  private readonly lacking = new SlotBytes();
  /** The start of the period over which the rate is measured. */
  private startMs = 0;
  private progressMs = Number.NEGATIVE_INFINITY;
  /** The weighted sum of the bytes that were repaired until `progressMs`. */
  private repairedBytes = 0;
  /** The same for the replicas. */
  private repairedReplicas = 0;
  private remainingReplicas = 0;

  constructor(map: BlockMap) {
    this.map = map;
  }

  /** Sets the number of replicas that a complete block lacks. A decrease counts as progress. */
  set(slot: number, replicas: number, nowMs: number): void {
    const wasEmpty = this.remainingBytes === 0;
    const replicasBefore = this.remainingReplicas;
    const addedBytes = this.store(slot, Math.min(replicas, MAX_REPLICAS));
    if (addedBytes === 0) return;
    if (wasEmpty || nowMs - this.progressMs > STALL_MS) {
      this.startMs = addedBytes > 0 ? nowMs : this.progressMs;
      this.progressMs = nowMs;
      this.repairedBytes = 0;
      this.repairedReplicas = 0;
    }
    if (addedBytes > 0) return;
    this.progressCount++;
    const weight = weightAfter(nowMs - this.progressMs);
    this.repairedBytes = this.repairedBytes * weight - addedBytes;
    this.repairedReplicas = this.repairedReplicas * weight + replicasBefore - this.remainingReplicas;
    this.progressMs = nowMs;
  }

  /** Removes a block that will not be repaired. Must be called before its length changes. */
  forget(slot: number): void {
    this.store(slot, 0);
  }

  /** The recent rate of the repair; 0 if there is none, if it has only just begun, or if it makes no progress. */
  bytesPerSecond(nowMs: number): number {
    return Math.round(1000 * this.perMs(this.repairedBytes, nowMs));
  }

  /**
   * The estimated time until the repair ends; 0 if it has no rate. Each replica counts with its overhead, because the
   * remaining blocks may be much smaller or larger than the recent ones.
   */
  remainingMs(nowMs: number): number {
    const rate = this.perMs(this.repairedBytes + this.repairedReplicas * REPLICA_OVERHEAD_BYTES, nowMs);
    return rate === 0 ? 0 : Math.ceil((this.remainingBytes + this.remainingReplicas * REPLICA_OVERHEAD_BYTES) / rate);
  }

  private perMs(weightedSum: number, nowMs: number): number {
    const periodMs = nowMs - this.startMs;
    if (this.remainingBytes === 0 || periodMs < MIN_PERIOD_MS || nowMs - this.progressMs > STALL_MS) return 0;
    const weightedMs = RATE_HORIZON_MS * (1 - weightAfter(periodMs));
    return (weightedSum * weightAfter(nowMs - this.progressMs)) / weightedMs;
  }

  /** Returns the change of `remainingBytes`. Each internal block counts with the length of the group's first. */
  private store(slot: number, replicas: number): number {
    const before = this.lacking.get(slot);
    if (replicas === before) return 0;
    this.lacking.set(slot, replicas);
    const addedBytes = (replicas - before) * this.map.internalLength(slot, 0);
    this.remainingBytes += addedBytes;
    this.remainingReplicas += replicas - before;
    return addedBytes;
  }
}

function weightAfter(ageMs: number): number {
  return Math.exp(-ageMs / RATE_HORIZON_MS);
}
