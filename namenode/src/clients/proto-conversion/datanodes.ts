import { encodeToBytes } from '@rfs/base/bytes';
import type {
  DatanodeIDProto,
  DatanodeStorageProto,
  SlowDiskReportProto,
  SlowPeerReportProto,
  StorageReportProto,
  VolumeFailureSummaryProto,
} from '@rfs/protocol/messages';
import {
  DatanodeInfoProto_AdminState as AdminStateProto,
  DatanodeInfoProto,
  DatanodeStorageProto_StorageState as StorageStateProto,
} from '@rfs/protocol/messages';
import type {
  AdminState,
  Datanode,
  DatanodeRegistration,
  DatanodeStorageInfo,
  HeartbeatReport,
  StorageDescription,
  StorageReport,
  VolumeFailures,
} from '../../blocks/index.js';

const MAX_SLOW_DISKS = 64;
/** PATH_MAX of Linux. */
const MAX_DIRECTORY_LENGTH = 4096;

const adminStates: Record<AdminState, AdminStateProto> = AdminStateProto;

export function datanodeIdMessage(registration: DatanodeRegistration): DatanodeIDProto {
  return {
    ipAddr: registration.ipAddr,
    hostName: registration.hostName,
    datanodeUuid: registration.uuid,
    xferPort: registration.xferPort,
    infoPort: registration.infoPort,
    ipcPort: registration.ipcPort,
    infoSecurePort: registration.infoSecurePort,
  };
}

/** The difference between the clock of `lastUpdateMs` (monotonic) and the clock of the message (wall clock). */
export interface MonotonicToWallClockOffset {
  readonly wallMinusMonotonicMs: number;
}

/** The message for a datanode, and the values that it was made from. */
interface Shown {
  readonly info: DatanodeInfoProto;
  readonly registration: DatanodeRegistration;
  readonly lastUpdateMs: number;
  readonly lastReportMs: number;
  readonly adminState: AdminState;
}

/**
 * The state of the datanode at its last heartbeat. The returned message is shared and must not be modified. PERF: every
 * located block contains about three datanodes, whose statistics change only every few seconds. So the message is built
 * once, and encoded only once if it is reused.
 */
export function datanodeInfoMessage(datanode: Datanode, offset: MonotonicToWallClockOffset): DatanodeInfoProto {
  const { registration, lastUpdateMs, lastReportMs, adminState } = datanode;
  const shown = datanode.encoded as Shown | null;
  const numBlocks = datanode.replicaCount();
  if (
    shown !== null &&
    shown.lastUpdateMs === lastUpdateMs &&
    shown.lastReportMs === lastReportMs &&
    shown.registration === registration &&
    shown.adminState === adminState &&
    shown.info.numBlocks === numBlocks
  ) {
    shown.info.encoded ??= encodeToBytes(DatanodeInfoProto, shown.info);
    return shown.info;
  }
  const info = makeInfo(datanode, numBlocks, offset);
  datanode.encoded = { info, registration, lastUpdateMs, lastReportMs, adminState } satisfies Shown;
  return info;
}

function makeInfo(datanode: Datanode, numBlocks: number, offset: MonotonicToWallClockOffset): DatanodeInfoProto {
  const { lastReportMs } = datanode;
  return {
    id: datanodeIdMessage(datanode.registration),
    capacity: datanode.capacityBytes,
    dfsUsed: datanode.usedBytes,
    remaining: datanode.remainingBytes,
    blockPoolUsed: datanode.blockPoolUsedBytes,
    lastUpdate: Math.round(datanode.lastUpdateMs + offset.wallMinusMonotonicMs),
    xceiverCount: datanode.xceiverCount,
    location: datanode.rack.path,
    nonDfsUsed: datanode.nonDfsUsedBytes,
    adminState: adminStates[datanode.adminState],
    cacheCapacity: datanode.cacheCapacityBytes,
    cacheUsed: datanode.cacheUsedBytes,
    lastUpdateMonotonic: Math.round(datanode.lastUpdateMs),
    lastBlockReportTime: lastReportMs === 0 ? 0 : Math.round(lastReportMs + offset.wallMinusMonotonicMs),
    lastBlockReportMonotonic: Math.round(lastReportMs),
    numBlocks,
  };
}

