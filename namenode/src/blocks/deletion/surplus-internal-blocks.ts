import type { ErasureCodingPolicy } from '@rfs/protocol/erasure-coding';
import type { Datanode } from '../datanodes/datanode.js';
import { STORAGE_ALIVE_BIT } from '../datanodes/storage-table.js';
import { countColocatedReplicas, replicasCountedForRackSpread } from '../health/group-redundancy.js';
import { countBlockIndices, hasBlockIndex, InternalBlockCounts } from '../health/internal-block-counts.js';
import {
  type BlockMap,
  isConfirmedReplica,
  isGoodReplica,
  type MappedReplica,
  REPLICA_CORRUPT,
  REPLICA_EXCESS,
  REPLICA_MISMATCHED,
} from '../map/block-map.js';
import type { BlockMapReplicaUpdater } from '../map/replica-updater.js';
import type { Placement } from '../placement/index.js';
import { BlockState } from '../types.js';

const proof = new InternalBlockCounts();

interface Deps {
  readonly placement: Placement;
  readonly map: BlockMap;
  readonly replicas: BlockMapReplicaUpdater;
}

/**
 * True if a block group does not need a replica that is marked EXCESS. Deleting a good replica requires another good
 * replica of the same internal block, in service and on a storage that has reported to this leader; other internal
 * blocks are no substitute. Deleting a corrupt replica requires enough good internal blocks to decode it.
 */
export function isInternalBlockRedundant(map: BlockMap, slot: number, ref: number): boolean {
  if (map.stateOf(slot) !== BlockState.COMPLETE) return false;
  proof.count(map, slot);
  if ((map.flagsAt(slot, ref) & REPLICA_CORRUPT) !== 0) return canDecodeBlockGroup(proof);
  return !hasBlockIndex(proof.wanted & ~proof.confirmed, map.blockIndexAt(slot, ref));
}

/** True when enough good internal blocks are certain to exist. */
export function canDecodeBlockGroup({ hasStale, usable, minimum }: InternalBlockCounts): boolean {
  return !hasStale && countBlockIndices(usable) >= minimum;
}

/**
 * The ref of the next replica that should be deleted from a complete block group, or -1. `internalBlocks` must hold the group's
 * counts. `hint` is the datanode that a replica was moved away from.
 */
export function findSurplusInternalBlock(
  deps: Deps,
  slot: number,
  internalBlocks: InternalBlockCounts,
  hint: Datanode | undefined,
): number {
  const replicas = deps.map
    .replicasOf(slot)
    .filter(({ bits, flags }) => (bits & STORAGE_ALIVE_BIT) !== 0 && (flags & REPLICA_EXCESS) === 0);
  const useless = replicas.find((replica) => isUseless(deps, slot, internalBlocks, replica));
  if (useless !== undefined) return useless.ref;
  if (internalBlocks.duplicated === 0) return -1;
  const confirmed = replicas.filter(isConfirmedReplica);
  const copies = confirmed.filter((one) =>
    confirmed.some((other) => other !== one && other.blockIndex === one.blockIndex),
  );
  return worstOf(deps, slot, copies, replicasCountedForRackSpread(deps.map, slot, internalBlocks), hint)?.ref ?? -1;
}

/**
 * True for an empty internal block, and for a corrupt one that has been replaced or is from an older version of the
 * group. Other corrupt ones stay: most of their bytes may be intact.
 */
function isUseless(
  { map, replicas }: Deps,
  slot: number,
  internalBlocks: InternalBlockCounts,
  replica: MappedReplica,
): boolean {
  const { ref, blockIndex, flags } = replica;
  if ((flags & REPLICA_CORRUPT) === 0)
    return isGoodReplica(replica) && !hasBlockIndex(internalBlocks.wanted, blockIndex);
  const isOutdated = (flags & REPLICA_MISMATCHED) !== 0 && replicas.stampAt(slot, ref) < map.stampOf(slot);
  return (
    canDecodeBlockGroup(internalBlocks) &&
    (isOutdated || !hasBlockIndex(internalBlocks.wanted & ~internalBlocks.usable, blockIndex))
  );
}

/** The duplicate replica that is best to delete. The criteria are compared in order. */
function worstOf(
  { map, placement }: Deps,
  slot: number,
  copies: readonly MappedReplica[],
  placed: readonly MappedReplica[],
  hint: Datanode | undefined,
): MappedReplica | undefined {
  const { types } = placement.storagePolicyOf(map.inodeOf(slot));
  const { parityUnits } = map.codingOf(slot) as ErasureCodingPolicy;
  const ranked = copies.map((copy) => {
    const { onDatanode, onRack } = countColocatedReplicas(placed, copy);
    const { datanode, type, remainingBytes } = copy.storage;
    const hasWrongType = !types.includes(type);
    // Hadoop's balancer and mover only count racks. A move that puts too many internal blocks on one rack is undone,
    // despite its delete hint.
    const tooMany = Math.max(0, onRack - parityUnits);
    const criteria = [onDatanode, tooMany, onRack > 1, datanode === hint, hasWrongType, onRack, -remainingBytes].map(
      Number,
    );
    return { copy, criteria };
  });
  ranked.sort((a, b) => b.criteria.map((value, i) => value - (a.criteria[i] as number)).find((by) => by !== 0) ?? 0);
  return ranked[0]?.copy;
}
