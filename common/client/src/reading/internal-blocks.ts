import type { BlockId } from '@rfs/base/ids';
import {
  type ErasureCodingPolicy,
  internalBlockBytes,
  internalBlockId,
  requiredDatanodeCount,
} from '@rfs/protocol/erasure-coding';
import { type LocatedBlockProto, StorageTypeProto } from '@rfs/protocol/messages';

/**
 * For each internal block of a block group, its replicas. Each is an ordinary block with one location, and with the id,
 * length and token of the internal block (StripedBlockUtil.parseStripedBlockGroup). An internal block has several
 * replicas while it is being moved.
 */
export function internalBlocksOf(group: LocatedBlockProto, policy: ErasureCodingPolicy): LocatedBlockProto[][] {
  const internalBlocks = Array.from({ length: requiredDatanodeCount(policy) }, (): LocatedBlockProto[] => []);
  for (const [at, node] of group.locs.entries()) {
    const index = group.blockIndices?.[at] ?? -1;
    const blockId = internalBlockId(group.b.blockId as BlockId, index);
    internalBlocks[index]?.push({
      b: { ...group.b, blockId, numBytes: internalBlockBytes(policy, group.b.numBytes ?? 0, index) },
      offset: group.offset,
      locs: [node],
      corrupt: false,
      blockToken: group.blockTokens[at] ?? group.blockToken,
      isCached: [false],
      storageTypes: [group.storageTypes[at] ?? StorageTypeProto.DISK],
      storageIDs: [group.storageIDs[at] ?? ''],
      blockTokens: [],
    });
  }
  return internalBlocks;
}
