import type { Config } from '@rfs/base/config';
import { acceptedConnections } from '@rfs/base/connections';
import { FailureError } from '@rfs/base/failure';
import { heartbeatExpiryMs } from '@rfs/namenode/blocks';
import { ecPolicyToProto } from '@rfs/protocol/erasure-coding';
import type { ClientMethod, RequestOf } from '@rfs/protocol/service';
import { OPERATOR } from '../members/server.js';
import { SIM_EC_POLICY } from '../model/model-block-groups.js';
import { blockManagerConfigOf } from '../settings.js';
import { FIRST_DATANODE_ENDPOINT, type SimCluster } from '../world/cluster.js';
import { simDatanodeHostName } from '../world/racks.js';
import type { SimMember, SimNamenodeServices } from '../world/types.js';
import { configOf } from './config.js';
import { DatanodeMachine } from './machines/datanode.js';
import { NAMENODE_PORT, NamenodePort } from './machines/namenode-port.js';
import { SimSite } from './machines/site.js';
import { SimTcp } from './machines/tcp.js';
import type { DataPathPlan } from './plan.js';

const DATA_PORT = 9866;

/** A cluster's namenodes, with the product's datanodes. */
export class DataPathWorld {
  readonly plan: DataPathPlan;
  /** The members with their checks. It has no modelled datanodes or clients. */
  readonly cluster: SimCluster;
  readonly site: SimSite;
  readonly datanodes: DatanodeMachine[];
  /** What the run has done, for its report. */
  readonly counts: Record<string, number> = {};
  /** From this time on, the only fault is that of the plan's scenario, and it must not fail or stall a writer. */
  protectsWritersFromMs = Number.POSITIVE_INFINITY;
  private readonly startedMs = new Map<SimMember, number>();
  private readonly configs = new Map<string, Config>();
  private readonly watchers: ((server: SimNamenodeServices) => void)[] = [];

  /** @param print gets the logs of all datanodes and clients */
  constructor(cluster: SimCluster, print: ((line: string) => void) | undefined) {
    // These limits are for one real process. Here they would add up the connections of all machines and runs.
    acceptedConnections.forwardTo({ add: () => undefined, logIn: () => undefined, remove: () => undefined });
    // These checks look at the models of datanodes. The ledger takes their place.
    const { blocks } = cluster.history;
    blocks.completed = blocks.cut = blocks.copied = blocks.missing = () => undefined;
    this.plan = cluster.plan.dataPath!;
    this.cluster = cluster;
    const tcp = new SimTcp(cluster.scheduler, cluster.network, this.plan.socketBufferBytes);
    const site = new SimSite(tcp, cluster.random.fork('data path'), () => cluster.step(), print);
    this.site = site;
    const hosts = cluster.members.map(({ member, endpoint }) => tcp.addHost(member.name, endpoint));
    cluster.onStart = (member) => {
      const { server } = member.running!;
      const host = hosts[member.endpoint]!;
      this.startedMs.set(member, cluster.scheduler.nowMs);
      for (const watch of this.watchers) server && watch(server);
      new NamenodePort(site, host, member).open(this.configFor('client')).catch(site.fail);
    };
    for (const member of cluster.members) if (member.running !== undefined) cluster.onStart(member);
    this.datanodes = Array.from({ length: cluster.plan.datanodes }, (_, number) => {
      const host = tcp.addHost(simDatanodeHostName(number), FIRST_DATANODE_ENDPOINT + number);
      return new DatanodeMachine(site, host, cluster.racks.get(host.name)!, () => this.configFor(host.name));
    });
    cluster.operator.existingStorages = () =>
      this.datanodes.flatMap(({ ip, storageIds }) => [`${ip}:${DATA_PORT}`, ...storageIds]);
    for (const datanode of this.datanodes) datanode.start();
  }

  /** The namenode that leads now. */
  get leader(): SimNamenodeServices | undefined {
    return this.cluster.leader()?.running?.server;
  }

  /** Adds one to a count, and returns it. */
  count(name: string): number {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
    return this.counts[name];
  }

  /** Calls `watch` for each namenode that runs, and for each that starts later. */
  watchNamenodes(watch: (server: SimNamenodeServices) => void): void {
    this.watchers.push(watch);
    for (const { running } of this.cluster.members) running?.server && watch(running.server);
  }

  configFor(hostName: string): Config {
    const { plan, members } = this.cluster;
    const namenodes = members
      .filter(({ isJournalNode }) => !isJournalNode)
      .map(({ member }) => `${member.name}:${NAMENODE_PORT}`);
    if (!this.configs.has(hostName)) this.configs.set(hostName, configOf(plan, namenodes, hostName));
    return this.configs.get(hostName)!;
  }

  async enableErasureCoding(): Promise<void> {
    const { rpc } = this.leader!.services.calls;
    const call = <M extends ClientMethod>(method: M, request: RequestOf<M>) =>
      new Promise((reply, reject) =>
        rpc.call(method, request, OPERATOR, { reply, fail: (refusal) => reject(new FailureError(refusal)) }),
      );
    await call('addErasureCodingPolicies', { ecPolicies: [ecPolicyToProto(SIM_EC_POLICY)] });
    await call('enableErasureCodingPolicy', { ecPolicyName: SIM_EC_POLICY.name });
  }

  /** True if the datanode runs, and the leader hears it. */
  isInService({ uuid, isServing }: DatanodeMachine): boolean {
    const known = this.leader?.blocks.datanodes.get(uuid ?? '');
    return isServing && known?.alive === true && !known.isSilent;
  }

  /** True if the leader has not heard the datanode for so long that it may give up its replicas. */
  isDead({ uuid }: DatanodeMachine): boolean {
    const leader = this.cluster.leader();
    const known = leader?.running?.server?.blocks.datanodes.get(uuid ?? '');
    if (leader === undefined || leader.isJournalNode || known !== undefined) return known?.alive === false;
    // A little earlier than the namenode, whose clock may be fast.
    return (
      this.site.scheduler.nowMs - this.startedMs.get(leader)! >
      0.95 * heartbeatExpiryMs(blockManagerConfigOf(this.cluster.plan.settings))
    );
  }
}
