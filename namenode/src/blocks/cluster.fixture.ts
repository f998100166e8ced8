import { ByteWriter } from '@rfs/base/bytes';
import type { Failure } from '@rfs/base/failure';
import type { BlockId, GenerationStamp, InodeId } from '@rfs/base/ids';
import { HOT_STORAGE_POLICY } from '../namespace/index.js';
import { BlockManager } from './block-manager.js';
import { type BlockManagerConfig, DEFAULT_BLOCK_MANAGER_CONFIG } from './config.js';
import type { DatanodeCommand } from './datanodes/commands.js';
import type { Datanode } from './datanodes/datanode.js';
import type {
  DatanodeRegistration,
  FullBlockReport,
  IncrementalReportEntry,
  ParityFindings,
  RandomSource,
} from './types.js';
import { BlockState, ReplicaState, StorageType } from './types.js';

/** A test that needs a parity scan, the extension of safe mode or a separate limit of leases asks for it. */
const HARNESS_CONFIG: BlockManagerConfig = {
  ...DEFAULT_BLOCK_MANAGER_CONFIG,
  parityScanBytesPerSecond: 0,
  parityScanPeriodMs: 0,
  safeModeExtensionMs: 0,
  maxRfsReportLeases: undefined,
};

/** Random numbers with a seed, for tests (xorshift32). */
function testRandom(seed: number): RandomSource {
  let state = seed | 1;
  const uint32 = (): number => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return state >>> 0;
  };
  return {
    below: (bound) => uint32() % bound,
    fork: (name) => testRandom(seed + name.length * 7919),
  };
}

export interface TestReplica {
  readonly id: number;
  readonly stamp: number;
  readonly lengthBytes: number;
  readonly state?: ReplicaState;
  /** Any number. Replicas with different numbers differ. */
  readonly digest?: number;
}

const FREE_BYTES = 1e12;

/**
 * A block manager with datanodes dn0, dn1, ... on some racks. Each has one DISK storage. The time only advances when
 * the test says so.
 */
export class BlockManagerHarness {
  readonly blocks: BlockManager;
  nowMs = 1000;
  /** The type of a datanode's storage; DISK if there is no entry. */
  readonly types = new Map<number, StorageType>();
  /** More storages of datanodes. Each has as much space as the first one. */
  readonly moreStorages = new Map<number, readonly string[]>();
  policy = HOT_STORAGE_POLICY;
  /** What all datanodes report. */
  failedVolumes = 0;
  hasSkippedReplicas = false;
  /** The datanodes whose full reports come from a saved replica map. */
  readonly unverified = new Set<number>();
  /** What the next heartbeat of any datanode reports. */
  readonly failedRepairs: BlockId[] = [];
  /** The repair tasks that each datanode lists as in progress. */
  readonly repairsInProgress = new Map<number, Set<BlockId>>();
  /** What the heartbeats of each datanode say about parity. */
  readonly parity = new Map<number, ParityFindings>();
  /** The datanodes that register as guarding block groups, which Apache's do not. */
  readonly guarding = new Set<number>();
  /** The scheduling delays that datanodes report. */
  readonly delaysMs = new Map<number, number>();
  readonly livenessChanges: string[] = [];

  constructor(config: Partial<BlockManagerConfig> = {}, seed = 1) {
    this.blocks = new BlockManager(
      { ...HARNESS_CONFIG, ...config },
      testRandom(seed),
      () => this.policy,
      ({ hostAndPort, alive }) => this.livenessChanges.push(`${hostAndPort} ${alive ? 'alive' : 'dead'}`),
    );
  }

  /** Registers `count` datanodes on `racks` racks. Each one sends a heartbeat. */
  start(count: number, racks = 1): this {
    this.blocks.topology.setTable(
      new Map(Array.from({ length: count }, (_, i) => [testDatanodeIp(i), `/r${i % racks}`])),
    );
    for (let i = 0; i < count; i++) {
      this.register(i);
      this.heartbeat(i);
    }
    return this;
  }

  /** Makes this node a leader with a complete map, out of safe mode. Its datanodes have sent empty first reports. */
  lead(): this {
    this.blocks.endRebuild(1000 as GenerationStamp);
    this.blocks.setLeader(true, this.nowMs);
    for (const datanode of this.blocks.datanodeReport('LIVE')) {
      this.heartbeat(testDatanodeIndexOf(datanode));
      this.fullReport(testDatanodeIndexOf(datanode), []);
    }
    this.settle();
    return this;
  }

