import type { Clock, Random } from '@rfs/base/env';
import { Failure, FailureError } from '@rfs/base/failure';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import type { Network } from '@rfs/base/network';
import { type DatanodeIDProto, type RecoveringBlockProto, ReplicaStateProto } from '@rfs/protocol/messages';
import type { Credentials } from '@rfs/protocol/rpc';
import { callAsync, type MessageOf, protocols, ReconnectingRpcClient, RpcClientIdentity } from '@rfs/protocol/rpc';
import {
  type Block,
  initReplicaRecovery,
  type ReplicaRecoveryInfo,
  type ReplicaStore,
  updateReplicaUnderRecovery,
} from '../store/index.js';
import { blockFromProto, blockToProto } from '../transfer/index.js';

/** A local or remote datanode that takes part in a recovery. */
export interface RecoveryPeer {
  /** Returns null when the datanode has no replica of the block. */
  init(command: RecoveringBlockProto): Promise<ReplicaRecoveryInfo | null>;
  /** Returns the id of the storage that has the recovered replica. */
  update(oldBlock: Block, recoveryId: GenerationStamp, newBlockId: BlockId, newBytes: number): Promise<string>;
  close(): void;
}

/** This datanode itself. */
export class LocalRecoveryPeer implements RecoveryPeer {
  private readonly store: ReplicaStore;

  constructor(store: ReplicaStore) {
    this.store = store;
  }

  init(command: RecoveringBlockProto): Promise<ReplicaRecoveryInfo | null> {
    return initReplicaRecovery(
      this.store,
      blockFromProto(command.block.b),
      command.newGenStamp,
      command.rfsLacksReplicas,
    );
  }

  async update(oldBlock: Block, recoveryId: GenerationStamp, newBlockId: BlockId, newBytes: number): Promise<string> {
    const volume = await updateReplicaUnderRecovery(this.store, oldBlock, recoveryId, newBlockId, newBytes);
    return volume.storageId;
  }

  close(): void {}
}

const ORIGINAL_STATES: Readonly<Partial<Record<ReplicaStateProto, ReplicaRecoveryInfo['originalState']>>> = {
  [ReplicaStateProto.FINALIZED]: 'FINALIZED',
  [ReplicaStateProto.RBW]: 'RBW',
  [ReplicaStateProto.RWR]: 'RWR',
  [ReplicaStateProto.TEMPORARY]: 'TEMPORARY',
};

export interface RemoteRecoveryPeerOptions {
  readonly user: string;
  readonly credentials?: Credentials | undefined;
  readonly clock: Clock;
  readonly random: Random;
  /** By default that of this machine. */
  readonly network?: Network;
  readonly timeoutMs: number;
  readonly useHostname: boolean;
}

type Methods = typeof protocols.interDatanode.methods;

/** Another datanode, called over InterDatanodeProtocol. */
export class RemoteRecoveryPeer implements RecoveryPeer {
  private readonly client: ReconnectingRpcClient;

  constructor(id: DatanodeIDProto, options: RemoteRecoveryPeerOptions) {
    const { user, clock, random, timeoutMs } = options;
    this.client = new ReconnectingRpcClient({
      host: options.useHostname ? id.hostName : id.ipAddr,
      port: id.ipcPort,
      user,
      credentials: options.credentials,
      protocol: protocols.interDatanode,
      identity: new RpcClientIdentity(random),
      clock,
      network: options.network,
      connectTimeoutMs: timeoutMs,
      callTimeoutMs: timeoutMs,
    });
  }

  async init(command: RecoveringBlockProto): Promise<ReplicaRecoveryInfo | null> {
    const { replicaFound, state, block, rfsIntactBytes } = await this.call('initReplicaRecovery', { block: command });
    if (!replicaFound || block === undefined) return null;
    const originalState = state === undefined ? undefined : ORIGINAL_STATES[state];
    if (originalState === undefined) throw new Error(`a replica in state ${state} cannot be recovered`);
    return {
      blockId: block.blockId as BlockId,
      generationStamp: block.genStamp as GenerationStamp,
      lengthBytes: block.numBytes ?? 0,
      originalState,
      intactBytes: rfsIntactBytes,
    };
  }

  async update(oldBlock: Block, recoveryId: GenerationStamp, newBlockId: BlockId, newBytes: number): Promise<string> {
    const request = { block: blockToProto(oldBlock), recoveryId, newLength: newBytes, newBlockId };
    return (await this.call('updateReplicaUnderRecovery', request)).storageUuid ?? '';
  }

  close(): void {
    this.client.close();
  }

  private async call<Name extends keyof Methods & string>(
    name: Name,
    request: MessageOf<Methods[Name]['request']>,
  ): Promise<MessageOf<Methods[Name]['response']>> {
    const response = await callAsync(this.client, protocols.interDatanode, name, request);
    if (response instanceof Failure) throw new FailureError(response);
    return response as MessageOf<Methods[Name]['response']>;
  }
}
