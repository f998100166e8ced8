import { randomUUID } from 'node:crypto';
import { userInfo } from 'node:os';
import {
  BlockCommandProto_Action as BlockAction,
  type BlockProto,
  DatanodeCommandProto_Type as CommandType,
  type DatanodeRegistrationProto,
  type DatanodeStorageProto,
  type HeartbeatResponseProto,
  type RegisterDatanodeResponseProto,
  ReceivedDeletedBlockInfoProto_BlockStatus as Status,
  type StorageReportProto,
  StorageTypeProto,
  type VersionResponseProto,
} from '@rfs/protocol/messages';
import { protocols } from '@rfs/protocol/rpc';
import { type EncodedCalls, LoadConnection } from '../load/index.js';
import { EncodedReplicas } from './encoded-replicas.js';

const HEARTBEAT_MS = 1000;
/** Datanodes start in groups, because a namenode accepts only so many connections at a time. */
const STARTED_AT_A_TIME = 50;
/** The pause before a datanode of rfs tries to reach a namenode again. */
const RECONNECT_MS = 75;
const CAPACITY_BYTES = 2 ** 50;
/** Any port will do: nobody connects to a fake datanode. */
const FIRST_PORT = 1001;
/** Only the user that runs the cluster may run datanodes. */
const USER = userInfo().username;

/** What the datanodes of a large cluster have in addition. */
interface FakeOptions {
  readonly heartbeatMs?: number;
  /** The local address of its connections. Datanodes with the same one have the same identity, so each can serve one namenode. */
  readonly host?: string;
  /** Gives the replicas for each full report, in place of those that it holds. Such reports wait for a lease. */
  readonly computeReplicas?: () => EncodedReplicas;
  /** Is called for each copy that the namenode orders, with the address of the target. */
  readonly copy?: (block: BlockProto, host: string) => void;
}

/**
 * A datanode without data. It registers, sends heartbeats, and reports the replicas that it is told to have. After a
 * restart of the namenode it behaves like a real datanode: it registers again and reports everything.
 */
export class FakeDatanode {
  readonly uuid: string;
  readonly storageId: string;
  /** The number of full reports that the namenode has answered. */
  fullReports = 0;
  private readonly address: string;
  private readonly options: FakeOptions;
  /** Encoded while replicas are added, so that no time is spent on that when they are reported. */
  private readonly held = new EncodedReplicas();
  private report: 'none' | 'needs lease' | 'sent' = 'none';
  private prepared: EncodedCalls | undefined;
  private reports: LoadConnection | undefined;
  private beats: LoadConnection | undefined;
  private registration: DatanodeRegistrationProto;
  private poolId = '';
  private timer: NodeJS.Timeout | undefined;
  private stopped = false;

  private constructor(address: string, index: number, options: FakeOptions) {
    this.uuid = options.host === undefined ? randomUUID() : `datanode-${options.host}`;
    this.storageId = `DS-${this.uuid}`;
    this.address = address;
    this.options = options;
    this.registration = {
      datanodeID: {
        ipAddr: options.host ?? '127.0.0.1',
        hostName: options.host ?? 'localhost',
        datanodeUuid: this.uuid,
        xferPort: FIRST_PORT + 3 * index,
        infoPort: FIRST_PORT + 3 * index + 1,
        ipcPort: FIRST_PORT + 3 * index + 2,
      },
      storageInfo: { layoutVersion: -57, namespceID: 0, clusterID: '', cTime: 0 },
      keys: {
        isBlockTokenEnabled: false,
        keyUpdateInterval: 0,
        tokenLifeTime: 0,
        currentKey: { keyId: 0, expiryDate: 0 },
        allKeys: [],
      },
      softwareVersion: '3.4.1',
    };
  }

  /** Registers and reports an empty storage. */
  static async start(address: string, index: number, options: FakeOptions = {}): Promise<FakeDatanode> {
    const datanode = new FakeDatanode(address, index, options);
    await datanode.join();
    return datanode;
  }

  /** The block pool that this datanode serves. */
  get pool(): string {
    return this.poolId;
  }

  /** Adds finalized replicas and reports them to the namenode in an incremental report. */
  async received(blocks: readonly BlockProto[]): Promise<void> {
    this.hold(blocks);
    await this.reports?.call('blockReceivedAndDeleted', {
      registration: this.registration,
      blockPoolId: this.poolId,
      blocks: [
        {
          storageUuid: this.storageId,
          storage: this.storage(),
          blocks: blocks.map((block) => ({ block, status: Status.RECEIVED })),
        },
      ],
    });
  }

  /** Adds finalized replicas without reporting them; the next full report contains them. */
  hold(blocks: Iterable<BlockProto>): void {
    for (const { blockId, numBytes = 0, genStamp } of blocks) this.held.add(blockId, numBytes, genStamp);
  }

  /** Reports every replica. */
  async fullReport(leaseId = 0n): Promise<void> {
    const calls = this.prepared ?? this.encodeFullReport(leaseId);
    this.prepared = undefined;
    await (this.reports as LoadConnection).send(calls, 1, () => null, new Float64Array(1));
    this.fullReports++;
  }

