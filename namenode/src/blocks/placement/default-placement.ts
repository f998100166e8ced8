import { isStriped, type Redundancy } from '@rfs/protocol/erasure-coding';
import type { BlockManagerConfig } from '../config.js';
import type { Datanode, DatanodeStorageInfo } from '../datanodes/datanode.js';
import type { ReaderLocation } from '../datanodes/topology.js';
import { networkDistance, rackDistance, type Topology } from '../datanodes/topology.js';
import type { RandomSource } from '../types.js';
import {
  chooseReplicasToDelete,
  stalestOrFullestStorage,
  storagesOnMostCrowdedRacks,
} from './excess-replica-choice.js';
import { PlacementExclusions } from './exclusions.js';
import { PlacementAttempt, type PlacementContext } from './placement-attempt.js';
import type { ExcessReplicaChoiceRequest, PlacementPolicy, PlacementRequest } from './policy.js';

/** HDFS allows this many missed heartbeats before it prefers to delete replicas on a stale datanode. */
const TOLERATED_HEARTBEATS = 4;

/**
 * The rule of HDFS (BlockPlacementPolicyDefault): the first replica is on the writer's own datanode, or near it. The
 * second is on another rack. The third is on the same rack as the second. More replicas go anywhere, with a limit per
 * rack. The internal blocks of a block group are spread evenly over the racks (BlockPlacementPolicyRackFaultTolerant),
 * and with `rackFaultTolerant` so are replicas. Within these rules, datanodes are drawn by weight.
 */
export class DefaultPlacement implements PlacementPolicy {
  private readonly topology: Topology;
  private readonly exclusions = new PlacementExclusions();
  protected readonly world: PlacementContext;

  constructor(topology: Topology, random: RandomSource, config: BlockManagerConfig) {
    this.topology = topology;
    this.world = { topology, random, config, exclusions: this.exclusions };
  }

  chooseTargets(request: PlacementRequest, nowMs: number): DatanodeStorageInfo[] {
    const exclusions = this.exclusions;
    exclusions.rollBack(0);
    for (const datanode of request.excluded) exclusions.add(datanode);
    for (const storage of request.chosen) exclusions.add(storage.datanode);
    const limit = replicasPerRackLimit(this.topology, request.chosen.length, request.replicas);
    if (limit.replicas <= 0) return [];
    const results = this.choose(request, limit.replicas, limit.perRack, nowMs);
    return request.striped === true ? results : this.pipeline(request.writer, results);
  }

  missingRacks(storages: readonly DatanodeStorageInfo[], redundancy: Redundancy): number {
    if (!this.topology.everMultiRack) return 0;
    const racks = distinctRacks(storages);
    const maxRacks = this.world.config.rackFaultTolerant || isStriped(redundancy) ? Number.POSITIVE_INFINITY : 2;
    const width = isStriped(redundancy) ? storages.length : redundancy;
    return Math.max(0, Math.min(width, maxRacks, this.topology.rackCount) - racks);
  }

  chooseToDelete(request: ExcessReplicaChoiceRequest, nowMs: number): DatanodeStorageInfo[] {
    const silentSinceMs = nowMs - this.world.config.heartbeatIntervalMs * TOLERATED_HEARTBEATS;
    return chooseReplicasToDelete(request, (deletable, left) =>
      stalestOrFullestStorage(
        this.world.config.rackFaultTolerant ? storagesOnMostCrowdedRacks(deletable, left) : deletable,
        silentSinceMs,
      ),
    );
  }

  /** Chooses storages according to the request's flags, and retries without the flags if that yields too few. */
  private choose(request: PlacementRequest, replicas: number, perRack: number, nowMs: number): DatanodeStorageInfo[] {
    const writer = request.writer;
    const own = writer?.datanode;
    const base = this.exclusions.length;
    if (request.avoidLocalRack && writer !== undefined && this.topology.rackCount > 2) {
      for (const datanode of this.topology.findRack(writer.rackPath)?.datanodes ?? []) this.exclusions.add(datanode);
      const results = this.attempt(request, replicas, perRack, nowMs);
      if (results.length >= replicas) return results;
      this.exclusions.rollBack(base);
    }
    if (request.avoidLocalNode && own !== undefined && this.exclusions.add(own)) {
      const results = this.attempt(request, replicas, perRack, nowMs);
      if (results.length >= replicas) return results;
      this.exclusions.rollBack(base);
    }
    return this.attempt(request, replicas, perRack, nowMs);
  }

  protected attempt(
    request: PlacementRequest,
    replicas: number,
    perRack: number,
    nowMs: number,
  ): DatanodeStorageInfo[] {
    return new PlacementAttempt(this.world, request, perRack, nowMs).run(replicas);
  }

  /** Sorts the storages so that each step goes to the nearest remaining one (getPipeline). */
  private pipeline(writer: ReaderLocation | undefined, storages: DatanodeStorageInfo[]): DatanodeStorageInfo[] {
    for (let i = 0; i < storages.length; i++) {
      let best = i;
      for (let k = i + 1; k < storages.length; k++) {
        if (this.hop(writer, storages, i, k) < this.hop(writer, storages, i, best)) best = k;
      }
      const nearest = storages[best] as DatanodeStorageInfo;
      storages[best] = storages[i] as DatanodeStorageInfo;
      storages[i] = nearest;
    }
    return storages;
  }

  /** The distance from the storage before position `i` to the storage at `k`. */
  private hop(
    writer: ReaderLocation | undefined,
    storages: readonly DatanodeStorageInfo[],
    i: number,
    k: number,
  ): number {
    const to = (storages[k] as DatanodeStorageInfo).datanode;
    if (i > 0) return networkDistance((storages[i - 1] as DatanodeStorageInfo).datanode, to);
    if (writer === undefined) return k;
    if (writer.datanode !== undefined) return networkDistance(writer.datanode, to);
    const rack = this.topology.findRack(writer.rackPath);
    return rack === undefined ? k : 2 + rackDistance(rack, to.rack);
  }
}

function distinctRacks(storages: readonly DatanodeStorageInfo[]): number {
  let count = 0;
  for (let i = 0; i < storages.length; i++) {
    let repeated = false;
    for (let k = 0; k < i && !repeated; k++) repeated = rackOf(storages[k]) === rackOf(storages[i]);
    if (!repeated) count++;
  }
  return count;
}

function rackOf(storage: DatanodeStorageInfo | undefined): Datanode['rack'] | undefined {
  return storage?.datanode.rack;
}

/** How many replicas can be placed, and how many of them on one rack (getMaxNodesPerRack). */
export function replicasPerRackLimit(
  topology: Topology,
  chosen: number,
  replicas: number,
): { replicas: number; perRack: number } {
  const cluster = topology.datanodes.length;
  const total = Math.min(chosen + replicas, cluster);
  const placeable = total - chosen;
  if (topology.rackCount <= 1 || total <= 1) return { replicas: placeable, perRack: total };
  let perRack = Math.floor((total - 1) / topology.rackCount) + 2;
  if (perRack === total) perRack--;
  return { replicas: placeable, perRack };
}
