import type { GenerationStamp } from '@rfs/base/ids';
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
  type RecoveryCandidate,
  type RecoveryCandidates,
  type RecoveryOptions,
  withRecoveryCandidates,
} from './candidates.js';

/**
 * Recovers a block group whose writer has stopped (BlockRecoveryWorker.RecoveryTaskStriped). Recovery keeps the full
 * stripes that are present in `dataUnits` internal blocks (the safe length). No more data was guaranteed to the writer,
 * because a group cannot be flushed. A group without a full stripe is deleted. (HDFS can never recover a group with too
 * few internal blocks.) Throws if the recovery fails.
 */
export function recoverBlockGroup(
  command: RecoveringBlockProto,
  policy: ErasureCodingPolicy,
  options: RecoveryOptions,
): Promise<void> {
  const members = internalBlocksOf({ ...command.block, blockIndices: command.blockIndices }, policy)
    .flat()
    .map((internalBlock) => ({
      id: internalBlock.locs[0]!.id,
      command: { newGenStamp: command.newGenStamp, block: internalBlock },
    }));
  if (members.length < command.block.locs.length)
    throw new Error('the command does not specify which internal block each datanode has');
  return withRecoveryCandidates(members, options, (found) => synchronize(command, policy, found, options));
}

async function synchronize(
  command: RecoveringBlockProto,
  policy: ErasureCodingPolicy,
  { replicas, failed, stale }: RecoveryCandidates,
  { log, commit }: RecoveryOptions,
): Promise<void> {
  const { dataUnits, cellSizeBytes } = policy;
  const group = blockFromProto(command.block.b);
  const recoveryId = command.newGenStamp as GenerationStamp;
  const result = { block: command.block.b, newGenStamp: recoveryId, closeFile: true };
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
      throw new Error(`${failed - stale} datanodes that may have stripes of ${formatBlock(group)} do not respond`);
    const unlisted = requiredDatanodeCount(policy) - new Set(command.blockIndices).size;
    const rfsIsConclusive = mayHaveCell + unlisted < dataUnits;
    return commit({
      ...result,
      newLength: 0,
      deleteBlock: true,
      rfsIsConclusive,
      newTaragets: [],
      newTargetStorages: [],
    });
  }
  const newInternalBlockBytes = stripes * cellSizeBytes;
  const newTaragets = new Array(requiredDatanodeCount(policy)).fill(MISSING_DATANODE_PLACEHOLDER);
  const newTargetStorages = new Array(requiredDatanodeCount(policy)).fill('');
  let recovered = 0;
  for (const { id, peer, info } of internalBlocks.filter(({ info }) => info.lengthBytes >= newInternalBlockBytes)) {
    const old = { ...group, ...info };
    try {
      newTargetStorages[indexInGroup(info.blockId)] = await peer.update(
        old,
        recoveryId,
        info.blockId,
        newInternalBlockBytes,
      );
      newTaragets[indexInGroup(info.blockId)] = id;
      recovered++;
    } catch (error) {
      log.warn('a replica could not be recovered', { block: formatBlock(old), datanode: id.ipAddr, error });
    }
  }
  if (recovered < dataUnits)
    throw new Error(`Cannot recover ${formatBlock(group)}: only ${recovered} internal blocks are left`);
  const newLength = newInternalBlockBytes * dataUnits;
  log.info('recovered a block', { block: formatBlock(group), recoveryId, lengthBytes: newLength });
  await commit({ ...result, newLength, deleteBlock: false, newTaragets, newTargetStorages });
}

/** The longest replica of each internal block. */
function longestFirst(replicas: readonly RecoveryCandidate[]): RecoveryCandidate[] {
  const sorted = replicas
    .filter(({ info }) => info.originalState !== 'TEMPORARY')
    .sort((a, b) => b.info.lengthBytes - a.info.lengthBytes);
  return sorted.filter((one) => one === sorted.find(({ info }) => info.blockId === one.info.blockId));
}