  /**
   * Encodes the next full report now. For ten million replicas this takes a second, which a real datanode would not take from
   * the namenode's machine.
   */
  prepareFullReport(): void {
    this.prepared = this.encodeFullReport(0n);
  }

  stop(): void {
    this.stopped = true;
    clearTimeout(this.timer);
    this.disconnect();
  }

  private encodeFullReport(leaseId: bigint): EncodedCalls {
    const replicas = this.options.computeReplicas?.() ?? this.held;
    const message = {
      registration: this.registration,
      blockPoolId: this.poolId,
      reports: [
        {
          storage: this.storage(),
          blocks: [],
          numberOfBlocks: replicas.count,
          blocksBuffers: replicas.buffers,
        },
      ],
      context: { totalRpcs: 1, curRpc: 0, id: process.hrtime.bigint(), leaseId },
    };
    return (this.reports as LoadConnection).encode(1, () => ({ method: 'blockReport', message }));
  }

  private async join(): Promise<void> {
    this.reports = await LoadConnection.open(this.address, protocols.datanode, USER, this.options.host);
    this.beats = await LoadConnection.open(this.address, protocols.datanode, USER, this.options.host);
    await this.register();
    this.beats.onClosed = () => this.rejoinLater();
    this.beatLater();
  }

  private async register(): Promise<void> {
    const { info } = await (this.reports as LoadConnection).call<VersionResponseProto>('versionRequest', {});
    this.poolId = info.blockPoolID;
    this.registration = { ...this.registration, storageInfo: { ...info.storageInfo, layoutVersion: -57 } };
    const reply = await (this.reports as LoadConnection).call<RegisterDatanodeResponseProto>('registerDatanode', {
      registration: this.registration,
    });
    this.registration = reply.registration;
    await this.beat();
    if (this.options.computeReplicas === undefined) await this.fullReport();
    else this.report = 'needs lease';
  }

  private beatLater(): void {
    if (this.stopped) return;
    this.timer = setTimeout(() => {
      this.beat()
        .then((answer) => this.obey(answer))
        .then(
          () => this.beatLater(),
          () => this.rejoinLater(),
        );
    }, this.options.heartbeatMs ?? HEARTBEAT_MS);
  }

  private rejoinLater(): void {
    this.disconnect();
    clearTimeout(this.timer);
    if (this.stopped) return;
    this.timer = setTimeout(() => this.join().catch(() => this.rejoinLater()), RECONNECT_MS);
  }

  /** A namenode that does not know the datanode, or no longer knows it, says so in its answer to a heartbeat. */
  private async obey({ cmds, fullBlockReportLeaseId = 0n, rfsWantsReport }: HeartbeatResponseProto): Promise<void> {
    if (cmds.some(({ cmdType }) => cmdType === CommandType.RegisterCommand)) return this.register();
    for (const { blkCmd } of cmds) {
      if (blkCmd?.action !== BlockAction.TRANSFER) continue;
      for (const [at, block] of blkCmd.blocks.entries())
        for (const { id } of blkCmd.targets[at]?.datanodes ?? []) this.options.copy?.(block, id.ipAddr);
    }
    if (this.report === 'needs lease' && fullBlockReportLeaseId !== 0n) void this.reportWith(fullBlockReportLeaseId);
    else if (this.report === 'none' && rfsWantsReport && this.options.computeReplicas) this.report = 'needs lease';
  }

  /** Heartbeats go on meanwhile. A report that fails is repeated with another lease. */
  private async reportWith(leaseId: bigint): Promise<void> {
    this.report = 'sent';
    this.report = await this.fullReport(leaseId).then(
      () => 'none',
      () => 'needs lease',
    );
  }

  private beat(): Promise<HeartbeatResponseProto> {
    const report: StorageReportProto = {
      storageUuid: this.storageId,
      failed: false,
      capacity: CAPACITY_BYTES,
      dfsUsed: 0,
      remaining: CAPACITY_BYTES,
      blockPoolUsed: 0,
      storage: this.storage(),
      nonDfsUsed: 0,
    };
    return (this.beats as LoadConnection).call('sendHeartbeat', {
      registration: this.registration,
      reports: [report],
      xmitsInProgress: 0,
      xceiverCount: 1,
      failedVolumes: 0,
      cacheCapacity: 0,
      cacheUsed: 0,
      requestFullBlockReportLease: this.report === 'needs lease',
      slowPeers: [],
      slowDisks: [],
      rfsDigests: [],
    });
  }

  private storage(): DatanodeStorageProto {
    return { storageUuid: this.storageId, state: 0, storageType: StorageTypeProto.DISK };
  }

  private disconnect(): void {
    this.reports?.close();
    this.beats?.close();
  }
}

/** Starts `count` fake datanodes. */
export async function startFakeDatanodes(address: string, count: number): Promise<FakeDatanode[]> {
  const datanodes: FakeDatanode[] = [];
  while (datanodes.length < count) {
    const group = Array.from({ length: Math.min(STARTED_AT_A_TIME, count - datanodes.length) }, (_, at) =>
      FakeDatanode.start(address, datanodes.length + at),
    );
    datanodes.push(...(await Promise.all(group)));
  }
  return datanodes;
}
