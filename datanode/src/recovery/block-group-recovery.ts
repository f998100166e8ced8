import { internalBlocksOf } from '@rfs/client/reading';
import {
  countRecoverableStripes,
  type ErasureCodingPolicy,
  indexInGroup,
  MISSING_DATANODE_PLACEHOLDER,
  requiredDatanodeCount,
} from '@rfs/protocol/erasure-coding';
import type { RecoveringBlockProto } from '@rfs/protocol/messages';
import { formatBlock } from '../store/index.js';
import { blockFromProto } from '../transfer/index.js';
import {
  decideToDelete,
  type RecoveryCandidate,
  type RecoveryCandidates,
  type RecoveryDecision,
  type RecoveryProcedure,
} from './procedure.js';

/**
 * The rules for a block group whose writer has stopped (BlockRecoveryWorker.RecoveryTaskStriped). Recovery keeps the full
 * stripes that are present in `dataUnits` internal blocks (the safe length). No more data was guaranteed to the writer,
 * because a group cannot be flushed. A group without a full stripe is deleted. (HDFS can never recover a group with too
 * few internal blocks.) Throws if the command is incomplete.
 */
export function blockGroupRecoveryOf(command: RecoveringBlockProto, policy: ErasureCodingPolicy): RecoveryProcedure {
  const members = internalBlocksOf({ ...command.block, blockIndices: command.blockIndices }, policy)
    .flat()
    .map((internalBlock) => ({
      id: internalBlock.locs[0]!.id,
      command: { newGenStamp: command.newGenStamp, block: internalBlock },
    }));
  if (members.length < command.block.locs.length)
    throw new Error('the command does not specify which internal block each datanode has');
  return { members, suffice: () => false, decide: (found) => decide(command, policy, found) };
}

function decide(
  command: RecoveringBlockProto,
  policy: ErasureCodingPolicy,
  { replicas, failed, stale }: RecoveryCandidates,
): RecoveryDecision | Error {
  const { dataUnits, cellSizeBytes } = policy;
  const width = requiredDatanodeCount(policy);
  const group = blockFromProto(command.block.b);
  const internalBlocks = longestFirst(replicas);
  const stripes = countRecoverableStripes(
    policy,
    internalBlocks.map(({ info }) => info),
    group.lengthBytes,
  );
  if (stripes === 0) {
    const mayHaveCell = failed + internalBlocks.filter(({ info }) => info.lengthBytes >= cellSizeBytes).length;
    // The namenode will try again, without datanodes that are dead. Stale internal blocks are not awaited, but they leave
    // the deletion to the namenode, which refuses it if bytes are known to have been written.
    if (failed > stale && mayHaveCell - stale >= dataUnits)
      return new Error(`${failed - stale} datanodes that may have stripes of ${formatBlock(group)} do not respond`);
    const unlisted = width - new Set(command.blockIndices).size;
    return decideToDelete(command, mayHaveCell + unlisted < dataUnits);
  }
  const newBytes = stripes * cellSizeBytes;
  return {
    updates: internalBlocks
      .filter(({ info }) => info.lengthBytes >= newBytes)
      .map(({ member, info }) => ({ member, info, newBlockId: info.blockId, newBytes })),
    resultOf: (updated) => {
      if (updated.length < dataUnits)
        return new Error(`Cannot recover ${formatBlock(group)}: only ${updated.length} internal blocks are left`);
      const byIndex = Array.from({ length: width }, (_, at) =>
        updated.find(({ info }) => indexInGroup(info.blockId) === at),
      );
      return {
        block: command.block.b,
        newGenStamp: command.newGenStamp,
        newLength: newBytes * dataUnits,
        closeFile: true,
        deleteBlock: false,
        newTaragets: byIndex.map((each) => each?.member.id ?? MISSING_DATANODE_PLACEHOLDER),
        newTargetStorages: byIndex.map((each) => each?.storageId ?? ''),
      };
    },
  };
}

/** The longest replica of each internal block. */
function longestFirst(replicas: readonly RecoveryCandidate[]): RecoveryCandidate[] {
  const sorted = replicas
    .filter(({ info }) => info.originalState !== 'TEMPORARY')
    .sort((a, b) => b.info.lengthBytes - a.info.lengthBytes);
  return sorted.filter((one) => one === sorted.find(({ info }) => info.blockId === one.info.blockId));
}
