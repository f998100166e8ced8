import type { BlockId, GenerationStamp, InodeId } from '@rfs/base/ids';
import type { ErasureCodingPolicy } from '@rfs/protocol/erasure-coding';
import type { Datanode, InternalBlockLocation } from '../datanodes/datanode.js';
import { STORAGE_ALIVE_BIT, STORAGE_STALE_BIT } from '../datanodes/storage-table.js';
import type { Topology } from '../datanodes/topology.js';
import { MAX_LISTED_WRITABLE_DATANODES } from '../datanodes/writable-datanodes.js';
import { type BlockMap, REPLICA_CORRUPT, REPLICA_EXCESS, UNUSABLE_REPLICA_MASK } from '../map/block-map.js';
import type { NamenodeStatus } from '../namenode-status.js';
import type { Placement } from '../placement/index.js';
import { BlockState, type RandomSource, type StorageType } from '../types.js';

/**
 * The maximum number of blocks in one listing, regardless of the requested size, to keep the response below the frame
 * limit.
 */
const MAX_BLOCKS = 50_000;
/** The cost of finding a block's position on the ring, in slots for each datanode that is examined. */
const RING_COST = 60;

/** Selects blocks of a datanode (NamenodeProtocol.getBlocks). */
export interface BalancerBlocksRequest {
  readonly datanode: Datanode;
  /** The listing ends once its blocks have this many bytes together. */
  readonly sizeBytes: number;
  /** Smaller blocks are skipped. */
  readonly minBlockBytes: number;
  /** Only replicas on storages of this type; undefined for all. */
  readonly type: StorageType | undefined;
  /** Only replicas that the placement policy assigns to another datanode. */
  readonly misplaced?: boolean | undefined;
  /** Returns true for a block that was used recently. Such blocks are only listed when the others are not enough. */
  readonly isHot: (owner: InodeId) => boolean;
}

/** A block and the storages of its usable replicas. */
export interface BlockWithLocations {
  readonly id: BlockId;
  readonly stamp: GenerationStamp;
  readonly lengthBytes: number;
  /** Undefined for a replicated block. */
  readonly policy: ErasureCodingPolicy | undefined;
  readonly replicas: readonly InternalBlockLocation[];
  /** The length of the datanode's own replica. */
  readonly replicaBytes: number;
  /** In a listing of misplaced replicas: where the replica belongs. */
  readonly target?: Datanode;
}

interface Deps {
  readonly random: RandomSource;
  readonly status: NamenodeStatus;
  readonly topology: Topology;
  readonly placement: Placement;
  readonly map: BlockMap;
}

/**
 * Lists the blocks of one datanode that a balancer may move. It starts at a random block, and continues at the
 * beginning after the last one (BlockManager.getBlocksWithLocations). The block map has no index of blocks by datanode,
 * so the listing goes through the whole map, in steps. The map may change between the steps, so a block may be missed.
 * No block is listed twice, except one that was removed and came back.
 */
export class BalancerBlockListing {
  readonly blocks: BlockWithLocations[] = [];
  private readonly deps: Deps;
  private readonly request: BalancerBlocksRequest;
  private readonly start: number;
  /** The number of slots in the map that were checked. */
  private passed = 0;
  /** The number of the datanode's replicas that were not found yet. */
  private unmet: number;
  private foundBytes = 0;
  /** How many more slots this step may check. */
  private budget = 0;
  private readonly hot: BlockWithLocations[] = [];

  constructor(deps: Deps, request: BalancerBlocksRequest) {
    this.deps = deps;
    this.request = request;
    this.start = deps.map.highSlot === 0 ? 0 : deps.random.below(deps.map.highSlot);
    this.unmet = request.datanode.replicaCount();
  }

