import { formatAddress, requireAddress } from '@rfs/base/address';
import { type Config, clientOptions } from '@rfs/base/config';
import { pause } from '@rfs/base/env';
import { FailureError, orThrow } from '@rfs/base/failure';
import { systemClock, systemRandom } from '@rfs/base/system';
import { namenodesOf, nameserviceOf } from '@rfs/client/namenodes';
import { raftGroupProtocol } from '@rfs/namenode/consensus/peers';
import { refusalError } from '@rfs/protocol/exceptions';
import type { Credentials } from '@rfs/protocol/rpc';
import {
  callAsync,
  type MessageOf,
  type Protocol,
  protocols,
  ReconnectingRpcClient,
  RpcClientIdentity,
  type RpcMethodSet,
} from '@rfs/protocol/rpc';
import type { ClientConfig } from '../../hadoop/index.js';

/** A namenode in the configuration. */
export interface ConfiguredNamenode {
  /** Its name in dfs.ha.namenodes. Without HA, this is its address. */
  readonly id: string;
  /** host:port of its RPC port. */
  readonly rpc: string;
}

type GroupMethods = typeof raftGroupProtocol.methods;
type HaMethods = typeof protocols.haService.methods;
export type RaftGroupDescription = MessageOf<GroupMethods['describe']['response']>;

const CONNECT_MS = 2000;
/** The same as HDFS's default of ha.failover-controller.cli-check.rpc-timeout.ms. */
const CALL_MS = 20_000;
/** A member that does not respond must not delay the table of all members for long. */
const DESCRIBE_MS = 1500;
/** How long commands to the leader are retried, because there is briefly no leader after one has died. */
const TIMEOUT_MS = 10_000;
const PAUSE_MS = 200;

/** The members of one group, which can be called individually. */
export class RaftGroupAdminClient {
  /** The namenodes in the configuration. */
  readonly services: readonly ConfiguredNamenode[];
  private readonly user: string;
  private readonly credentials: Credentials;
  private readonly identity = new RpcClientIdentity(systemRandom());
  private readonly clients = new Map<string, ReconnectingRpcClient>();

  /** @param authority a nameservice, or the address of a member */
  constructor({ config, user, credentials }: ClientConfig, authority: string) {
    this.user = user;
    this.credentials = credentials;
    this.services = servicesOf(authority, config);
  }

  /** The address of a member. `id` is its id in the configuration, its name or Raft id in the group, or host:port. */
  async addressOf(id: string): Promise<string> {
    const known = this.services.find((service) => service.id === id);
    if (known !== undefined) return known.rpc;
    const { members } = await this.describe();
    const named = members.find(({ member }) => member.name === id || String(member.id) === id || member.rpc === id);
    if (named !== undefined) return named.member.rpc;
    throw refusalError('IllegalArgumentException', `Unable to determine service address for namenode '${id}'`);
  }

  /** The group as its leader sees it, or as another member sees it while there is no leader. Throws FailureError. */
  async describe(): Promise<RaftGroupDescription> {
    let refusal: unknown;
    let notJoined: FailureError | undefined;
    let found: RaftGroupDescription | undefined;
    for (const { rpc } of this.services) {
      try {
        const response = await this.group(rpc, 'describe', {});
        if (response.members.length === 0) {
          const text = `The namenode at ${rpc} has not joined its Raft group yet, nor has any other that responds. See its log`;
          notJoined = refusalError('IOException', text);
          continue;
        }
        const leader = response.members.find(({ member }) => member.id === response.leader);
        if (response.leading || leader === undefined) found ??= response;
        else return await this.group(leader.member.rpc, 'describe', {});
        if (response.leading) return response;
      } catch (error) {
        refusal = error;
      }
    }
    if (found === undefined) throw notJoined ?? refusal;
    return found;
  }

  /** Sends a command to the leader, whichever member that is. Throws FailureError. */
  async order(method: 'transfer' | 'remove', member: string): Promise<void> {
    const deadlineMs = systemClock.monotonicMs() + TIMEOUT_MS;
    for (let rpc = ''; ;) {
      try {
        const to = rpc === '' ? (this.services[0]?.rpc ?? '') : rpc;
        const { leaderRpc } = await this.group(to, method, { member });
        if (leaderRpc === undefined) return;
        rpc = leaderRpc;
      } catch (error) {
        const again =
          error instanceof FailureError && ['RetriableException', 'ConnectException'].includes(error.failure.code);
        if (!again || systemClock.monotonicMs() > deadlineMs) throw error;
        const next = 1 + this.services.findIndex((service) => service.rpc === rpc);
        rpc = this.services[next % this.services.length]?.rpc ?? '';
        await pause(systemClock, PAUSE_MS);
      }
    }
  }

  group<Name extends keyof GroupMethods & string>(
    rpc: string,
    method: Name,
    request: MessageOf<GroupMethods[Name]['request']>,
  ): Promise<MessageOf<GroupMethods[Name]['response']>> {
    return this.call(raftGroupProtocol, rpc, method, request, method === 'describe' ? DESCRIBE_MS : CALL_MS);
  }

  ha<Name extends keyof HaMethods & string>(
    rpc: string,
    method: Name,
    request: MessageOf<HaMethods[Name]['request']>,
  ): Promise<MessageOf<HaMethods[Name]['response']>> {
    return this.call(protocols.haService, rpc, method, request, CALL_MS);
  }

  close(): void {
    for (const client of this.clients.values()) client.close();
  }

  private async call<Methods extends RpcMethodSet, Name extends keyof Methods & string>(
    protocol: Protocol<Methods>,
    rpc: string,
    method: Name,
    request: MessageOf<Methods[Name]['request']>,
    timeoutMs: number,
  ): Promise<MessageOf<Methods[Name]['response']>> {
    return orThrow(await callAsync(this.clientOf(rpc, protocol), protocol, method, request, { timeoutMs }));
  }

  private clientOf(rpc: string, protocol: { readonly name: string }): ReconnectingRpcClient {
    const known = this.clients.get(rpc);
    if (known !== undefined) return known;
    const { user, credentials, identity } = this;
    const client = new ReconnectingRpcClient(
      {
        ...requireAddress(rpc),
        user,
        credentials,
        protocol,
        identity,
        clock: systemClock,
        connectTimeoutMs: CONNECT_MS,
      },
      { firstMs: 0, maxMs: 0 },
    );
    this.clients.set(rpc, client);
    return client;
  }
}

function servicesOf(authority: string, config: Config): ConfiguredNamenode[] {
  const nameservice = nameserviceOf(authority, config) ?? '';
  const ids = config.suffixed(clientOptions.namenodeIds, nameservice);
  const named = (ids ?? []).map((id) => ({
    id,
    address: config.suffixed(clientOptions.namenodeRpcAddress, nameservice, id),
  }));
  const found = named.flatMap(({ id, address }) =>
    address === undefined ? [] : [{ id, rpc: formatAddress(address) }],
  );
  if (found.length > 0) return found;
  return namenodesOf(authority, config).map((address) => ({ id: formatAddress(address), rpc: formatAddress(address) }));
}
