import type { Random } from '@rfs/base/env';
import type { BlockId } from '@rfs/base/ids';
import { ActiveNamenodeTracker } from '@rfs/datanode/namenodes';
import {
  type FullReportStepOptions,
  type NamenodeReportScope,
  ReplicaNameserviceTracker,
  type ReportedVolume,
  replicaStateToProto,
  VolumeBlockReport,
} from '@rfs/datanode/reports';
import {
  BlockCommandProto_Action as Action,
  type BlockCommandProto,
  ReceivedDeletedBlockInfoProto_BlockStatus as BlockStatus,
  DatanodeCommandProto_Type as CommandType,
  type DatanodeCommandProto,
  type DatanodeIDProto,
  type DatanodeRegistrationProto,
  NNHAStatusHeartbeatProto_State as HaState,
  type HeartbeatRequestProto,
  type NamespaceInfoProto,
  type StorageBlockReportProto,
} from '@rfs/protocol/messages';
import { assertInvariant, InvariantViolation } from '../world/invariant.js';
import { type ClockFaults, drawInitialWallClockMs, SimProcess } from '../world/process.js';
import { simDatanodeHostName } from '../world/racks.js';
import type { HeartbeatHaStatus, SimDatanode, SimWorld } from '../world/types.js';
import { incrementalReportEntry, SimDatanodeToNamenodeLink } from './namenode-link.js';
import { recoverAtOnce } from './recovery.js';
import { SimRepairExecutor } from './repairs.js';
import type { SimReplica } from './replica.js';
import { SimReplicaCache } from './sim-cache.js';

const PORT = 9866;
const CAPACITY_BYTES = 1 << 30;
/** The longest time that a deletion normally takes. */
const DELETE_MS = 150;
/** One in this many takes much longer. */
const SLOW_ONE_IN = 8;
const SLOW_MS = 6000;
/** The longest time for the verification of a saved replica map. */
const VERIFY_MS = 20_000;
/** The datanode with this number is like Apache's, which take no part in pulls, and do not report to a new leader. */
const APACHE_NUMBER = 3;

/** What a datanode knows about one group of namenodes. */
interface Nameservice {
  readonly name: string;
  readonly choice: ActiveNamenodeTracker<SimDatanodeToNamenodeLink>;
  /** The newest term in which a namenode said that it is the leader. */
  newestTerm: number;
}

/** @inheritdoc SimDatanode */
export class SimDatanodeMachine implements SimDatanode {
  copyFault: SimDatanode['copyFault'];
  readonly endpoint: number;
  ip: string;
  readonly rack: string;
  private readonly hostName: string;
  readonly replicas = new Map<number, SimReplica>();
  readonly isRfs: boolean;
  readonly cache: SimReplicaCache = new SimReplicaCache(this);
  readonly vanished = new Set<number>();
  volume: ReportedVolume;
  process: SimProcess | undefined;
  links: readonly SimDatanodeToNamenodeLink[] = [];
  owners = this.noOwners();
  isShuttingDown = false;
  private uuid: string;
  private disks = 0;
  private readonly world: SimWorld;
  private readonly random: Random;
  private readonly clock: ClockFaults;
  private readonly nameservices = new Map<SimWorld, Nameservice>();
  private deletions: { readonly id: number; readonly stamp: number }[] = [];
  private repairs!: SimRepairExecutor;
  /** From a clean stop until the verification: the replicas that the saved map has, but the disk does not. */
  private phantoms: Map<number, SimReplica> | undefined;

  constructor(world: SimWorld, endpoint: number, number: number) {
    this.world = world;
    this.endpoint = endpoint;
    this.ip = `10.0.0.${number + 1}`;
    this.hostName = simDatanodeHostName(number);
    this.rack = world.racks.get(this.hostName)!;
    this.uuid = `dn${number}`;
    this.random = world.random.fork(`datanode ${number}`);
    this.clock = {
      rate: 1 + (this.random.below(2001) - 1000) / 100_000,
      wallMs: drawInitialWallClockMs(this.random.fork('clock')),
    };
    this.volume = { storageId: `DS-${this.uuid}`, storageType: 'DISK' };
    this.isRfs = number !== APACHE_NUMBER;
  }

  get isOn(): boolean {
    return this.process !== undefined;
  }

  get isUnverified(): boolean {
    return this.phantoms !== undefined;
  }

  get id(): DatanodeIDProto {
    const { ip, hostName, uuid } = this;
    return { ipAddr: ip, hostName, datanodeUuid: uuid, xferPort: PORT, infoPort: 9864, ipcPort: 9867 };
  }

