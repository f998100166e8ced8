import { CORRUPT, EXCESS, MISMATCHED } from '../map/block-map.js';
import type { Replicas } from '../map/replicas.js';

/**
 * The longest wait between two checks. A replica that stays damaged is checked less and less often, down to once a day.
 */
const LONGEST_WAIT_MS = 24 * 3_600_000;

/** The number of blocks that are checked in one round. */
const ROUND_LIMIT = 1000;

/** A replica that is still damaged when it must be checked for this time was read by its datanode, and is really damaged. */
const CERTAIN_CHECKS = 2;

interface Check {
  dueMs: number;
  waitMs: number;
  checks: number;
}

/**
 * Replicas that were reported as damaged, but are kept because there are not enough others. The fault may have been on
 * the reader's side. So their datanodes are asked to check them, and a replica that matches its checksums counts as
 * good again. HDFS never does that.
 */
export class SuspectReplicas {
  private readonly replicas: Replicas;
  /** The checks by the slot of their block. */
  private readonly checks = new Map<number, Check>();

  constructor(replicas: Replicas) {
    this.replicas = replicas;
  }

  /** A replica of the block was reported as damaged, or can only now be checked. */
  add(slot: number): void {
    this.checks.set(slot, { dueMs: Number.NEGATIVE_INFINITY, waitMs: 0, checks: 0 });
  }

  /** The same replica was reported again. Its datanode does that after each check, so this is no reason for another one. */
  addIfAbsent(slot: number): void {
    if (!this.checks.has(slot)) this.add(slot);
  }

  /** True when the datanodes have had enough time to find out that the reports about the block were wrong. */
  isCertain(slot: number): boolean {
    return (this.checks.get(slot)?.checks ?? 0) >= CERTAIN_CHECKS;
  }

  /** The block is removed from the map. */
  forget(slot: number): void {
    if (this.checks.size > 0) this.checks.delete(slot);
  }

  /** Returns true when the replica was reported as damaged. It is good again now. */
  clearSuspicion(slot: number, ref: number): boolean {
    const flags = this.replicas.map.flagsAt(slot, ref);
    if (!isSuspect(flags)) return false;
    this.replicas.setFlags(slot, ref, flags & ~CORRUPT);
    return true;
  }

  /**
   * Asks datanodes to check the replicas that are due, and returns the slots of their blocks. `firstWaitMs` is the time
   * until the second check.
   */
  order(nowMs: number, firstWaitMs: number): number[] {
    const slots: number[] = [];
    let left = Math.min(this.checks.size, ROUND_LIMIT);
    for (const [slot, look] of this.checks) {
      if (left-- === 0) break;
      // Blocks that were checked go to the end.
      this.checks.delete(slot);
      if (nowMs >= look.dueMs) {
        if (!this.requestVerification(slot)) continue;
        slots.push(slot);
        look.checks++;
        look.waitMs = Math.min(LONGEST_WAIT_MS, Math.max(firstWaitMs, 2 * look.waitMs));
        look.dueMs = nowMs + look.waitMs;
      }
      this.checks.set(slot, look);
    }
    return slots;
  }

  /** Returns false when the block has no such replica any more. */
  private requestVerification(slot: number): boolean {
    const { map, table } = this.replicas;
    let found = false;
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      if (!isSuspect(map.flagsAt(slot, ref))) continue;
      table.get(map.storageAt(slot, ref))?.datanode.verifies.push(map.replicaIdAt(slot, ref));
      found = true;
    }
    return found;
  }
}

/**
 * True for a replica that is only corrupt because it was reported: its stamp and length are right, and it is not chosen
 * for deletion.
 */
export function isSuspect(flags: number): boolean {
  return (flags & (CORRUPT | MISMATCHED | EXCESS)) === CORRUPT;
}
