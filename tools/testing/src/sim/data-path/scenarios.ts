import type { FaultGroup } from '../faults/kinds.js';
import type { Nemesis, Strikes } from '../faults/nemesis.js';
import type { RealDatanodeFaults } from './faults.js';
import { longestTimeoutMs } from './plan.js';
import type { DataPathWorld } from './world.js';

/** In a rolling restart, the operator waits this long after a datanode is back. */
const ROLLING_PAUSE_MS = 4000;
const SHORT_PAUSE_MS = 15_000;
const [DISK_STALL_MS, BETWEEN_STALLS_MS] = [25_000, 5000];
/** This is longer than the timeouts of a pipeline, and too short for a lease to expire. */
const NAMENODE_PAUSE_MS = 30_000;
const POLL_MS = 250;
/** After the outages of a prelude, this is enough to end all waits that they have begun, beyond the socket timeout. */
const CALM_MS = 30_000;

/** Injects the single kind of fault of the plan's scenario, again and again. */
export class ScenarioPlayer {
  private readonly world: DataPathWorld;
  private readonly nemesis: Nemesis;
  private readonly faults: RealDatanodeFaults;

  constructor(world: DataPathWorld, nemesis: Nemesis, faults: RealDatanodeFaults) {
    this.world = world;
    this.nemesis = nemesis;
    this.faults = faults;
  }

  /**
   * Begins the faults. Resolves when the scenario's own begin.
   * @param strikes for the mixed faults
   */
  async start(strikes: Strikes<Exclude<FaultGroup, 'directories'>>): Promise<void> {
    const { world, nemesis } = this;
    const { scenario, durationMs, preludeMs, silence } = world.plan;
    const mix = (): void => nemesis.start(strikes, world.cluster.plan.faultMs);
    if (scenario === 'mixed') return mix();
    if (scenario === 'short pauses') return this.pauseInTurn();
    if (scenario === 'stalled disks') return this.stallInTurn();
    if (scenario === 'paused namenodes') return this.pauseNamenodesRepeatedly();
    if (scenario === 'silent datanode' && preludeMs > 0) {
      mix();
      await this.endPrelude();
    }
    world.protectsWritersFromMs = world.site.scheduler.nowMs;
    if (scenario === 'rolling restart') return this.restartInTurn(0);
    this.after(nemesis.random.below(durationMs / 8), () => this.faults.inflict(silence, Number.POSITIVE_INFINITY));
  }

  /** The outages of a prelude leave their traces in the clients, datanodes and namenodes. A time without any follows. */
  private async endPrelude(): Promise<void> {
    const { world } = this;
    const { site, plan, datanodes, cluster } = world;
    await site.runFor(plan.preludeMs);
    this.nemesis.stop();
    await site.runFor(CALM_MS + longestTimeoutMs(plan));
    const isWhole = (): boolean => cluster.operator.isWhole && datanodes.every((each) => world.isInService(each));
    await site.waitFor('a datanode or a namenode has not returned', isWhole);
  }

  private pauseInTurn(): void {
    const forMs = this.nemesis.random.below(SHORT_PAUSE_MS);
    this.faults.inflict('pause a datanode', forMs);
    this.after(forMs + POLL_MS, () => this.pauseInTurn());
  }

  private stallInTurn(): void {
    this.after(BETWEEN_STALLS_MS, () => {
      this.faults.inflict("hang a datanode's disk", DISK_STALL_MS);
      this.after(DISK_STALL_MS, () => this.stallInTurn());
    });
  }

  private pauseNamenodesRepeatedly(): void {
    const { nemesis } = this;
    const { random } = nemesis;
    this.after(BETWEEN_STALLS_MS + random.below(BETWEEN_STALLS_MS), () => {
      for (const { running } of this.world.cluster.members) {
        nemesis.begin('pause', () => running?.process.pause());
        nemesis.lasts(NAMENODE_PAUSE_MS, () => running?.process.resume(random));
      }
      this.after(NAMENODE_PAUSE_MS, () => this.pauseNamenodesRepeatedly());
    });
  }

  private restartInTurn(turn: number): void {
    const { nemesis, world } = this;
    const machine = world.datanodes[turn % world.datanodes.length]!;
    const goOn = (): void => {
      if (world.isInService(machine)) this.after(ROLLING_PAUSE_MS, () => this.restartInTurn(turn + 1));
      else this.after(POLL_MS, goOn);
    };
    const start = (): void => {
      machine.start();
      goOn();
    };
    nemesis.begin('restart a datanode', () =>
      machine.stop(() => world.site.scheduler.after(nemesis.random.below(ROLLING_PAUSE_MS), start)),
    );
  }

  private after(delayMs: number, action: () => void): void {
    const { cluster } = this.world;
    cluster.scheduler.after(delayMs, () => cluster.isEnding || action());
  }
}