  /** Checks up to `count` slots of the map. Returns true when the listing is complete. */
  step(count: number): boolean {
    const { map } = this.deps;
    const { highSlot } = map;
    for (this.budget = count; this.budget > 0; this.budget--) {
      if (this.passed >= highSlot || this.unmet <= 0 || this.isEnough()) return this.finish();
      this.visit((this.start + this.passed++) % highSlot);
    }
    return false;
  }

  private isEnough(): boolean {
    return this.foundBytes >= this.request.sizeBytes || this.blocks.length >= MAX_BLOCKS;
  }

  private finish(): true {
    for (const block of this.hot) {
      if (this.isEnough()) break;
      this.add(block);
    }
    return true;
  }

  private visit(slot: number): void {
    const { map } = this.deps;
    if (!map.inUse(slot)) return;
    const ref = this.ownRef(slot);
    if (ref < 0) return;
    this.unmet--;
    // Skip imported and hinted blocks: no nameservice would delete the source replica of a move.
    if (map.isImported(slot) || map.isHinted(slot)) return;
    if (map.stateOf(slot) !== BlockState.COMPLETE || map.lengthOf(slot) < this.request.minBlockBytes) return;
    if ((map.flagsAt(slot, ref) & UNUSABLE_REPLICA_MASK) !== 0 || !this.isWanted(map.storageAt(slot, ref))) return;
    let block: BlockWithLocations = {
      id: map.idOf(slot),
      stamp: map.stampOf(slot),
      lengthBytes: map.lengthOf(slot),
      policy: map.codingOf(slot),
      replicas: this.usable(slot),
      replicaBytes: map.internalLength(slot, map.blockIndexAt(slot, ref)),
    };
    if (this.request.misplaced === true) {
      const target = this.targetOf(slot, block);
      if (target === undefined) return;
      block = { ...block, target };
    }
    if (this.request.isHot(map.inodeOf(slot))) this.hot.push(block);
    else this.add(block);
  }

  /** The target of the block's next move, if this datanode is the source. A block has only one move at a time. */
  private targetOf(slot: number, { id, policy, replicas, replicaBytes }: BlockWithLocations): Datanode | undefined {
    const { map, placement, topology, status } = this.deps;
    if (replicaBytes === 0) return undefined;
    this.budget -= RING_COST * Math.min(topology.datanodes.length, MAX_LISTED_WRITABLE_DATANODES);
    const block = {
      blockId: id,
      blockSizeBytes: replicaBytes,
      policy: placement.storagePolicyOf(map.inodeOf(slot)),
      redundancy: policy ?? map.replicationOf(slot),
      storages: replicas.map(({ storage }) => storage),
    };
    const move = placement.policy.nextMove?.(block, status.nowMs);
    return move?.source.datanode === this.request.datanode ? move.target.datanode : undefined;
  }

  /** The datanode's own replica of the block, or -1. */
  private ownRef(slot: number): number {
    const { map } = this.deps;
    const owner = this.request.datanode.index;
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      if (map.table.owners[map.storageAt(slot, ref)] === owner) return ref;
    }
    return -1;
  }

  /**
   * True for a storage of the requested type. Storages with stale contents are excluded, because their replicas are
   * uncertain (HDFS-10987).
   */
  private isWanted(index: number): boolean {
    const { map } = this.deps;
    if (((map.table.bits[index] as number) & STORAGE_STALE_BIT) !== 0) return false;
    const { type } = this.request;
    return type === undefined || map.table.get(index)?.type === type;
  }

  /** The replicas that are neither corrupt nor chosen for deletion (BlockManager.getValidLocations). */
  private usable(slot: number): InternalBlockLocation[] {
    return this.deps.map
      .replicasOf(slot)
      .filter(
        ({ flags, bits }) => (flags & (REPLICA_CORRUPT | REPLICA_EXCESS)) === 0 && (bits & STORAGE_ALIVE_BIT) !== 0,
      );
  }

  private add(block: BlockWithLocations): void {
    this.blocks.push(block);
    this.foundBytes += block.replicaBytes;
  }
}
