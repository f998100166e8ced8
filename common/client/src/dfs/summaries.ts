import { MAX_LONG } from '@rfs/base/bytes';
import {
  type ContentSummaryProto,
  type FsServerDefaultsProto,
  type GetFsStatsResponseProto,
  type QuotaUsageProto,
  StorageTypeProto,
  type StorageTypeQuotaInfosProto,
} from '@rfs/protocol/messages';

/** Storage types, by HDFS's names. */
export type StorageKind = keyof typeof StorageTypeProto;

export interface StorageTypeUsage {
  readonly quotaBytes: number;
  readonly consumedBytes: number;
}

/** The quotas of a directory and what they count. A quota that is not set is -1. */
export interface QuotaUsage {
  readonly fileAndDirectoryCount: number;
  readonly quota: number;
  readonly spaceConsumedBytes: number;
  readonly spaceQuotaBytes: number;
  readonly types: ReadonlyMap<StorageKind, StorageTypeUsage>;
}

/** The size of a file, or of everything in a directory and its subdirectories. */
export interface ContentSummary extends QuotaUsage {
  readonly lengthBytes: number;
  readonly fileCount: number;
  readonly directoryCount: number;
  readonly snapshotLengthBytes: number;
  readonly snapshotFileCount: number;
  readonly snapshotDirectoryCount: number;
  readonly snapshotSpaceConsumedBytes: number;
  /** `Replicated`, the name of a policy, or '' when there are different ones. */
  readonly erasureCodingPolicy: string;
}

/** How full the file system is, and how many of its blocks have problems. */
export interface FsStats {
  readonly capacityBytes: number;
  readonly usedBytes: number;
  readonly remainingBytes: number;
  readonly underReplicatedBlocks: number;
  readonly corruptBlocks: number;
  readonly missingBlocks: number;
}

/** The namenode's defaults for new files. */
export interface ServerDefaults {
  readonly replication: number;
  readonly trashMinutes: number;
  /** Whether each snapshottable directory has its own trash. */
  readonly trashBesideSnapshots: boolean;
  /** The address of the KMS; empty when the namenode has none. */
  readonly keyProviderUri: string;
}

/** -1 is sent as 2^64 - 1, which a number cannot represent exactly. */
const quotaOf = (quota: number): number => (quota > MAX_LONG ? -1 : quota);

export function summaryFromProto(proto: ContentSummaryProto): ContentSummary {
  return {
    lengthBytes: proto.length,
    fileCount: proto.fileCount,
    directoryCount: proto.directoryCount,
    fileAndDirectoryCount: proto.fileCount + proto.directoryCount,
    quota: quotaOf(proto.quota),
    spaceConsumedBytes: proto.spaceConsumed,
    spaceQuotaBytes: quotaOf(proto.spaceQuota),
    types: typesFromProto(proto.typeQuotaInfos),
    snapshotLengthBytes: proto.snapshotLength ?? 0,
    snapshotFileCount: proto.snapshotFileCount ?? 0,
    snapshotDirectoryCount: proto.snapshotDirectoryCount ?? 0,
    snapshotSpaceConsumedBytes: proto.snapshotSpaceConsumed ?? 0,
    erasureCodingPolicy: proto.erasureCodingPolicy ?? '',
  };
}

export function quotaUsageFromProto(proto: QuotaUsageProto): QuotaUsage {
  return {
    fileAndDirectoryCount: proto.fileAndDirectoryCount,
    quota: quotaOf(proto.quota),
    spaceConsumedBytes: proto.spaceConsumed,
    spaceQuotaBytes: quotaOf(proto.spaceQuota),
    types: typesFromProto(proto.typeQuotaInfos),
  };
}

export function statsFromProto(proto: GetFsStatsResponseProto): FsStats {
  return {
    capacityBytes: proto.capacity,
    usedBytes: proto.used,
    remainingBytes: proto.remaining,
    underReplicatedBlocks: proto.under_replicated,
    corruptBlocks: proto.corrupt_blocks,
    missingBlocks: proto.missing_blocks,
  };
}

export function serverDefaultsFromProto(proto: FsServerDefaultsProto): ServerDefaults {
  return {
    replication: proto.replication,
    trashMinutes: proto.trashInterval ?? 0,
    keyProviderUri: proto.keyProviderUri ?? '',
    trashBesideSnapshots: proto.snapshotTrashRootEnabled ?? false,
  };
}

function typesFromProto(infos: StorageTypeQuotaInfosProto | undefined): ReadonlyMap<StorageKind, StorageTypeUsage> {
  const types = new Map<StorageKind, StorageTypeUsage>();
  for (const { type, quota, consumed } of infos?.typeQuotaInfo ?? []) {
    const name = (Object.keys(StorageTypeProto) as StorageKind[]).find((key) => StorageTypeProto[key] === type);
    if (name !== undefined) types.set(name, { quotaBytes: quotaOf(quota), consumedBytes: consumed });
  }
  return types;
}
