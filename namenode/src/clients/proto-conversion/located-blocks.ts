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
import { failure, wrapAsRetriable } from '@rfs/protocol/exceptions';
import type { LocatedBlockProto, LocatedBlocksProto } from '@rfs/protocol/messages';
import {
  type BlockManager,
  type DatanodeStorageInfo,
  type LocationPurpose,
  type ReaderLocation,
  StorageType,
} from '../../blocks/index.js';
import { type BlockAtOffset, type FileBlocks, type FileStatus, StoredBlockState } from '../../namespace/index.js';
import type { BlockTokenSource } from '../block-tokens.js';
import { datanodeInfoMessage, type MonotonicToWallClockOffset } from './datanodes.js';

/** What is needed to add locations to blocks. */
export interface LocatedBlockDeps {
  readonly blocks: BlockManager;
  readonly poolId: string;
  readonly clock: MonotonicToWallClockOffset;
  readonly tokens: BlockTokenSource;
  readonly reader: ReaderLocation | undefined;
  /** True on the leader, which has the most complete knowledge of replicas. */
  readonly leads: boolean;
  /** The caller can wait for datanodes that are restarting: see {@link DATANODES_RESTARTING_REFUSAL}. */
  readonly mayWait: boolean;
  readonly purpose?: LocationPurpose;
}

/** The failure for a reader that may wait, while all datanodes that store one of the blocks are shutting down. */
export const DATANODES_RESTARTING_REFUSAL = failure(
  'RetriableException',
  'All datanodes with a block of the file are being restarted.',
);

/** A storage in the form that messages need. */
type Place = Pick<DatanodeStorageInfo, 'datanode' | 'id' | 'type'>;

/** A block as it is returned to a client. */
interface GrantedBlock {
  readonly id: number;
  readonly stamp: number;
  readonly lengthBytes: number;
  /** The length up to which the client may read or write it. For a block group: each internal block. */
  readonly maxBytes: number;
}

