import { formatAddress, isWildcardAddress } from '@rfs/base/address';
import { type Config, namenodeOptions as options } from '@rfs/base/config';
import { StartRefused } from '@rfs/base/failure';
import { ownNameservice } from '@rfs/client/namenodes';
import type { ElectionTiming } from '../consensus/peers/index.js';
import { peerAddress, type RaftMemberInfo } from '../consensus/replicator/index.js';
import { httpAddress, memberPortAddress, rpcAddress } from './addresses.js';

const NAMESERVICE_NAME = /^[A-Za-z0-9][\w-]{0,62}$/;

/** What the configuration says about a group that is not the root group of its federation. */
export interface AdditionalNameserviceConfig {
  readonly name: string;
  /** The RPC addresses of the root group. */
  readonly root: readonly string[];
}

/** What the configuration says about this node and the other members of its group. */
export interface NodeConfig {
  /** The node's advertised addresses, with the ports as configured. */
  readonly node: Omit<RaftMemberInfo, 'id'>;
  /** The member addresses (host:port) of the other members; empty for a single namenode and for a spare. */
  readonly contacts: readonly string[];
  /** True for a single namenode. */
  readonly isAlone: boolean;
  /** Undefined unless the group is an additional nameservice of a federation. */
  readonly additional: AdditionalNameserviceConfig | undefined;
}

/**
 * Bytes of entries that are kept in memory for members that are a little behind. Members that are further behind get
 * entries from the journal. PERF: these entries outlive the young generation, and they cost the garbage collector more
 * than everything else in a change.
 */
const CACHE_BYTES = 2 << 20;
/**
 * Ticks of the election clock between two heartbeats. With more ticks, two members rarely become candidates at once.
 */
const TICKS_PER_HEARTBEAT = 8;
/**
 * The leader lease lasts slightly longer than the time until the next heartbeat is acknowledged, so that a leader
 * always holds one. It is no longer than that, because after the leader's process exits, the other members wait for the
 * lease to expire before they elect a new leader.
 */
const LEASE_TICKS = TICKS_PER_HEARTBEAT + 5;

/** The members are the nodes of rfs.raft.peers, or else the namenodes of this node's nameservice. */
export function nodeConfigOf(config: Config): NodeConfig {
  const rpc = rpcAddress(config);
  const own = formatAddress(rpc);
  const members =
    config.get(options.peers)?.map((address) => ({ rpc: formatAddress(address) })) ?? namenodesOfService(config);
  const node = advertisedAddressesOf(config, {
    rpc: rpc.port,
    http: httpAddress(config).port,
    member: memberPortAddress(config).port,
  });
  if (config.get(options.isSpare)) return { node, contacts: [], isAlone: false, additional: undefined };
  const contacts = members.filter((member) => member.rpc !== own).map(peerAddress);
  const additional = additionalNameserviceConfigOf(
    config,
    members.map((member) => member.rpc),
  );
  return { node, contacts, isAlone: contacts.length === 0, additional };
}

/** Undefined for a node of the root group, or of no federation. Throws StartRefused. */
function additionalNameserviceConfigOf(
  config: Config,
  members: readonly string[],
): AdditionalNameserviceConfig | undefined {
  const root = config.get(options.federationRoot)?.map(formatAddress) ?? [];
  // All nodes may share one configuration, so the root group may be this node's own group.
  const own = [formatAddress(rpcAddress(config)), ...members];
  if (root.length === 0 || root.some((address) => own.includes(address))) return undefined;
  const name = config.get(options.nameserviceId) ?? '';
  if (NAMESERVICE_NAME.test(name)) return { name, root };
  throw new StartRefused(
    `with ${options.federationRoot.key}, this node's nameservice needs a name of letters, digits, - and _. ` +
      `Set ${options.nameserviceId.key}, for example to ns2`,
  );
}

/** The port numbers that the node really listens on. */
export interface BoundPorts {
  readonly rpc: number;
  readonly http: number;
  readonly member: number;
}

/** This node's advertised addresses. */
export function advertisedAddressesOf(config: Config, ports: BoundPorts): Omit<RaftMemberInfo, 'id'> {
  const { host } = rpcAddress(config);
  const http = httpAddress(config);
  const rpc = formatAddress({ host, port: ports.rpc });
  return {
    name: config.get(options.namenodeId) ?? rpc,
    role: config.get(options.role),
    rpc,
    http: formatAddress({ host: isWildcardAddress(http.host) ? host : http.host, port: ports.http }),
    peer: formatAddress({ host: memberPortAddress(config).host, port: ports.member }),
  };
}

export function electionTimingOf(config: Config, nodeConfig: NodeConfig): ElectionTiming {
  const tickMs = Math.max(1, Math.round(config.get(options.peerHeartbeatMs) / TICKS_PER_HEARTBEAT));
  const electionTicks = Math.ceil(config.get(options.electionTimeoutMs) / tickMs);
  return {
    tickMs,
    heartbeatTicks: TICKS_PER_HEARTBEAT,
    electionTicks,
    leaseTicks: Math.min(LEASE_TICKS, electionTicks),
    cacheBytes: nodeConfig.isAlone ? 0 : CACHE_BYTES,
  };
}

/** The nameservice of this namenode, if it has several namenodes. */
function nameserviceOf(config: Config): string | undefined {
  const nameservice = ownNameservice(config);
  if (nameservice === undefined) return undefined;
  return (config.suffixed(options.namenodeIds, nameservice) ?? []).length < 2 ? undefined : nameservice;
}

function namenodesOfService(config: Config): readonly Pick<RaftMemberInfo, 'rpc' | 'peer'>[] {
  const nameservice = nameserviceOf(config);
  if (nameservice === undefined) return [];
  return (config.suffixed(options.namenodeIds, nameservice) ?? []).flatMap((id) => {
    const rpc = config.suffixed(options.namenodeRpcAddress, nameservice, id);
    const peer = config.suffixed(options.memberAddress, nameservice, id);
    return rpc === undefined ? [] : [{ rpc: formatAddress(rpc), peer: peer && formatAddress(peer) }];
  });
}
