import type { BlockId } from '@rfs/base/ids';
import { countNonEmptyDataBlocks } from '@rfs/protocol/erasure-coding';
import type { BlockManagerContext } from '../context.js';
import type { DatanodeStorageInfo, InternalBlockLocation } from '../datanodes/datanode.js';
import {
  DECOMMISSIONED_BIT,
  DECOMMISSIONING_BIT,
  IN_MAINTENANCE_BIT,
  MAINTENANCE_MASK,
  STORAGE_ALIVE_BIT,
} from '../datanodes/storage-table.js';
import type { ReaderLocation } from '../datanodes/topology.js';
import { networkDistance, rackDistance } from '../datanodes/topology.js';
import { datanodeLoadWeight, weightedRandomSortKey } from '../datanodes/weights.js';
import { REPLICA_CORRUPT, REPLICA_MISMATCHED, REPLICA_RBW, UNUSABLE_REPLICA_MASK } from '../map/block-map.js';
import type { BlockRecovery } from '../recovery/block-recovery.js';
import { BlockState } from '../types.js';
import { readableInternalBlocks } from './group-locations.js';

/** Where a block can be read. */
export interface BlockLocations {
  /** The nearest storage is first. Replicas on silent or decommissioning datanodes are last. */
  readonly storages: readonly DatanodeStorageInfo[];
  /**
   * For a block group: the internal block on each storage, in ascending order. Of two replicas, the preferred one is
   * first.
   */
  readonly blockIndices?: readonly number[];
  /**
   * True if all known replicas are corrupt, or too many internal blocks to decode the group. The corrupt ones are
   * listed.
   */
  readonly corrupt: boolean;
}

/**
 * - `list`: all readable replicas
 * - `read`: a block group may lack the internal blocks on silent datanodes
 * - `repair`: a damaged block also has the replicas with only some of its bytes
 */
export type LocationPurpose = 'list' | 'read' | 'repair';

/** Added to the distance of replicas that should be read last. */
const LAST = 1 << 20;

/** Finds the storages where blocks can be read, the nearest to the reader first. */
export class BlockLocator {
  private readonly context: BlockManagerContext;
  private readonly recovery: BlockRecovery;

  constructor(context: BlockManagerContext, recovery: BlockRecovery) {
    this.context = context;
    this.recovery = recovery;
  }

  /**
   * The locations of a block; undefined if the block is not in the map. The distances are those of
   * DatanodeManager.sortLocatedBlocks.
   */
  of(block: BlockId, reader: ReaderLocation | undefined, purpose: LocationPurpose): BlockLocations | undefined {
    const isRepair = purpose === 'repair';
    const slot = this.context.map.slotOf(block);
    if (slot < 0) return undefined;
    const open = this.context.map.stateOf(slot) === BlockState.COMPLETE ? undefined : this.context.open.get(slot);
    if (this.context.map.isGroup(slot)) {
      if (open !== undefined) return this.ofGroup(this.recovery.internalBlocks(slot, open), false);
      const { found, corrupt } = readableInternalBlocks(this.context, slot, isRepair);
      return this.ofGroup(purpose === 'read' && !corrupt ? this.withoutSilent(slot, found) : found, corrupt);
    }
    if (open !== undefined) {
      const storages = this.recovery.locations(slot, open);
      return { storages: this.sort(storages, reader), corrupt: false };
    }
    const good = this.readable(slot, UNUSABLE_REPLICA_MASK);
    if (good.length > 0) return { storages: this.sort(good, reader), corrupt: false };
    // Excess replicas will be deleted soon, but they are better than none.
    const surplus = this.readable(slot, REPLICA_CORRUPT | REPLICA_MISMATCHED | REPLICA_RBW);
    if (surplus.length > 0) return { storages: this.sort(surplus, reader), corrupt: false };
    const bad = this.readable(slot, isRepair ? 0 : REPLICA_RBW);
    return { storages: this.sort(bad, reader), corrupt: bad.length > 0 };
  }

