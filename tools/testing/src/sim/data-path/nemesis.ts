import type { Random } from '@rfs/base/env';
import { RaftGroupView } from '@rfs/namenode/consensus/replicator';
import { transferLeadership } from '@rfs/namenode/node';
import { NO_LINK_FAULTS } from '../world/network.js';
import type { SimMember } from '../world/types.js';
import type { DataPathClient } from './client.js';
import type { Ledger } from './ledger.js';
import type { DatanodeMachine } from './machines/datanode.js';
import type { SimDisk } from './machines/disk.js';
import type { SimHost } from './machines/tcp.js';
import { type DataPathFault, longestTimeoutMs, pick } from './plan.js';
import type { DataPathWorld } from './world.js';

/** In a rolling restart, the operator waits this long after a datanode is back. */
const ROLLING_PAUSE_MS = 4000;
const SHORT_PAUSE_MS = 15_000;
const [DISK_STALL_MS, BETWEEN_STALLS_MS] = [25_000, 5000];
/** This is longer than the timeouts of a pipeline, and too short for a lease to expire. */
const NAMENODE_PAUSE_MS = 30_000;
const POLL_MS = 250;
/** After a power cut, half of the machines return within this time. */
const REBOOT_MS = 500;
/** A datanode usually registers within this time after its start. */
const REGISTRATION_MS = 1000;
/** After the outages of a prelude, this is enough to end all waits that they have begun, beyond the socket timeout. */
const CALM_MS = 30_000;
/** An aimed fault strikes at one of this many next changes, or after this time. */
const [AIMED_CHANGES, AIMING_MS] = [12, 3000];

/** A client's machine. A client that has ended is started again. */
export interface ClientMachine {
  readonly host: SimHost;
  client: DataPathClient;
}

/** Ends a fault. */
type Repair = () => void;

/** Injects the faults that the plan has drawn, several at a time. */
export class DataPathNemesis {
  faults = 0;
  private readonly world: DataPathWorld;
  private readonly ledger: Ledger;
  private readonly clients: readonly ClientMachine[];
  private readonly random: Random;
  private readonly repairs = new Set<Repair>();
  private isEnding = false;
  /** Until then, the plan's faults are mixed. */
  private mixesUntilMs = Number.POSITIVE_INFINITY;

  constructor(world: DataPathWorld, ledger: Ledger, clients: readonly ClientMachine[]) {
    this.world = world;
    this.ledger = ledger;
    this.clients = clients;
    this.random = world.site.random.fork('nemesis');
  }

  /** Begins the faults. Resolves when the scenario's own begin. */
  async start(): Promise<void> {
    const { world, random } = this;
    const { scenario, durationMs, preludeMs } = world.plan;
    if (scenario === 'mixed') return this.strikeLater();
    if (scenario === 'short pauses') return this.pauseInTurn();
    if (scenario === 'stalled disks') return this.stallInTurn();
    if (scenario === 'paused namenodes') return this.pauseNamenodesRepeatedly();
    if (scenario === 'silent datanode' && preludeMs > 0) await this.playPrelude();
    world.protectsWritersFromMs = world.site.scheduler.nowMs;
    if (scenario === 'rolling restart') return this.restartInTurn(0);
    this.after(random.below(durationMs / 8), () => this.strike(world.plan.silence, Number.POSITIVE_INFINITY));
  }

  /** Repairs everything. No new faults happen. */
  end(): void {
    this.isEnding = true;
    for (const repair of this.repairs) this.repair(repair);
  }

  /** Outages that leave their traces in the clients, datanodes and namenodes, and then a time without any. */
  private async playPrelude(): Promise<void> {
    const { world } = this;
    const { site, plan, datanodes } = world;
    this.mixesUntilMs = site.scheduler.nowMs + plan.preludeMs;
    this.strikeLater();
    await site.runFor(plan.preludeMs);
    for (const repair of this.repairs) this.repair(repair);
    await site.runFor(CALM_MS + longestTimeoutMs(plan));
    await site.waitFor('a datanode has not returned', () => datanodes.every((each) => world.isInService(each)));
  }

  private strikeLater(): void {
    const { faults, faultMs, outageMs, maxFaults } = this.world.plan;
    this.after(this.random.below(2 * faultMs), () =>
      this.aim((machine) => {
        if (this.world.site.scheduler.nowMs >= this.mixesUntilMs) return;
        if (this.repairs.size < maxFaults) this.strike(pick(this.random, faults), this.random.below(outageMs), machine);
        this.strikeLater();
      }),
    );
  }

