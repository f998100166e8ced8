import type { BlockId } from '@rfs/base/ids';
import { countNonEmptyDataBlocks } from '@rfs/protocol/erasure-coding';
import type { BlockManagerConfig } from '../config.js';
import type { DatanodeStorageInfo, InternalBlockLocation } from '../datanodes/datanode.js';
import {
  DECOMMISSIONED_BIT,
  DECOMMISSIONING_BIT,
  isStorageReadable,
  MAINTENANCE_MASK,
} from '../datanodes/storage-table.js';
import { networkDistance, type ReaderLocation, rackDistance, type Topology } from '../datanodes/topology.js';
import { datanodeLoadWeight, weightedRandomSortKey } from '../datanodes/weights.js';
import {
  type BlockMap,
  REPLICA_CORRUPT,
  REPLICA_MISMATCHED,
  REPLICA_RBW,
  UNUSABLE_REPLICA_MASK,
} from '../map/block-map.js';
import type { BlockMapReplicaUpdater } from '../map/replica-updater.js';
import type { NamenodeStatus } from '../namenode-status.js';
import type { BlockRecovery } from '../recovery/block-recovery.js';
import { BlockState, type RandomSource } from '../types.js';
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

interface Deps {
  readonly config: BlockManagerConfig;
  readonly random: RandomSource;
  readonly status: NamenodeStatus;
  readonly topology: Topology;
  readonly map: BlockMap;
  readonly replicas: BlockMapReplicaUpdater;
  readonly recovery: BlockRecovery;
}

/** Finds the storages where blocks can be read, the nearest to the reader first. */
export class BlockLocator {
  private readonly deps: Deps;

  constructor(deps: Deps) {
    this.deps = deps;
  }

  /**
   * The locations of a block; undefined if the block is not in the map. The distances are those of
   * DatanodeManager.sortLocatedBlocks.
   */
  of(block: BlockId, reader: ReaderLocation | undefined, purpose: LocationPurpose): BlockLocations | undefined {
    const { map, recovery, replicas } = this.deps;
    const isRepair = purpose === 'repair';
    const slot = map.slotOf(block);
    if (slot < 0) return undefined;
    const open = map.stateOf(slot) === BlockState.COMPLETE ? undefined : map.open.get(slot);
    if (map.isGroup(slot)) {
      if (open !== undefined) return this.ofGroup(recovery.internalBlocks(slot, open), false);
      const { found, corrupt } = readableInternalBlocks(replicas, slot, isRepair);
      return this.ofGroup(purpose === 'read' && !corrupt ? this.withoutSilent(slot, found) : found, corrupt);
    }
    if (open !== undefined) {
      // A reader takes the length from the first datanode, and one that has restarted may have lost the end.
      const rank = (storage: DatanodeStorageInfo): number => Number(open.hasRestarted(storage, map.stampOf(slot)));
      const storages = this.sort(recovery.locations(slot, open), reader).sort((a, b) => rank(a) - rank(b));
      return { storages, corrupt: false };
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
   * long, so silent datanodes are omitted only if it would wait for one, and can still lose another internal block.
   */
  private withoutSilent(slot: number, found: InternalBlockLocation[]): InternalBlockLocation[] {
    const { map, config, topology } = this.deps;
    if (!config.avoidStaleForRead || topology.silent.size === 0) return found;
    const responsive = found.filter(({ storage }) => !storage.datanode.isSilent);
    const useful = new Set(
      responsive.map(({ blockIndex }) => blockIndex).filter((index) => map.internalLength(slot, index) > 0),
    );
    const dataBlocks = countNonEmptyDataBlocks(map.codingOf(slot)!, map.lengthOf(slot));
    const mustDecode = [...useful].filter((index) => index < dataBlocks).length < dataBlocks;
    return mustDecode && useful.size > dataBlocks ? responsive : found;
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
    const { map } = this.deps;
    const storages: DatanodeStorageInfo[] = [];
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      if (isStorageReadable(map.storageBitsAt(slot, ref)) && (map.flagsAt(slot, ref) & without) === 0)
        storages.push(map.storageOf(slot, ref) as DatanodeStorageInfo);
    }
    return storages;
  }

  /** Sorts by distance. Equally distant replicas are in a random order that favors fast and idle datanodes. */
  private sort(storages: DatanodeStorageInfo[], reader: ReaderLocation | undefined): DatanodeStorageInfo[] {
    if (storages.length < 2) return storages;
    const keys: number[] = [];
    for (let i = 0; i < storages.length; i++) {
      const storage = storages[i] as DatanodeStorageInfo;
      const rank = weightedRandomSortKey(
        datanodeLoadWeight(this.deps, storage.datanode, this.deps.status.nowMs),
        this.deps.random,
      );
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
    const { map, config, topology } = this.deps;
    const datanode = storage.datanode;
    const bits = map.table.bits[storage.index] as number;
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
