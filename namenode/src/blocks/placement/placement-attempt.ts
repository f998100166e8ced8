import type { BlockManagerConfig } from '../config.js';
import type { Datanode, Rack, Storage } from '../datanodes/datanode.js';
import type { Topology } from '../datanodes/topology.js';
import type { RandomSource, StorageType } from '../types.js';
import type { Exclusions } from './exclusions.js';
import type { PlacementRequest } from './policy.js';
import { requiredTypes } from './storage-policies.js';

export interface PlacementWorld {
  readonly topology: Topology;
  readonly random: RandomSource;
  readonly config: BlockManagerConfig;
  readonly exclusions: Exclusions;
}

/** The number of unavailable datanodes after which the search for one replica gives up. */
const MAX_UNAVAILABLE = 32;

/**
 * One attempt to place the replicas of a block. It collects storages until there are enough, or until no more can be
 * found.
 */
export class PlacementAttempt {
  protected readonly world: PlacementWorld;
  protected readonly request: PlacementRequest;
  /** The maximum number of storages on one rack. */
  protected perRack: number;
  private readonly nowMs: number;
  private readonly maxLoad: number;
  /** `request.chosen`, followed by the storages that this attempt adds. */
  protected readonly results: Storage[];
  protected types: StorageType[] = [];
  /** The number of suitable but unavailable datanodes in the last search, if it failed. They rule out a fallback. */
  protected awaited = 0;
  private avoidStale: boolean;
  /** True when a datanode was rejected because it is stale. */
  private refusedStale = false;
  private avoidBusy = true;
  private avoidSlow = true;
  /** True if a datanode was rejected because its peers report it as slow. */
  private refusedSlow = false;
  private avoidScheduled = true;
  /** True if a datanode was rejected because its scheduled blocks would fill it. */
  private refusedScheduled = false;

  constructor(world: PlacementWorld, request: PlacementRequest, perRack: number, nowMs: number) {
    this.world = world;
    this.request = request;
    this.perRack = perRack;
    this.nowMs = nowMs;
    this.results = [...request.chosen];
    this.avoidStale = world.config.avoidStaleForWrite;
    this.maxLoad = world.config.considerLoadFactor * world.topology.averageLoad;
  }

  /** Finds storages for up to `replicas` more replicas. */
  run(replicas: number): Storage[] {
    const { request } = this;
    const wanted = request.chosen.length + replicas;
    const unavailable = new Set<StorageType>();
    const base = this.world.exclusions.length;
    this.types = this.typesLeft(wanted, unavailable);
    if (request.striped === true) this.perRack = this.evenShare(wanted);
    this.chooseFavored(wanted);
    for (;;) {
      this.awaited = 0;
      if (this.types.length > 0) this.fill(wanted);
      if (this.results.length >= wanted || this.awaited > 0) break;
      this.readmit(base);
      if (this.avoidStale && this.refusedStale) {
        this.avoidStale = false;
      } else {
        const before = unavailable.size;
        for (const type of this.types) unavailable.add(type);
        if (unavailable.size === before) {
          if (!this.relax()) break;
          unavailable.clear();
        }
      }
      this.types = this.typesLeft(wanted, unavailable);
    }
    return this.results.slice(request.chosen.length);
  }

  /** Rolls the exclusions back to `base`, so that the datanodes rejected since then can be tried again. */
  private readmit(base: number): void {
    this.world.exclusions.rollBack(base);
    for (const storage of this.results) this.world.exclusions.add(storage.datanode);
  }

  /** Adds storages until there are `wanted`, or until no datanode fits. */
  protected fill(wanted: number): void {
    if (this.request.striped === true) this.acrossRacks(wanted);
    else this.inOrder(wanted);
  }

  /**
   * Relaxes one constraint per call: accepts busy datanodes, then slow ones, then those that scheduled blocks would
   * fill. Returns false if no constraint is left. HDFS would write fewer replicas instead: with three idle datanodes,
   * one with a single transfer is already far above the average. And any user can schedule blocks that they never
   * write.
   */
  private relax(): boolean {
    if (this.avoidBusy) this.avoidBusy = false;
    else if (this.avoidSlow && this.refusedSlow) this.avoidSlow = false;
    else if (this.avoidScheduled && this.refusedScheduled) this.avoidScheduled = false;
    else return false;
    return true;
  }