function storageMessage(storage: DatanodeStorageInfo): DatanodeStorageProto {
  return {
    storageUuid: storage.id,
    state: storage.health === 'READ_ONLY' ? StorageStateProto.READ_ONLY_SHARED : StorageStateProto.NORMAL,
    storageType: storage.type,
  };
}

export function storageReportMessage(storage: DatanodeStorageInfo): StorageReportProto {
  return {
    storageUuid: storage.id,
    failed: storage.health === 'FAILED',
    capacity: storage.capacityBytes,
    dfsUsed: storage.usedBytes,
    remaining: storage.remainingBytes,
    blockPoolUsed: storage.blockPoolUsedBytes,
    storage: storageMessage(storage),
    nonDfsUsed: storage.nonDfsUsedBytes,
  };
}

export function decodeStorageDescription(message: DatanodeStorageProto): StorageDescription {
  return {
    id: message.storageUuid,
    type: message.storageType ?? 1,
    health: message.state === StorageStateProto.READ_ONLY_SHARED ? 'READ_ONLY' : 'NORMAL',
  };
}

export function decodeVolumeFailures(message: VolumeFailureSummaryProto | undefined): VolumeFailures | undefined {
  if (message === undefined) return undefined;
  const { failedStorageLocations: directories, lastVolumeFailureDate: lastMs, estimatedCapacityLostTotal } = message;
  return { directories, lastMs, lostBytes: estimatedCapacityLostTotal };
}

/** The slow peers that a datanode has reported. Invalid measurements are omitted. */
export function decodeSlowPeers(messages: readonly SlowPeerReportProto[]): NonNullable<HeartbeatReport['slowPeers']> {
  return messages
    .map(({ dataNodeId = '', aggregateLatency = 0, median = 0, mad = 0, upperLimitLatency = 0 }) => ({
      name: dataNodeId,
      times: { averageMs: aggregateLatency, medianMs: median, madMs: mad, limitMs: upperLimitLatency },
    }))
    .filter(({ times }) => Object.values(times).every((ms) => Number.isFinite(ms)));
}

/** The slow disks that a datanode has reported. Invalid and excess entries are omitted. */
export function decodeSlowDisks(messages: readonly SlowDiskReportProto[]): NonNullable<HeartbeatReport['slowDisks']> {
  return messages
    .slice(0, MAX_SLOW_DISKS)
    .map(({ basePath = '', meanMetadataOpLatency = 0, meanReadIoLatency = 0, meanWriteIoLatency = 0 }) => ({
      directory: basePath,
      latencyMs: Math.max(meanMetadataOpLatency, meanReadIoLatency, meanWriteIoLatency),
    }))
    .filter(({ directory, latencyMs }) => directory.length <= MAX_DIRECTORY_LENGTH && Number.isFinite(latencyMs));
}

/** The numbers of a volume. Datanodes from before HDFS-4904 only send the id of the storage. */
export function decodeStorageReport(message: StorageReportProto): StorageReport {
  const storage = message.storage ?? { storageUuid: message.storageUuid };
  return {
    storage: decodeStorageDescription(storage),
    failed: message.failed ?? false,
    hasSkippedReplicas: message.rfsHasSkippedReplicas,
    capacityBytes: message.capacity ?? 0,
    usedBytes: message.dfsUsed ?? 0,
    remainingBytes: message.remaining ?? 0,
    blockPoolUsedBytes: message.blockPoolUsed ?? 0,
    nonDfsUsedBytes:
      message.nonDfsUsed ?? Math.max(0, (message.capacity ?? 0) - (message.dfsUsed ?? 0) - (message.remaining ?? 0)),
  };
}
