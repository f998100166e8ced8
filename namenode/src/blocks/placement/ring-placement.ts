import type { BlockId } from '@rfs/base/ids';
import { isStriped, widthOf } from '@rfs/protocol/erasure-coding';
import type { Datanode, Storage } from '../datanodes/datanode.js';
import { DefaultPlacement, rackLimit } from './default-placement.js';
import { chooseToDelete, onRack } from './delete-choice.js';
import { PlacementAttempt, type PlacementWorld } from './placement-attempt.js';
import {
  type DeleteRequest,
  PLAIN_REQUEST,
  type PlacedBlock,
  type PlacementRequest,
  type ReplicaMove,
} from './policy.js';
import { Ring } from './ring.js';

/**
 * Placement by consistent hashing: a block belongs on the datanodes that are nearest to it on the ring, on every rack
 * once before any rack twice. The writer's location and the load do not count. Which datanodes may take a replica at
 * all, and when a block is on too few racks, is decided as in the default policy.
 */
export class RingPlacement extends DefaultPlacement {
  private readonly ring = new Ring();

  override chooseToDelete(request: DeleteRequest): Storage[] {
    return chooseToDelete(request, (deletable, left) => this.leastWanted(request.blockId, deletable, left));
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
      (striped ? locations.size <= widthOf(redundancy) : locations.size === redundancy);
    if (!isSettled || !storages.every(({ datanode }) => datanode.inService)) return undefined;
    const { replicas, perRack } = rackLimit(topology, 0, widthOf(redundancy));
    const request = { ...PLAIN_REQUEST, blockId, blockSizeBytes, policy, replicas, striped };
    const order = this.ring.order(blockId, topology.datanodes);
    exclusions.rollBack(0);
    const position = new RingAttempt(this.world, request, perRack, nowMs, order, storages).run(replicas);
    const misplaced = storages.filter((storage) => !position.some(({ datanode }) => datanode === storage.datanode));
    for (const target of position) {
      if (locations.has(target.datanode)) continue;
      const sources = misplaced.filter(({ type }) => type === target.type);
      const source = this.leastWanted(blockId, sources, [...storages, target]);
      if (source !== undefined) return { source, target };
    }
    return undefined;
  }

  protected override attempt(request: PlacementRequest, replicas: number, perRack: number, nowMs: number): Storage[] {
    const order = this.ring.order(request.blockId, this.world.topology.datanodes);
    return new RingAttempt(this.world, request, perRack, nowMs, order, []).run(replicas);
  }

  /**
   * The candidate that is farthest from the block on the ring, among those on the racks with the most storages of
   * `all`.
   */
  private leastWanted(blockId: BlockId, candidates: readonly Storage[], all: readonly Storage[]): Storage | undefined {
    const datanodes = candidates.map(({ datanode }) => datanode);
    const last = this.ring
      .order(blockId, datanodes)
      .sort((a, b) => onRack(all, a.rack) - onRack(all, b.rack))
      .at(-1);
    return candidates.find(({ datanode }) => datanode === last);
  }
}

/** A placement attempt that takes datanodes in ring order instead of at random. */
class RingAttempt extends PlacementAttempt {
  private readonly order: readonly Datanode[];
  private readonly held: readonly Storage[];
  private readonly maxPerRack: number;

  /** @param held storages that have the block. They keep their place even if they would not get a new replica now. */
  constructor(
    world: PlacementWorld,
    request: PlacementRequest,
    perRack: number,
    nowMs: number,
    order: readonly Datanode[],
    held: readonly Storage[],
  ) {
    super(world, request, perRack, nowMs);
    this.order = order;
    this.held = held;
    this.maxPerRack = request.striped === true ? request.chosen.length + request.replicas : perRack;
  }

  protected override fill(wanted: number): void {
    for (this.perRack = 1; this.perRack <= this.maxPerRack; this.perRack++) {
      for (const datanode of this.order) {
        if (this.results.length >= wanted || this.types.length === 0 || this.awaited > 0) return;
        if (!this.rackHasRoom(datanode) || !this.world.exclusions.add(datanode)) continue;
        if (!this.keep(datanode)) this.tryNode(datanode, false);
      }
    }
  }

  private keep(datanode: Datanode): boolean {
    const storage = this.held.find((each) => each.datanode === datanode && this.types.includes(each.type));
    if (storage === undefined) return false;
    this.results.push(storage);
    this.types.splice(this.types.indexOf(storage.type), 1);
    return true;
  }
}
