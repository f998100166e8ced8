import type { BlockId } from '@rfs/base/ids';
import type { ParityMismatches } from '../health/parity-mismatches.js';
import { ReconstructionPriority } from '../health/priorities.js';
import type { ReplicaDigestComparer } from '../health/replica-digest-comparer.js';
import { type BlockMap, HAS_CORRUPT_REPLICA_BIT } from '../map/block-map.js';
import type { RedundancyMonitor } from '../redundancy/redundancy-monitor.js';
import type { BlockRepairs } from '../repair/block-repairs.js';

/** A block with pending work or corrupt replicas, as listed for operators (BlockManager.metaSave). */
export interface MetaSaveBlock {
  readonly id: BlockId;
  /** The reconstruction priority, with 0 the most urgent. Undefined if the block needs no reconstruction. */
  readonly level: number | undefined;
  /** No good replica is left. */
  readonly missing: boolean;
  /** True if excess or corrupt replicas cannot be deleted until a stale storage reports. */
  readonly postponed: boolean;
  /** The number of pending reconstructions. */
  readonly scheduled: number;
  /** The time at which the last reconstruction was scheduled, in monotonic ms. */
  readonly scheduledMs: number;
  readonly corrupt: boolean;
  /** True if the block's good replicas differ from each other, or its parity does not match its data. */
  readonly disputed: boolean;
}

interface Deps {
  readonly map: BlockMap;
  readonly digests: ReplicaDigestComparer;
  readonly parity: ParityMismatches;
  readonly repairs: BlockRepairs;
  readonly redundancy: RedundancyMonitor;
}

/**
 * Checks `count` slots of the map from `from` on (0 at first), and calls `visit` with the blocks that have pending work
 * or corrupt replicas. Returns the slot where the next call continues, or -1 at the end.
 */
export function scanForMetaSave(
  { map, repairs, digests, parity, redundancy }: Deps,
  from: number,
  count: number,
  visit: (block: MetaSaveBlock) => void,
): number {
  const end = Math.min(map.highSlot, from + count);
  for (let slot = from; slot < end; slot++) {
    if (!map.inUse(slot)) continue;
    const level = repairs.priorityOf(slot);
    const corrupt = (map.marksOf(slot) & HAS_CORRUPT_REPLICA_BIT) !== 0;
    const scheduled = repairs.pendingOf(slot).length;
    const waits = redundancy.postponed.has(slot);
    const disputed =
      (digests.disputedCount > 0 && digests.disputeOf(slot) !== undefined) ||
      (parity.size > 0 && parity.bySlot.has(slot));
    if (level === ReconstructionPriority.NONE && !corrupt && scheduled === 0 && !waits && !disputed) continue;
    visit({
      id: map.idOf(slot),
      level: level === ReconstructionPriority.NONE ? undefined : level,
      missing: repairs.isMissing(slot),
      postponed: waits,
      scheduled,
      scheduledMs: repairs.pendingSinceMs(slot),
      corrupt,
      disputed,
    });
  }
  return end < map.highSlot ? end : -1;
}
