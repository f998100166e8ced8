import { isFailure } from '@rfs/base/failure';
import type { BlockId, GenerationStamp } from '@rfs/base/ids';
import { isStriped, type Redundancy, requiredDatanodeCount } from '@rfs/protocol/erasure-coding';
import type { DatanodeInfoProto, ExtendedBlockProto } from '@rfs/protocol/messages';
import type {
  BlockManager,
  BlockRef,
  Datanode,
  DatanodeStorageInfo,
  InternalBlockLocation,
} from '../../blocks/index.js';
import {
  type Caller,
  type FileForWriting,
  getFileForWriting,
  getPenultimateBlock,
  type StateMachine,
  type StorageRef,
  StoredBlockState,
} from '../../namespace/index.js';

export interface BlockLookupDeps {
  readonly machine: StateMachine;
  readonly blocks: BlockManager;
}

/** A block in the form that commands need. */
export interface LoggedBlock {
  readonly blockId: number;
  readonly stamp: number;
  readonly lengthBytes: number;
}

/** The present state of the file. Undefined when the operation itself will refuse the call with its own message. */
export function fileForWriting(
  deps: BlockLookupDeps,
  caller: Caller,
  path: string,
  fileId: number,
): FileForWriting | undefined {
  const found = getFileForWriting(deps.machine.tree, caller, path, fileId);
  return isFailure(found) ? undefined : found;
}

export function toBlockRef(block: ExtendedBlockProto): BlockRef {
  return {
    id: block.blockId as BlockId,
    stamp: block.generationStamp as GenerationStamp,
    lengthBytes: block.numBytes ?? 0,
  };
}

export function toLoggedBlock(block: BlockRef): LoggedBlock {
  return { blockId: block.id, stamp: block.stamp, lengthBytes: block.lengthBytes };
}

export function toStorageRef(storage: DatanodeStorageInfo): StorageRef {
  return { datanodeUuid: storage.datanode.uuid, storageId: storage.id };
}

/** The storage of an internal block whose datanode has failed while the group was written. */
export const FAILED_STORAGE_PLACEHOLDER: StorageRef = { datanodeUuid: '', storageId: '' };

/**
 * The storages for the log of a block under construction that is known only from reports, as after a migration from
 * Apache HDFS. Those of a group are in the order of its internal blocks, and none if they are too few for a stripe
 * (FSNamesystem.internalReleaseLease).
 */
export function storageRefsFromReports(found: readonly InternalBlockLocation[], redundancy: Redundancy): StorageRef[] {
  if (!isStriped(redundancy)) return found.map(({ storage }) => toStorageRef(storage));
  const internalBlocks = Array.from({ length: requiredDatanodeCount(redundancy) }, (_, index) =>
    found.find(({ blockIndex }) => blockIndex === index),
  );
  if (internalBlocks.filter((each) => each !== undefined).length < redundancy.dataUnits) return [];
  return internalBlocks.map((each) => (each === undefined ? FAILED_STORAGE_PLACEHOLDER : toStorageRef(each.storage)));
}

/** The storages from the log that this node's block manager knows, in the same order. */
export function resolveStorageRefs(blocks: BlockManager, refs: readonly StorageRef[]): DatanodeStorageInfo[] {
  const storages: DatanodeStorageInfo[] = [];
  for (const ref of refs) {
    const storage = blocks.datanodes.storage(ref.datanodeUuid, ref.storageId);
    if (storage !== undefined) storages.push(storage);
  }
  return storages;
}

/**
 * The registered datanodes that a client excludes. One that has moved to another address since then is not excluded (DatanodeID.equals).
 * So a long-lived pipeline can take a restarted container back, instead of shrinking with each step of a rolling restart.
 */
export function excludedDatanodes(blocks: BlockManager, infos: readonly DatanodeInfoProto[]): Datanode[] {
  const datanodes: Datanode[] = [];
  for (const { id } of infos) {
    const datanode = blocks.datanodes.get(id.datanodeUuid) ?? blocks.datanodes.atAddress(id.ipAddr, id.xferPort);
    if (datanode?.registration.ipAddr === id.ipAddr) datanodes.push(datanode);
  }
  return datanodes;
}

/**
 * The block before the last one of the file at a path, if it does not have its minimum of replicas yet.
 *
 * PERF: usually no block of any file is in that state. Then addBlock and complete need no lookup.
 */
export function findIncompletePenultimateBlock(
  deps: BlockLookupDeps,
  caller: Caller,
  path: string,
  fileId: number,
): BlockRef[] {
  return deps.blocks.awaitsReplicas
    ? penultimateBlockIfIncomplete(getPenultimateBlock(deps.machine.tree, caller, path, fileId))
    : [];
}

/** The block before the last one, if it does not have its minimum of replicas yet. */
export function penultimateBlockIfIncomplete(before: FileForWriting['before']): BlockRef[] {
  return before === undefined || before.state === StoredBlockState.COMPLETE ? [] : [before];
}
