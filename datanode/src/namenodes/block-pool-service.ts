import type { BlockId } from '@rfs/base/ids';
import type { Logger } from '@rfs/base/log';
import {
  type BlockProto,
  ReceivedDeletedBlockInfoProto_BlockStatus as BlockStatus,
  DatanodeCommandProto_Type as CommandType,
  type DatanodeCommandProto,
  type DatanodeInfoProto,
  type DatanodeRegistrationProto,
  type ExportedBlockKeysProto,
  NNHAStatusHeartbeatProto_State as HaState,
  type LocatedBlockProto,
  type NamespaceInfoProto,
  type NNHAStatusHeartbeatProto,
  type ReceivedDeletedBlockInfoProto,
  type RfsSilentDatanodeProto,
  type RollingUpgradeStatusProto,
} from '@rfs/protocol/messages';
import type { RpcCaller } from '@rfs/protocol/rpc';
import { EMPTY_TOKEN } from '@rfs/protocol/tokens';
import type { IssuingNamenodeLookup } from '../commands/index.js';
import {
  type BadBlock,
  DamagedReplicas,
  type ReplicaFinder,
  ReplicaNameserviceTracker,
  type ReplicaPredicate,
} from '../reports/index.js';
import {
  type Block,
  type NamespaceIdentity,
  type ReplicaChangeListener,
  type ReplicaStore,
  type ReplicaView,
  restoreTrashForIncarnation,
  stateBeforeRecovery,
  type Volume,
} from '../store/index.js';
import { blockFromProto, blockToProto } from '../transfer/index.js';
import { ActiveNamenodeTracker } from './active-namenode.js';
import { type DatanodeIdentity, registrationOf } from './identity.js';

/** How long the free space of the volumes is cached. */
const SPACE_FRESH_MS = 1000;

/** The state kept per nameservice. Transaction ids and member numbers are not comparable across nameservices. */
interface Nameservice {
  readonly choice: ActiveNamenodeTracker<BlockPoolActor>;
  /** The Raft group incarnation of each namenode whose last response claimed the active state. */
  readonly incarnations: Map<BlockPoolActor, number>;
  /**
   * True if namenodes of two Raft groups are active. Each would delete the other's replicas, so all commands are
   * ignored.
   */
  isSplit: boolean;
}

export interface BlockPoolServiceOptions {
  readonly log: Logger;
  readonly nowMs: () => number;
  /** The cluster id stored in the data directories at startup. */
  readonly storedClusterId?: string | undefined;
  /** The address is known when the ports are open. */
  readonly address: () => DatanodeIdentity;
  /**
   * Opens the replicas of the namespace. Called once, after the first response from a namenode.
   * @param acceptsUnverified true if that namenode accepts reports from saved replica maps
   */
  readonly open: (namespace: NamespaceIdentity, acceptsUnverified: boolean) => Promise<ReplicaStore>;
  /** Executes a command of an active namenode. */
  readonly execute: (command: DatanodeCommandProto, findIssuer: IssuingNamenodeLookup, nameservice: string) => void;
  /** Installs the block keys of a namenode. Throws if the datanode must not serve this namenode. */
  readonly addKeys: (keys: ExportedBlockKeysProto) => void;
  /** True for a replica that a namenode has commanded this datanode to delete. */
  readonly isPendingDeletion: ReplicaPredicate;
  /** Verifies a replica with the highest priority. */
  readonly verify: (block: Block) => void;
  /** Called with the status of a trial or a rolling upgrade. */
  readonly followTrial: (isFinalized: boolean) => void;
  /** Called for each heartbeat response of an active namenode, with the datanodes that it does not hear. */
  readonly onSilentDatanodes?: (silent: readonly RfsSilentDatanodeProto[]) => void;
  /** Called when the datanode cannot serve this namespace. */
  readonly fatal: (error: Error) => void;
}

/** The state of the datanode's connection to a namenode. */
export interface NamenodeConnectionStatus {
  /** host:port */
  readonly namenode: string;
  /** True while the datanode is registered and the namenode responds. */
  readonly connected: boolean;
  /** Time since the last successful heartbeat and the last full report, in ms; undefined before the first one. */
  readonly heartbeatMs: number | undefined;
  readonly reportMs: number | undefined;
}

