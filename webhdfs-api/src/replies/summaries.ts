import {
  type ContentSummaryProto,
  type FsServerDefaultsProto,
  type GetFsStatsResponseProto,
  type QuotaUsageProto,
  StorageTypeProto,
  type StorageTypeQuotaInfosProto,
} from '@rfs/protocol/messages';
import {
  type JsonOf,
  jsonBoolean,
  jsonInteger,
  jsonLong,
  jsonMap,
  jsonObject,
  jsonString,
  withJsonRootKey,
} from './json-serializer.js';

const quotaOfType = jsonObject({ consumed: jsonLong, quota: jsonLong });
const typeQuota = jsonMap(quotaOfType);

export const contentSummaryReply = withJsonRootKey(
  'ContentSummary',
  jsonObject({
    directoryCount: jsonLong,
    ecPolicy: jsonString,
    fileCount: jsonLong,
    length: jsonLong,
    quota: jsonLong,
    snapshotDirectoryCount: jsonLong,
    snapshotFileCount: jsonLong,
    snapshotLength: jsonLong,
    snapshotSpaceConsumed: jsonLong,
    spaceConsumed: jsonLong,
    spaceQuota: jsonLong,
    typeQuota,
  }),
);

export const quotaUsageReply = withJsonRootKey(
  'QuotaUsage',
  jsonObject({
    fileAndDirectoryCount: jsonLong,
    quota: jsonLong,
    spaceConsumed: jsonLong,
    spaceQuota: jsonLong,
    typeQuota,
  }),
);

/** The keys have the order of Apache's HashMap. */
export const serverDefaultsReply = withJsonRootKey(
  'FsServerDefaults',
  jsonObject({
    replication: jsonInteger,
    encryptDataTransfer: jsonBoolean,
    defaultStoragePolicyId: jsonInteger,
    writePacketSize: jsonInteger,
    fileBufferSize: jsonInteger,
    checksumType: jsonInteger,
    trashInterval: jsonLong,
    keyProviderUri: jsonString,
    blockSize: jsonLong,
    bytesPerChecksum: jsonInteger,
  }),
);

/** The keys have the order of Apache's HashMap. */
export const fsStatusReply = withJsonRootKey(
  'FsStatus',
  jsonObject({ used: jsonLong, remaining: jsonLong, capacity: jsonLong }),
);

/** The id of HOT in BlockStoragePolicySuite. It is returned when a server has no default policy. */
const HOT_POLICY = 7;

export function contentSummaryJson(summary: ContentSummaryProto): JsonOf<typeof contentSummaryReply> {
  return {
    directoryCount: summary.directoryCount,
    ecPolicy: summary.erasureCodingPolicy ?? '',
    fileCount: summary.fileCount,
    length: summary.length,
    quota: summary.quota,
    snapshotDirectoryCount: summary.snapshotDirectoryCount ?? 0,
    snapshotFileCount: summary.snapshotFileCount ?? 0,
    snapshotLength: summary.snapshotLength ?? 0,
    snapshotSpaceConsumed: summary.snapshotSpaceConsumed ?? 0,
    spaceConsumed: summary.spaceConsumed,
    spaceQuota: summary.spaceQuota,
    typeQuota: typeQuotas(summary.typeQuotaInfos),
  };
}

export function quotaUsageJson(usage: QuotaUsageProto): JsonOf<typeof quotaUsageReply> {
  const { fileAndDirectoryCount, quota, spaceConsumed, spaceQuota } = usage;
  return { fileAndDirectoryCount, quota, spaceConsumed, spaceQuota, typeQuota: typeQuotas(usage.typeQuotaInfos) };
}

export function serverDefaultsJson(defaults: FsServerDefaultsProto): JsonOf<typeof serverDefaultsReply> {
  return {
    replication: defaults.replication,
    encryptDataTransfer: defaults.encryptDataTransfer ?? false,
    defaultStoragePolicyId: defaults.policyId || HOT_POLICY,
    writePacketSize: defaults.writePacketSize,
    fileBufferSize: defaults.fileBufferSize,
    checksumType: defaults.checksumType ?? 1,
    trashInterval: defaults.trashInterval ?? 0,
    keyProviderUri: defaults.keyProviderUri ?? '',
    blockSize: defaults.blockSize,
    bytesPerChecksum: defaults.bytesPerChecksum,
  };
}

export function fsStatusJson({ used, remaining, capacity }: GetFsStatsResponseProto): JsonOf<typeof fsStatusReply> {
  return { used, remaining, capacity };
}

/** The storage types that have a quota, by name, in alphabetical order as in a TreeMap. */
function typeQuotas(infos: StorageTypeQuotaInfosProto | undefined): JsonOf<typeof typeQuota> {
  const found: [string, JsonOf<typeof quotaOfType>][] = [];
  for (const { type, quota, consumed } of infos?.typeQuotaInfo ?? []) {
    const name = Object.entries(StorageTypeProto).find(([, value]) => value === type)?.[0];
    if (name !== undefined && quota < 2 ** 63 && quota >= 0) found.push([name, { consumed, quota }]);
  }
  return new Map(found.sort(([a], [b]) => (a < b ? -1 : 1)));
}
