import type { BlockManagerConfig } from '../config.js';
import type { Datanode, DatanodeStorageInfo, Rack } from '../datanodes/datanode.js';
import type { Topology } from '../datanodes/topology.js';
import { chooseDatanodeByWeight, datanodeLoadWeight } from '../datanodes/weights.js';
import type { RandomSource, StorageType } from '../types.js';
import { countStoragesOnRack } from './excess-replica-choice.js';
import type { PlacementExclusions } from './exclusions.js';
import type { PlacementRequest } from './policy.js';
import { requiredStorageTypes } from './storage-policies.js';

export interface PlacementContext {
  readonly topology: Topology;
  readonly random: RandomSource;
  readonly config: BlockManagerConfig;
  readonly exclusions: PlacementExclusions;
}

/** The number of unavailable datanodes after which the search for one replica gives up. */
const MAX_UNAVAILABLE = 32;

/**
 * One attempt to place the replicas of a block. It collects storages until there are enough, or until no more can be
 * found.
 */
export class PlacementAttempt {
  protected readonly world: PlacementContext;
  protected readonly request: PlacementRequest;
  /** The maximum number of storages on one rack. */
  protected perRack: number;
  protected readonly nowMs: number;
  /** The free space that a storage needs. */
  protected readonly requiredBytes: number;
  /** True if every rack is used once before any rack is used twice. */
  private readonly spreadsEvenly: boolean;
  /** `request.chosen`, followed by the storages that this attempt adds. */
  protected readonly results: DatanodeStorageInfo[];
  protected types: StorageType[] = [];
  /** The number of suitable but unavailable datanodes in the last search, if it failed. They rule out a fallback. */
  protected awaited = 0;
  /** True once the limit per rack is lifted to avoid a datanode. The redundancy monitor spreads the block later. */
  protected ignoresRackLimit = false;
  private avoidSilent: boolean;
  /** True when a silent datanode was rejected or is excluded. */
  private refusedSilent: boolean;
  private avoidScheduled = true;
  /** True if a datanode was rejected because its scheduled blocks would fill it. */
  private refusedScheduled = false;

  constructor(context: PlacementContext, request: PlacementRequest, perRack: number, nowMs: number) {
    this.world = context;
    this.request = request;
    this.perRack = perRack;
    this.nowMs = nowMs;
    this.results = [...request.chosen];
    // A repair can wait for a silent datanode, and says so through `isAvailable`.
    this.avoidSilent = request.isAvailable === undefined && context.topology.writesAvoidSilent(context.config);
    this.refusedSilent = request.excluded.some(({ isSilent }) => isSilent);
    this.requiredBytes = request.blockSizeBytes * context.config.minBlocksForWrite;
    this.spreadsEvenly = request.striped === true || context.config.rackFaultTolerant;
  }