  private typesLeft(wanted: number, unavailable: ReadonlySet<StorageType>): StorageType[] {
    const present = this.results.map((storage) => storage.type);
    return requiredTypes(this.request.policy, wanted, present, unavailable, this.request.newBlock);
  }

  private chooseFavored(wanted: number): void {
    for (const datanode of this.request.favored) {
      if (this.results.length >= wanted || this.types.length === 0) return;
      if (this.world.exclusions.add(datanode)) this.tryNode(datanode, false);
    }
  }

  /**
   * Chooses the first, second and third replica, and then the rest. Ends early when no datanode fits
   * (chooseTargetInOrder).
   */
  private inOrder(wanted: number): void {
    const results = this.results;
    if (results.length === 0 && !this.first()) return;
    while (results.length < wanted && this.next());
  }

  /** Chooses a replica after the first. Once the block is on two racks, a copy stays in the rack of its source. */
  private next(): boolean {
    const { results, request } = this;
    const first = (results[0] as Storage).datanode;
    if (results.every(({ datanode }) => datanode.rack === first.rack)) return this.offRack(first.rack);
    if (!request.newBlock) return this.onRackOf(request.writer?.datanode ?? first);
    return results.length === 2 ? this.onRackOf((results[1] as Storage).datanode) : this.random(undefined, undefined);
  }

  /**
   * Uses every rack once before it uses any rack twice, and so on. A busy or slow datanode is better than a full rack.
   */
  private acrossRacks(wanted: number): void {
    const { results } = this;
    const base = this.world.exclusions.length;
    const fillUpTo = (limit: number): void => {
      for (this.perRack = 1; this.perRack <= limit && this.awaited === 0; this.perRack++) {
        while (results.length < wanted && this.random(undefined, undefined));
      }
    };
    if (results.length === 0 && !this.first()) return;
    fillUpTo(this.evenShare(wanted));
    while (results.length < wanted && this.relax()) {
      this.readmit(base);
      fillUpTo(this.evenShare(wanted));
    }
    fillUpTo(wanted);
  }

  /** The maximum number of internal blocks per rack if `wanted` internal blocks are spread evenly. */
  private evenShare(wanted: number): number {
    return Math.ceil(wanted / Math.max(1, this.world.topology.rackCount));
  }

  /** Chooses the writer's own datanode, else its rack, else any datanode (chooseLocalStorage). */
  private first(): boolean {
    const writer = this.request.writer;
    const own = writer?.datanode;
    if (writer === undefined) return this.random(undefined, undefined);
    if (own !== undefined && this.world.config.preferLocalNode && this.world.topology.contains(own)) {
      if (this.world.exclusions.add(own) && this.tryNode(own, false)) return true;
    }
    const rack = own?.rack ?? this.world.topology.findRack(writer.rackPath);
    if (rack !== undefined && this.random(rack, undefined)) return true;
    return this.random(undefined, undefined);
  }

  private offRack(rack: Rack): boolean {
    return this.random(undefined, rack) || (this.awaited === 0 && this.random(rack, undefined));
  }

  /** Chooses the anchor's rack, else the rack of another replica, else any datanode (chooseLocalRack). */
  private onRackOf(anchor: Datanode): boolean {
    if (this.random(anchor.rack, undefined)) return true;
    const other = this.results.find((storage) => storage.datanode !== anchor);
    if (other !== undefined && this.random(other.datanode.rack, undefined)) return true;
    return this.random(undefined, undefined);
  }

  /** Places one replica on a random good datanode that is in `inside` (or anywhere) but not in `outside`. */
  private random(inside: Rack | undefined, outside: Rack | undefined): boolean {
    const pool = inside?.datanodes ?? this.world.topology.datanodes;
    this.awaited = 0;
    // PERF: in a cluster with one rack, no datanode is outside it.
    if (outside !== undefined && outside.datanodes.length === pool.length) return false;
    // A Fisher-Yates shuffle that records only the positions that it has changed.
    const moved = new Map<number, Datanode>();
    for (let left = pool.length; left > 0 && this.awaited < MAX_UNAVAILABLE; left--) {
      const at = this.world.random.below(left);
      const datanode = moved.get(at) ?? (pool[at] as Datanode);
      if (this.eligible(datanode, outside) && this.tryNode(datanode, true)) return true;
      moved.set(at, moved.get(left - 1) ?? (pool[left - 1] as Datanode));
    }
    return false;
  }

