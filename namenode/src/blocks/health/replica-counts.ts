import type { DatanodeStorageInfo } from '../datanodes/datanode.js';
import {
  DECOMMISSIONED_BIT,
  DECOMMISSIONING_BIT,
  ENTERING_MAINTENANCE_BIT,
  isStorageInService,
  MAINTENANCE_MASK,
  STORAGE_ALIVE_BIT,
  STORAGE_SERVICE_STATE_MASK,
  STORAGE_STALE_BIT,
} from '../datanodes/storage-table.js';
import { type BlockMap, REPLICA_CORRUPT, REPLICA_EXCESS, UNUSABLE_REPLICA_MASK } from '../map/block-map.js';

/** The numbers of one block's replicas by condition (NumberReplicas). The object is reused, and `count` fills it. */
export class ReplicaCounts {
  /** Good replicas on datanodes in service. */
  live = 0;
  /** The number of live replicas on stale storages, whose contents may have changed since the last report. */
  liveStale = 0;
  corrupt = 0;
  decommissioning = 0;
  decommissioned = 0;
  /**
   * Replicas on datanodes that are in maintenance, are entering it, or have died in either state. They are expected to
   * return.
   */
  maintenance = 0;
  /**
   * The number of maintenance replicas that are readable, because their datanodes are alive and still entering
   * maintenance.
   */
  maintenanceForRead = 0;
  /** Replicas on storages whose content may have changed since the last report. */
  stale = 0;
  /** Replicas that are chosen for deletion, including corrupt ones. */
  pendingDeletion = 0;

  count(map: BlockMap, slot: number): this {
    this.live = 0;
    this.liveStale = 0;
    this.corrupt = 0;
    this.decommissioning = 0;
    this.decommissioned = 0;
    this.maintenance = 0;
    this.maintenanceForRead = 0;
    this.stale = 0;
    this.pendingDeletion = 0;
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const bits = map.storageBitsAt(slot, ref);
      if ((bits & STORAGE_ALIVE_BIT) === 0) {
        if ((bits & MAINTENANCE_MASK) !== 0 && (map.flagsAt(slot, ref) & UNUSABLE_REPLICA_MASK) === 0)
          this.maintenance++;
        continue;
      }
      if ((bits & STORAGE_STALE_BIT) !== 0) this.stale++;
      const flags = map.flagsAt(slot, ref);
      if ((flags & UNUSABLE_REPLICA_MASK) !== 0) {
        if ((flags & REPLICA_EXCESS) !== 0) this.pendingDeletion++;
        if ((flags & REPLICA_CORRUPT) !== 0) this.corrupt++;
      } else if ((bits & STORAGE_SERVICE_STATE_MASK) === STORAGE_ALIVE_BIT) {
        this.live++;
        if ((bits & STORAGE_STALE_BIT) !== 0) this.liveStale++;
      } else if ((bits & DECOMMISSIONING_BIT) !== 0) this.decommissioning++;
      else if ((bits & DECOMMISSIONED_BIT) !== 0) this.decommissioned++;
      else {
        this.maintenance++;
        if ((bits & ENTERING_MAINTENANCE_BIT) !== 0) this.maintenanceForRead++;
      }
    }
    return this;
  }

  /**
   * How many replicas in service a block needs, of the `expected` ones. Replicas in maintenance count too, but the
   * minimum for maintenance must always be in service (BlockManager.getExpectedLiveRedundancyNum).
   */
  wanted(expected: number, maintenanceMinimum: number): number {
    return Math.max(expected - this.maintenance, Math.min(maintenanceMinimum, expected));
  }

  /** Good replicas that can be read, and whose datanodes are not yet allowed to shut down. */
  get usable(): number {
    return this.live + this.decommissioning + this.maintenanceForRead;
  }

  get outOfService(): number {
    return this.decommissioning + this.decommissioned + this.maintenance;
  }
}

/** The storages of the good replicas that count for the distribution over racks: in service or under maintenance. */
export function storagesCountedForRackSpread(map: BlockMap, slot: number): DatanodeStorageInfo[] {
  const storages: DatanodeStorageInfo[] = [];
  for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
    const bits = map.storageBitsAt(slot, ref);
    if ((map.flagsAt(slot, ref) & UNUSABLE_REPLICA_MASK) !== 0) continue;
    if (isStorageInService(bits) || (bits & MAINTENANCE_MASK) !== 0) storages.push(map.storageOf(slot, ref)!);
  }
  return storages;
}
