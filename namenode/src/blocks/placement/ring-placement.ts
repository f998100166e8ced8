import type { BlockId } from '@rfs/base/ids';
import { isStriped, requiredDatanodeCount } from '@rfs/protocol/erasure-coding';
import type { Datanode, DatanodeStorageInfo } from '../datanodes/datanode.js';
import { MAX_LISTED_WRITABLE_DATANODES } from '../datanodes/writable-datanodes.js';
import { DefaultPlacement, replicasPerRackLimit } from './default-placement.js';
import { chooseReplicasToDelete, storagesOnMostCrowdedRacks } from './excess-replica-choice.js';
import { ConsistentHashRing, hashRingPositionOf } from './hash-ring.js';
import { PlacementAttempt, type PlacementContext } from './placement-attempt.js';
import {
  DEFAULT_PLACEMENT_REQUEST,
  type ExcessReplicaChoiceRequest,
  type PlacedBlock,
  type PlacementRequest,
  type ReplicaMove,
} from './policy.js';

/**
 * Placement by consistent hashing: a block belongs on the datanodes that are nearest to it on the ring, on every rack
 * once before any rack twice. The writer's location and the load do not count. Which datanodes may take a replica at
 * all, and when a block is on too few racks, is decided as in the default policy.
 */
export class RingPlacement extends DefaultPlacement {
  private readonly ring = new ConsistentHashRing(this.world.topology);

  datanodeAdded(): void {
    if (this.world.topology.datanodes.length > MAX_LISTED_WRITABLE_DATANODES) this.ring.updateIndex();
  }

  override chooseToDelete(request: ExcessReplicaChoiceRequest): DatanodeStorageInfo[] {
    return chooseReplicasToDelete(request, (deletable, left) => this.leastWanted(request.blockId, deletable, left));
  }

  /**
   * Returns the next move. A block that is being reconstructed, or has a replica out of service, is left to the
   * redundancy monitor.
   */
  nextMove(block: PlacedBlock, nowMs: number): ReplicaMove | undefined {
    const { blockId, blockSizeBytes, policy, redundancy, storages } = block;
    const { topology, exclusions } = this.world;
    const striped = isStriped(redundancy);
    const locations = new Set(storages.map(({ datanode }) => datanode));
    // A short block group has fewer internal blocks than its width.
    const isSettled =
      locations.size === storages.length &&
      (striped ? locations.size <= requiredDatanodeCount(redundancy) : locations.size === redundancy);
    if (!isSettled || !storages.every(({ datanode }) => datanode.inService)) return undefined;
    const { replicas, perRack } = replicasPerRackLimit(topology, 0, requiredDatanodeCount(redundancy));
    const request = { ...DEFAULT_PLACEMENT_REQUEST, blockId, blockSizeBytes, policy, replicas, striped };
    exclusions.rollBack(0);
    const position = new RingAttempt(this.world, request, perRack, nowMs, this.ring, storages).run(replicas);
    const misplaced = storages.filter((storage) => !position.some(({ datanode }) => datanode === storage.datanode));
    for (const target of position) {
      if (locations.has(target.datanode)) continue;
      const sources = misplaced.filter(({ type }) => type === target.type);
      const source = this.leastWanted(blockId, sources, [...storages, target]);
      if (source !== undefined) return { source, target };
    }
    return undefined;
  }

  protected override attempt(
    request: PlacementRequest,
    replicas: number,
    perRack: number,
    nowMs: number,
  ): DatanodeStorageInfo[] {
    return new RingAttempt(this.world, request, perRack, nowMs, this.ring, []).run(replicas);
  }

  /**
   * The candidate that is farthest from the block on the ring, among those on the racks with the most storages of
   * `all`.
   */
  private leastWanted(
    blockId: BlockId,
    candidates: readonly DatanodeStorageInfo[],
    all: readonly DatanodeStorageInfo[],
  ): DatanodeStorageInfo | undefined {
    const datanodes = storagesOnMostCrowdedRacks(candidates, all).map(({ datanode }) => datanode);
    const last = this.ring.order(hashRingPositionOf(blockId), datanodes).at(-1);
    return candidates.find(({ datanode }) => datanode === last);
  }
}

/** A placement attempt that takes datanodes in ring order instead of at random. */
class RingAttempt extends PlacementAttempt {
  private readonly ring: ConsistentHashRing;
  private readonly position: number;
  private readonly held: readonly DatanodeStorageInfo[];
  private readonly maxPerRack: number;

  /** @param held storages that have the block. They keep their place even if they would not get a new replica now. */
  constructor(
    context: PlacementContext,
    request: PlacementRequest,
    perRack: number,
    nowMs: number,
    ring: ConsistentHashRing,
    held: readonly DatanodeStorageInfo[],
  ) {
    super(context, request, perRack, nowMs);
    this.ring = ring;
    this.position = hashRingPositionOf(request.blockId);
    this.held = held;
    this.maxPerRack = request.striped === true ? request.chosen.length + request.replicas : perRack;
  }

  protected override fill(wanted: number): void {
    const limit = this.ignoresRackLimit ? wanted : this.maxPerRack;
    for (this.perRack = 1; this.perRack <= limit; this.perRack++) {
      while (this.results.length < wanted && this.awaited === 0 && this.takeNearest());
    }
  }

  /** Takes or awaits the nearest datanode that the rules allow. A slow one comes after all others. */
  private takeNearest(): boolean {
    const slow: Datanode[] = [];
    const decides = (datanode: Datanode): boolean => this.tryNode(datanode) || this.awaited > 0;
    for (const datanode of this.candidates()) {
      if (!this.isOpen(datanode)) continue;
      const kept = this.held.find((each) => each.datanode === datanode && this.types.includes(each.type));
      if (kept !== undefined) {
        this.take(kept);
        return true;
      }
      if (datanode.slowPeers.isSlow(this.nowMs)) slow.push(datanode);
      else if (decides(datanode)) return true;
    }
    return slow.some(decides);
  }

  /** The datanodes in ring order. If only a few can take the replica, the others are left out. */
  private candidates(): Iterable<Datanode> {
    const closed = this.fullRacks();
    const few = new Set(this.held.map(({ datanode }) => datanode));
    for (const type of new Set(this.types)) {
      const found = this.world.topology.writable(type, this.requiredBytes).fewOutside(closed);
      if (found === undefined) return this.ring.walk(this.position);
      for (const datanode of found) few.add(datanode);
    }
    return this.ring.order(this.position, [...few]);
  }
}
