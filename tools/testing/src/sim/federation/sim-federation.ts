import type { Random } from '@rfs/base/env';
import type { BlockId } from '@rfs/base/ids';
import { seededRandom } from '@rfs/base/system';
import { type FederationRpcMethod, MoveState } from '@rfs/namenode/federation';
import { pick } from '../clients/workload.js';
import { SimLeavingDatanodes } from '../faults/leaving-datanodes.js';
import { strikeModelledCluster } from '../faults/modelled-world.js';
import { Nemesis } from '../faults/nemesis.js';
import type { SimPlan } from '../plan.js';
import { SimCluster } from '../world/cluster.js';
import { assertInvariant } from '../world/invariant.js';
import { SimNetwork } from '../world/network.js';
import { drawOrigin } from '../world/origin.js';
import { drawRacks } from '../world/racks.js';
import { SimScheduler } from '../world/scheduler.js';
import type { BugHooks, SimMember } from '../world/types.js';
import { SimFederatedClient } from './client.js';
import { FederationChangeLedger } from './ledger.js';
import { createSimFederationLinks } from './links.js';
import { SimFederationOperator } from './operator.js';
import type { ShadowNamespaceReplica } from './shadow-replica.js';
import { checkNoOrphanRows, checkTreesAgainstModel } from './tree-checker.js';
import { FederatedTreeScanner } from './tree-scanner.js';

/** The trees and the replicas are checked after so many events. */
const CHECK_EVERY = 500;
/** After these messages, one in so many is followed by a fault of its sender or its receiver. */
const STEPS: readonly FederationRpcMethod[] = ['prepare', 'installTable', 'exportPage', 'importPage', 'abortImport'];
const FAULT_ONE_IN = 60;

/** Several groups on one network. The datanodes and the clients of all belong to the root group's cluster. */
export class SimFederation {
  readonly ledger: FederationChangeLedger;
  readonly root: SimCluster;
  readonly inspector: FederatedTreeScanner;
  readonly clients: SimFederatedClient[] = [];
  readonly groups: SimCluster[] = [];
  /** One for each group. */
  readonly nemeses: readonly Nemesis[];
  private readonly scheduler = new SimScheduler();
  private readonly network: SimNetwork;
  private readonly random: Random;
  private readonly everyMember: SimMember[] = [];
  private readonly leaving = new SimLeavingDatanodes(() => this.root);

  constructor(plan: SimPlan, bugHooks: BugHooks) {
    const count = plan.nameservices!;
    this.random = seededRandom(plan.seed);
    this.network = new SimNetwork(this.scheduler, this.random.fork('network'));
    this.ledger = new FederationChangeLedger(count, drawOrigin(plan));
    // The root group comes last, because its datanodes call the members of all groups.
    for (const shadow of this.ledger.shadows.slice().reverse()) this.groups.unshift(this.start(shadow, plan, bugHooks));
    this.root = this.groups[0]!;
    for (let number = 1; number <= plan.clients; number++)
      this.clients.push(new SimFederatedClient(this.root, this.ledger, number));
    new SimFederationOperator(this.groups, this.random.fork('operator'));
    this.inspector = new FederatedTreeScanner(this.root, this.ledger, this.random.fork('inspector'));
    this.nemeses = this.groups.map((group) => new Nemesis(group));
    for (const [at, group] of this.groups.entries())
      strikeModelledCluster(group, this.nemeses[at]!, 2 * plan.faultMs * count);
  }

  /** Runs the simulation until `events` events have happened. */
  run(events: number): void {
    const { scheduler } = this;
    while (scheduler.eventCount < events && scheduler.step())
      if (scheduler.eventCount % CHECK_EVERY === 0) this.check();
  }

  /** After the faults, every call is answered and every move ends. Nothing is left frozen, hidden, or on the datanodes. */
  converge(): void {
    const { root, ledger } = this;
    const { blockChecker } = root;
    for (const group of this.groups) group.endFaults();
    root.waitUntilHealthy(() => this.unfinished(), 'liveness');
    const added = ledger.added.map(({ number }) => this.groups[number]!);
    root.waitUntilDecommissioned(added);
    root.waitUntilHealthy(() => blockChecker.misreplicated() ?? this.mistaken() ?? this.misdirected(false));
    for (const { links } of root.datanodes) for (const link of links) link.requestRegularReport();
    root.waitUntilHealthy(() => blockChecker.strays() ?? this.misdirected(true) ?? this.unfinished());
    root.waitUntilMapsMatch(added);
    this.check();
    const kept = ledger.added.reduce((sum, shadow) => sum + checkNoOrphanRows(shadow), 0);
    const wanted = ledger.model.blocks.kept.size;
    assertInvariant(
      kept === wanted,
      'totals',
      () => `the groups count ${kept} blocks that only snapshots have, not ${wanted}`,
    );
  }

