import { ecPolicyFromProto } from '@rfs/protocol/erasure-coding';
import {
  type ErasureCodingPolicyProto,
  HdfsFileStatusProto_FileType as FileType,
  HdfsFileStatusProto_Flags as Flag,
  type HdfsFileStatusProto,
} from '@rfs/protocol/messages';
import {
  type JsonOf,
  jsonArray,
  jsonBoolean,
  jsonEnum,
  jsonInteger,
  jsonLong,
  jsonMap,
  jsonObject,
  jsonString,
  withJsonRootKey,
} from './json-serializer.js';

const ecPolicy = jsonObject({
  name: jsonString,
  cellSize: jsonInteger,
  numDataUnits: jsonInteger,
  numParityUnits: jsonInteger,
  codecName: jsonString,
  id: jsonInteger,
  extraOptions: jsonMap(jsonString),
});

/** The fields of JsonUtil.toJsonMap(HdfsFileStatus). */
export const fileStatusSerializer = jsonObject(
  {
    accessTime: jsonLong,
    aclBit: jsonBoolean,
    blockSize: jsonLong,
    childrenNum: jsonInteger,
    ecBit: jsonBoolean,
    ecPolicy: jsonString,
    ecPolicyObj: ecPolicy,
    encBit: jsonBoolean,
    fileId: jsonLong,
    group: jsonString,
    length: jsonLong,
    modificationTime: jsonLong,
    owner: jsonString,
    pathSuffix: jsonString,
    permission: jsonString,
    replication: jsonInteger,
    snapshotEnabled: jsonBoolean,
    storagePolicy: jsonInteger,
    symlink: jsonString,
    type: jsonEnum('FILE', 'DIRECTORY', 'SYMLINK'),
  },
  ['aclBit', 'ecBit', 'ecPolicy', 'ecPolicyObj', 'encBit', 'snapshotEnabled', 'symlink'],
);

export const fileStatusReply = withJsonRootKey('FileStatus', fileStatusSerializer);

/** Only the schema of this reply is used. {@link formatListingEntries} writes the lines. */
export const fileStatusesReply = withJsonRootKey(
  'FileStatuses',
  withJsonRootKey('FileStatus', jsonArray(fileStatusSerializer)),
);

export const directoryListingReply = withJsonRootKey(
  'DirectoryListing',
  jsonObject({ partialListing: fileStatusesReply, remainingEntries: jsonInteger }),
);

const decoder = new TextDecoder();
/** The permission bits and the sticky bit. */
const MODE_BITS = 0o1777;

export function fileStatusJson(status: HdfsFileStatusProto): JsonOf<typeof fileStatusSerializer> {
  const flags = status.flags ?? 0;
  const policy = status.ecPolicy && ecPolicyJson(status.ecPolicy);
  return {
    accessTime: status.access_time,
    aclBit: given(flags & Flag.HAS_ACL),
    blockSize: status.blocksize ?? 0,
    childrenNum: status.childrenNum ?? -1,
    ecBit: given(flags & Flag.HAS_EC),
    ecPolicy: policy?.name,
    ecPolicyObj: policy,
    encBit: given(flags & Flag.HAS_CRYPT),
    fileId: status.fileId ?? 0,
    group: status.group,
    length: status.length,
    modificationTime: status.modification_time,
    owner: status.owner,
    pathSuffix: status.path.length === 0 ? '' : decoder.decode(status.path),
    permission: (status.permission.perm & MODE_BITS).toString(8),
    replication: status.block_replication ?? 0,
    snapshotEnabled: given(flags & Flag.SNAPSHOT_ENABLED),
    storagePolicy: status.storagePolicy ?? 0,
    symlink: status.symlink === undefined ? undefined : decoder.decode(status.symlink),
    type: typeOf(status),
  };
}

/**
 * The lines of one page of LISTSTATUS. Apache sends them while it lists the directory. `first` is true when no entry
 * came before.
 */
export function formatListingEntries(entries: readonly HdfsFileStatusProto[], first: boolean): string {
  const lines = entries.map((entry) => fileStatusSerializer.write(fileStatusJson(entry))).join(',\n');
  return first || lines === '' ? lines : `,\n${lines}`;
}

export const LISTING_JSON_PREFIX = '{"FileStatuses":{"FileStatus":[\n';
export const LISTING_JSON_SUFFIX = '\n]}}\n';

function given(bit: number): true | undefined {
  return bit === 0 ? undefined : true;
}

function typeOf({ fileType }: HdfsFileStatusProto): JsonOf<typeof fileStatusSerializer>['type'] {
  if (fileType === FileType.IS_DIR) return 'DIRECTORY';
  return fileType === FileType.IS_SYMLINK ? 'SYMLINK' : 'FILE';
}

/** The message of a built-in policy has only its id. */
function ecPolicyJson(message: ErasureCodingPolicyProto): JsonOf<typeof ecPolicy> {
  const policy = ecPolicyFromProto(message);
  return {
    name: policy.name,
    cellSize: policy.cellSizeBytes,
    numDataUnits: policy.dataUnits,
    numParityUnits: policy.parityUnits,
    codecName: policy.codec,
    id: policy.id,
    extraOptions: new Map(message.schema?.options.map(({ key, value }) => [key, value])),
  };
}
