import { countByRack, type ErasureCodingPolicy, survivesRackLoss } from '@rfs/protocol/erasure-coding';
import type { Datanode, InternalBlockLocation, Rack } from '../datanodes/datanode.js';
import { isStorageInService, MAINTENANCE_MASK } from '../datanodes/storage-table.js';
import type { Topology } from '../datanodes/topology.js';
import { type BlockMap, isGoodReplica, type MappedReplica } from '../map/block-map.js';
import type { Placement } from '../placement/index.js';
import { BlockState } from '../types.js';
import {
  countBlockIndices,
  hasBlockIndex,
  InternalBlockCounts,
  type InternalBlockSet,
} from './internal-block-counts.js';

interface Deps {
  readonly topology: Topology;
  readonly placement: Placement;
  readonly map: BlockMap;
}

/** The good replicas that count for the distribution over racks: those in service or under maintenance. */
export function replicasCountedForRackSpread(
  map: BlockMap,
  slot: number,
  { wanted }: InternalBlockCounts,
): MappedReplica[] {
  return map
    .replicasOf(slot)
    .filter(
      (replica) =>
        isGoodReplica(replica) &&
        hasBlockIndex(wanted, replica.blockIndex) &&
        (isStorageInService(replica.bits) || (replica.bits & MAINTENANCE_MASK) !== 0),
    );
}

/** Counts the replicas on the same datanode as `one`, and on the same rack, including `one` itself. */
export function countColocatedReplicas(
  replicas: readonly InternalBlockLocation[],
  one: InternalBlockLocation,
): { onDatanode: number; onRack: number } {
  const { datanode } = one.storage;
  let onDatanode = 0;
  let onRack = 0;
  for (const { storage } of replicas) {
    if (storage.datanode === datanode) onDatanode++;
    if (storage.datanode.rack === datanode.rack) onRack++;
  }
  return { onDatanode, onRack };
}

/** True when the cluster has several racks, and one of them holds more internal blocks than the group can lose. */
export function isVulnerableToRackLoss(deps: Deps, slot: number, internalBlocks: InternalBlockCounts): boolean {
  if (deps.topology.rackCount < 2) return false;
  const placed = replicasCountedForRackSpread(deps.map, slot, internalBlocks);
  const distinct = placed.filter((one) => placed.find(({ blockIndex }) => blockIndex === one.blockIndex) === one);
  return !survivesRackLoss(deps.map.codingOf(slot) as ErasureCodingPolicy, distinct.map(rackOf));
}

/**
 * A live replica that should move: one that shares its datanode with another internal block, or else one from the
 * fullest rack. A replica on the fullest rack moves if a rack is unused, or if its rack holds more internal blocks than
 * the group can lose and another rack has room. Undefined when the group is well placed.
 */
export function findMisplacedInternalBlock(
  deps: Deps,
  slot: number,
  internalBlocks: InternalBlockCounts,
): MappedReplica | undefined {
  const policy = deps.map.codingOf(slot) as ErasureCodingPolicy;
  const placed = replicasCountedForRackSpread(deps.map, slot, internalBlocks);
  let worst: MappedReplica | undefined;
  let most = 1;
  for (const replica of placed) {
    if (!isStorageInService(replica.bits)) continue;
    const { onDatanode, onRack } = countColocatedReplicas(placed, replica);
    if (onDatanode > 1) return replica;
    if (onRack <= most) continue;
    worst = replica;
    most = onRack;
  }
  const storages = placed.map(({ storage }) => storage);
  if (deps.placement.policy.missingRacks(storages, policy) > 0) return worst;
  if (most <= policy.parityUnits || deps.topology.rackCount < 2) return undefined;
  const counts = countByRack(placed.map(rackOf));
  return [...counts].some(([rack, count]) => count < most - 1 && count < rack.staying) ? worst : undefined;
}

function rackOf({ storage }: InternalBlockLocation): Rack {
  return storage.datanode.rack;
}

const counted = new InternalBlockCounts();

/**
 * True when a block group does not prevent `leaving` from going out of service. For decommissioning, each of the
 * datanode's internal blocks must be in service elsewhere. For maintenance, and while the group is not complete, the
 * group must be readable without the datanode. `written` are the locations of a group that is not complete.
 */
export function blockGroupAllowsDecommission(
  map: BlockMap,
  slot: number,
  leaving: Datanode,
  written: readonly InternalBlockLocation[],
): boolean {
  if (map.stateOf(slot) === BlockState.UNDER_CONSTRUCTION) {
    const serving = setOf(written.filter(({ storage }) => storage.datanode.inService));
    return countBlockIndices(serving) >= (map.codingOf(slot) as ErasureCodingPolicy).dataUnits;
  }
  const { wanted, confirmed, minimum } = counted.count(map, slot);
  if (leaving.underMaintenance || map.stateOf(slot) === BlockState.COMMITTED)
    return countBlockIndices(confirmed) >= minimum;
  const own = setOf(map.replicasOf(slot).filter(({ storage }) => storage.datanode === leaving));
  return (own & wanted & ~confirmed) === 0;
}

function setOf(locations: readonly InternalBlockLocation[]): InternalBlockSet {
  return locations.reduce((internalBlocks, { blockIndex }) => internalBlocks | (1 << blockIndex), 0);
}