  private start(shadow: ShadowNamespaceReplica, plan: SimPlan, bugHooks: BugHooks): SimCluster {
    const { scheduler, network, everyMember, clients, ledger } = this;
    const isRoot = shadow === ledger.root;
    const own = { ...plan, seed: `${plan.seed} ${shadow.name}`, clients: 0 };
    return new SimCluster(own, bugHooks, {
      plan: isRoot ? own : { ...own, datanodes: 0, policies: false },
      joinsAs: isRoot ? undefined : shadow.name,
      firstEndpoint: shadow.number * plan.voters,
      racks: drawRacks(plan),
      scheduler,
      network,
      history: ledger.historyOf(shadow),
      leaving: this.leaving,
      everyMember,
      clients,
      linksOf: (member, process) =>
        createSimFederationLinks(member, process, (method, from, to) => this.observeMessage(method, from, to)),
    });
  }

  /** Faults in the middle of procedures: a process ends, or two groups lose each other. */
  private observeMessage(method: FederationRpcMethod, from: SimMember, to: SimMember): void {
    const { random, scheduler, network } = this;
    if (this.root.plan.faultMs === 0 || this.root.isEnding || !STEPS.includes(method) || random.below(FAULT_ONE_IN) > 0)
      return;
    const victim = pick(random, [from, to, to, undefined]);
    scheduler.after(random.below(20), () => {
      const outageMs = 20 + random.below(4000);
      if (victim === undefined) {
        const [some, others] = [from, to].map(({ world }) => world.members.map(({ endpoint }) => endpoint));
        network.divide(some!, others!);
        scheduler.after(outageMs, () => network.heal());
      } else if (victim.isOn && !this.root.isEnding) victim.world.crash(victim, outageMs);
    });
  }

  private check(): void {
    checkTreesAgainstModel(this.ledger);
    this.root.blockChecker.check();
  }

  /** Describes a call, a procedure or a purge that has not ended. */
  private unfinished(): string | undefined {
    const { root, added, publishedVersion } = this.ledger;
    const { progress } = this.root.leader()?.running?.server?.services.federation.coordinator?.migrator ?? {};
    for (const { name, epoch, federation, machine } of added) {
      const { prepared, imports = [] } = federation?.participation ?? {};
      if (epoch < root.epoch) return `${name} has the epoch ${epoch}, not ${root.epoch}`;
      if (prepared !== undefined) return `${name} has frozen [${prepared.frozen}]`;
      if (imports.length > 0 || machine.needsPurge) return `${name} has hidden rows: ${progress?.problem?.message}`;
    }
    const move = root.federation?.table.moves.find(({ state }) => state === MoveState.PENDING);
    if (move !== undefined) return `the move of ${move.path} waits: ${progress?.problem?.message}`;
    if (publishedVersion < root.attributesVersion) return 'a group lacks the attributes of shared directories';
    if (!this.ledger.hasSamePolicies) return 'a group lacks the access policies of the root group';
    const client = this.clients.find(({ waits }) => waits);
    if (client !== undefined) return `client ${client.number} waits`;
    return this.groups.find((group) => !group.isConverged())?.describeState();
  }

  /** Describes a replica that is reported to another group than its owner. With `isStrict`, none may be reported to all. */
  private misdirected(isStrict: boolean): string | undefined {
    for (const { number, name } of this.ledger.added) {
      const pool = this.groups[number]!.leader()?.running?.server?.blocks.pool;
      for (const { replicas, owners, id: datanode } of this.root.datanodes) {
        for (const id of replicas.keys() as Iterable<BlockId>) {
          const assumedOwner = owners.of(id);
          if (pool?.has(id) && assumedOwner !== number && (isStrict || assumedOwner !== undefined))
            return `${datanode.datanodeUuid} reports ${id} of ${name} to ${assumedOwner ?? 'all'}`;
        }
      }
    }
    return undefined;
  }

  /** Every namenode must know the replicas of its group's blocks, and no other blocks. */
  private mistaken(): string | undefined {
    const { blockChecker } = this.root;
    for (const { number, machine } of this.ledger.added) {
      const group = this.groups[number]!;
      const { members, gone } = group;
      // The model does not know in which group a snapshot is. `converge` compares the sum of these blocks.
      const leaderHas = (id: number): boolean =>
        group.leader()?.running?.server?.blocks.pool.has(id as BlockId) === true;
      const { byId, kept } = this.ledger.model.blocks;
      const blocks = [...byId.values()].filter(({ id, file }) =>
        kept.has(id) ? leaderHas(id) : machine.tree.byIdOrRetained(file.id),
      );
      for (const member of members) {
        const server = gone.has(member) ? undefined : member.running?.server;
        if (server === undefined) continue;
        const { blockCount } = server.blocks;
        if (blockCount !== blocks.length) return `${server.name} has ${blockCount} blocks, not ${blocks.length}`;
        for (const block of blocks.filter((each) => !blockChecker.isUnfinished(each))) {
          const real = blockChecker.holdersOf(block);
          const known = server.locationsOf(block.id).sort().join();
          if (known !== real.sort().join()) return `${server.name} knows block ${block.id} at ${known}, not ${real}`;
        }
      }
    }
    return undefined;
  }
}
