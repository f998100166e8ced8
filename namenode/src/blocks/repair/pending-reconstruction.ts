import type { Datanode, DatanodeStorageInfo } from '../datanodes/datanode.js';

interface Pending {
  sinceMs: number;
  readonly targets: DatanodeStorageInfo[];
  /** The source datanode of the transfer; undefined if a client is still writing the replicas. */
  source: Datanode | undefined;
}

/**
 * The reconstructions that are scheduled but not yet reported, by slot. Includes replicas that were still being written
 * when their block was completed.
 */
export class PendingReconstruction {
  /** How many blocks `expire` has removed. */
  timedOut = 0;
  private readonly bySlot = new Map<number, Pending>();

  get size(): number {
    return this.bySlot.size;
  }

  /** Adds targets. The timeout starts again for all targets of the block. */
  add(slot: number, targets: readonly DatanodeStorageInfo[], nowMs: number, source?: Datanode): void {
    const pending = this.bySlot.get(slot);
    if (pending === undefined) {
      this.bySlot.set(slot, { sinceMs: nowMs, targets: [...targets], source });
      return;
    }
    for (const target of targets) if (!pending.targets.includes(target)) pending.targets.push(target);
    pending.sinceMs = nowMs;
    pending.source = source;
    this.bySlot.delete(slot);
    this.bySlot.set(slot, pending);
  }

  /** Removes the datanode from the block's pending targets, because it has reported the block. */
  arrived(slot: number, datanode: Datanode): void {
    const pending = this.bySlot.get(slot);
    if (pending === undefined) return;
    for (let i = pending.targets.length - 1; i >= 0; i--) {
      if ((pending.targets[i] as DatanodeStorageInfo).datanode === datanode) pending.targets.splice(i, 1);
    }
    if (pending.targets.length === 0) this.bySlot.delete(slot);
  }

  /**
   * Removes the pending reconstructions whose source or target was a lost datanode. Returns their slots, which must be
   * rechecked.
   */
  abandon(datanode: Datanode): number[] {
    const slots: number[] = [];
    for (const [slot, pending] of this.bySlot) {
      const lost = pending.source === datanode || pending.targets.some((target) => target.datanode === datanode);
      if (!lost) continue;
      slots.push(slot);
      if (pending.source === datanode) this.bySlot.delete(slot);
      else this.arrived(slot, datanode);
    }
    return slots;
  }

  countOf(slot: number): number {
    return this.bySlot.get(slot)?.targets.length ?? 0;
  }

  /** The time at which the block's last reconstruction was scheduled, in monotonic ms; 0 if none is pending. */
  sinceMsOf(slot: number): number {
    return this.bySlot.get(slot)?.sinceMs ?? 0;
  }

  /** True if a replica of the block has been pending for less than `responseMs`, so that its report may be in flight. */
  expectsReport(slot: number, nowMs: number, responseMs: number): boolean {
    return this.countOf(slot) > 0 && nowMs - this.sinceMsOf(slot) < responseMs;
  }

  targetsOf(slot: number): readonly DatanodeStorageInfo[] {
    return this.bySlot.get(slot)?.targets ?? [];
  }

  remove(slot: number): void {
    this.bySlot.delete(slot);
  }

  /**
   * Removes the reconstructions that have been pending longer than `timeoutMs`. Returns their slots, which must be
   * checked again.
   */
  expire(nowMs: number, timeoutMs: number): number[] {
    const expired: number[] = [];
    for (const [slot, pending] of this.bySlot) {
      if (nowMs - pending.sinceMs <= timeoutMs) break;
      expired.push(slot);
    }
    for (const slot of expired) this.bySlot.delete(slot);
    this.timedOut += expired.length;
    return expired;
  }

  clear(): void {
    this.bySlot.clear();
  }
}