  /**
   * A reader waits for each listed data block before it decodes, so order cannot steer it. It keeps its locations for
   * long, so silent datanodes are omitted only if it can still lose another internal block.
   */
  private withoutSilent(slot: number, found: InternalBlockLocation[]): InternalBlockLocation[] {
    const { map, config, topology } = this.context;
    if (!config.avoidStaleForRead || topology.silent.size === 0) return found;
    const heard = found.filter(({ storage }) => !storage.datanode.isSilent);
    const useful = new Set(
      heard.map(({ blockIndex }) => blockIndex).filter((index) => map.internalLength(slot, index) > 0),
    );
    return useful.size > countNonEmptyDataBlocks(map.codingOf(slot)!, map.lengthOf(slot)) ? heard : found;
  }

  private ofGroup(found: InternalBlockLocation[], corrupt: boolean): BlockLocations {
    found.sort(
      (a, b) =>
        a.blockIndex - b.blockIndex || this.distanceOf(a.storage, undefined) - this.distanceOf(b.storage, undefined),
    );
    return {
      storages: found.map(({ storage }) => storage),
      blockIndices: found.map(({ blockIndex }) => blockIndex),
      corrupt,
    };
  }

  /** The replicas that have none of the flags in `without`, on live storages that are not in maintenance. */
  private readable(slot: number, without: number): DatanodeStorageInfo[] {
    const { map, table } = this.context;
    const storages: DatanodeStorageInfo[] = [];
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const index = map.storageAt(slot, ref);
      const bits = table.bits[index] as number;
      if (
        (bits & STORAGE_ALIVE_BIT) === 0 ||
        (bits & IN_MAINTENANCE_BIT) !== 0 ||
        (map.flagsAt(slot, ref) & without) !== 0
      )
        continue;
      storages.push(table.get(index) as DatanodeStorageInfo);
    }
    return storages;
  }

  /** Sorts by distance. Equally distant replicas are in a random order that favors fast and idle datanodes. */
  private sort(storages: DatanodeStorageInfo[], reader: ReaderLocation | undefined): DatanodeStorageInfo[] {
    if (storages.length < 2) return storages;
    const { context } = this;
    const keys: number[] = [];
    for (let i = 0; i < storages.length; i++) {
      const storage = storages[i] as DatanodeStorageInfo;
      const rank = weightedRandomSortKey(datanodeLoadWeight(context, storage.datanode, context.nowMs), context.random);
      // The fraction is below 1, so it only breaks ties.
      const key = this.distanceOf(storage, reader) + rank / (1 + rank);
      let k = i;
      for (; k > 0 && (keys[k - 1] as number) > key; k--) {
        storages[k] = storages[k - 1] as DatanodeStorageInfo;
        keys[k] = keys[k - 1] as number;
      }
      storages[k] = storage;
      keys[k] = key;
    }
    return storages;
  }

  private distanceOf(storage: DatanodeStorageInfo, reader: ReaderLocation | undefined): number {
    const { table, config, topology } = this.context;
    const datanode = storage.datanode;
    const bits = table.bits[storage.index] as number;
    let penalty = 0;
    if ((bits & DECOMMISSIONED_BIT) !== 0) penalty = 4 * LAST;
    else if ((bits & DECOMMISSIONING_BIT) !== 0) penalty = 3 * LAST;
    else if ((bits & MAINTENANCE_MASK) !== 0) penalty = 2 * LAST;
    else if (datanode.isShuttingDown) penalty = LAST;
    if (config.avoidStaleForRead && datanode.isSilent) penalty += 4 * LAST;
    if (reader === undefined) return penalty;
    if (reader.datanode !== undefined) return penalty + networkDistance(reader.datanode, datanode);
    return penalty + 2 + rackDistance(topology.rack(reader.rackPath), datanode.rack);
  }
}
