import {
  type ErasureCodingPolicy,
  ecPolicyFromProto,
  internalBlockBytes,
  internalBlockId,
  MAX_INTERNAL_BLOCKS,
  requiredDatanodeCount,
} from '@rfs/protocol/erasure-coding';
import type { BlockECReconstructionInfoProto, LocatedBlockProto } from '@rfs/protocol/messages';
import type { Block } from '../../store/index.js';
import type { BlockAccessControl } from '../access.js';
import { blockFromProto } from '../proto-conversions.js';
import type { InternalBlockTarget } from './internal-block-sender.js';
import { toLocatedBlockGroup } from './remote-internal-blocks.js';

/** A parsed BlockECReconstructionInfoProto. */
export interface ReconstructionCommand {
  readonly group: Block;
  readonly policy: ErasureCodingPolicy;
  /** The internal blocks that can be read, with tokens of this datanode. */
  readonly sources: LocatedBlockProto;
  readonly targets: readonly InternalBlockTarget[];
}

/**
 * Parses a reconstruction command. It does not specify which internal blocks the targets receive, so they get the first
 * ones that are neither empty, nor sources, nor excluded (StripedWriter.initTargetIndices).
 */
export function parseReconstructionCommand(
  info: BlockECReconstructionInfoProto,
  access: BlockAccessControl,
): ReconstructionCommand {
  const { block: b, liveBlockIndices, excludeReconstructedIndices, sourceDnInfos, targetDnInfos } = info;
  const group = blockFromProto(b);
  const policy = ecPolicyFromProto(info.ecPolicy);
  if (liveBlockIndices.length !== sourceDnInfos.datanodes.length) {
    throw new Error('the command does not specify which internal block each source has');
  }
  const blockIndexAt = (index: number): Block => ({
    ...group,
    blockId: internalBlockId(group.blockId, index),
    lengthBytes: internalBlockBytes(policy, group.lengthBytes, index),
  });
  const targets = Array.from(
    { length: Math.min(requiredDatanodeCount(policy), MAX_INTERNAL_BLOCKS) },
    (_, index) => index,
  )
    .filter((index) => !liveBlockIndices.includes(index) && !excludeReconstructedIndices?.includes(index))
    .filter((index) => blockIndexAt(index).lengthBytes > 0)
    .slice(0, targetDnInfos.datanodes.length)
    .map((index, at) => ({
      index,
      internalBlock: blockIndexAt(index),
      node: targetDnInfos.datanodes[at]!,
      storageType: info.targetStorageTypes.storageTypes[at],
      storageId: info.targetStorageUuids.storageUuids[at],
    }));
  const blockTokens = Array.from(liveBlockIndices, (index) => access.readToken(blockIndexAt(index)));
  return {
    group,
    policy,
    sources: toLocatedBlockGroup(b, sourceDnInfos.datanodes, liveBlockIndices, blockTokens),
    targets,
  };
}
