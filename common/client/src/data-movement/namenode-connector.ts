import type { Address, Config } from '@rfs/base/config';
import type { Clock, Random } from '@rfs/base/env';
import { FailureError, isFailure, orThrow } from '@rfs/base/failure';
import { type Network, systemNetwork } from '@rfs/base/network';
import { exceptionSpecOf } from '@rfs/protocol/exceptions';
import type {
  BlocksWithLocationsProto,
  DatanodeIDProto,
  DatanodeStorageReportProto,
  StorageTypeProto,
  TokenProto,
} from '@rfs/protocol/messages';
import { AccessModeProto, DatanodeReportTypeProto, RollingUpgradeActionProto } from '@rfs/protocol/messages';
import {
  type Credentials,
  callAsync,
  type MessageOf,
  protocols,
  ReconnectingRpcClient,
  RpcClientIdentity,
} from '@rfs/protocol/rpc';
import {
  type BlockAccessRequest,
  BlockKeys,
  type BlockTokenFormat,
  blockTokenFormatOf,
  EMPTY_TOKEN,
} from '@rfs/protocol/tokens';
import { DfsClient } from '../dfs/index.js';
import { NamenodeGroup, namenodesOf } from '../namenodes/index.js';
import { DatanodeDialer } from '../network/index.js';
import { clientSettings } from '../settings/index.js';
import { type ReplaceBlockOptions, type ReplicaMove, replaceBlock } from './replace-block.js';

type Methods = typeof protocols.namenode.methods;
type DatanodeMethods = typeof protocols.clientDatanode.methods;

/** The superuser who moves data. `config` must be loaded with `clientOptions`. */
interface Operator {
  readonly config: Config;
  readonly user: string;
  readonly credentials: Credentials | undefined;
  /** By default that of this machine. */
  readonly network?: Network;
}

/** A filesystem with the calls that the balancer, the mover and conversions need (NameNodeConnector). */
export class NamenodeConnector {
  readonly files: DfsClient;
  readonly namenodes: NamenodeGroup;
  readonly clock: Clock;
  readonly random: Random;
  private readonly dialer: DatanodeDialer;
  private readonly tokenFormat: BlockTokenFormat;
  private keys: { readonly value: BlockKeys | undefined; readonly untilMs: number } | undefined;
  private readonly servers: readonly ReconnectingRpcClient[];
  private current = 0;
  private readonly datanodes = new Map<string, ReconnectingRpcClient>();
  private readonly connectTo: (datanode: DatanodeIDProto) => ReconnectingRpcClient;

  constructor(authority: string, operator: Operator, clock: Clock, random: Random) {
    const { config, user, credentials, network = systemNetwork } = operator;
    const settings = clientSettings(config);
    const addresses: readonly Address[] = namenodesOf(authority, config);
    const { connectTimeoutMs, callTimeoutMs, pingMs, maxResponseBytes: maxFrameBytes } = settings;
    const timing = { connectTimeoutMs, callTimeoutMs, pingMs, maxFrameBytes };
    const identity = new RpcClientIdentity(random);
    // Each of the two clients reads the other's changes, which its own state id would not cover.
    const login = { user, credentials, clock, network, linearizableReads: true };
    this.files = new DfsClient({ ...login, authority, config, random: random.fork('files') });
    this.namenodes = new NamenodeGroup({ ...login, addresses, name: authority, settings, random });
    const fetchKey = async () => (await this.namenodes.call('getDataEncryptionKey', {})).dataEncryptionKey;
    this.dialer = new DatanodeDialer(settings, clock, fetchKey, network);
    this.tokenFormat = blockTokenFormatOf(config);
    this.clock = clock;
    this.random = random.fork('connector');
    const caller = { user, credentials, identity, clock, network, ...timing };
    this.servers = addresses.map(
      ({ host, port }) => new ReconnectingRpcClient({ host, port, protocol: protocols.namenode, ...caller }),
    );
    this.connectTo = ({ hostName, ipAddr, ipcPort: port }) => {
      const host = settings.useDatanodeHostname ? hostName : ipAddr;
      return new ReconnectingRpcClient({ host, port, protocol: protocols.clientDatanode, ...caller });
    };
  }

  async blockPoolId(): Promise<string> {
    const { info } = await this.request('versionRequest', {});
    return info.blockPoolID;
  }

  /** The storages of every live datanode. */
  async reports(): Promise<DatanodeStorageReportProto[]> {
    const { LIVE } = DatanodeReportTypeProto;
    return (await this.namenodes.call('getDatanodeStorageReport', { type: LIVE })).datanodeStorageReports;
  }

