import { unreachable } from '@rfs/base/assert';
import type { Failure } from '@rfs/base/failure';
import { type BlockId, isId } from '@rfs/base/ids';
import { ecPolicyToProto, requiredDatanodeCount } from '@rfs/protocol/erasure-coding';
import { failure } from '@rfs/protocol/exceptions';
import type {
  BlockECReconstructionInfoProto,
  BlockProto,
  DatanodeCommandProto,
  DatanodeInfosProto,
  ExtendedBlockProto,
  RecoveringBlockProto,
  RfsRepairStatusProto,
} from '@rfs/protocol/messages';
import {
  BlockCommandProto_Action as Action,
  BlockIdCommandProto_Action as CacheAction,
  DatanodeCommandProto_Type as CommandType,
} from '@rfs/protocol/messages';
import { EMPTY_TOKEN } from '@rfs/protocol/tokens';
import { MAX_REPAIR_TASKS } from '@rfs/protocol/transfer';
import type {
  BlockRecoveryItem,
  BlockRef,
  BlockTransferItem,
  DatanodeCommand,
  DatanodeRepairStatus,
  DatanodeStorageInfo,
  ReconstructionItem,
} from '../blocks/index.js';
import { datanodeInfoMessage, type MonotonicToWallClockOffset } from '../clients/index.js';

/** Encodes a command to a datanode as a message of DatanodeProtocol. */
export function toDatanodeCommandProto(
  command: DatanodeCommand,
  poolId: string,
  clock: MonotonicToWallClockOffset,
): DatanodeCommandProto {
  switch (command.kind) {
    case 'register':
      return { cmdType: CommandType.RegisterCommand, registerCmd: {} };
    case 'transfer':
      return transferMessage(command.items, poolId, clock);
    case 'pull': {
      const pulls = command.items.map(({ block, sources: holders, storageType }) => ({
        block: extendedBlock(block, poolId),
        sources: datanodes(holders, clock),
        storageType,
      }));
      return { cmdType: CommandType.RfsPullCommand, rfsPullCmd: { pulls } };
    }
    case 'reconstruct':
      return {
        cmdType: CommandType.BlockECReconstructionCommand,
        blkECReconstructionCmd: {
          blockECReconstructioninfo: command.items.map((item) => reconstructionMessage(item, poolId, clock)),
        },
      };
    case 'cancelRepairs':
      return { cmdType: CommandType.RfsCancelRepairsCommand, rfsCancelRepairsCmd: { blockIds: [...command.blocks] } };
    case 'invalidate':
      return {
        cmdType: CommandType.BlockCommand,
        blkCmd: {
          action: Action.INVALIDATE,
          blockPoolId: poolId,
          blocks: command.blocks.map(blockMessage),
          targets: command.blocks.map(() => ({ datanodes: [] })),
          targetStorageUuids: command.blocks.map(() => ({ storageUuids: [] })),
          targetStorageTypes: [],
          ...(command.toTrash && { rfsTrash: true }),
        },
      };
    case 'cache':
    case 'uncache': {
      const action = command.kind === 'cache' ? CacheAction.CACHE : CacheAction.UNCACHE;
      return {
        cmdType: CommandType.BlockIdCommand,
        blkIdCmd: { action, blockPoolId: poolId, blockIds: [...command.blocks] },
      };
    }
    case 'recover':
      return {
        cmdType: CommandType.BlockRecoveryCommand,
        recoveryCmd: { blocks: command.items.map((item) => recoveringBlock(item, poolId, clock)) },
      };
    case 'balancerBandwidth':
      return { cmdType: CommandType.BalancerBandwidthCommand, balancerCmd: { bandwidth: command.bytesPerSecond } };
    default:
      return unreachable(command);
  }
}

