import type { SimReport } from '../options.js';
import { FIRST_CLIENT_ENDPOINT } from '../world/cluster.js';
import { InvariantViolation } from '../world/invariant.js';
import type { SimMember } from '../world/types.js';
import { auditFiles } from './audit.js';
import { type ClientCounts, DataPathClient } from './client.js';
import { Ledger } from './ledger.js';
import { type ClientMachine, DataPathNemesis } from './nemesis.js';
import { type DataPathPlan, drawPlan } from './plan.js';
import { checkRecoveriesOf } from './recovery-check.js';
import { DataPathWorld } from './world.js';

/** The leader has left its safe mode by then. */
const START_MS = 3000;
/** This is less than the time between a datanode's death and the end of a recovery without it. */
const DEATH_CHECK_MS = 100;
const DURABILITY_CHECK_MS = 1000;

export interface DataPathReport
  extends Pick<SimReport, 'events' | 'simulatedMs' | 'trace' | 'violation'>,
    Readonly<ClientCounts> {
  readonly plan: DataPathPlan;
  readonly faults: number;
}

/**
 * Runs the product's clients and datanodes with faults, lets the cluster recover, and checks all files. Only one run may be
 * active in a process.
 * @param print gets the logs of all datanodes and clients, and the faults
 */
export async function runDataPathSimulation(seed: number, print?: (line: string) => void): Promise<DataPathReport> {
  const run = new DataPathRun(new DataPathWorld(seed, drawPlan(seed), print));
  const { site, plan } = run.world;
  const { scheduler } = site;
  let violation: SimReport['violation'];
  try {
    await run.play();
  } catch (error) {
    if (!(error instanceof InvariantViolation)) throw error;
    violation = { check: error.check, message: error.message, atEvent: scheduler.eventCount };
  }
  const { eventCount: events, nowMs: simulatedMs, trace } = scheduler;
  return { ...run.counts, plan, faults: run.nemesis.faults, events, simulatedMs, trace, violation };
}

class DataPathRun {
  readonly world: DataPathWorld;
  readonly counts: ClientCounts = { files: 0, flushes: 0, reads: 0, failedWrites: 0 };
  readonly nemesis: DataPathNemesis;
  private readonly ledger: Ledger;
  private readonly clients: ClientMachine[] = [];
  private isEnding = false;

  constructor(world: DataPathWorld) {
    this.world = world;
    this.ledger = new Ledger(world);
    this.nemesis = new DataPathNemesis(world, this.ledger, this.clients);
    const { cluster, site } = world;
    const { onStart } = cluster;
    const checkRecoveries = ({ running }: SimMember): void =>
      running && checkRecoveriesOf(running.server!, (id) => this.ledger.scanDisks()(id), site.fail);
    cluster.members.forEach(checkRecoveries);
    cluster.onStart = (member) => {
      onStart?.(member);
      checkRecoveries(member);
    };
  }

  async play(): Promise<void> {
    const { world, ledger, nemesis, clients } = this;
    const { site, plan, datanodes } = world;
    const { scheduler } = site;
    await site.waitFor(
      'the cluster has not started',
      () => scheduler.nowMs >= START_MS && datanodes.every((machine) => world.isInService(machine)),
    );
    const admin = new DataPathClient(world, ledger, this.counts, site.tcp.addHost('admin', FIRST_CLIENT_ENDPOINT));
    if (plan.isStriped) await this.finish('no policy was added', world.enableErasureCoding());
    for (let number = 1; number <= plan.clients; number++) clients.push(this.startClient(number));
    this.repeat(DEATH_CHECK_MS, () => ledger.excuseDeadDatanodes());
    this.repeat(DURABILITY_CHECK_MS, () => ledger.checkDurability());
    await nemesis.start();
    const [untilMs, untilEvent] = [scheduler.nowMs + plan.durationMs, scheduler.eventCount + plan.maxEvents];
    await site.runUntil(() => scheduler.nowMs >= untilMs || scheduler.eventCount >= untilEvent);
    this.isEnding = true;
    for (const { client } of clients) client.stop();
    const hasClientsEnded = (): boolean => clients.every(({ client }) => !client.isAlive);
    // A datanode that is silent stays so until the writers have got past it.
    if (plan.scenario === 'silent datanode') await site.waitFor('a client has not finished', hasClientsEnded);
    nemesis.end();
    await site.waitFor('a client has not finished', hasClientsEnded);
    await this.finish('the audit has not finished', auditFiles(world, ledger, admin));
  }

  private startClient(number: number): ClientMachine {
    const { site } = this.world;
    const host = site.tcp.addHost(`client${number}`, FIRST_CLIENT_ENDPOINT + number);
    const start = (): DataPathClient => {
      const client = new DataPathClient(this.world, this.ledger, this.counts, host);
      client.work().catch(site.fail);
      client.process.whenEnded(() => {
        if (!this.isEnding) machine.client = start();
      });
      return client;
    };
    const machine = { host, client: start() };
    return machine;
  }

  private repeat(everyMs: number, action: () => void): void {
    action();
    this.world.site.scheduler.after(everyMs, () => this.repeat(everyMs, action));
  }

  private finish(otherwise: string, work: Promise<void>): Promise<void> {
    let isDone = false;
    work.then(() => {
      isDone = true;
    }, this.world.site.fail);
    return this.world.site.waitFor(otherwise, () => isDone);
  }
}
