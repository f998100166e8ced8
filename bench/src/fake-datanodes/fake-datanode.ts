import { randomUUID } from 'node:crypto';
import { userInfo } from 'node:os';
import { ByteWriter } from '@rfs/base/bytes';
import {
  type BlockProto,
  DatanodeCommandProto_Type as CommandType,
  type DatanodeCommandProto,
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
/** Length of one buffer of a full report. */
const BUFFER_BYTES = 1 << 17;
const LONGEST_ENTRY_BYTES = 31;

/**
 * A datanode without data. It registers, sends heartbeats, and reports the replicas that it is told to have. After a
 * restart of the namenode it behaves like a real datanode: it registers again and reports everything.
 */
export class FakeDatanode {
  readonly uuid = randomUUID();
  readonly storageId = `DS-${randomUUID()}`;
  private readonly address: string;
  private readonly heartbeatMs: number;
  /** The full report, encoded while replicas are added, so that no time is spent on encoding when it is sent. */
  private readonly encoded: Uint8Array[] = [];
  private writer = new ByteWriter(BUFFER_BYTES);
  private replicaCount = 0;
  private prepared: EncodedCalls | undefined;
  private reports: LoadConnection | undefined;
  private beats: LoadConnection | undefined;
  private registration: DatanodeRegistrationProto;
  private poolId = '';
  private timer: NodeJS.Timeout | undefined;
  private stopped = false;

  private constructor(address: string, index: number, heartbeatMs: number) {
    this.address = address;
    this.heartbeatMs = heartbeatMs;
    this.registration = {
      datanodeID: {
        ipAddr: '127.0.0.1',
        hostName: 'localhost',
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
  static async start(address: string, index: number, heartbeatMs = HEARTBEAT_MS): Promise<FakeDatanode> {
    const datanode = new FakeDatanode(address, index, heartbeatMs);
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
    for (const { blockId, numBytes = 0, genStamp } of blocks) {
      if (this.writer.offset + LONGEST_ENTRY_BYTES > BUFFER_BYTES) this.encoded.push(this.writer.take(BUFFER_BYTES));
      // BlockListAsLongs: id, length, generation stamp and the state FINALIZED, as varints.
      this.writer.zigzagId(blockId);
      this.writer.varint64(numBytes);
      this.writer.varint64(genStamp);
      this.writer.varint32(0);
      this.replicaCount++;
    }
  }

  /** Reports every replica. */
  async fullReport(): Promise<void> {
    const calls = this.prepared ?? this.encodeFullReport();
    this.prepared = undefined;
    await (this.reports as LoadConnection).send(calls, 1, () => null, new Float64Array(1));
  }

  /**
   * Encodes the next full report now. For ten million replicas this takes a second, which a real datanode would not take from
   * the namenode's machine.
   */
  prepareFullReport(): void {
    this.prepared = this.encodeFullReport();
  }

  stop(): void {
    this.stopped = true;
    clearTimeout(this.timer);
    this.disconnect();
  }

  private encodeFullReport(): EncodedCalls {
    const message = {
      registration: this.registration,
      blockPoolId: this.poolId,
      reports: [
        {
          storage: this.storage(),
          blocks: [],
          numberOfBlocks: this.replicaCount,
          blocksBuffers: [...this.encoded, this.writer.written()],
        },
      ],
      context: { totalRpcs: 1, curRpc: 0, id: process.hrtime.bigint(), leaseId: 0n },
    };
    return (this.reports as LoadConnection).encode(1, () => ({ method: 'blockReport', message }));
  }

  private async join(): Promise<void> {
    this.reports = await LoadConnection.open(this.address, protocols.datanode, USER);
    this.beats = await LoadConnection.open(this.address, protocols.datanode, USER);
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
    await this.fullReport();
  }

  private beatLater(): void {
    if (this.stopped) return;
    this.timer = setTimeout(() => {
      this.beat()
        .then(({ cmds }) => this.obey(cmds))
        .then(
          () => this.beatLater(),
          () => this.rejoinLater(),
        );
    }, this.heartbeatMs);
  }

  private rejoinLater(): void {
    this.disconnect();
    clearTimeout(this.timer);
    if (this.stopped) return;
    this.timer = setTimeout(() => this.join().catch(() => this.rejoinLater()), RECONNECT_MS);
  }

  /** A namenode that does not know the datanode, or no longer knows it, says so in its answer to a heartbeat. */
  private async obey(commands: readonly DatanodeCommandProto[]): Promise<void> {
    if (commands.some(({ cmdType }) => cmdType === CommandType.RegisterCommand)) await this.register();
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
      requestFullBlockReportLease: false,
      slowPeers: [],
      slowDisks: [],
      rfsDigests: [],
      rfsFailedPulls: [],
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
export async function startFakeDatanodes(
  address: string,
  count: number,
  heartbeatMs?: number,
): Promise<FakeDatanode[]> {
  const datanodes: FakeDatanode[] = [];
  while (datanodes.length < count) {
    const group = Array.from({ length: Math.min(STARTED_AT_A_TIME, count - datanodes.length) }, (_, at) =>
      FakeDatanode.start(address, datanodes.length + at, heartbeatMs),
    );
    datanodes.push(...(await Promise.all(group)));
  }
  return datanodes;
}