/** Decodes the status of a datanode's repair tasks. Fails with IOException if no datanode can have these tasks. */
export function decodeRepairStatus({ inProgress, failed }: RfsRepairStatusProto): DatanodeRepairStatus | Failure {
  if ([inProgress, failed].some((ids) => ids.length > MAX_REPAIR_TASKS || !ids.every(isId)))
    return failure('IOException', `A heartbeat may list at most ${MAX_REPAIR_TASKS} repair tasks, by valid block ids`);
  return { inProgress: new Set(inProgress as BlockId[]), failed: new Set(failed as BlockId[]) };
}

function transferMessage(
  items: readonly BlockTransferItem[],
  poolId: string,
  clock: MonotonicToWallClockOffset,
): DatanodeCommandProto {
  return {
    cmdType: CommandType.BlockCommand,
    blkCmd: {
      action: Action.TRANSFER,
      blockPoolId: poolId,
      blocks: items.map((item) => blockMessage(item.block)),
      targets: items.map((item) => datanodes(item.targets, clock)),
      targetStorageUuids: items.map((item) => ({ storageUuids: item.targets.map((target) => target.id) })),
      targetStorageTypes: items.map((item) => ({ storageTypes: item.targets.map((target) => target.type) })),
    },
  };
}

/**
 * The message does not name the internal blocks of the targets. A datanode gives them the lowest internal blocks that
 * are neither live nor excluded, so all other internal blocks are excluded (HDFS-14768, HDFS-16566).
 */
function reconstructionMessage(
  { block, policy, sources, targets }: ReconstructionItem,
  poolId: string,
  clock: MonotonicToWallClockOffset,
): BlockECReconstructionInfoProto {
  const named = new Set([...sources, ...targets].map(({ blockIndex }) => blockIndex));
  const others = Array.from({ length: requiredDatanodeCount(policy) }, (_, blockIndex) => blockIndex).filter(
    (blockIndex) => !named.has(blockIndex),
  );
  const storages = targets.map(({ storage }) => storage);
  return {
    block: extendedBlock(block, poolId),
    sourceDnInfos: datanodes(
      sources.map(({ storage }) => storage),
      clock,
    ),
    targetDnInfos: datanodes(storages, clock),
    targetStorageUuids: { storageUuids: storages.map(({ id }) => id) },
    targetStorageTypes: { storageTypes: storages.map(({ type }) => type) },
    liveBlockIndices: Uint8Array.from(sources, ({ blockIndex }) => blockIndex),
    ecPolicy: ecPolicyToProto(policy),
    excludeReconstructedIndices: Uint8Array.from(others),
  };
}

function recoveringBlock(
  item: BlockRecoveryItem,
  poolId: string,
  clock: MonotonicToWallClockOffset,
): RecoveringBlockProto {
  return {
    newGenStamp: item.newStamp,
    block: {
      b: extendedBlock(item.block, poolId),
      offset: -1,
      locs: item.locations.map((storage) => datanodeInfoMessage(storage.datanode, clock)),
      corrupt: false,
      blockToken: EMPTY_TOKEN,
      isCached: item.locations.map(() => false),
      storageTypes: item.locations.map((storage) => storage.type),
      storageIDs: item.locations.map((storage) => storage.id),
      blockTokens: [],
    },
    truncateBlock: item.truncateTo && blockMessage(item.truncateTo),
    ecPolicy: item.group && ecPolicyToProto(item.group.policy),
    blockIndices: item.group && Uint8Array.from(item.group.blockIndices),
    rfsUnregistered: item.unregistered || undefined,
    rfsLacksReplicas: item.lacksReplicas || undefined,
  };
}

function datanodes(storages: readonly DatanodeStorageInfo[], clock: MonotonicToWallClockOffset): DatanodeInfosProto {
  return { datanodes: storages.map((storage) => datanodeInfoMessage(storage.datanode, clock)) };
}

function extendedBlock(block: BlockRef, poolId: string): ExtendedBlockProto {
  return { poolId, blockId: block.id, generationStamp: block.stamp, numBytes: block.lengthBytes };
}

export function blockMessage(block: BlockRef): BlockProto {
  return { blockId: block.id, genStamp: block.stamp, numBytes: block.lengthBytes };
}
