import type { ContentSummary, FileStatus, QuotaUsage, StorageKind, StorageTypeUsage } from '@rfs/client/dfs';

/** The FileStatus of WebHDFS. Times are ms since 1970. */
export interface WebHdfsFileStatusJson {
  readonly pathSuffix: string;
  readonly type: 'FILE' | 'DIRECTORY' | 'SYMLINK';
  readonly length: number;
  readonly replication: number;
  readonly blockSize: number;
  readonly modificationTime: number;
  readonly accessTime: number;
  /** Octal. */
  readonly permission: string;
  readonly owner: string;
  readonly group: string;
  readonly aclBit?: boolean;
  readonly ecBit?: boolean;
  readonly encBit?: boolean;
  readonly fileId?: number;
  readonly symlink?: string;
}

export interface QuotaUsageJson {
  readonly quota: number;
  readonly spaceConsumed: number;
  readonly spaceQuota: number;
  readonly typeQuota?: Readonly<Record<string, { readonly quota: number; readonly consumed: number }>>;
}

export interface ContentSummaryJson extends QuotaUsageJson {
  readonly length: number;
  readonly fileCount: number;
  readonly directoryCount: number;
  readonly snapshotLength?: number;
  readonly snapshotFileCount?: number;
  readonly snapshotDirectoryCount?: number;
  readonly snapshotSpaceConsumed?: number;
  readonly ecPolicy?: string;
}

const KINDS = { FILE: 'file', DIRECTORY: 'directory', SYMLINK: 'link' } as const;

/** @param path the full path of the file */
export function fileStatusFromJson(json: WebHdfsFileStatusJson, path: string): FileStatus {
  return {
    kind: KINDS[json.type],
    path,
    lengthBytes: json.length,
    replication: json.replication,
    blockSizeBytes: json.blockSize,
    modifiedMs: json.modificationTime,
    accessedMs: json.accessTime,
    mode: Number.parseInt(json.permission, 8),
    owner: json.owner,
    group: json.group,
    hasAcl: json.aclBit ?? false,
    isErasureCoded: json.ecBit ?? false,
    isEncrypted: json.encBit ?? false,
    fileId: json.fileId ?? 0,
    linkTarget: json.symlink,
  };
}

export function quotaUsageFromJson(json: QuotaUsageJson, fileAndDirectoryCount: number): QuotaUsage {
  const types = Object.entries(json.typeQuota ?? {}).map(
    ([kind, { quota, consumed }]): [StorageKind, StorageTypeUsage] => [
      kind as StorageKind,
      { quotaBytes: quota, consumedBytes: consumed },
    ],
  );
  return {
    fileAndDirectoryCount,
    quota: json.quota,
    spaceConsumedBytes: json.spaceConsumed,
    spaceQuotaBytes: json.spaceQuota,
    types: new Map(types),
  };
}

export function contentSummaryFromJson(json: ContentSummaryJson): ContentSummary {
  return {
    ...quotaUsageFromJson(json, json.fileCount + json.directoryCount),
    lengthBytes: json.length,
    fileCount: json.fileCount,
    directoryCount: json.directoryCount,
    snapshotLengthBytes: json.snapshotLength ?? 0,
    snapshotFileCount: json.snapshotFileCount ?? 0,
    snapshotDirectoryCount: json.snapshotDirectoryCount ?? 0,
    snapshotSpaceConsumedBytes: json.snapshotSpaceConsumed ?? 0,
    erasureCodingPolicy: json.ecPolicy ?? '',
  };
}