  start(): void {
    const { world } = this;
    const process = new SimProcess(world.scheduler, this.clock, (work) => {
      try {
        work();
      } catch (error) {
        if (error instanceof InvariantViolation) throw error;
        throw new InvariantViolation('exception', `${this.uuid}: ${(error as Error).stack}`);
      }
    });
    this.process = process;
    this.repairs = new SimRepairExecutor(world, this, this.random);
    for (const replica of this.replicas.values()) if (replica.state === 'RBW') replica.state = 'RWR';
    this.nameservices.clear();
    this.owners = this.noOwners();
    this.links = world.everyMember
      .filter(({ isJournalNode }) => !isJournalNode)
      .map((member) => new SimDatanodeToNamenodeLink(world, this, process, member, this.random));
    for (const link of this.links) link.next();
    if (this.isUnverified) process.setTimer(this.random.below(VERIFY_MS), () => this.verifySavedMap());
  }

  stop(lost: readonly number[]): void {
    const phantoms = this.phantoms ?? new Map();
    this.crash();
    this.phantoms = phantoms;
    for (const id of lost) {
      phantoms.set(id, this.replicas.get(id));
      this.replicas.delete(id);
      this.vanished.add(id);
      this.world.groupChecker.excuse(id);
    }
  }

  crash(): void {
    this.isShuttingDown = false;
    this.phantoms = undefined;
    this.process?.end();
    this.process = undefined;
    this.links = [];
    this.deletions = [];
    this.cache.clear();
  }

  loseDisk(): void {
    this.crash();
    for (const id of this.replicas.keys()) this.world.groupChecker.excuse(id);
    this.replicas.clear();
    this.vanished.clear();
    this.uuid = `${this.uuid.split('.')[0]}.${++this.disks}`;
    // The list of excluded hosts has the old address.
    if (this.disks % 2 === 1 && !this.world.leaving.has(this))
      this.ip = this.ip.replace(/^10\.0\.\d+/, `10.0.${this.disks % 256}`);
    this.volume = { storageId: `DS-${this.uuid}`, storageType: 'DISK' };
  }

  holds(id: number, stamp: number): boolean {
    const replica = this.replicas.get(id);
    return replica !== undefined && replica.stamp === stamp && replica.state === 'FINALIZED';
  }

  answers(endpoint: number): boolean {
    const { network } = this.world;
    return (
      this.process?.isPaused === false && (endpoint === this.endpoint || network.connects(endpoint, this.endpoint))
    );
  }

  store(id: number, replica: SimReplica): void {
    const old = this.replicas.get(id);
    this.replicas.set(id, replica);
    if (replica.state !== old?.state || replica.stamp !== old.stamp || old.state === 'FINALIZED') this.reportAgain(id);
  }

  registrationFor({ storageInfo }: NamespaceInfoProto): DatanodeRegistrationProto {
    const keys = {
      isBlockTokenEnabled: false,
      keyUpdateInterval: 0,
      tokenLifeTime: 0,
      currentKey: { keyId: 0, expiryDate: 0 },
      allKeys: [],
    };
    return {
      datanodeID: this.id,
      storageInfo,
      keys,
      softwareVersion: '3.4.1',
      rfsPulls: this.isRfs,
      rfsRelease: this.isRfs ? 'simulated' : undefined,
      rfsFederates: true,
      rfsGuardsGroups: true,
    };
  }

  heartbeatRequest(
    link: SimDatanodeToNamenodeLink,
    registration: DatanodeRegistrationProto,
    wantsLease: boolean,
  ): HeartbeatRequestProto {
    const { storageId } = this.volume;
    const { name, choice } = this.nameserviceOf(link);
    const report = {
      storageUuid: storageId,
      failed: false,
      capacity: CAPACITY_BYTES,
      dfsUsed: 0,
      remaining: this.isShuttingDown ? 0 : CAPACITY_BYTES,
      blockPoolUsed: 0,
      nonDfsUsed: 0,
      storage: { storageUuid: storageId },
    };
    return {
      registration,
      reports: [report],
      xmitsInProgress: this.repairs.xmitsInProgress,
      xceiverCount: this.repairs.xmitsInProgress,
      failedVolumes: 0,
      cacheCapacity: CAPACITY_BYTES,
      cacheUsed: 0,
      requestFullBlockReportLease: wantsLease,
      slowPeers: [],
      slowDisks: [],
      rfsDigests: [],
      rfsShuttingDown: this.isShuttingDown,
      rfsRepairs: this.repairs.status(name, link === choice.active),
    };
  }

  find(id: number): ReturnType<SimDatanode['find']> {
    const replica = this.replicas.get(id) ?? this.phantoms?.get(id);
    if (replica === undefined || this.isBeingDeleted(id, replica)) return undefined;
    const status = replica.state === 'FINALIZED' ? BlockStatus.RECEIVED : BlockStatus.RECEIVING;
    return { volume: this.volume, info: incrementalReportEntry(id, replica.stamp, replica.text.length, status) };
  }

