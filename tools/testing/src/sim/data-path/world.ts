import type { Config } from '@rfs/base/config';
import { acceptedConnections } from '@rfs/base/connections';
import { FailureError } from '@rfs/base/failure';
import { heartbeatExpiryMs } from '@rfs/namenode/blocks';
import { ecPolicyToProto } from '@rfs/protocol/erasure-coding';
import type { ClientMethod, RequestOf } from '@rfs/protocol/service';
import { OPERATOR } from '../members/server.js';
import { SIM_EC_POLICY } from '../model/model-block-groups.js';
import { SIM_BLOCK_MANAGER_CONFIG } from '../settings.js';
import { FIRST_DATANODE_ENDPOINT, SimCluster } from '../world/cluster.js';
import { simDatanodeHostName } from '../world/racks.js';
import type { SimMember } from '../world/types.js';
import { checkDeletionsOf } from './deletion-check.js';
import { DatanodeMachine } from './machines/datanode.js';
import { NAMENODE_PORT, openNamenodePort } from './machines/namenode-port.js';
import { SimSite } from './machines/site.js';
import { SimTcp } from './machines/tcp.js';
import { configOf, type DataPathPlan } from './plan.js';

/** Clients renew their leases every 30 s. */
const LEASES = { softMs: 60_000, hardMs: 70_000 };

/** The simulator's namenodes, and the product's datanodes. */
export class DataPathWorld {
  readonly plan: DataPathPlan;
  /** The namenodes with their checks. It has no datanodes and clients of its own. */
  readonly cluster: SimCluster;
  readonly site: SimSite;
  readonly datanodes: DatanodeMachine[];
  /** From this time on, the only fault is that of the plan's scenario, and it must not fail or stall a writer. */
  protectsWritersFromMs = Number.POSITIVE_INFINITY;
  private readonly startedMs = new Map<SimMember, number>();

  constructor(seed: number, plan: DataPathPlan, print: ((line: string) => void) | undefined) {
    // These limits are for one real process. Here they would add up the connections of all machines and runs.
    acceptedConnections.forwardTo({ add: () => undefined, logIn: () => undefined, remove: () => undefined });
    const members = { voters: plan.namenodes, journalNodes: 0, beginsAlone: false, losesDisks: false };
    const features = {
      zones: false,
      retains: false,
      minBlockBytes: 1,
      settings: { services: { leases: LEASES } },
      blockTokens: plan.hasBlockTokens,
    };
    const cluster = new SimCluster(
      { seed, events: 0, datanodes: 0, clients: 0, workers: 0, ...members, ...features },
      {},
    );
    // These checks look at the models of datanodes. The ledger takes their place.
    const { blocks } = cluster.history;
    blocks.completed = blocks.cut = blocks.copied = blocks.missing = () => undefined;
    const tcp = new SimTcp(cluster.scheduler, cluster.network, plan.socketBufferBytes);
    this.plan = plan;
    this.cluster = cluster;
    this.site = new SimSite(tcp, cluster.random.fork('data path'), print);
    const hosts = cluster.members.map(({ member, endpoint }) => tcp.addHost(member.name, endpoint));
    cluster.onStart = (member) => {
      this.startedMs.set(member, cluster.scheduler.nowMs);
      checkDeletionsOf(member.running!.server!, this.site.fail);
      openNamenodePort(this.site, hosts[member.endpoint]!, member.running!);
    };
    for (const member of cluster.members) if (member.running !== undefined) cluster.onStart(member);
    this.datanodes = Array.from({ length: plan.datanodes }, (_, number) => {
      const host = tcp.addHost(simDatanodeHostName(number), FIRST_DATANODE_ENDPOINT + number);
      const config = this.configFor(host.name);
      return new DatanodeMachine(this.site, host, () => config);
    });
    for (const datanode of this.datanodes) datanode.start();
  }

  configFor(hostName: string): Config {
    return configOf(
      this.plan,
      this.cluster.members.map(({ member }) => `${member.name}:${NAMENODE_PORT}`),
      hostName,
    );
  }

  async enableErasureCoding(): Promise<void> {
    const { rpc } = this.cluster.leader()!.running!.server!.services.calls;
    const call = <M extends ClientMethod>(method: M, request: RequestOf<M>) =>
      new Promise((reply, reject) =>
        rpc.call(method, request, OPERATOR, { reply, fail: (refusal) => reject(new FailureError(refusal)) }),
      );
    await call('addErasureCodingPolicies', { ecPolicies: [ecPolicyToProto(SIM_EC_POLICY)] });
    await call('enableErasureCodingPolicy', { ecPolicyName: SIM_EC_POLICY.name });
  }

  /** True if the datanode runs, and the leader hears it. */
  isInService({ uuid, isServing }: DatanodeMachine): boolean {
    const known = this.cluster.leader()?.running?.server?.blocks.datanodes.get(uuid ?? '');
    return isServing && known?.alive === true && !known.isSilent;
  }

  /** True if the leader has not heard the datanode for so long that it may give up its replicas. */
  isDead({ uuid }: DatanodeMachine): boolean {
    const leader = this.cluster.leader();
    const known = leader?.running?.server?.blocks.datanodes.get(uuid ?? '');
    if (leader === undefined || known !== undefined) return known?.alive === false;
    // A little earlier than the namenode, whose clock may be fast.
    return this.site.scheduler.nowMs - this.startedMs.get(leader)! > 0.95 * heartbeatExpiryMs(SIM_BLOCK_MANAGER_CONFIG);
  }
}