  register(i: number, more: Partial<DatanodeRegistration> = {}): Datanode | Failure {
    return this.blocks.datanodeHandler.register(
      {
        uuid: testDatanodeUuid(i),
        ipAddr: testDatanodeIp(i),
        hostName: `host${i}`,
        peerHostName: `host${i}`,
        xferPort: 9866,
        infoPort: 9864,
        infoSecurePort: 0,
        ipcPort: 9867,
        softwareVersion: '3.4.1',
        guardsGroups: this.guarding.has(i),
        ...more,
      },
      this.nowMs,
    );
  }

  heartbeat(i: number, remainingBytes = FREE_BYTES, xceiverCount = 0): readonly DatanodeCommand[] {
    return this.beat(i, remainingBytes, xceiverCount, false).commands;
  }

  /** The ids of the blocks that a datanode must check. */
  verifies(i: number): number[] {
    return this.beat(i, FREE_BYTES, 0, false).verify.map(({ id }) => id);
  }

  /** A datanode reports digests that it already had. */
  digests(i: number, replicas: readonly TestReplica[]): Failure | undefined {
    const writer = new ByteWriter(1 << 16);
    for (const replica of replicas) {
      writer.zigzagId(replica.id);
      writer.varint64(replica.lengthBytes);
      writer.varint64(replica.stamp);
      writer.uint32(replica.digest ?? 0);
      writer.uint32(0);
    }
    const digests = { storageId: testStorageId(i), count: replicas.length, entries: writer.copy() };
    return this.blocks.datanodeHandler.processDigests(testDatanodeUuid(i), [digests]);
  }

  /** True when the leader asks the datanode for a full report. */
  wantsReport(i: number): boolean {
    return this.beat(i, FREE_BYTES, 0, false).wantsReport;
  }

  lease(i: number): number {
    return this.beat(i, FREE_BYTES, 0, true).fullReportLeaseId;
  }

  /** All live datanodes send a heartbeat. Returns their commands by datanode. */
  heartbeats(): Map<number, readonly DatanodeCommand[]> {
    const commands = new Map<number, readonly DatanodeCommand[]>();
    for (const datanode of this.blocks.datanodeReport('LIVE')) {
      commands.set(testDatanodeIndexOf(datanode), this.heartbeat(testDatanodeIndexOf(datanode)));
    }
    return commands;
  }

  /** Queues a full report. `tick` or `settle` processes it. */
  fullReport(i: number, replicas: readonly TestReplica[], chunkBytes = 1 << 20): void {
    const refused = this.blocks.datanodeHandler.fullReport(
      testDatanodeUuid(i),
      [
        {
          ...encodeTestBlockReport(testStorageId(i), replicas, chunkBytes, this.types.get(i)),
          isUnverified: this.unverified.has(i),
        },
      ],
      { leaseId: 0, totalRpcs: 1, currentRpc: 0 },
      this.nowMs,
      (failure) => {
        if (failure !== undefined) throw new Error(failure.message);
      },
    );
    if (refused !== undefined) throw new Error(refused.message);
  }

  incremental(
    i: number,
    status: IncrementalReportEntry['status'],
    replica: TestReplica,
    deleteHint = '',
    verified = false,
  ): void {
    const block = {
      id: replica.id as BlockId,
      stamp: replica.stamp as GenerationStamp,
      lengthBytes: replica.lengthBytes,
    };
    const fingerprint = replica.digest === undefined ? undefined : { high: replica.digest, low: 0 };
    const storage = { id: testStorageId(i), type: this.types.get(i) ?? StorageType.DISK, health: 'NORMAL' } as const;
    this.blocks.datanodeHandler.incrementalReport(
      testDatanodeUuid(i),
      storage,
      [{ block, status, deleteHint, fingerprint, verified, awaitsRecovery: replica.state === ReplicaState.RWR }],
      this.nowMs,
    );
  }

  received(id: number, stamp: number, lengthBytes: number, ...datanodes: readonly number[]): void {
    for (const i of datanodes) this.incremental(i, 'RECEIVED', { id, stamp, lengthBytes });
  }

