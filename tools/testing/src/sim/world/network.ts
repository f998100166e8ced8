import type { Random } from '@rfs/base/env';
import type { SimScheduler } from './scheduler.js';

/** The quality of the network; it is the same for all links. */
export interface LinkFaults {
  /** One in this many messages is lost; 0 for none. */
  lossOneIn: number;
  /** One in this many messages arrives twice; 0 for none. */
  repeatOneIn: number;
  /** The longest delay. Delays are random, from 0.1 ms on, so that messages can overtake each other. */
  delayMs: number;
}

const RETRANSMIT_MS = 20_000;

export const NO_LINK_FAULTS: LinkFaults = { lossOneIn: 0, repeatOneIn: 0, delayMs: 1 };

/**
 * Sends messages between numbered places. Members have their machine’s number; datanodes and clients have higher ones.
 */
export class SimNetwork {
  linkFaults: LinkFaults = { ...NO_LINK_FAULTS };
  private readonly scheduler: SimScheduler;
  private readonly random: Random;
  /** Links that deliver nothing, in one direction. */
  private readonly cut = new Set<number>();
  /** Links that work and fail in turn. The value is the length of each phase in ms. */
  private readonly flapping = new Map<number, number>();

  constructor(scheduler: SimScheduler, random: Random) {
    this.scheduler = scheduler;
    this.random = random;
  }

  /** Sends a message. It may be lost or arrive twice. */
  send(from: number, to: number, deliver: () => void): void {
    if (this.isCut(from, to)) return;
    const { lossOneIn, repeatOneIn } = this.linkFaults;
    if (lossOneIn > 0 && this.random.below(lossOneIn) === 0) return;
    this.scheduler.after(this.delay(), deliver);
    if (repeatOneIn > 0 && this.random.below(repeatOneIn) === 0) this.scheduler.after(this.delay() * 4, deliver);
  }

  /** Sends something over a connection. It arrives once, or is `lost`. */
  carry(from: number, to: number, deliver: () => void, lost?: () => void): void {
    if (this.connects(from, to)) this.scheduler.after(this.delay(), deliver);
    else lost?.();
  }

  /** Draws whether something that is sent now arrives. */
  connects(from: number, to: number): boolean {
    const { lossOneIn } = this.linkFaults;
    return !this.isCut(from, to) && (lossOneIn === 0 || this.random.below(lossOneIn) > 0);
  }

  /** Like {@link carry}, but what is lost is retransmitted once, perhaps long after its sender has given up or exited. */
  carryOrRetransmit(from: number, to: number, deliver: () => void): void {
    const retransmit = (): void => this.carry(from, to, deliver);
    this.carry(from, to, deliver, () => this.scheduler.after(this.random.below(RETRANSMIT_MS), retransmit));
  }

  /** From now on, nothing gets from the first place to the second. */
  sever(from: number, to: number): void {
    this.cut.add(link(from, to));
  }

  /** Undoes {@link sever}. */
  mend(from: number, to: number): void {
    this.cut.delete(link(from, to));
  }

  /** Cuts all links between the two groups. */
  divide(some: readonly number[], others: readonly number[]): void {
    for (const a of some) {
      for (const b of others) {
        this.sever(a, b);
        this.sever(b, a);
      }
    }
  }

  /** The link between the two places fails and recovers again and again. */
  flap(a: number, b: number, periodMs: number): void {
    this.flapping.set(link(a, b), periodMs);
    this.flapping.set(link(b, a), periodMs);
  }

  heal(): void {
    this.cut.clear();
    this.flapping.clear();
  }

  get hasCuts(): boolean {
    return this.cut.size + this.flapping.size > 0;
  }

  isCut(from: number, to: number): boolean {
    if (this.cut.size > 0 && this.cut.has(link(from, to))) return true;
    const periodMs = this.flapping.size === 0 ? undefined : this.flapping.get(link(from, to));
    return periodMs !== undefined && Math.floor(this.scheduler.nowMs / periodMs) % 2 === 1;
  }

  private delay(): number {
    return 0.1 + (this.linkFaults.delayMs * this.random.below(1024)) / 1024;
  }
}

function link(from: number, to: number): number {
  return from * 1024 + to;
}