/** A block with its storages, in the order in which a reader should try them, or in which a pipeline runs. */
export function locatedBlock(
  source: Pick<LocatedBlockDeps, 'poolId' | 'clock' | 'tokens'>,
  block: GrantedBlock,
  offsetBytes: number,
  storages: readonly Place[],
  corrupt = false,
): LocatedBlockProto {
  const b = { poolId: source.poolId, blockId: block.id, generationStamp: block.stamp, numBytes: block.lengthBytes };
  return {
    b,
    offset: offsetBytes,
    locs: storages.map((storage) => datanodeInfoMessage(storage.datanode, source.clock)),
    corrupt,
    blockToken: source.tokens(b, block.maxBytes),
    isCached: storages.map(({ datanode }) => datanode.cache.has(block.id as BlockId)),
    storageTypes: storages.map((storage) => storage.type),
    storageIDs: storages.map((storage) => storage.id),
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

/**
 * Adds the locations to a file's blocks. If this node has just started and knows no replica of a complete block yet,
 * the client must retry: an empty list would cause a BlockMissingException in the user's code. A follower leaves a
 * block without a good replica to the leader (FSNamesystem.checkBlockLocationsWhenObserver), because the applied index
 * says nothing about block reports.
 */
export function locatedBlocks(source: LocatedBlockDeps, found: FileBlocks): LocatedBlocksProto | Failure {
  const blocks: LocatedBlockProto[] = [];
  let last: LocatedBlockProto | undefined;
  for (const placed of found.blocks) {
    const located = locate(source, placed, found.file);
    if (isFailure(located)) return located;
    blocks.push(located);
    if (placed.index === found.last?.index) last = located;
  }
  if (last === undefined && found.last !== undefined) {
    const located = locate(source, found.last, found.file);
    if (isFailure(located)) return located;
    last = located;
  }
  // Unless the last block is complete, clients add the length of one of its replicas to the file's length. For a block
  // group that is the length of an internal block, which would make them decode incorrectly. So the file ends before an
  // open group.
  const isGroup = last !== undefined && found.file.ecPolicy !== undefined;
  return {
    fileLength: found.fileLengthBytes,
    blocks,
    underConstruction: found.underConstruction,
    lastBlock: last,
    isLastBlockComplete: isGroup || found.last?.state === StoredBlockState.COMPLETE,
    rfsFileId: found.file.id,
    rfsVersion: found.version,
    rfsTruncateCount: found.truncateCount,
    fileEncryptionInfo: found.file.encryption,
    ecPolicy: found.file.ecPolicy && ecPolicyToProto(found.file.ecPolicy),
  };
}

function locate(
  source: LocatedBlockDeps,
  placed: BlockAtOffset,
  { ecPolicy, blockSizeBytes }: FileStatus,
): LocatedBlockProto | Failure {
  const locations = source.blocks.locations(placed.id, source.reader, source.purpose);
  const isRepair = source.purpose === 'repair';
  const isComplete = placed.state === StoredBlockState.COMPLETE;
  const live = locations?.storages ?? [];
  // Datanodes that are shutting down are sorted last, so if the first one is shutting down, none is usable.
  if (source.mayWait && live[0]?.datanode.isShuttingDown === true) return DATANODES_RESTARTING_REFUSAL;
  const storages = isComplete || ecPolicy || isRepair ? live : [...live, ...silentWriters(source, placed)];
  // A group with too few internal blocks is as unreadable as a block without a replica.
  const isUnreadable =
    isComplete && ecPolicy
      ? new Set(locations?.blockIndices).size < countNonEmptyDataBlocks(ecPolicy, placed.lengthBytes)
      : storages.length === 0;
  if ((isUnreadable || locations?.corrupt) && !source.leads) {
    return failure(
      'ObserverRetryOnActiveException',
      `Zero blocklocations for block ${idToText(placed.id)} at this observer.`,
    );
  }
  if (isUnreadable && (isComplete || isSomewhere(source, placed.id)) && source.blocks.safeMode.startup) {
    return wrapAsRetriable(
      failure('SafeModeException', `Zero blocklocations for block ${idToText(placed.id)}. Name node is in safe mode.`),
    );
  }
  // A reader queries the datanodes for the length of a block that is being written.
  const maxBytes = isComplete ? placed.lengthBytes : Math.max(placed.lengthBytes, blockSizeBytes);
  // A snapshot keeps the stamp from before an append, but Apache's datanodes find checksums only by the replica's stamp.
  const stamp = (isComplete && !locations?.corrupt && source.blocks.stampOf(placed.id)) || placed.stamp;
  const located = locatedBlock(
    source,
    { ...placed, stamp, maxBytes },
    placed.offsetBytes,
    storages,
    isRepair ? !source.blocks.evidence.isIntact(placed.id) : (locations?.corrupt ?? false),
  );
  if (ecPolicy === undefined) return located;
  const blockIndices = locations?.blockIndices ?? [];
  const isCached = storages.map(({ datanode }, at) =>
    datanode.cache.has(internalBlockId(placed.id, blockIndices[at] ?? 0)),
  );
  return withLayout(toLocatedStripedBlock(source, { ...located, isCached }, blockIndices, maxBytes), ecPolicy);
}

/**
 * The dead datanodes that a block was written to. They are appended to its locations, because the live datanodes may
 * report no data, and without the dead ones a reader would conclude that the block is empty.
 */
function silentWriters({ blocks }: LocatedBlockDeps, { id }: BlockAtOffset): Place[] {
  return blocks
    .expectedLocations(id)
    .dead.map(({ datanode, storageId }) => ({ datanode, id: storageId, type: StorageType.DISK }));
}

/** True when datanodes have received data of an incomplete block, whether this node knows those datanodes or not. */
function isSomewhere({ blocks }: LocatedBlockDeps, block: BlockId): boolean {
  return blocks.expectedLocations(block).isWritten;
}

/**
 * Refuses a reader whose file ends in a block that was written, if only datanodes that are not known may have it. Clients
 * assume that a block is empty if none of its locations has a replica.
 */
export function checkLastBlockHasLocations(
  source: LocatedBlockDeps,
  { last }: FileBlocks,
  response: LocatedBlocksProto,
) {
  if (last === undefined || response.isLastBlockComplete || response.lastBlock === undefined) return undefined;
  const { isWritten, unregistered, isReported } = source.blocks.expectedLocations(last.id);
  const isUnreported = unregistered > 0 && !isReported;
  if (!isWritten || (response.lastBlock.locs.length > 0 && !isUnreported)) return undefined;
  return failure('IOException', `No datanode is known that has the last block of the file, blk_${idToText(last.id)}`);
}
