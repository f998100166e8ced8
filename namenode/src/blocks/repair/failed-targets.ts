import type { Datanode } from '../datanodes/datanode.js';

const MAX_BLOCKS = 100_000;
const FAILURES_PER_BLOCK = 8;

/**
 * The targets of each block's latest failed repairs. The ring, or a rack with a single candidate, would otherwise choose
 * a broken target for ever. Failures count only for their block, because the source may have caused them.
 */
export class FailedRepairTargets {
  private readonly bySlot = new Map<number, Datanode[]>();

  record(slot: number, target: Datanode): void {
    const earlier = this.bySlot.get(slot);
    if (earlier === undefined && this.bySlot.size >= MAX_BLOCKS) return;
    this.bySlot.set(slot, [...(earlier ?? []), target].slice(-FAILURES_PER_BLOCK));
  }

  /** The targets that have failed more than once. A single failure does not justify a worse placement. */
  toAvoid(slot: number): Datanode[] {
    return this.bySlot.get(slot)?.filter((target, i, all) => all.indexOf(target) < i) ?? [];
  }

  forget(slot: number): void {
    if (this.bySlot.size > 0) this.bySlot.delete(slot);
  }
}