  /** Calls `strike` at once, or directly after a flush or a change on a disk. Operations are too short to be hit often by chance. */
  private aim(strike: (machine?: DatanodeMachine) => void): void {
    const { datanodes, plan } = this.world;
    if (plan.aims === undefined || this.random.below(4) === 0) {
      strike();
      return;
    }
    let changes = this.random.below(AIMED_CHANGES);
    let isAiming = true;
    const fire = (machine?: DatanodeMachine): void => {
      if (isAiming) this.after(0, () => strike(machine));
      isAiming = false;
    };
    for (const machine of datanodes)
      for (const disk of machine.disks)
        disk.onChange = (change) => change === plan.aims && changes-- === 0 && fire(machine);
    if (plan.aims === 'flush') this.ledger.onFlush = (pipeline) => fire(pick(this.random, pipeline));
    this.after(AIMING_MS, fire);
  }

  private strike(fault: DataPathFault, forMs: number, machine = pick(this.random, this.world.datanodes)): void {
    this.world.site.logOf('nemesis').info(fault, { datanode: machine.host.name, forMs });
    this.lastFor(forMs, this.inject[fault](machine, forMs));
  }

  /** Counts a fault that has begun, and schedules its end. */
  private lastFor(forMs: number, repair: Repair | undefined): void {
    this.faults++;
    if (repair === undefined) return;
    this.repairs.add(repair);
    if (Number.isFinite(forMs)) this.after(forMs, () => this.repair(repair));
  }

  private repair(repair: Repair): void {
    if (this.repairs.delete(repair)) repair();
  }

  private pauseInTurn(): void {
    const forMs = this.random.below(SHORT_PAUSE_MS);
    this.strike('pause a datanode', forMs);
    this.after(forMs + POLL_MS, () => this.pauseInTurn());
  }

  private stallInTurn(): void {
    this.after(BETWEEN_STALLS_MS, () => {
      this.strike('hung disk', DISK_STALL_MS);
      this.after(DISK_STALL_MS, () => this.stallInTurn());
    });
  }

  private pauseNamenodesRepeatedly(): void {
    this.after(BETWEEN_STALLS_MS + this.random.below(BETWEEN_STALLS_MS), () => {
      for (const member of this.world.cluster.members) this.lastFor(NAMENODE_PAUSE_MS, this.pause(member));
      this.after(NAMENODE_PAUSE_MS, () => this.pauseNamenodesRepeatedly());
    });
  }

  private restartInTurn(turn: number): void {
    const { datanodes, site } = this.world;
    const machine = datanodes[turn % datanodes.length]!;
    const goOn = (): void => {
      if (this.world.isInService(machine)) this.after(ROLLING_PAUSE_MS, () => this.restartInTurn(turn + 1));
      else this.after(POLL_MS, goOn);
    };
    this.faults++;
    machine.stop(() =>
      site.scheduler.after(this.random.below(ROLLING_PAUSE_MS), () => {
        machine.start();
        goOn();
      }),
    );
  }

  /** Each fault gets a random datanode, which not all of them use. */
  private readonly inject: Record<DataPathFault, (machine: DatanodeMachine, forMs: number) => Repair | undefined> = {
    'kill a datanode': (machine) => {
      machine.kill();
      return () => machine.start();
    },
    'kill a worker': (machine) => void machine.killWorker(),
    'stop a datanode': (machine) => {
      const stopped = new Promise<void>((resolve) => machine.stop(resolve));
      return () => void stopped.then(() => machine.start());
    },
    'pause a datanode': (machine) => {
      machine.pause();
      return () => machine.resume();
    },
    'pause the workers': (machine) => {
      machine.pause(true);
      return () => machine.resume();
    },
    'kill a client': () => void pick(this.random, this.clients).client.process.end(),
    'stop a client': () => void pick(this.random, this.clients).client.stop(),
    'pause a client': () => {
      const { process } = pick(this.random, this.clients).client;
      process.pause();
      return () => process.resume(this.random);
    },
    'take a lease': () => {
      const open = this.ledger.files.filter(({ isSettled }) => !isSettled);
      return void (open.length > 0 && pick(this.random, this.clients).client.takeLease(pick(this.random, open)));
    },
    'crash a namenode': () => void this.crash(this.namenode),
    'stop a namenode': () => {
      const member = this.namenode;
      const { running } = member;
      const exit = (): void => {
        member.prepareStop();
        this.crash(member);
      };
      running?.process.run(() => {
        const { replicator, membershipManager, process } = running;
        const group = new RaftGroupView(replicator);
        void transferLeadership({ group, membershipManager }, process).then(() => process.setTimer(0, exit));
      });
      return undefined;
    },
    'pause a namenode': () => this.pause(pick(this.random, this.world.cluster.members)),
    'cut a link': ({ host }) => {
      const link = [host.endpoint, pick(this.random, this.endpoints)] as const;
      return this.cut([this.random.below(2) === 0 ? link : [link[1], link[0]]]);
    },
    'isolate a datanode': (machine) => this.cutOff(machine, this.endpoints),
    'cut a datanode off the namenodes': (machine) =>
      this.cutOff(
        machine,
        this.world.cluster.members.map(({ endpoint }) => endpoint),
      ),
    'lose packets': () => {
      const { network } = this.world.cluster;
      network.linkFaults = {
        ...NO_LINK_FAULTS,
        lossOneIn: pick(this.random, [5, 50]),
        delayMs: pick(this.random, [1, 100]),
      };
      return () => {
        network.linkFaults = { ...NO_LINK_FAULTS };
      };
    },
    'slow disk': (machine) => this.afflict(machine, 'slow'),
    'hung disk': (machine) => this.afflict(machine, 'hung'),
    'full disk': (machine) => this.afflict(machine, 'full'),
    'failed disk': (machine) => {
      this.ledger.checkFlushedBytes();
      this.afflict(machine, 'failed');
      this.ledger.recordLoss();
      return () => {
        machine.replaceFailedDisks();
        machine.start();
      };
    },
    'power cut': (machine, forMs) => {
      const percent = pick(this.random, [0, 0, 50, 100]);
      for (const member of this.world.cluster.members) if (this.random.below(100) < percent) this.crash(member);
      return this.loseBytes(machine, forMs, (each) => each.losePower());
    },
    'lose unsynced bytes': (machine, forMs) => this.loseBytes(machine, forMs, (each) => each.loseUnsynced()),
  };

