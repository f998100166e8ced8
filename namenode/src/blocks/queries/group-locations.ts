import { pushAll } from '@rfs/base/collections';
import type { InternalBlockLocation } from '../datanodes/datanode.js';
import { isStorageReadable } from '../datanodes/storage-table.js';
import {
  countBlockIndices,
  hasBlockIndex,
  InternalBlockCounts,
  type InternalBlockSet,
} from '../health/internal-block-counts.js';
import { REPLICA_CORRUPT, REPLICA_MISMATCHED, REPLICA_RBW, UNUSABLE_REPLICA_MASK } from '../map/block-map.js';
import type { BlockMapReplicaUpdater } from '../map/replica-updater.js';

const internalBlocks = new InternalBlockCounts();

/**
 * The readable locations of a complete block group's internal blocks. If there are too few good replicas, those
 * reported as corrupt are listed too, because most of their bytes may be intact (BlockManager.createLocatedBlock). A
 * replica with another stamp or length is never listed: it would decode to wrong bytes.
 * @param listsShort for a reader that salvages a prefix: also lists truncated replicas that have the current stamp
 */
export function readableInternalBlocks(
  updater: BlockMapReplicaUpdater,
  slot: number,
  listsShort = false,
): { found: InternalBlockLocation[]; corrupt: boolean } {
  const { wanted, minimum } = internalBlocks.count(updater.map, slot);
  const replicas = updater.map.replicasOf(slot).filter(({ bits }) => isStorageReadable(bits));
  const found: InternalBlockLocation[] = [];
  let listed: InternalBlockSet = 0;
  /**
   * Adds the replicas without these flags, for the internal blocks that have none yet. Returns true if there were any.
   */
  const add = (without: number): boolean => {
    const more = replicas.filter(
      ({ blockIndex, flags }) => (flags & without) === 0 && hasBlockIndex(wanted & ~listed, blockIndex),
    );
    for (const { blockIndex } of more) listed |= 1 << blockIndex;
    pushAll(found, more);
    return more.length > 0;
  };
  add(UNUSABLE_REPLICA_MASK);
  // Excess replicas will be deleted soon, but they are better than none.
  add(REPLICA_CORRUPT | REPLICA_MISMATCHED | REPLICA_RBW);
  const isDamaged = countBlockIndices(listed) < minimum;
  const corrupt = isDamaged && add(REPLICA_MISMATCHED | REPLICA_RBW);
  if (!listsShort) return { found, corrupt };
  const isShort = ({ ref }: { ref: number }) => updater.mismatchAt(slot, ref)?.stamp === updater.map.stampOf(slot);
  return { found: [...found, ...replicas.filter(isShort)], corrupt: isDamaged };
}