  private eligible(datanode: Datanode, outside: Rack | undefined): boolean {
    if (datanode.rack === outside || this.world.exclusions.has(datanode)) return false;
    // The per-rack limit of a block group rises later, so do not try, and thereby exclude, the datanode now.
    if (this.request.striped === true && !this.rackHasRoom(datanode)) return false;
    return this.types.some((type) => datanode.hasType(type));
  }

  /** Uses a storage of the datanode if the datanode is good enough and the storage has space. */
  protected tryNode(datanode: Datanode, considerLoad: boolean): boolean {
    if (!this.good(datanode, considerLoad)) return false;
    for (let i = 0; i < this.types.length; i++) {
      const storage = this.roomOn(datanode, this.types[i] as StorageType);
      if (storage === undefined) continue;
      if (this.request.isAvailable?.(datanode) === false) {
        this.awaited++;
        return false;
      }
      this.awaited = 0;
      this.world.exclusions.add(datanode);
      this.results.push(storage);
      this.types.splice(i, 1);
      return true;
    }
    return false;
  }

  /**
   * True if the datanode is in service, not stale, slow or too busy, and if its rack is not at its limit
   * (isGoodDatanode).
   */
  private good(datanode: Datanode, considerLoad: boolean): boolean {
    if (!datanode.inService) return false;
    if (this.avoidStale && this.refusesAsStale(datanode)) return false;
    if (this.avoidSlow && datanode.slowPeers.isSlow(this.nowMs)) {
      this.refusedSlow = true;
      return false;
    }
    if (considerLoad && this.avoidBusy && this.maxLoad > 0 && datanode.xceiverCount > this.maxLoad) return false;
    return this.rackHasRoom(datanode);
  }

  protected rackHasRoom(datanode: Datanode): boolean {
    let onRack = 1;
    for (const storage of this.results) if (storage.datanode.rack === datanode.rack) onRack++;
    return onRack <= this.perRack;
  }

  /** PERF: the stale datanodes are only counted when one is drawn, because counting visits every datanode. */
  private refusesAsStale(datanode: Datanode): boolean {
    if (!datanode.isStale(this.nowMs, this.world.config.staleIntervalMs)) return false;
    this.refusedStale ||= fewAreStale(this.world, this.nowMs);
    this.avoidStale = this.refusedStale;
    return this.refusedStale;
  }

  /**
   * Returns a storage of the type. All storages of that type together must have enough space, minus the blocks that are
   * being written to them (chooseStorage4Block). HDFS always returns the first one. Here it is a random one with space,
   * so that blocks are distributed even if the datanode simply uses the suggested storage.
   */
  private roomOn(datanode: Datanode, type: StorageType): Storage | undefined {
    const required = this.request.blockSizeBytes * this.world.config.minBlocksForWrite;
    let remaining = 0;
    let withSpace = 0;
    let found: Storage | undefined;
    for (const storage of datanode.storages) {
      if (storage.health !== 'NORMAL' || storage.type !== type || storage.remainingBytes < required) continue;
      remaining += storage.remainingBytes;
      withSpace++;
      if (withSpace === 1 || this.world.random.below(withSpace) === 0) found = storage;
    }
    const scheduled = this.request.blockSizeBytes * datanode.scheduled(type);
    if (found === undefined || !this.avoidScheduled || required <= remaining - scheduled) return found;
    this.refusedScheduled = true;
    return undefined;
  }
}

/**
 * True if few enough datanodes are stale. Otherwise the rest would have to take all writes
 * (shouldAvoidStaleDataNodesForWrite).
 */
function fewAreStale({ topology, config }: PlacementWorld, nowMs: number): boolean {
  let stale = 0;
  for (const datanode of topology.datanodes) if (datanode.isStale(nowMs, config.staleIntervalMs)) stale++;
  return stale <= topology.datanodes.length * config.staleRatioForWrite;
}