  /** The leader, if there is one. */
  private get namenode(): SimMember {
    const { cluster } = this.world;
    return cluster.leader() ?? pick(this.random, cluster.members);
  }

  /** The member's machine loses power. */
  private crash(member: SimMember): void {
    const { cluster, plan } = this.world;
    if (member.isOn) cluster.crash(member, this.random.below(plan.outageMs));
  }

  private pause({ running }: SimMember): Repair {
    running?.process.pause();
    return () => running?.process.resume(this.random);
  }

  private cutOff({ host: { endpoint } }: DatanodeMachine, others: readonly number[]): Repair {
    return this.cut(
      others.flatMap(
        (other) =>
          [
            [endpoint, other],
            [other, endpoint],
          ] as const,
      ),
    );
  }

  private get endpoints(): number[] {
    const { cluster, datanodes } = this.world;
    return [...cluster.members, ...[...datanodes, ...this.clients].map(({ host }) => host)].map(
      ({ endpoint }) => endpoint,
    );
  }

  private cut(links: readonly (readonly [from: number, to: number])[]): Repair {
    const { network } = this.world.cluster;
    for (const link of links) network.sever(...link);
    return () => {
      for (const link of links) network.mend(...link);
    };
  }

  private afflict(machine: DatanodeMachine, condition: SimDisk['condition']): Repair | undefined {
    const disk = pick(this.random, machine.disks);
    if (disk.condition !== 'good') return undefined;
    disk.condition = condition;
    machine.mayExit ||= condition !== 'slow';
    return () => {
      disk.condition = 'good';
    };
  }

  /** Strikes `first` and any subset of the others. The rest may be killed too, and so may the clients. They return one by one. */
  private loseBytes(first: DatanodeMachine, forMs: number, lose: (machine: DatanodeMachine) => void): Repair {
    const { random, world } = this;
    const [losingPercent, killedPercent] = [pick(random, [0, 0, 50, 100]), pick(random, [0, 100])];
    const stopped: DatanodeMachine[] = [];
    this.ledger.checkFlushedBytes();
    for (const machine of world.datanodes) {
      const loses = machine === first || random.below(100) < losingPercent;
      if (!loses && random.below(100) >= killedPercent) continue;
      machine.log.info(loses ? 'loses unsynced bytes' : 'is killed');
      if (loses) lose(machine);
      else machine.kill();
      stopped.push(machine);
      this.after(random.below(pick(random, [REBOOT_MS, forMs + 1])), () => {
        machine.start();
        if (world.plan.recoversEagerly) this.after(random.below(REGISTRATION_MS), () => this.recoverOrphans());
      });
    }
    for (const { client } of this.clients) if (random.below(2) === 0) client.process.end();
    this.ledger.recordLoss();
    return () => {
      for (const machine of stopped) machine.start();
    };
  }

  private recoverOrphans(): void {
    const { client } = pick(this.random, this.clients);
    for (const file of this.ledger.files) if (!file.isSettled && !file.owner?.isAlive) client.takeLease(file);
  }

  private after(delayMs: number, action: () => void): void {
    this.world.site.scheduler.after(delayMs, () => this.isEnding || action());
  }
}
