import type { BlockManagerConfig } from '../config.js';
import type { Datanode, Storage } from '../datanodes/datanode.js';
import type { StorageTable } from '../datanodes/storage-table.js';
import type { Digests } from '../digests.js';
import { type BlockMap, CORRUPT, EXCESS, NOT_GOOD } from '../map/block-map.js';
import type { RandomSource } from '../types.js';
import { type LowRedundancyBlocks, Priority } from './low-redundancy-blocks.js';
import type { PendingReconstruction } from './pending-reconstruction.js';
import { isSuspect } from './suspect-replicas.js';

/** A datanode that has missed this many heartbeats gets no pulls. It may be down, and other datanodes can copy at once. */
const SILENT_HEARTBEATS = 3;

/** What pulls need of the block manager's context. */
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
 * Orders pulls: a datanode fetches ranges of a block from all holders. A repair is a pull by a datanode with a damaged or
 * outdated replica, which fetches only what differs. After a failure, the block gets plain transfers and deletions as in
 * HDFS until it is healthy. Only datanodes of rfs take part, and no block groups. See docs/explanation/repair.md.
 */
export class Pulls {
  private readonly context: PullContext;
  /** The slots of blocks that are not healthy, and for which a pull has failed or an order has timed out. */
  private readonly failures = new Set<number>();
  /** The datanodes that may have pulls in their queues. */
  private readonly queued = new Set<Datanode>();

  constructor(context: PullContext) {
    this.context = context;
  }

  /** True when the block's damaged replicas must stay, because a repair is cheaper than a copy. */
  mayRepair(slot: number): boolean {
    return !this.failures.has(slot) && this.damaged(slot).length > 0 && this.holders(slot, isGood).length > 0;
  }

  /** Orders the repair of one replica from the good ones. Returns false when that is not possible now. */
  orderRepair(slot: number): boolean {
    if (!this.mayRepair(slot)) return false;
    const onTheWay = this.context.pending.targetsOf(slot);
    const target = this.damaged(slot).find((storage) => !onTheWay.includes(storage) && this.hasRoom(storage));
    if (target !== undefined) this.order(slot, target, this.holders(slot, isGood));
    return target !== undefined;
  }

  /**
   * Orders a repair that the queues never ask for: one that has failed before, or one from other damaged replicas if
   * there is no good one. It is called with each check of the block's suspect replicas, so less and less often.
   */
  orderLastResort(slot: number): void {
    const { low, map, pending, random } = this.context;
    if (map.isGroup(slot) || low.priorityAt(slot) === Priority.NONE) return;
    if (pending.countOf(slot) > 0 || this.mayRepair(slot)) return;
    const good = this.holders(slot, isGood);
    const holders = good.length > 0 ? good : this.holders(slot, isSuspect);
    const othersThan = ({ datanode }: Storage) => holders.filter((holder) => holder.datanode !== datanode);
    const targets = this.damaged(slot).filter((one) => othersThan(one).length > 0 && !this.isSilent(one.datanode));
    if (targets.length === 0) return;
    const target = targets[random.below(targets.length)] as Storage;
    this.order(slot, target, othersThan(target));
  }

  /** Orders new replicas on all targets. Returns false, and orders nothing, when a plain transfer is the better way. */
  orderCopies(slot: number, targets: readonly Storage[]): boolean {
    const { map, config } = this.context;
    if (map.lengthOf(slot) < config.minPulledCopyBytes || this.failures.has(slot)) return false;
    const holders = this.holders(slot, isGood);
    if (holders.length < 2 || !targets.every((target) => canPull(target) && this.hasRoom(target))) return false;
    for (const target of targets) this.order(slot, target, holders);
    return true;
  }

  /** An order for the block was not carried out. */
  failed(slot: number): void {
    if (!this.context.map.isGroup(slot)) this.failures.add(slot);
  }

  /** The block is healthy, or is removed from the map. */
  forget(slot: number): void {
    if (this.failures.size > 0) this.failures.delete(slot);
  }

  /** Takes back the pulls that silent datanodes have not fetched. Returns their slots, which must be checked again. */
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

  private order(slot: number, target: Storage, holders: readonly Storage[]): void {
    const { map, pending, nowMs } = this.context;
    target.datanode.pulls.push({ block: map.blockOf(slot), holders, storageType: target.type });
    this.queued.add(target.datanode);
    pending.add(slot, [target], nowMs);
  }

  private damaged(slot: number): Storage[] {
    return this.storagesWith(slot, isDamaged).filter(({ datanode }) => datanode.inService);
  }

  /** Ranges of replicas that are known to differ must not be mixed, so there are no holders then. */
  private holders(slot: number, matches: (flags: number) => boolean): Storage[] {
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
    return datanode.isStale(this.context.nowMs, SILENT_HEARTBEATS * this.context.config.heartbeatIntervalMs);
  }
}

function canPull({ datanode }: Storage): boolean {
  return datanode.registration.pulls === true;
}
