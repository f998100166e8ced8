import { userInfo } from 'node:os';
import { systemClock, systemRandom } from '@rfs/base/system';
import type { DfsClient } from '@rfs/client/dfs';
import { findClientConfig, openClient } from '@rfs/client/environment';
import { protocols, ReconnectingRpcClient, RpcClientIdentity } from '@rfs/protocol/rpc';
import type { ProcessCluster } from './process-cluster.js';
import { runRfs } from './run-rfs.js';

/**
 * An RPC client for a namenode: by default for the first one, as the user that runs the cluster, and for ClientProtocol.
 * The caller closes it.
 */
export function rpcClientOf(
  cluster: ProcessCluster,
  rpc = cluster.rpc,
  user = userInfo().username,
  protocol: { readonly name: string } = protocols.client,
): ReconnectingRpcClient {
  const [host, port] = rpc.split(':') as [string, string];
  const identity = new RpcClientIdentity(systemRandom());
  return new ReconnectingRpcClient(
    { host, port: Number(port), user, protocol, identity, clock: systemClock },
    { firstMs: 0, maxMs: 0 },
  );
}

/**
 * A client of the cluster, with the configuration that the cluster writes for clients, by default as the user that
 * runs the cluster. The caller closes it.
 * @param authority the address of one namenode (by default the first one), or the nameservice, which stands for all of
 * them
 */
export function dfsClientOf(cluster: ProcessCluster, authority = cluster.rpc, user?: string): DfsClient {
  const environment = user === undefined ? {} : { HADOOP_USER_NAME: user };
  return openClient(findClientConfig({ environment, confDirectory: cluster.description.conf }), { authority });
}

/** A member of the group in the output of `rfs haadmin -status --json`. */
export interface RaftMemberStatusJson {
  readonly id: number;
  readonly name: string;
  /** host:port */
  readonly rpc: string;
  readonly state: string;
  readonly votes: boolean;
  readonly firstIndex?: number;
  readonly lag?: number;
  readonly integrity?: { readonly condition: string; readonly problem?: string; readonly comparedIndex?: number };
}

/** The members of a cluster’s group; empty while no namenode answers. */
export async function fetchRaftMembers({ description }: ProcessCluster): Promise<readonly RaftMemberStatusJson[]> {
  const { code, out } = await runRfs(['haadmin', '-status', '--json'], { HADOOP_CONF_DIR: description.conf });
  return code === 0 ? (JSON.parse(out) as { members: RaftMemberStatusJson[] }).members : [];
}

/**
 * The attributes of the first bean whose name matches `query`, from the /jmx of the daemon at `http` (host:port). Empty
 * if no bean matches.
 */
export async function fetchJmxBean(http: string, query: string): Promise<Record<string, unknown>> {
  const response = await fetch(`http://${http}/jmx?qry=${query}`);
  return ((await response.json()) as { beans: Record<string, unknown>[] }).beans[0] ?? {};
}
