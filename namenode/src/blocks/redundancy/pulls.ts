import type { BlockManagerConfig } from '../config.js';
import type { Datanode, Storage } from '../datanodes/datanode.js';
import type { StorageTable } from '../datanodes/storage-table.js';
import type { Digests } from '../digests.js';
import { type BlockMap, CORRUPT, EXCESS, NOT_GOOD } from '../map/block-map.js';
import type { RandomSource } from '../types.js';
import { type LowRedundancyBlocks, Priority } from './low-redundancy-blocks.js';
import type { PendingReconstruction } from './pending-reconstruction.js';
import { isSuspect } from './suspect-replicas.js';

/**
 * A datanode that has missed this many heartbeats is sent no pull commands. It may be down, and other datanodes can
 * copy at once.
 */
const MAX_MISSED_HEARTBEATS = 3;

/** The subset of the block manager's context that Pulls needs. */
interface PullContext {
  readonly config: BlockManagerConfig;
  readonly random: RandomSource;
  readonly map: BlockMap;
  readonly table: StorageTable;
  readonly digests: Digests;
  readonly low: LowRedundancyBlocks;
  readonly pending: PendingReconstruction;
  readonly nowMs: number;
}

const isGood = (flags: number): boolean => (flags & NOT_GOOD) === 0;
const isDamaged = (flags: number): boolean => (flags & (CORRUPT | EXCESS)) === CORRUPT;

/**
 * Schedules pulls, in which a datanode fetches ranges of a block from all datanodes that store a replica. A repair is a
 * pull by a datanode with a corrupt or outdated replica, and fetches only the ranges that differ. After a failure, the
 * block falls back to plain transfers and deletions, as in HDFS, until it is healthy. Pulls require rfs datanodes, and
 * do not apply to block groups. See docs/explanation/repair.md.
 */
export class Pulls {
  private readonly context: PullContext;
  /** The slots of blocks that are not healthy, and for which a pull has failed or a reconstruction has timed out. */
  private readonly failures = new Set<number>();
  /** The datanodes that may have pulls in their queues. */
  private readonly queued = new Set<Datanode>();

  constructor(context: PullContext) {
    this.context = context;
  }

  /** True when the block's corrupt replicas must be kept, because a repair is cheaper than a copy. */
  mayRepair(slot: number): boolean {
    return !this.failures.has(slot) && this.damaged(slot).length > 0 && this.sources(slot, isGood).length > 0;
  }

  /** Schedules the repair of one replica from the good ones. Returns false when that is not possible now. */
  scheduleRepair(slot: number): boolean {
    if (!this.mayRepair(slot)) return false;
    const onTheWay = this.context.pending.targetsOf(slot);
    const target = this.damaged(slot).find((storage) => !onTheWay.includes(storage) && this.hasRoom(storage));
    if (target !== undefined) this.schedule(slot, target, this.sources(slot, isGood));
    return target !== undefined;
  }

  /**
   * Schedules a repair that the reconstruction queues never request: a retry of a failed repair, or a repair from other
   * corrupt replicas if no good replica exists. Called with each verification of the block's suspect replicas, and so
   * with exponential backoff.
   */
  scheduleLastResort(slot: number): void {
    const { low, map, pending, random } = this.context;
    if (map.isGroup(slot) || low.priorityAt(slot) === Priority.NONE) return;
    if (pending.countOf(slot) > 0 || this.mayRepair(slot)) return;
    const good = this.sources(slot, isGood);
    const sources = good.length > 0 ? good : this.sources(slot, isSuspect);
    const othersThan = ({ datanode }: Storage) => sources.filter((holder) => holder.datanode !== datanode);
    const targets = this.damaged(slot).filter((one) => othersThan(one).length > 0 && !this.isSilent(one.datanode));
    if (targets.length === 0) return;
    const target = targets[random.below(targets.length)] as Storage;
    this.schedule(slot, target, othersThan(target));
  }

  /**
   * Schedules pulls of new replicas on all targets. Returns false, and schedules nothing, if a plain transfer is
   * preferable.
   */
  scheduleCopies(slot: number, targets: readonly Storage[]): boolean {
    const { map, config } = this.context;
    if (map.lengthOf(slot) < config.minPulledCopyBytes || this.failures.has(slot)) return false;
    const sources = this.sources(slot, isGood);
    if (sources.length < 2 || !targets.every((target) => canPull(target) && this.hasRoom(target))) return false;
    for (const target of targets) this.schedule(slot, target, sources);
    return true;
  }

  /** Records that a pull or transfer of the block has failed. */
  failed(slot: number): void {
    if (!this.context.map.isGroup(slot)) this.failures.add(slot);
  }

  /** Clears the recorded failure of a block that is healthy or is removed from the map. */
  forget(slot: number): void {
    if (this.failures.size > 0) this.failures.delete(slot);
  }

  /**
   * Cancels the pulls that are still queued for unresponsive datanodes. Returns their slots, which must be rechecked.
   */
  withdraw(): number[] {
    const { map, pending } = this.context;
    const slots: number[] = [];
    for (const datanode of this.queued) {
      for (const { block } of this.isSilent(datanode) ? datanode.pulls.splice(0) : []) {
        const slot = map.slotOf(block.id);
        if (slot < 0) continue;
        pending.arrived(slot, datanode);
        slots.push(slot);
      }
      if (datanode.pulls.length === 0) this.queued.delete(datanode);
    }
    return slots;
  }

  private schedule(slot: number, target: Storage, sources: readonly Storage[]): void {
    const { map, pending, nowMs } = this.context;
    target.datanode.pulls.push({ block: map.blockOf(slot), sources, storageType: target.type });
    this.queued.add(target.datanode);
    pending.add(slot, [target], nowMs);
  }

  private damaged(slot: number): Storage[] {
    return this.storagesWith(slot, isDamaged).filter(({ datanode }) => datanode.inService);
  }

  /** The storages to pull from. Empty if replicas are known to differ, because their ranges must not be mixed. */
  private sources(slot: number, matches: (flags: number) => boolean): Storage[] {
    if (this.context.digests.disputeOf(slot) !== undefined) return [];
    return this.storagesWith(slot, matches).filter(
      ({ datanode }) => datanode.alive && datanode.adminState !== 'IN_MAINTENANCE',
    );
  }

  private storagesWith(slot: number, matches: (flags: number) => boolean): Storage[] {
    const { map, table } = this.context;
    const storages: Storage[] = [];
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const storage = table.get(map.storageAt(slot, ref));
      if (storage !== undefined && canPull(storage) && matches(map.flagsAt(slot, ref))) storages.push(storage);
    }
    return storages;
  }

  private hasRoom({ datanode }: Storage): boolean {
    return datanode.pulls.length < this.context.config.replicationStreamsHardLimit && !this.isSilent(datanode);
  }

  private isSilent(datanode: Datanode): boolean {
    return datanode.isStale(this.context.nowMs, MAX_MISSED_HEARTBEATS * this.context.config.heartbeatIntervalMs);
  }
}

function canPull({ datanode }: Storage): boolean {
  return datanode.registration.pulls === true;
}
