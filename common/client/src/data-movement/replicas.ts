import type { BlockId } from '@rfs/base/ids';
import {
  type ErasureCodingPolicy,
  ecPolicyFromProto,
  internalBlockBytes,
  internalBlockId,
} from '@rfs/protocol/erasure-coding';
import type {
  DatanodeInfoProto,
  ExtendedBlockProto,
  HdfsFileStatusProto,
  LocatedBlockProto,
  StorageTypeProto,
} from '@rfs/protocol/messages';
import type { NamenodeCalls } from '../namenodes/index.js';
import { reservedInodePath } from './walk-files.js';

/** A replica, or an internal block of a block group. */
export interface Replica {
  readonly block: ExtendedBlockProto;
  readonly node: DatanodeInfoProto;
  readonly type: StorageTypeProto | undefined;
}

/**
 * A file with its complete blocks; undefined if it is gone. A block has one list of replicas, and a group one for each
 * internal block. Unlike opening the file, this leaves its access time alone. Throws FailureError.
 */
export async function fetchCompleteBlocks(
  namenodes: NamenodeCalls,
  fileId: number | undefined,
): Promise<{ readonly status: HdfsFileStatusProto; readonly blocks: Replica[][][] } | undefined> {
  const { fs: status } = await namenodes.call('getLocatedFileInfo', { src: reservedInodePath(fileId) });
  if (status?.locations === undefined) return undefined;
  const { blocks, fileLength } = status.locations;
  const policy = status.ecPolicy && ecPolicyFromProto(status.ecPolicy);
  const complete = blocks.filter(({ offset }) => offset < fileLength);
  return { status, blocks: complete.map((located) => replicasOf(located, policy)) };
}

/** The replicas of a block, or the copies of each internal block of a group. */
function replicasOf(located: LocatedBlockProto, policy: ErasureCodingPolicy | undefined): Replica[][] {
  const { b, locs, storageTypes, blockIndices } = located;
  const byBlockIndex = new Map<number, Replica[]>();
  for (const [at, node] of locs.entries()) {
    const blockIndex = blockIndices?.[at] ?? 0;
    const block = policy
      ? {
          ...b,
          blockId: internalBlockId(b.blockId as BlockId, blockIndex),
          numBytes: internalBlockBytes(policy, b.numBytes ?? 0, blockIndex),
        }
      : b;
    byBlockIndex.set(blockIndex, [...(byBlockIndex.get(blockIndex) ?? []), { block, node, type: storageTypes[at] }]);
  }
  return [...byBlockIndex.values()];
}
