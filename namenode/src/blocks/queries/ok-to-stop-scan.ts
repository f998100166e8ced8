import type { InodeId } from '@rfs/base/ids';
import { countNonEmptyDataBlocks } from '@rfs/protocol/erasure-coding';
import type { Datanode, DatanodeStorageInfo } from '../datanodes/datanode.js';
import type { DatanodeLiveness } from '../datanodes/liveness.js';
import { countBlockIndices } from '../health/internal-block-counts.js';
import { type BlockMap, UNUSABLE_REPLICA_MASK } from '../map/block-map.js';

interface Deps {
  readonly liveness: DatanodeLiveness;
  readonly map: BlockMap;
}

/**
 * Checks `count` slots of the map from `from` on, and calls `visit` with the file of each block that is readable with
 * the stopping datanodes and not without them. A block that is being written counts as being on its pipeline. The
 * replicas of a storage without a verified report since its datanode registered may or may not exist. Returns
 * the slot where the next call continues, or -1 at the end.
 */
export function scanBlocksUnreadableIfStopped(
  deps: Deps,
  stopping: ReadonlySet<Datanode>,
  from: number,
  count: number,
  visit: (owner: InodeId) => void,
): number {
  const { map } = deps;
  const end = Math.min(map.highSlot, from + count);
  // Sets of internal blocks. A replicated block has only number 0.
  let [leaving, staying, unconfirmed] = [0, 0, 0];
  const add = (storage: DatanodeStorageInfo | undefined, blockIndex: number): void => {
    if (storage === undefined) return;
    if (stopping.has(storage.datanode)) leaving |= 1 << blockIndex;
    else if (!willStay(deps, storage.datanode)) return;
    else if (storage.hasVerifiedReport) staying |= 1 << blockIndex;
    else unconfirmed |= 1 << blockIndex;
  };
  const fallsBelow = (needed: number, lost: number): boolean =>
    countBlockIndices((staying | unconfirmed | leaving) & ~lost) >= needed &&
    countBlockIndices(staying & ~lost) < needed;
  for (let slot = from; slot < end; slot++) {
    if (!map.inUse(slot)) continue;
    leaving = staying = unconfirmed = 0;
    const construction = map.open.get(slot);
    if (construction === undefined) {
      for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
        if ((map.flagsAt(slot, ref) & UNUSABLE_REPLICA_MASK) === 0)
          add(map.storageOf(slot, ref), map.blockIndexAt(slot, ref));
      }
    } else {
      for (const [at, { storageId }] of construction.expected.entries())
        add(map.table.withId(storageId), construction.blockIndexAt(at));
    }
    if (leaving === 0) continue;
    // The replicas in a location hint may have been deleted by the former nameservice.
    if (map.isHinted(slot)) [leaving, staying] = [leaving | staying, 0];
    const policy = map.codingOf(slot);
    const needed =
      policy === undefined ? 1 : construction ? policy.dataUnits : countNonEmptyDataBlocks(policy, map.lengthOf(slot));
    // An idle writer has not yet removed its interrupted internal blocks from the pipeline.
    if (fallsBelow(needed, 0) || fallsBelow(needed, construction?.interrupted ?? 0)) visit(map.inodeOf(slot));
  }
  return end < map.highSlot ? end : -1;
}

/** True if the datanode is running, and is not allowed to shut down. */
function willStay(deps: Deps, datanode: Datanode): boolean {
  const mayGo = datanode.adminState === 'DECOMMISSIONED' || datanode.adminState === 'IN_MAINTENANCE';
  return deps.liveness.isRunning(datanode) && !mayGo;
}