/** What the service needs of the actor for one namenode. `NamenodeActor` documents the members. */
export interface BlockPoolActor {
  readonly name: string;
  readonly nameservice: string;
  readonly nameserviceNumber: number | undefined;
  readonly member: number | undefined;
  readonly lastHeartbeat: Promise<unknown>;
  readonly caller: RpcCaller;
  readonly isRegistered: boolean;
  readonly isSpare: boolean;
  readonly isReporting: boolean;
  readonly knowsOfShutdown: boolean;
  readonly contact: NamenodeConnectionStatus;
  queueReplica(volume: Volume, info: ReceivedDeletedBlockInfoProto): void;
  queueDigest(volume: Volume, info: ReceivedDeletedBlockInfoProto): void;
  queueBadBlock(block: BadBlock): void;
  start(): void;
  stop(): Promise<void>;
  connectionLost(): void;
  triggerHeartbeat(): void;
  triggerBlockReport(): void;
  reportToLeader(): void;
  registerAgain(): void;
}

/**
 * The namespace that a datanode serves, with all its namenodes (BPOfferService). A replica is reported to all namenodes
 * of the nameservice that owns it. Commands are accepted only from the active namenode of each nameservice.
 */
export class BlockPoolService
  implements Omit<ReplicaChangeListener, 'volumeFailed' | 'fileSkipped' | 'checkpointFailed' | 'assertionFailed'>
{
  readonly owners = new ReplicaNameserviceTracker((id) => (this.opened?.view(id) ?? null) !== null);
  private readonly options: BlockPoolServiceOptions;
  private actors: readonly BlockPoolActor[] = [];
  private namespace: NamespaceIdentity | null = null;
  private opening: Promise<ReplicaStore> | null = null;
  private opened: ReplicaStore | null = null;
  private readonly nameservices = new Map<string, Nameservice>();
  private readonly damaged: DamagedReplicas;
  /** By the incarnation id of a restored namespace, the volumes whose trash is restored. An added volume replaces the store's array. */
  private readonly restoredVolumes = new Map<number, readonly Volume[]>();
  /** The running restore of the trash. All namenodes wait for it. */
  private trashRestore: Promise<void> | undefined;
  private spaceMs = Number.NEGATIVE_INFINITY;
  private shuttingDown = false;

  constructor(options: BlockPoolServiceOptions) {
    this.options = options;
    this.damaged = new DamagedReplicas(() => this.opened, options.log);
  }

  add(actor: BlockPoolActor): void {
    this.actors = [...this.actors, actor];
  }

  /** Forgets an actor that has stopped. */
  remove(actor: BlockPoolActor): void {
    this.actors = this.actors.filter((other) => other !== actor);
    this.deregister(actor);
  }

  /** Removes the actor from the HA state of its nameservice. */
  deregister(actor: BlockPoolActor): void {
    const { choice, incarnations } = this.nameserviceOf(actor);
    choice.forget(actor);
    incarnations.delete(actor);
  }

  /** Null until the handshake with a namenode has identified the namespace. */
  get store(): ReplicaStore | null {
    return this.opened;
  }

  get isPendingDeletion(): ReplicaPredicate {
    return this.options.isPendingDeletion;
  }

  /** Undefined while the datanode belongs to no cluster. */
  get clusterId(): string | undefined {
    return this.namespace?.clusterId ?? this.options.storedClusterId;
  }

  get poolId(): string {
    return this.namespace?.blockPoolId ?? '';
  }

  get namenodes(): readonly BlockPoolActor[] {
    return this.actors;
  }

  /**
   * The namenodes of each nameservice, for a query about a block. The nameservice that probably has the block comes first,
   * and within each the active namenode.
   */
  callersFor({ blockId, generationStamp }: Block): RpcCaller[][] {
    const owner = this.owners.probableOwner(blockId, generationStamp);
    const rank = (actor: BlockPoolActor) =>
      Number(actor.nameserviceNumber !== owner) * 2 + Number(!this.isActive(actor));
    const callers = new Map<string, RpcCaller[]>();
    for (const { nameservice, caller } of this.actors.toSorted((a, b) => rank(a) - rank(b)))
      callers.set(nameservice, [...(callers.get(nameservice) ?? []), caller]);
    return [...callers.values()];
  }

  /**
   * Returns the actor that reports to a namenode. A namenode known at several addresses has one actor per address. The
   * actor that is already reporting is preferred; otherwise the result is `requester`.
   */
  reporterTo(member: number, requester: BlockPoolActor): BlockPoolActor {
    const all = this.actors.filter((actor) => actor.member === member && actor.nameservice === requester.nameservice);
    const reporter = all.find(({ isReporting }) => isReporting) ?? requester;
    for (const other of all) this.nameserviceOf(requester).choice.replace(other, reporter);
    return reporter;
  }

  /**
   * Prepares for shutdown by immediately reporting zero free space to all namenodes, so that both rfs and Apache
   * namenodes stop placing pipelines on this datanode.
   */
  announceShutdown(): void {
    this.shuttingDown = true;
    for (const actor of this.actors) actor.triggerHeartbeat();
  }

  get isShuttingDown(): boolean {
    return this.shuttingDown;
  }

  /** True when every reachable namenode knows about the shutdown and about all changes of this datanode's replicas. */
  get isShutdownKnown(): boolean {
    return this.actors.every((actor) => actor.knowsOfShutdown);
  }

  isActive(namenode: BlockPoolActor): boolean {
    const { choice, isSplit } = this.nameserviceOf(namenode);
    return choice.active === namenode && !isSplit;
  }

  /**
   * Returns the latest heartbeats to the namenodes of the other nameservices. A response in flight may command the
   * deletion of an excess replica whose block has since moved to another nameservice. The destination nameservice must
   * not receive that replica in a full report.
   */
  heartbeatsToOthers({ nameservice }: BlockPoolActor): Promise<unknown>[] {
    const others = this.actors.filter((actor) => actor.nameservice !== nameservice && actor.isReporting);
    return others.map(({ lastHeartbeat }) => lastHeartbeat);
  }

  /** The registration of this datanode. */
  registration(): DatanodeRegistrationProto | null {
    return this.namespace === null ? null : registrationOf(this.options.address(), this.namespace);
  }

  /**
   * Processes the namespace information from a namenode's handshake. The first call opens the replica store. Later
   * calls only check that the namespace is the same.
   * @returns the registration to send. Throws if the namespace differs, or if the namenode must not be served yet
   */
  async accept(actor: BlockPoolActor, info: NamespaceInfoProto): Promise<DatanodeRegistrationProto> {
    const namespace = {
      namespaceId: info.storageInfo.namespceID | 0,
      clusterId: info.storageInfo.clusterID,
      cTime: info.storageInfo.cTime,
      blockPoolId: info.blockPoolID,
    };
    const acceptsUnverified = info.rfsAcceptsUnverified === true;
    const known = this.namespace;
    if (known === null) {
      this.namespace = namespace;
      this.opening = this.options.open(namespace, acceptsUnverified);
    } else if (JSON.stringify(known) !== JSON.stringify(namespace)) {
      throw new Error(
        `${actor.name} serves ${JSON.stringify(namespace)}, but this datanode serves ${JSON.stringify(known)}`,
      );
    }
    try {
      this.opened = await this.opening;
    } catch (error) {
      this.options.fatal(error as Error);
      throw error;
    }
    if (this.opened?.hasUnverifiedVolumes && !acceptsUnverified)
      throw new Error(
        `${actor.name} would trust unverified replicas, so the registration waits for their verification`,
      );
    if (info.rfsRestoredIncarnationId !== undefined) await this.restoreTrash(info.rfsRestoredIncarnationId);
    if (info.state === HaState.ACTIVE) this.nameserviceOf(actor).choice.presumeActive(actor);
    return registrationOf(this.options.address(), namespace);
  }

  /**
   * The restore of another backup may have moved blocks of this namespace to the replica trash. They must be back before the
   * registration, or fsck would take them as lost. The datanode registers again whenever it gets a volume.
   */
  private async restoreTrash(incarnationId: number): Promise<void> {
    const store = this.opened!;
    while (this.restoredVolumes.get(incarnationId) !== store.volumes) {
      const { volumes } = store;
      this.trashRestore ??= restoreTrashForIncarnation(store, incarnationId, this.options.log)
        .then(() => void this.restoredVolumes.set(incarnationId, volumes))
        .finally(() => {
          this.trashRestore = undefined;
        });
      await this.trashRestore;
    }
  }

  /**
   * Processes a registration response. Throws if this datanode requires block tokens and the namenode has them
   * disabled.
   */
  registered({ keys }: DatanodeRegistrationProto): void {
    this.options.addKeys(keys);
  }

  /** Processes the HA state in a namenode's heartbeat response. */
  onActiveClaim(actor: BlockPoolActor, { state, txid }: NNHAStatusHeartbeatProto, incarnationId?: number): void {
    const { options } = this;
    this.checkSplit(actor, state === HaState.ACTIVE ? incarnationId : undefined);
    const { choice } = this.nameserviceOf(actor);
    const believed = choice.believedTxid;
    const wasActive = choice.active === actor;
    const verdict = choice.onHeartbeatResponse(actor, state === HaState.ACTIVE, txid);
    // The former leader forgets the damaged replicas when it steps down.
    if (!wasActive && choice.active === actor) {
      for (const each of this.actors) if (each.nameservice === actor.nameservice) this.repeatBadBlocks(each);
    }
    const facts = { namenode: actor.name, txid, believed };
    if (verdict === 'older')
      options.log.warn(
        'a claim to be active is older than the accepted one; if that namenode was restored, restart this datanode',
        facts,
      );
    else if (verdict === 'taken') {
      options.log.info('another namenode is active', facts);
      actor.reportToLeader();
    }
  }

  /**
   * Processes the rolling upgrade status in a heartbeat response. Called before the response's commands are executed.
   */
  onUpgradeStatus(actor: BlockPoolActor, status: RollingUpgradeStatusProto | undefined): void {
    if (status?.blockPoolId === this.poolId && this.isActive(actor))
      this.options.followTrial(status.finalized === true);
  }

  /** Processes the list of silent datanodes in a heartbeat response. */
  onSilentDatanodes(actor: BlockPoolActor, silent: readonly RfsSilentDatanodeProto[]): void {
    if (this.isActive(actor)) this.options.onSilentDatanodes?.(silent);
  }

  /**
   * Processes a command. Key updates and the command to register again are accepted from every namenode, all other
   * commands only from the active one (processCommandFromActor).
   */
  processCommands(actor: BlockPoolActor, command: DatanodeCommandProto): void {
    const { choice } = this.nameserviceOf(actor);
    if (command.cmdType === CommandType.RegisterCommand) actor.registerAgain();
    else if (command.keyUpdateCmd !== undefined) this.options.addKeys(command.keyUpdateCmd.keys);
    else if (this.isActive(actor)) this.options.execute(command, () => choice.active?.caller, actor.nameservice);
    else if (command.cmdType !== CommandType.NullDatanodeCommand) {
      this.options.log.debug('a command of a namenode that is not active was ignored', {
        namenode: actor.name,
        command: command.cmdType,
      });
    }
  }

  /**
   * Returns the volumes with their cached free space, and refreshes it in the background, so that heartbeats never wait
   * for a disk.
   */
  volumes(): readonly Volume[] {
    const volumes = this.opened?.volumes ?? [];
    const nowMs = this.options.nowMs();
    if (nowMs - this.spaceMs < SPACE_FRESH_MS) return volumes;
    this.spaceMs = nowMs;
    for (const volume of volumes) {
      if (volume.failure === null) volume.refreshSpace().catch((error) => this.opened?.diskError(volume, error));
    }
    return volumes;
  }

  receiving(replica: { blockId: number; generationStamp: number; receivedBytes: number; volume: Volume }): void {
    const { blockId, generationStamp, receivedBytes, volume } = replica;
    this.owners.recordWrite(blockId as BlockId, generationStamp);
    this.report(volume, {
      block: { blockId, genStamp: generationStamp, numBytes: receivedBytes },
      status: BlockStatus.RECEIVING,
    });
  }

  received(block: Block, volume: Volume, digest: Uint8Array | null, deleteHint: string): void {
    // A replica without a digest was appended to or recovered, so it may still have its damaged bytes.
    if (digest !== null) this.damaged.delete(block.blockId);
    else if (this.damaged.find(block.blockId) !== undefined) this.options.verify(block);
    this.report(volume, receivedInfo(block, digest, deleteHint));
  }

  digestComputed(block: Block, volume: Volume, digest: Uint8Array): void {
    const info = receivedInfo(block, digest, '');
    for (const actor of this.actors) actor.queueDigest(volume, info);
  }

  /** Reports that a replica has passed the verification that a namenode requested. */
  verified(block: Block, volume: Volume, digest: Uint8Array): void {
    this.damaged.delete(block.blockId);
    const info = { ...receivedInfo(block, digest, ''), rfsVerified: true };
    for (const actor of this.actors) actor.queueDigest(volume, info);
  }

  /** Verifies replicas at the request of a namenode. Requests from standby namenodes are ignored. */
  verify(actor: BlockPoolActor, blocks: readonly BlockProto[]): void {
    if (!this.isActive(actor)) return;
    for (const { blockId, genStamp: generationStamp, numBytes } of blocks) {
      this.options.verify(blockFromProto({ poolId: this.poolId, blockId, generationStamp, numBytes }));
    }
  }

  deleted(blockId: number, generationStamp: number, volume: Volume): void {
    this.damaged.delete(blockId as BlockId);
    this.report(volume, { block: { blockId, genStamp: generationStamp, numBytes: 0 }, status: BlockStatus.DELETED });
  }

  /** Reports a replica again, because a namenode has outdated information about it. */
  reportAgain(view: ReplicaView): void {
    this.report(view.volume, this.stateOf(view));
  }

  /** @inheritdoc ReplicaFinder */
  readonly find: ReplicaFinder = (id) => {
    const view = this.opened?.view(id) ?? null;
    if (view === null || this.options.isPendingDeletion(id, view.generationStamp)) return undefined;
    return { volume: view.volume, info: this.stateOf(view) };
  };

  /** Reports a damaged replica to every namenode. */
  reportBad(block: Block, volume: Volume): void {
    this.damaged.add(block, volume);
    for (const actor of this.actors) actor.queueBadBlock(block.blockId);
  }

  /**
   * Reports the damaged replicas again. A namenode discards such a report while it does not know the replica, which is
   * the usual case when a whole cluster starts after a power loss. Apache's namenode also does so in standby.
   */
  repeatBadBlocks(actor: BlockPoolActor): void {
    for (const blockId of this.damaged.ids()) actor.queueBadBlock(blockId);
  }

  /** The entry for a report of bad blocks; undefined if the replica is no longer damaged. */
  locateBadBlock(block: BadBlock, { datanodeID }: DatanodeRegistrationProto): LocatedBlockProto | undefined {
    if (typeof block !== 'number') return block;
    const view = this.damaged.find(block);
    const holder = { id: datanodeID, location: '/default-rack' };
    return view && badBlock({ ...view, poolId: this.poolId }, holder, [view.volume.storageId]);
  }

  /** Reports a damaged replica of another datanode, on any of its storages. */
  reportRemoteBad(block: Block, holder: DatanodeInfoProto): void {
    for (const actor of this.actors) actor.queueBadBlock(badBlock(block, holder, []));
  }

  /** @param incarnationId undefined unless the namenode claims to be active */
  private checkSplit(actor: BlockPoolActor, incarnationId: number | undefined): void {
    const nameservice = this.nameserviceOf(actor);
    const { incarnations, isSplit: wasSplit } = nameservice;
    for (const other of incarnations.keys()) if (!other.contact.connected) incarnations.delete(other);
    if (incarnationId === undefined) incarnations.delete(actor);
    else incarnations.set(actor, incarnationId);
    nameservice.isSplit = new Set(incarnations.values()).size > 1;
    if (nameservice.isSplit === wasSplit) return;
    const facts = { namenodes: [...incarnations.keys()].map(({ name }) => name) };
    if (wasSplit) this.options.log.info('only one Raft group is active again', facts);
    else
      this.options.log.error(
        'namenodes of two Raft groups are active; commands from both are ignored. See "rfs doctor"',
        facts,
      );
  }

  private nameserviceOf({ nameservice: name }: BlockPoolActor): Nameservice {
    const known = this.nameservices.get(name) ?? {
      choice: new ActiveNamenodeTracker<BlockPoolActor>(),
      incarnations: new Map(),
      isSplit: false,
    };
    this.nameservices.set(name, known);
    return known;
  }

  /** As in full reports, a recovery that is under way does not change the state. */
  private stateOf({ blockId, generationStamp, lengthBytes }: ReplicaView): ReceivedDeletedBlockInfoProto {
    const state = stateBeforeRecovery(this.opened?.openReplica(blockId));
    const status = state === 'FINALIZED' ? BlockStatus.RECEIVED : BlockStatus.RECEIVING;
    const block = { blockId, genStamp: generationStamp, numBytes: lengthBytes };
    return { block, status, rfsAwaitsRecovery: state === 'RWR' || undefined };
  }

  private report(volume: Volume, info: ReceivedDeletedBlockInfoProto): void {
    for (const actor of this.actors) actor.queueReplica(volume, info);
    this.owners.reported(info.block.blockId as BlockId, info.status === BlockStatus.DELETED);
  }
}

function receivedInfo(block: Block, digest: Uint8Array | null, deleteHint: string): ReceivedDeletedBlockInfoProto {
  const { blockId, generationStamp, lengthBytes } = block;
  return {
    block: { blockId, genStamp: generationStamp, numBytes: lengthBytes },
    status: BlockStatus.RECEIVED,
    ...(deleteHint === '' ? {} : { deleteHint }),
    ...(digest === null ? {} : { rfsDigest: digest }),
  };
}

function badBlock(block: Block, holder: DatanodeInfoProto, storageIDs: string[]): LocatedBlockProto {
  return {
    b: blockToProto(block),
    offset: 0,
    locs: [holder],
    corrupt: false,
    blockToken: EMPTY_TOKEN,
    isCached: [],
    storageTypes: [],
    storageIDs,
    blockTokens: [],
  };
}
