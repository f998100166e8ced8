import { type Failure, isFailure } from '@rfs/base/failure';
import { type BlockId, idToText } from '@rfs/base/ids';
import {
  asBlockGroupToken,
  asInternalBlockToken,
  countNonEmptyDataBlocks,
  type ErasureCodingPolicy,
  ecPolicyToProto,
  internalBlockBytes,
  internalBlockId,
} from '@rfs/protocol/erasure-coding';
import { failure } from '@rfs/protocol/exceptions';
import type { LocatedBlockProto, LocatedBlocksProto } from '@rfs/protocol/messages';
import type { BlockManager, DatanodeStorageInfo } from '../../blocks/index.js';
import {
  type BlockAtOffset,
  type BlockRow,
  type FileBlocks,
  type FileStatus,
  StoredBlockState,
} from '../../namespace/index.js';
import type { BlockTokenSource } from '../block-tokens.js';
import { datanodeInfoMessage, type MonotonicToWallClockOffset } from './datanodes.js';

/** Where a block is, in the form of LocatedBlockProto. The lists have one item for each replica. */
export interface BlockReplicas
  extends Pick<LocatedBlockProto, 'locs' | 'isCached' | 'storageTypes' | 'storageIDs' | 'corrupt'> {
  /** The generation stamp that the client must name. */
  stamp: number;
  /** Undefined unless the block is a block group. */
  blockIndices: readonly number[] | undefined;
}

/** The replicas for one call. */
export interface ReplicaSource {
  /** @param dataBlocks for a block group, the number of its data blocks that are not empty */
  replicasOf(block: BlockRow, dataBlocks: number | undefined): BlockReplicas | Failure;
}

/** What is needed to add locations to blocks. */
export interface LocatedBlockDeps {
  readonly poolId: string;
  readonly tokens: BlockTokenSource;
  readonly replicas: ReplicaSource;
}

/** A storage in the form that messages need. */
export type Place = Pick<DatanodeStorageInfo, 'datanode' | 'id' | 'type'>;

/** A block as it is returned to a writer. */
interface GrantedBlock {
  readonly id: number;
  readonly stamp: number;
  readonly lengthBytes: number;
  /** The length up to which the client may read or write it. For a block group: each internal block. */
  readonly maxBytes: number;
}

/** The replicas of a replicated block that is not corrupt, in the order of `storages`. */
export function describeReplicas(
  id: BlockId,
  stamp: number,
  storages: readonly Place[],
  clock: MonotonicToWallClockOffset,
): BlockReplicas {
  const replicas = noReplicas(stamp);
  for (const { datanode, id: storageId, type } of storages) {
    replicas.locs.push(datanodeInfoMessage(datanode, clock));
    replicas.isCached.push(datanode.cache.has(id));
    replicas.storageTypes.push(type);
    replicas.storageIDs.push(storageId);
  }
  return replicas;
}

/** Empty lists, to which replicas can be added. */
export function noReplicas(stamp: number): BlockReplicas {
  return { stamp, corrupt: false, locs: [], isCached: [], storageTypes: [], storageIDs: [], blockIndices: undefined };
}

/** A block with its storages, in the order in which a pipeline runs. */
export function locatedBlock(
  source: Pick<LocatedBlockDeps, 'poolId' | 'tokens'> & { readonly clock: MonotonicToWallClockOffset },
  { id, stamp, lengthBytes, maxBytes }: GrantedBlock,
  offsetBytes: number,
  storages: readonly Place[],
): LocatedBlockProto {
  const replicas = describeReplicas(id as BlockId, stamp, storages, source.clock);
  return blockMessage(source, id, lengthBytes, maxBytes, offsetBytes, replicas);
}

function blockMessage(
  { poolId, tokens }: Pick<LocatedBlockDeps, 'poolId' | 'tokens'>,
  blockId: number,
  numBytes: number,
  maxBytes: number,
  offset: number,
  { stamp, locs, corrupt, isCached, storageTypes, storageIDs }: BlockReplicas,
): LocatedBlockProto {
  const b = { poolId, blockId, generationStamp: stamp, numBytes };
  const blockToken = tokens(b, maxBytes);
  return {
    b,
    offset,
    locs,
    corrupt,
    blockToken,
    isCached,
    storageTypes,
    storageIDs,
    blockIndices: undefined,
    blockTokens: [],
  };
}

