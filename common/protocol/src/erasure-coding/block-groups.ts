import type { BlockId } from '@rfs/base/ids';
import type { DatanodeIDProto } from '../messages/index.js';
import type { ErasureCodingPolicy } from './policies.js';

/**
 * A block of a striped file is a block group. Its bytes are split into cells, which go round-robin to the internal data
 * blocks. Each stripe of cells has one more cell in each internal parity block. For the datanode that stores it, an
 * internal block is an ordinary replica. Data blocks have the lowest indexes (StripedBlockUtil, HDFS-7285).
 */

/** A group reserves this many ids, so no policy has more internal blocks (HdfsServerConstants.MAX_BLOCKS_IN_GROUP). */
export const MAX_INTERNAL_BLOCKS = 16;
/** The highest number of a group whose ids are all exact numbers. */
export const MAX_BLOCK_GROUP_NUMBER = 2 ** 53 / MAX_INTERNAL_BLOCKS - 2;

/**
 * The placeholder for a missing datanode in a list with one entry per internal block. Its storage id is empty
 * (DatanodeID.EMPTY_DATANODE_ID).
 */
export const MISSING_DATANODE_PLACEHOLDER: DatanodeIDProto = {
  ipAddr: 'null',
  hostName: 'null',
  datanodeUuid: 'null',
  xferPort: 0,
  infoPort: 0,
  ipcPort: 0,
};

/** How a block is protected against loss: by a replication factor, or by the policy of a block group. */
export type Redundancy = number | ErasureCodingPolicy;

export function isStriped(redundancy: Redundancy): redundancy is ErasureCodingPolicy {
  return typeof redundancy !== 'number';
}

/** True when blocks are laid out in the same way: replicated, by any factor, or striped by the same policy. */
export function isSameBlockLayout(a: Redundancy, b: Redundancy): boolean {
  return isStriped(a) && isStriped(b) ? a.id === b.id : isStriped(a) === isStriped(b);
}

/** The number of datanodes that store a replica or an internal block of a fully redundant block. */
export function requiredDatanodeCount(redundancy: Redundancy): number {
  return isStriped(redundancy) ? redundancy.dataUnits + redundancy.parityUnits : redundancy;
}

/** True for the id of a block group or of one of its internal blocks (BlockIdManager.isStripedBlockID). */
export function isStripedId(id: BlockId): boolean {
  return id < 0;
}

/** The id of the group with this number, counted from 1 (SequentialBlockGroupIdGenerator). */
export function blockGroupId(groupNumber: number): BlockId {
  return -(groupNumber * MAX_INTERNAL_BLOCKS + 1) as BlockId;
}

/** The number of the group with this id, or with an internal block of this id. */
export function blockGroupNumberOf(id: BlockId): number {
  return Math.floor((-id - 1) / MAX_INTERNAL_BLOCKS);
}

/**
 * The id of an internal block. Internal block 0 has the id of its group. Ids count down in memory where they count up
 * on the wire.
 */
export function internalBlockId(group: BlockId, index: number): BlockId {
  return (group - index) as BlockId;
}

/** The index of the internal block with this id in its group. */
export function indexInGroup(internalBlock: BlockId): number {
  return (-internalBlock - 1) % MAX_INTERNAL_BLOCKS;
}

/** The id by which the namespace knows a replica: that of its group for an internal block, and its own otherwise. */
export function owningBlockId(replica: BlockId): BlockId {
  return isStripedId(replica) ? ((replica + indexInGroup(replica)) as BlockId) : replica;
}

/** The length of one internal block of a group of `groupBytes` (StripedBlockUtil.getInternalBlockLength). */
export function internalBlockBytes(
  policy: Pick<ErasureCodingPolicy, 'dataUnits' | 'cellSizeBytes'>,
  groupBytes: number,
  index: number,
): number {
  const { dataUnits, cellSizeBytes } = policy;
  const lastStripeBytes = groupBytes % (dataUnits * cellSizeBytes);
  // A parity block is as long as the first data block.
  const cellStart = index < dataUnits ? index * cellSizeBytes : 0;
  const lastCellBytes = Math.min(Math.max(lastStripeBytes - cellStart, 0), cellSizeBytes);
  return (groupBytes - lastStripeBytes) / dataUnits + lastCellBytes;
}

/**
 * The number of internal data blocks that are not empty, which is the number of internal blocks that a reader needs. A
 * group that is shorter than a stripe has no replicas of its empty data blocks (BlockInfoStriped.getRealDataBlockNum).
 */
export function countNonEmptyDataBlocks(policy: ErasureCodingPolicy, groupBytes: number): number {
  return Math.min(policy.dataUnits, Math.ceil(groupBytes / policy.cellSizeBytes));
}

/** The bytes that a block of `lengthBytes` takes on all disks (StripedBlockUtil.spaceConsumedByStripedBlock). */
export function spaceConsumedByBlock(redundancy: Redundancy, lengthBytes: number): number {
  if (!isStriped(redundancy)) return lengthBytes * redundancy;
  return lengthBytes + redundancy.parityUnits * internalBlockBytes(redundancy, lengthBytes, 0);
}

/**
 * The number of stripes that lease recovery keeps of a group: those that can be decoded and are known to be complete.
 * Cells of full length do not prove that, as StripedBlockUtil.getSafeLength assumes, because the last, partial stripe
 * has them too. The proof is a full last data cell, a byte of a later stripe, or a length that the writer has reported
 * to the namenode.
 * @param replicas one replica of each internal block that has one
 * @param ackedBytes the length of the group at the namenode
 */
export function countRecoverableStripes(
  { dataUnits, cellSizeBytes }: ErasureCodingPolicy,
  replicas: readonly { readonly blockId: BlockId; readonly lengthBytes: number }[],
  ackedBytes: number,
): number {
  const cells = replicas.map(({ lengthBytes }) => Math.floor(lengthBytes / cellSizeBytes)).sort((a, b) => b - a);
  let whole = Math.floor(ackedBytes / (dataUnits * cellSizeBytes));
  for (const { blockId, lengthBytes } of replicas) {
    const provingBytes = indexInGroup(blockId) === dataUnits - 1 ? lengthBytes : lengthBytes - 1;
    whole = Math.max(whole, Math.floor(provingBytes / cellSizeBytes));
  }
  return Math.min(whole, cells[dataUnits - 1] ?? 0);
}
