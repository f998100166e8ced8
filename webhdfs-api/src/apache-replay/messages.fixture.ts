import {
  DatanodeInfoProto_AdminState as AdminState,
  type DatanodeInfoProto,
  type ErasureCodingPolicyProto,
  ErasureCodingPolicyState,
  HdfsFileStatusProto_FileType as FileType,
  HdfsFileStatusProto_Flags as Flag,
  type HdfsFileStatusProto,
  type LocatedBlockProto,
  type LocatedBlocksProto,
  StorageTypeProto,
} from '@rfs/protocol/messages';

/** JSON from the recording. */
export type RecordedApacheJson = { readonly [key: string]: never };

const NO_BYTES = new Uint8Array(0);

/** The message from which Apache created this status. */
export function fileStatusFromJson(json: RecordedApacheJson): HdfsFileStatusProto {
  const type: string = json.type ?? '';
  return {
    fileType: type === 'DIRECTORY' ? FileType.IS_DIR : FileType.IS_FILE,
    path: Buffer.from(json.pathSuffix ?? '', 'utf8'),
    length: json.length!,
    permission: { perm: Number.parseInt(json.permission!, 8) },
    owner: json.owner!,
    group: json.group!,
    modification_time: json.modificationTime!,
    access_time: json.accessTime!,
    block_replication: json.replication,
    blocksize: json.blockSize,
    fileId: json.fileId,
    childrenNum: json.childrenNum,
    storagePolicy: json.storagePolicy,
    flags: (json.snapshotEnabled ? Flag.SNAPSHOT_ENABLED : 0) | (json.aclBit ? Flag.HAS_ACL : 0),
  };
}

function datanodeFrom(json: RecordedApacheJson): DatanodeInfoProto {
  return {
    id: {
      ipAddr: json.ipAddr!,
      hostName: json.hostName!,
      datanodeUuid: json.storageID!,
      xferPort: json.xferPort!,
      infoPort: json.infoPort!,
      ipcPort: json.ipcPort!,
      infoSecurePort: json.infoSecurePort,
    },
    capacity: json.capacity,
    dfsUsed: json.dfsUsed,
    remaining: json.remaining,
    blockPoolUsed: json.blockPoolUsed,
    lastUpdate: json.lastUpdate,
    xceiverCount: json.xceiverCount,
    location: json.networkLocation,
    adminState: AdminState.NORMAL,
    cacheCapacity: json.cacheCapacity,
    cacheUsed: json.cacheUsed,
    lastUpdateMonotonic: json.lastUpdateMonotonic,
    lastBlockReportTime: json.lastBlockReportTime,
    lastBlockReportMonotonic: json.lastBlockReportMonotonic,
  };
}

function storageTypesFrom(names: readonly string[]): StorageTypeProto[] {
  return names.map((name) => StorageTypeProto[name as keyof typeof StorageTypeProto]);
}

function blockFrom(json: RecordedApacheJson): LocatedBlockProto {
  const block = json.block! as RecordedApacheJson;
  const locs = (json.locations! as RecordedApacheJson[]).map(datanodeFrom);
  return {
    b: {
      poolId: block.blockPoolId!,
      blockId: block.blockId!,
      generationStamp: block.generationStamp!,
      numBytes: block.numBytes,
    },
    offset: json.startOffset!,
    locs,
    corrupt: json.isCorrupt!,
    blockToken: { identifier: NO_BYTES, password: NO_BYTES, kind: '', service: '' },
    isCached: locs.map(() => false),
    storageTypes: storageTypesFrom(json.storageTypes!),
    storageIDs: locs.map(() => ''),
    blockTokens: [],
  };
}

/** The message from which Apache created the response to GET_BLOCK_LOCATIONS. */
export function locatedBlocksFromJson(json: RecordedApacheJson): LocatedBlocksProto {
  const last = json.lastLocatedBlock! as RecordedApacheJson | null;
  return {
    fileLength: json.fileLength!,
    blocks: (json.locatedBlocks! as RecordedApacheJson[]).map(blockFrom),
    underConstruction: json.isUnderConstruction!,
    lastBlock: last === null ? undefined : blockFrom(last),
    isLastBlockComplete: json.isLastBlockComplete!,
  };
}

/** The message from which Apache created the response to GETFILEBLOCKLOCATIONS. */
export function blockLocationsFromJson(list: readonly RecordedApacheJson[]): LocatedBlocksProto {
  const blocks = list.map((json) => {
    const hosts = json.hosts! as string[];
    const block = blockFrom({
      block: { blockId: 7, blockPoolId: 'pool', generationStamp: 7, numBytes: json.length },
      locations: hosts.map((hostName) => ({
        hostName,
        ipAddr: '127.0.0.1',
        xferPort: 7,
        networkLocation: '/default-rack',
      })),
      startOffset: json.offset,
      isCorrupt: json.corrupt,
      storageTypes: json.storageTypes,
    } as unknown as RecordedApacheJson);
    return block;
  });
  return { fileLength: 0, blocks, underConstruction: false, isLastBlockComplete: true };
}

/**
 * The message from which Apache created this policy and its state. For HDFS's own policies, messages contain only the
 * id.
 */
export function ecPolicyFromJson(json: RecordedApacheJson): ErasureCodingPolicyProto {
  const state: keyof typeof ErasureCodingPolicyState = json.state!;
  return { id: (json.policy! as RecordedApacheJson).id!, state: ErasureCodingPolicyState[state] };
}

export function storagePolicyFromJson(json: RecordedApacheJson): object {
  const types = (names: (keyof typeof StorageTypeProto)[]) => ({ storageTypes: names.map((n) => StorageTypeProto[n]) });
  return {
    policyId: json.id,
    name: json.name,
    creationPolicy: types(json.storageTypes!),
    creationFallbackPolicy: types(json.creationFallbacks!),
    replicationFallbackPolicy: types(json.replicationFallbacks!),
  };
}

/** Totals and quotas for each storage type, in the form of messages. */
export function quotaUsageFromJson(json: RecordedApacheJson): object {
  const quotas = Object.entries((json.typeQuota ?? {}) as Record<keyof typeof StorageTypeProto, object>);
  const typeQuotaInfo = quotas.map(([name, quota]) => ({ type: StorageTypeProto[name as 'SSD'], ...quota }));
  return { ...json, typeQuotaInfos: { typeQuotaInfo } };
}