  /** True while an upgrade is not finalized. Then the sources do not delete moved blocks. */
  async isUpgrading(): Promise<boolean> {
    const { isUpgradeFinalized } = await this.request('isUpgradeFinalized', {});
    if (!isUpgradeFinalized) return true;
    const { rollingUpgradeInfo } = await this.namenodes.call('rollingUpgrade', {
      action: RollingUpgradeActionProto.QUERY,
    });
    return rollingUpgradeInfo !== undefined && rollingUpgradeInfo.finalizeTime === 0;
  }

  /** Up to about `sizeBytes` of blocks that have a replica on a datanode's storages of this type. */
  async blocksOf(
    datanode: DatanodeIDProto,
    storageType: StorageTypeProto,
    sizeBytes: number,
    minBlockBytes: number,
    hotBlockMs: number,
  ): Promise<BlocksWithLocationsProto['blocks']> {
    const request = { size: sizeBytes, minBlockSize: minBlockBytes, timeInterval: hotBlockMs, storageType };
    return (await this.request('getBlocks', { datanode, ...request })).blocks.blocks;
  }

  /** True if the namenode places blocks by a ring. It reports this in the getBlocks response for any datanode. */
  async usesRing(datanode: DatanodeIDProto): Promise<boolean> {
    return (await this.request('getBlocks', { datanode, size: 1, minBlockSize: 0 })).rfsRing === true;
  }

  /** Up to about `sizeBytes` of blocks whose replica on the datanode belongs on `rfsTarget`. Only under a ring. */
  async misplacedOn(datanode: DatanodeIDProto, sizeBytes: number): Promise<BlocksWithLocationsProto['blocks']> {
    return (await this.request('getBlocks', { datanode, size: sizeBytes, minBlockSize: 0, rfsMisplaced: true })).blocks
      .blocks;
  }

  /** Resolves when the target has the replica. Throws FailureError or BlockPinned. */
  async replace(move: ReplicaMove, options: ReplaceBlockOptions): Promise<void> {
    await replaceBlock({ dialer: this.dialer, clock: this.clock }, move, await this.moveToken(move.block), options);
  }

  /** Calls a datanode (ClientDatanodeProtocol). Throws FailureError. */
  async callDatanode<Name extends keyof DatanodeMethods & string>(
    datanode: DatanodeIDProto,
    method: Name,
    request: MessageOf<DatanodeMethods[Name]['request']>,
  ): Promise<MessageOf<DatanodeMethods[Name]['response']>> {
    const address = `${datanode.ipAddr}:${datanode.ipcPort}`;
    const client = this.datanodes.get(address) ?? this.connectTo(datanode);
    this.datanodes.set(address, client);
    return orThrow(await callAsync(client, protocols.clientDatanode, method, request));
  }

  /** A token with which one datanode takes a block from another (KeyManager). */
  private async moveToken(block: BlockAccessRequest['block']): Promise<TokenProto> {
    const nowMs = this.clock.monotonicMs();
    if (this.keys === undefined || nowMs >= this.keys.untilMs) {
      const { keys } = await this.request('getBlockKeys', {});
      this.keys = keys?.isBlockTokenEnabled
        ? { value: new BlockKeys(keys, this.tokenFormat, this.clock), untilMs: nowMs + keys.keyUpdateInterval / 4 }
        : { value: undefined, untilMs: Number.POSITIVE_INFINITY };
    }
    return this.keys.value?.issue('balancer', block, [AccessModeProto.REPLACE, AccessModeProto.COPY]) ?? EMPTY_TOKEN;
  }

  close(): void {
    for (const each of [...this.servers, ...this.datanodes.values(), this.namenodes, this.files]) each.close();
  }

  /** Calls the namenode that responded last, or the others if it is in standby or unreachable. Throws FailureError. */
  private async request<Name extends keyof Methods & string>(
    method: Name,
    request: MessageOf<Methods[Name]['request']>,
  ): Promise<MessageOf<Methods[Name]['response']>> {
    for (let tries = 1; ; tries++) {
      const server = this.servers[this.current] as ReconnectingRpcClient;
      const result = await callAsync(server, protocols.namenode, method, request);
      if (!isFailure(result)) return result;
      const { retry } = exceptionSpecOf(result.code);
      if ((retry !== 'failover' && retry !== 'active') || tries >= this.servers.length) throw new FailureError(result);
      this.current = (this.current + 1) % this.servers.length;
    }
  }
}
