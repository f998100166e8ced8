import type { Datanode } from '../datanodes/datanode.js';
import { BlockSlotSet, SlotRing } from './slot-collections.js';

/** A balancer move: a replica was copied to `added`, and the replica on `source` should be deleted. */
export interface BalancerMove {
  readonly added: Datanode;
  readonly source: Datanode;
}

/**
 * The blocks that must be checked again. The block map adds each block that it changes, so no change can be missed. A
 * change often takes several steps, so the checks wait for `flush`, which ends each event, message and tick.
 */
export class BlockChanges {
  private readonly slots = new SlotRing();
  private readonly members = new BlockSlotSet();
  private readonly moves = new Map<number, BalancerMove>();
  private readonly listeners: ((slot: number, move: BalancerMove | undefined) => void)[] = [];

  /** Listeners are called in the order of subscription. What they change in the same block is not reported again. */
  subscribe(listener: (slot: number, move: BalancerMove | undefined) => void): void {
    this.listeners.push(listener);
  }

  add(slot: number, move?: BalancerMove): void {
    if (move !== undefined) this.moves.set(slot, move);
    if (this.members.has(slot)) return;
    this.members.set(slot, true);
    this.slots.push(slot);
  }

  delete(slot: number): void {
    this.members.set(slot, false);
    if (this.moves.size > 0) this.moves.delete(slot);
  }

  /** Reports each changed block once. */
  flush(): void {
    while (this.slots.size > 0) {
      const slot = this.slots.shift();
      if (!this.members.has(slot)) continue;
      const move = this.moves.size === 0 ? undefined : this.moves.get(slot);
      for (const listener of this.listeners) listener(slot, move);
      this.delete(slot);
    }
  }
}