/**
 * Makes a located block a block group. The storage at each position has the internal block with the index at that
 * position.
 */
export function toLocatedStripedBlock(
  { tokens }: Pick<LocatedBlockDeps, 'tokens'>,
  located: LocatedBlockProto,
  indices: readonly number[],
  maxBytes: number,
): LocatedBlockProto {
  const blockTokens = indices.map((index) =>
    tokens({ ...located.b, blockId: internalBlockId(located.b.blockId as BlockId, index) }, maxBytes),
  );
  return { ...located, blockIndices: Uint8Array.from(indices), blockTokens };
}

/** Writes the layout of a block group into its tokens, so that datanodes refuse a reader that expects another one. */
function withLayout(group: LocatedBlockProto, policy: ErasureCodingPolicy): LocatedBlockProto {
  const { numBytes = 0 } = group.b;
  const blockTokens = Array.from(group.blockIndices ?? [], (index, at) =>
    asInternalBlockToken(group.blockTokens[at]!, internalBlockBytes(policy, numBytes, index), numBytes),
  );
  return { ...group, blockToken: asBlockGroupToken(group.blockToken), blockTokens };
}

/** Adds the locations to a file's blocks. @param file the status that the client gets */
export function locatedBlocks(
  source: LocatedBlockDeps,
  found: FileBlocks,
  file = found.file,
): LocatedBlocksProto | Failure {
  const blocks: LocatedBlockProto[] = [];
  let last: LocatedBlockProto | undefined;
  for (const placed of found.blocks) {
    const located = locate(source, placed, file);
    if (isFailure(located)) return located;
    blocks.push(located);
    if (placed.index === found.last?.index) last = located;
  }
  if (last === undefined && found.last !== undefined) {
    const located = locate(source, found.last, file);
    if (isFailure(located)) return located;
    last = located;
  }
  // Unless the last block is complete, clients add the length of one of its replicas to the file's length. For a block
  // group that is the length of an internal block, which would make them decode incorrectly. So the file ends before an
  // open group.
  const isGroup = last !== undefined && file.ecPolicy !== undefined;
  return {
    fileLength: found.fileLengthBytes,
    blocks,
    underConstruction: found.underConstruction,
    lastBlock: last,
    isLastBlockComplete: isGroup || found.last?.state === StoredBlockState.COMPLETE,
    rfsFileId: file.id,
    rfsVersion: found.version,
    rfsTruncateCount: found.truncateCount,
    fileEncryptionInfo: file.encryption,
    ecPolicy: file.ecPolicy && ecPolicyToProto(file.ecPolicy),
  };
}

function locate(
  source: LocatedBlockDeps,
  placed: BlockAtOffset,
  { ecPolicy, blockSizeBytes }: FileStatus,
): LocatedBlockProto | Failure {
  const { id, lengthBytes, state, offsetBytes } = placed;
  const replicas = source.replicas.replicasOf(placed, ecPolicy && countNonEmptyDataBlocks(ecPolicy, lengthBytes));
  if (isFailure(replicas)) return replicas;
  // A reader queries the datanodes for the length of a block that is being written.
  const maxBytes = state === StoredBlockState.COMPLETE ? lengthBytes : Math.max(lengthBytes, blockSizeBytes);
  const located = blockMessage(source, id, lengthBytes, maxBytes, offsetBytes, replicas);
  if (ecPolicy === undefined) return located;
  return withLayout(toLocatedStripedBlock(source, located, replicas.blockIndices ?? [], maxBytes), ecPolicy);
}

/**
 * Refuses a reader whose file ends in an incomplete block that was written, if only datanodes that are not known may have
 * it. Clients assume that a block is empty if none of its locations has a replica.
 */
export function checkLastBlockHasLocations(
  blocks: BlockManager,
  last: BlockId,
  { lastBlock }: LocatedBlocksProto,
): Failure | undefined {
  const { isWritten, unregistered, isReported } = blocks.expectedLocations(last);
  const isUnreported = unregistered > 0 && !isReported;
  if (!isWritten || (lastBlock!.locs.length > 0 && !isUnreported)) return undefined;
  return failure('IOException', `No datanode is known that has the last block of the file, blk_${idToText(last)}`);
}