  fullReport(
    scope: NamenodeReportScope,
    step: FullReportStepOptions,
  ): { report: StorageBlockReportProto; finalized: Map<number, number> } {
    const report = new VolumeBlockReport(this.volume, step);
    const finalized = new Map<number, number>();
    for (const [id, replica] of new Map([...(this.phantoms ?? []), ...this.replicas])) {
      const { state } = replica;
      if (this.isBeingDeleted(id, replica)) continue;
      if (!scope.hasInFullReport(id as BlockId, replica.stamp)) continue;
      report.add(id, replica.text.length, replica.stamp, replicaStateToProto(state), scope.isUnclaimed(id as BlockId));
      if (state === 'FINALIZED') finalized.set(id, replica.stamp);
    }
    return { report: report.proto(this.isUnverified), finalized };
  }

  heard(link: SimDatanodeToNamenodeLink, { status, term }: HeartbeatHaStatus): void {
    const claims = status.state === HaState.ACTIVE;
    const known = this.nameserviceOf(link);
    if (known.choice.onHeartbeatResponse(link, claims, status.txid) === 'taken') link.reportToLeader();
    if (claims) known.newestTerm = Math.max(known.newestTerm, term);
  }

  obey(link: SimDatanodeToNamenodeLink, command: DatanodeCommandProto, term: number): void {
    const { name, choice, newestTerm } = this.nameserviceOf(link);
    if (link !== choice.active) return;
    assertInvariant(
      term >= newestTerm,
      'deposed leader',
      () => `${this.uuid} obeys ${link.member.id}, leader of ${term}, after it has heard of ${newestTerm}`,
    );
    if (this.repairs.execute(name, command)) return;
    if (command.cmdType === CommandType.BlockRecoveryCommand) {
      for (const task of command.recoveryCmd?.blocks ?? []) {
        const outcome = recoverAtOnce(this.world, this, task);
        if (outcome !== undefined) link.commitRecovery(outcome);
      }
    } else if (command.blkIdCmd !== undefined) {
      this.cache.obey(command.blkIdCmd);
    } else if (command.blkCmd?.action === Action.INVALIDATE) {
      this.invalidate(command.blkCmd);
    }
  }

  verify(id: number): void {
    for (const link of this.links) link.verify(id);
  }

  private verifySavedMap(): void {
    for (const [id, { stamp }] of this.phantoms!)
      if (!this.replicas.has(id)) this.reportReplica(id, stamp, 0, BlockStatus.DELETED);
    this.phantoms = undefined;
  }

  private noOwners(): ReplicaNameserviceTracker {
    return new ReplicaNameserviceTracker((id) => this.replicas.has(id));
  }

  private nameserviceOf({ member: { world } }: SimDatanodeToNamenodeLink): Nameservice {
    const known = this.nameservices.get(world) ?? {
      name: String(this.nameservices.size),
      choice: new ActiveNamenodeTracker(),
      newestTerm: 0,
    };
    this.nameservices.set(world, known);
    return known;
  }

  private reportReplica(id: number, stamp: number, lengthBytes: number, status: BlockStatus): void {
    const info = incrementalReportEntry(id, stamp, lengthBytes, status);
    this.phantoms?.delete(id);
    for (const link of this.links) link.note(info);
    this.owners.reported(id as BlockId, status === BlockStatus.DELETED);
  }

  private invalidate({ blocks }: BlockCommandProto): void {
    for (const { blockId, genStamp } of blocks) this.deletions.push({ id: blockId, stamp: genStamp });
    if (this.deletions.length === blocks.length) this.deleteNext();
  }

  /** Tells the namenodes about a replica that has changed, or that does not fit an order. */
  reportAgain(id: number): void {
    const replica = this.replicas.get(id);
    if (replica === undefined) return;
    const { stamp, text, state } = replica;
    if (state !== 'FINALIZED') this.owners.recordWrite(id as BlockId, stamp);
    this.reportReplica(id, stamp, text.length, state === 'FINALIZED' ? BlockStatus.RECEIVED : BlockStatus.RECEIVING);
  }

  private isBeingDeleted(id: number, { stamp }: SimReplica): boolean {
    return this.deletions.some((command) => command.id === id && command.stamp === stamp);
  }

  /** Deletes replicas as ordered, one after another. */
  private deleteNext(): void {
    if (this.deletions.length === 0) return;
    const { random } = this;
    this.process!.setTimer(random.below(random.below(SLOW_ONE_IN) === 0 ? SLOW_MS : DELETE_MS), () => {
      const command = this.deletions.shift();
      if (command === undefined) return;
      const replica = this.replicas.get(command.id);
      if (replica?.stamp !== command.stamp) this.reportAgain(command.id);
      else {
        this.world.blockChecker.deleting(this, command.id, replica);
        this.replicas.delete(command.id);
        this.reportReplica(command.id, command.stamp, 0, BlockStatus.DELETED);
      }
      this.deleteNext();
    });
  }
}