  /** Adds a complete block on the datanodes, with the same steps as when a client writes it. */
  write(id: number, replication: number, ...datanodes: readonly number[]): void {
    const expected = datanodes.map((i) => ({ datanodeUuid: testDatanodeUuid(i), storageId: testStorageId(i) }));
    this.blocks.events.blockAllocated(id as BlockId, 1001 as GenerationStamp, 1 as InodeId, replication, expected);
    this.received(id, 1001, 100, ...datanodes);
    this.blocks.events.blockCommitted(id as BlockId, 1001 as GenerationStamp, 100);
    this.blocks.events.blockCompleted(id as BlockId, 1001 as GenerationStamp, 100);
  }

  /** Adds a complete block from the store, without replicas. */
  restore(id: number, replication = 3): void {
    this.blocks.restore(
      id as BlockId,
      1 as InodeId,
      1001 as GenerationStamp,
      100,
      replication,
      BlockState.COMPLETE,
      [],
    );
  }

  /** Advances the time and does all sliced work. */
  advance(ms: number): void {
    this.nowMs += ms;
    this.settle();
  }

  /** Advances the time while all live datanodes but these send heartbeats. Their commands are dropped. */
  silence(ms: number, ...silent: readonly number[]): void {
    this.nowMs += ms;
    for (const i of this.blocks.datanodeReport('LIVE').map(testDatanodeIndexOf))
      if (!silent.includes(i)) this.heartbeat(i);
    this.settle();
  }

  settle(): void {
    for (let i = 0; i < 1000 && this.blocks.tick(this.nowMs, 1000); i++);
  }

  /** The numbers of the datanodes where the block can be read, in ascending order. */
  where(id: number): number[] {
    const found = this.blocks.locations(id as BlockId, undefined);
    return (found?.storages ?? []).map((storage) => testDatanodeIndexOf(storage.datanode)).sort((a, b) => a - b);
  }

  /** The datanode reports that it will stop soon. */
  leave(i: number): void {
    this.beat(i, 0, 0, false, true);
  }

  /** The whole response to a heartbeat. */
  beat(i: number, remainingBytes = FREE_BYTES, xceiverCount = 0, requestFullReportLease = false, shuttingDown = false) {
    const reports = [testStorageId(i), ...(this.moreStorages.get(i) ?? [])].map((id) => ({
      storage: { id, type: this.types.get(i) ?? StorageType.DISK, health: 'NORMAL' as const },
      failed: false,
      hasSkippedReplicas: this.hasSkippedReplicas,
      capacityBytes: FREE_BYTES,
      usedBytes: FREE_BYTES - remainingBytes,
      remainingBytes,
      blockPoolUsedBytes: 0,
      nonDfsUsedBytes: 0,
    }));
    const heartbeat = {
      reports,
      xceiverCount,
      schedulingDelayMs: this.delaysMs.get(i),
      xmitsInProgress: 0,
      failedVolumes: this.failedVolumes,
    };
    const rest = { cacheCapacityBytes: 0, cacheUsedBytes: 0, requestFullReportLease, shuttingDown };
    const repairs = {
      inProgress: new Set(this.repairsInProgress.get(i)),
      failed: new Set(this.failedRepairs.splice(0)),
    };
    return this.blocks.datanodeHandler.heartbeat(
      testDatanodeUuid(i),
      testDatanodeIp(i),
      9866,
      { ...heartbeat, ...rest, repairs, parity: this.parity.get(i) },
      this.nowMs,
    );
  }
}

export function testDatanodeUuid(i: number): string {
  return `dn${i}`;
}

export function testStorageId(i: number): string {
  return `DS-${i}`;
}

export function testDatanodeIp(i: number): string {
  return `10.0.${i >> 8}.${i & 255}`;
}

export function testDatanodeIndexOf(datanode: Datanode): number {
  return Number(datanode.uuid.slice(2));
}

/** The report of a storage in the buffer format. Like in HDFS, it may be divided into chunks at any byte. */
export function encodeTestBlockReport(
  storage: string,
  replicas: readonly TestReplica[],
  chunkBytes: number,
  type: StorageType = StorageType.DISK,
): FullBlockReport {
  const writer = new ByteWriter(1 << 16);
  for (const replica of replicas) {
    writer.zigzagId(replica.id);
    writer.varint64(replica.lengthBytes);
    writer.varint64(replica.stamp);
    writer.varint32(replica.state ?? ReplicaState.FINALIZED);
  }
  const bytes = writer.copy();
  const buffers: Uint8Array[] = [];
  for (let at = 0; at < bytes.length; at += chunkBytes) buffers.push(bytes.subarray(at, at + chunkBytes));
  return { storage: { id: storage, type, health: 'NORMAL' }, entryCount: replicas.length, buffers, longs: [] };
}