  /** Finds storages for up to `replicas` more replicas. */
  run(replicas: number): DatanodeStorageInfo[] {
    const { request } = this;
    const wanted = request.chosen.length + replicas;
    const unavailable = new Set<StorageType>();
    this.types = this.typesLeft(wanted, unavailable);
    if (this.spreadsEvenly) this.perRack = this.evenShare(wanted);
    this.chooseFavored(wanted);
    for (;;) {
      this.awaited = 0;
      if (this.types.length > 0) this.fill(wanted);
      if (this.results.length >= wanted || this.awaited > 0) break;
      const hasAvoidedSilent = this.avoidSilent && this.refusedSilent;
      if (!this.ignoresRackLimit && (hasAvoidedSilent || request.mayExceedRackLimit === true)) {
        this.ignoresRackLimit = true;
        this.perRack = wanted;
      } else if (hasAvoidedSilent) this.avoidSilent = false;
      else {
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

  /** Adds storages until there are `wanted`, or until no datanode fits. */
  protected fill(wanted: number): void {
    if (this.spreadsEvenly) this.acrossRacks(wanted);
    else this.inOrder(wanted);
  }

  /**
   * Accepts the datanodes that their scheduled blocks would fill. Returns false if that changes nothing. HDFS would write
   * fewer replicas instead, but any user can schedule blocks that they never write.
   */
  private relax(): boolean {
    if (!this.avoidScheduled || !this.refusedScheduled) return false;
    this.avoidScheduled = false;
    return true;
  }

  private typesLeft(wanted: number, unavailable: ReadonlySet<StorageType>): StorageType[] {
    const present = this.results.map((storage) => storage.type);
    return requiredStorageTypes(this.request.policy, wanted, present, unavailable, this.request.newBlock);
  }

  private chooseFavored(wanted: number): void {
    for (const datanode of this.request.favored) {
      if (this.results.length >= wanted || this.types.length === 0) return;
      this.tryNode(datanode);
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
    const first = (results[0] as DatanodeStorageInfo).datanode;
    if (results.every(({ datanode }) => datanode.rack === first.rack)) return this.offRack(first.rack);
    if (!request.newBlock) return this.onRackOf(request.writer?.datanode ?? first);
    return results.length === 2
      ? this.onRackOf((results[1] as DatanodeStorageInfo).datanode)
      : this.random(undefined, undefined);
  }

  /** Uses every rack once before it uses any rack twice, and so on. Among equals, a copy prefers its source's rack. */
  private acrossRacks(wanted: number): void {
    const { results, request } = this;
    const source = request.newBlock ? undefined : request.writer?.datanode?.rack;
    const fillUpTo = (limit: number): void => {
      for (this.perRack = 1; this.perRack <= limit; this.perRack++) {
        while (results.length < wanted && source !== undefined && this.random(source, undefined));
        while (results.length < wanted && this.random(undefined, undefined));
      }
    };
    if (results.length === 0 && !this.first()) return;
    fillUpTo(this.evenShare(wanted));
    if (results.length < wanted && this.relax()) fillUpTo(this.evenShare(wanted));
    fillUpTo(wanted);
  }

  /** The maximum number of storages per rack if `wanted` of them are spread evenly. */
  private evenShare(wanted: number): number {
    return Math.ceil(wanted / Math.max(1, this.world.topology.rackCount));
  }

  /** Chooses the writer's own datanode, else its rack, else any datanode (chooseLocalStorage). */
  private first(): boolean {
    const writer = this.request.writer;
    const own = writer?.datanode;
    if (writer === undefined) return this.random(undefined, undefined);
    if (own !== undefined && this.world.config.preferLocalNode && this.tryNode(own)) return true;
    const rack = own?.rack ?? this.world.topology.findRack(writer.rackPath);
    if (rack !== undefined && this.random(rack, undefined)) return true;
    return this.random(undefined, undefined);
  }

  private offRack(rack: Rack): boolean {
    return this.random(undefined, rack) || this.random(rack, undefined);
  }

  /** Chooses the anchor's rack, else the rack of another replica, else any datanode (chooseLocalRack). */
  private onRackOf(anchor: Datanode): boolean {
    if (this.random(anchor.rack, undefined)) return true;
    const other = this.results.find((storage) => storage.datanode !== anchor);
    if (other !== undefined && this.random(other.datanode.rack, undefined)) return true;
    return this.random(undefined, undefined);
  }

  /** Places one replica by weight on a datanode that is in `inside` (or anywhere) but not in `outside`. */
  private random(inside: Rack | undefined, outside: Rack | undefined): boolean {
    const { topology, random } = this.world;
    if (this.awaited > 0) return false;
    const closed = this.fullRacks();
    if (outside !== undefined && !closed.includes(outside)) closed.push(outside);
    if (inside !== undefined && closed.includes(inside)) return false;
    return this.types.some((type, i) => {
      if (this.types.indexOf(type) < i) return false;
      const writable = topology.writable(type, this.requiredBytes);
      const datanode = chooseDatanodeByWeight(
        inside === undefined ? (writable.fewOutside(closed) ?? writable.all) : writable.inside(inside),
        random,
        (each) =>
          each.rack === outside ? 0 : this.usableBytes(each, type) * datanodeLoadWeight(this.world, each, this.nowMs),
        () => this.awaited >= MAX_UNAVAILABLE,
      );
      if (datanode !== undefined) this.take(this.storageOn(datanode, type));
      return datanode !== undefined;
    });
  }

  /** Uses a storage of the datanode if no rule forbids it, whatever its weight is. */
  protected tryNode(datanode: Datanode): boolean {
    const type = this.types.find((each) => this.usableBytes(datanode, each) > 0);
    if (type !== undefined) this.take(this.storageOn(datanode, type));
    return type !== undefined;
  }

  protected take(storage: DatanodeStorageInfo): void {
    this.awaited = 0;
    this.world.exclusions.add(storage.datanode);
    this.results.push(storage);
    this.types.splice(this.types.indexOf(storage.type), 1);
  }

  /**
   * The datanode's free space of a type, minus the blocks that are being written to it. It is 0 exactly if a rule
   * forbids the datanode (isGoodDatanode, chooseStorage4Block).
   */
  private usableBytes(datanode: Datanode, type: StorageType): number {
    if (!datanode.inService || !this.isOpen(datanode)) return 0;
    if (this.avoidSilent && datanode.isSilent) {
      this.refusedSilent = true;
      return 0;
    }
    let freeBytes: number | undefined;
    for (const storage of datanode.storages)
      if (storage.accepts(type, this.requiredBytes)) freeBytes = (freeBytes ?? 0) + storage.remainingBytes;
    if (freeBytes === undefined) return 0;
    freeBytes -= this.request.blockSizeBytes * datanode.scheduled(type);
    if (this.avoidScheduled && freeBytes < this.requiredBytes) {
      this.refusedScheduled = true;
      return 0;
    }
    if (this.request.isAvailable?.(datanode) === false) {
      this.awaited++;
      return 0;
    }
    return Math.max(1, freeBytes);
  }

  /** True if the datanode is neither excluded nor chosen, and its rack is below the limit. */
  protected isOpen(datanode: Datanode): boolean {
    return !this.world.exclusions.has(datanode) && countStoragesOnRack(this.results, datanode.rack) < this.perRack;
  }

  /** The racks that have reached the limit. */
  protected fullRacks(): Rack[] {
    const counts = new Map<Rack, number>();
    const racks: Rack[] = [];
    for (const { datanode } of this.results) {
      const count = (counts.get(datanode.rack) ?? 0) + 1;
      counts.set(datanode.rack, count);
      if (count === this.perRack) racks.push(datanode.rack);
    }
    return racks;
  }

  /**
   * A random storage with space. HDFS always returns the first one, which would get all blocks of a datanode that uses
   * the suggested storage.
   */
  private storageOn(datanode: Datanode, type: StorageType): DatanodeStorageInfo {
    const storages = datanode.storages.filter((storage) => storage.accepts(type, this.requiredBytes));
    return storages[this.world.random.below(storages.length)] as DatanodeStorageInfo;
  }
}
