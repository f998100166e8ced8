import { idToText } from '@rfs/base/ids';
import {
  type DatanodeInfoProto,
  DatanodeInfoProto_AdminState,
  type ExtendedBlockProto,
  enumName,
  type LocatedBlockProto,
  type LocatedBlocksProto,
  storageTypeName,
} from '@rfs/protocol/messages';
import { tokenUrlString } from '@rfs/protocol/tokens';
import {
  type JsonOf,
  jsonArray,
  jsonBoolean,
  jsonInteger,
  jsonLong,
  jsonNullable,
  jsonObject,
  jsonString,
  withJsonRootKey,
} from './json-serializer.js';

const datanode = jsonObject(
  {
    adminState: jsonString,
    blockPoolUsed: jsonLong,
    cacheCapacity: jsonLong,
    cacheUsed: jsonLong,
    capacity: jsonLong,
    dfsUsed: jsonLong,
    hostName: jsonString,
    infoPort: jsonInteger,
    infoSecurePort: jsonInteger,
    ipAddr: jsonString,
    ipcPort: jsonInteger,
    lastBlockReportMonotonic: jsonLong,
    lastBlockReportTime: jsonLong,
    lastUpdate: jsonLong,
    lastUpdateMonotonic: jsonLong,
    name: jsonString,
    networkLocation: jsonString,
    remaining: jsonLong,
    storageID: jsonString,
    upgradeDomain: jsonString,
    xceiverCount: jsonInteger,
    xferPort: jsonInteger,
  },
  ['upgradeDomain'],
);

const locatedBlock = jsonObject({
  block: jsonObject({
    blockId: { ...jsonLong, write: idToText },
    blockPoolId: jsonString,
    generationStamp: jsonLong,
    numBytes: jsonLong,
  }),
  blockToken: jsonObject({ urlString: jsonString }),
  cachedLocations: jsonArray(datanode),
  isCorrupt: jsonBoolean,
  locations: jsonArray(datanode),
  startOffset: jsonLong,
  storageTypes: jsonArray(jsonString),
});

export const locatedBlocksReply = withJsonRootKey(
  'LocatedBlocks',
  jsonObject({
    fileLength: jsonLong,
    isLastBlockComplete: jsonBoolean,
    isUnderConstruction: jsonBoolean,
    lastLocatedBlock: jsonNullable(locatedBlock),
    locatedBlocks: jsonArray(locatedBlock),
  }),
);

/** The keys have the order of Apache's HashMap. */
export const blockLocationsReply = withJsonRootKey(
  'BlockLocations',
  withJsonRootKey(
    'BlockLocation',
    jsonArray(
      jsonObject({
        topologyPaths: jsonArray(jsonString),
        corrupt: jsonBoolean,
        cachedHosts: jsonArray(jsonString),
        names: jsonArray(jsonString),
        offset: jsonLong,
        hosts: jsonArray(jsonString),
        length: jsonLong,
        storageTypes: jsonArray(jsonString),
      }),
    ),
  ),
);

export function locatedBlocksJson(blocks: LocatedBlocksProto): JsonOf<typeof locatedBlocksReply> {
  return {
    fileLength: blocks.fileLength,
    isLastBlockComplete: blocks.isLastBlockComplete,
    isUnderConstruction: blocks.underConstruction,
    lastLocatedBlock: blocks.lastBlock === undefined ? null : locatedBlockJson(blocks.lastBlock),
    locatedBlocks: blocks.blocks.map(locatedBlockJson),
  };
}

/** The same as DFSUtilClient.locatedBlocks2Locations. */
export function blockLocationsJson({ blocks }: LocatedBlocksProto): JsonOf<typeof blockLocationsReply> {
  return blocks.map((block) => {
    const names = block.locs.map(transferAddress);
    return {
      topologyPaths: block.locs.map(({ location }, index) => `${location ?? ''}/${names[index]}`),
      corrupt: block.corrupt,
      cachedHosts: cached(block).map(({ id }) => id.hostName),
      names,
      offset: block.offset,
      hosts: block.locs.map(({ id }) => id.hostName),
      length: block.b.numBytes ?? 0,
      storageTypes: block.storageTypes.map(storageTypeName),
    };
  });
}

function locatedBlockJson(block: LocatedBlockProto): JsonOf<typeof locatedBlock> {
  return {
    block: blockJson(block.b),
    blockToken: { urlString: tokenUrlString(block.blockToken) },
    cachedLocations: cached(block).map(datanodeJson),
    isCorrupt: block.corrupt,
    locations: block.locs.map(datanodeJson),
    startOffset: block.offset,
    storageTypes: block.storageTypes.map(storageTypeName),
  };
}

function blockJson({
  blockId,
  poolId,
  generationStamp,
  numBytes,
}: ExtendedBlockProto): JsonOf<typeof locatedBlock>['block'] {
  return { blockId, blockPoolId: poolId, generationStamp, numBytes: numBytes ?? 0 };
}

function datanodeJson(info: DatanodeInfoProto): JsonOf<typeof datanode> {
  const { id } = info;
  return {
    adminState: enumName(DatanodeInfoProto_AdminState, info.adminState ?? DatanodeInfoProto_AdminState.NORMAL),
    blockPoolUsed: info.blockPoolUsed ?? 0,
    cacheCapacity: info.cacheCapacity ?? 0,
    cacheUsed: info.cacheUsed ?? 0,
    capacity: info.capacity ?? 0,
    dfsUsed: info.dfsUsed ?? 0,
    hostName: id.hostName,
    infoPort: id.infoPort,
    infoSecurePort: id.infoSecurePort ?? 0,
    ipAddr: id.ipAddr,
    ipcPort: id.ipcPort,
    lastBlockReportMonotonic: info.lastBlockReportMonotonic ?? 0,
    lastBlockReportTime: info.lastBlockReportTime ?? 0,
    lastUpdate: info.lastUpdate ?? 0,
    lastUpdateMonotonic: info.lastUpdateMonotonic ?? 0,
    name: transferAddress(info),
    networkLocation: info.location ?? '',
    remaining: info.remaining ?? 0,
    storageID: id.datanodeUuid,
    upgradeDomain: info.upgradeDomain,
    xceiverCount: info.xceiverCount ?? 0,
    xferPort: id.xferPort,
  };
}

function transferAddress({ id }: DatanodeInfoProto): string {
  return `${id.ipAddr}:${id.xferPort}`;
}

function cached({ locs, isCached }: LocatedBlockProto): DatanodeInfoProto[] {
  return locs.filter((_info, index) => isCached[index] === true);
}
