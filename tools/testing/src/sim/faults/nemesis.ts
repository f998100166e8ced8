import type { Random } from '@rfs/base/env';
import { drawKind } from '../world/swarm.js';
import type { SimWorld } from '../world/types.js';
import type { FaultGroup, FaultKind } from './kinds.js';

/** Begins a fault of each kind in these groups. */
export type Strikes<Group extends FaultGroup> = Readonly<Record<FaultKind<Group>, () => void>>;

/** Draws the faults of a world's plan, one after another, and ends them. Their limits are in docs/contributing/simulator.md. */
export class Nemesis {
  /** The number of faults that have begun. */
  count = 0;
  /** True between `start` and `stop`. */
  isStriking = false;
  readonly world: SimWorld;
  readonly random: Random;
  /** May delay a fault that is due until a moment at which it does more harm. */
  aim = (strike: () => void): void => strike();
  /** These are called after each fault has begun. */
  readonly listeners: ((kind: FaultKind) => void)[] = [];
  private readonly repairs = new Set<() => void>();

  constructor(world: SimWorld) {
    this.world = world;
    this.random = world.random.fork('nemesis');
  }

  /**
   * Strikes until the world ends its faults, or `stop` is called.
   * @param strikes must have every kind that the plan may draw
   * @param everyMs the average time between two faults
   */
  start(strikes: Partial<Strikes<FaultGroup>>, everyMs: number): void {
    const { random, world } = this;
    const strike = (): void => {
      const kind = drawKind(random, world.plan.faults);
      if (world.isEnding || !this.isStriking || kind === undefined) return;
      if (this.repairs.size < world.plan.maxFaults) this.begin(kind, strikes[kind]!);
      strikeLater();
    };
    const strikeLater = (): void => void world.scheduler.after(1 + random.below(2 * everyMs), () => this.aim(strike));
    this.isStriking = true;
    if (everyMs > 0) strikeLater();
  }

  /** Begins a fault now. */
  begin(kind: FaultKind, strike: () => void): void {
    this.count++;
    strike();
    for (const listener of this.listeners) listener(kind);
  }

  /** Ends a fault that has begun after `forMs`, which may be infinite, or at `stop`. */
  lasts(forMs: number, repair: () => void): void {
    this.repairs.add(repair);
    if (Number.isFinite(forMs)) this.world.scheduler.after(forMs, () => this.repairs.delete(repair) && repair());
  }

  /** Ends the cuts of all links after a few seconds. */
  healLater(): void {
    this.lasts(500 + this.random.below(8000), () => this.world.network.heal());
  }

  /** Draws no more faults, and ends those that last. */
  stop(): void {
    this.isStriking = false;
    for (const repair of this.repairs) if (this.repairs.delete(repair)) repair();
  }

  /** The longest time for one outage: a moment, or so long that a datanode may count as dead. */
  drawOutageMs(): number {
    return this.random.below(2) === 0 ? 2000 : this.world.plan.outageMs;
  }
}
