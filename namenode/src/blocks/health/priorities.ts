import type { BlockManagerConfig } from '../config.js';
import type { Topology } from '../datanodes/topology.js';
import type { BlockMap } from '../map/block-map.js';
import type { Placement } from '../placement/index.js';
import { findMisplacedInternalBlock } from './group-redundancy.js';
import { countBlockIndices, type InternalBlockCounts } from './internal-block-counts.js';
import { type ReplicaCounts, storagesCountedForRackSpread } from './replica-counts.js';

/** HDFS's priorities (LowRedundancyBlocks). Blocks with the last two are only counted, not repaired. */
export const ReconstructionPriority = {
  NONE: -1,
  HIGHEST: 0,
  VERY_LOW: 1,
  LOW: 2,
  BADLY_DISTRIBUTED: 3,
  MISSING: 4,
  MISSING_REPLICATION_ONE: 5,
} as const;
export type ReconstructionPriority = (typeof ReconstructionPriority)[keyof typeof ReconstructionPriority];

interface Deps {
  readonly config: BlockManagerConfig;
  readonly topology: Topology;
  readonly placement: Placement;
  readonly map: BlockMap;
}

/** The priority of a complete replicated block with `scheduled` replicas on their way (getPriorityContiguous). */
export function replicaReconstructionPriority(
  { map, config, topology, placement }: Deps,
  slot: number,
  counts: ReplicaCounts,
  scheduled: number,
): ReconstructionPriority {
  const { live, outOfService } = counts;
  const expected = map.replicationOf(slot);
  const isLost = live + outOfService + scheduled === 0;
  if (!isLost && live + scheduled >= counts.wanted(expected, config.maintenanceMinReplication)) {
    if (scheduled > 0 || !topology.everMultiRack || expected < 2) return ReconstructionPriority.NONE;
    if (placement.policy.missingRacks(storagesCountedForRackSpread(map, slot), expected) === 0)
      return ReconstructionPriority.NONE;
  }
  if (live >= expected) return ReconstructionPriority.BADLY_DISTRIBUTED;
  if (live + outOfService === 0)
    return expected === 1 ? ReconstructionPriority.MISSING_REPLICATION_ONE : ReconstructionPriority.MISSING;
  if (live <= 1) return ReconstructionPriority.HIGHEST;
  return live * 3 < expected ? ReconstructionPriority.VERY_LOW : ReconstructionPriority.LOW;
}

/**
 * The priority of a complete block group: the fewer internal blocks it can still lose, the higher
 * (LowRedundancyBlocks.getPriorityStriped). `internalBlocks` must hold the group's counts.
 */
export function blockGroupReconstructionPriority(
  deps: Deps,
  slot: number,
  internalBlocks: InternalBlockCounts,
  scheduled: number,
): ReconstructionPriority {
  if (internalBlocks.isLost) return ReconstructionPriority.MISSING;
  if (countBlockIndices(internalBlocks.lacking) <= scheduled) {
    const isSettled = scheduled === 0 && internalBlocks.duplicated === 0;
    return isSettled && findMisplacedInternalBlock(deps, slot, internalBlocks) !== undefined
      ? ReconstructionPriority.BADLY_DISTRIBUTED
      : ReconstructionPriority.NONE;
  }
  const spare = countBlockIndices(internalBlocks.live) - internalBlocks.minimum;
  if (spare <= 0) return ReconstructionPriority.HIGHEST;
  const parityUnits = countBlockIndices(internalBlocks.wanted) - internalBlocks.minimum;
  return spare * 3 <= parityUnits ? ReconstructionPriority.VERY_LOW : ReconstructionPriority.LOW;
}
