import { assert } from '@rfs/base/assert';
import type { BlockContext } from '../context.js';
import type { Datanode, Storage } from '../datanodes/datanode.js';
import { ALIVE, DECOMMISSIONED, IN_MAINTENANCE, SERVICE_MASK } from '../datanodes/storage-table.js';
import { GroupReconstruction } from '../groups/group-reconstruction.js';
import { CORRUPT, EXCESS, NOT_GOOD } from '../map/block-map.js';
import { BlockState } from '../types.js';
import { ReplicaCounts } from './counts.js';
import { mayDeleteCorrupt, orderDeletion } from './deletion.js';
import { type Outcome, Priority, QUEUES } from './low-redundancy-blocks.js';
import type { RedundancyMonitor } from './redundancy-monitor.js';
import { isSuspect } from './suspect-replicas.js';

/** The most blocks of one queue that one round checks without a result. The next round continues behind them. */
const MAX_SKIPS = 1000;
/** The cost of choosing targets for a block, in entries of the budget. */
const PLACEMENT_COST = 10;
/** A damaged replica may only make room for a new one if there are at least this many good ones. */
const SPARE_REPLICAS = 2;

/**
 * Orders copies of blocks with too few good replicas, the most endangered first
 * (BlockManager.computeReconstructionWork). A round visits every queue until it has ordered enough, so blocks that
 * cannot be repaired never keep out those that can.
 * This is the re-replication of under-replicated blocks.
 */
export class ReconstructionScheduler {
  private readonly context: BlockContext;
  private readonly redundancy: RedundancyMonitor;
  private readonly groups: GroupReconstruction;
  private readonly counts = new ReplicaCounts();
  /** The queue that the running round has reached; QUEUES when none is running. */
  private queue = QUEUES;
  /** How many more blocks the round may order copies of. */
  private blocksLeft = 0;
  /** How many more entries it takes from this queue, and how many of them it may skip. */
  private entriesLeft = 0;
  private skipsLeft = 0;

  constructor(context: BlockContext, redundancy: RedundancyMonitor) {
    this.context = context;
    this.redundancy = redundancy;
    this.groups = new GroupReconstruction(context);
  }

  /** True while a round is running. */
  get active(): boolean {
    return this.queue < QUEUES;
  }

  /** Begins a round that orders copies of up to `limit` blocks. Blocks that cannot be copied now do not count. */
  begin(limit: number): void {
    this.blocksLeft = limit;
    this.enter(0);
  }

  /** Continues the round for about `budget` entries. */
  step(budget: number): void {
    const { map, low, populating } = this.context;
    for (let left = budget; left > 0 && this.active; left--) {
      if (this.blocksLeft <= 0 || !populating) this.queue = QUEUES;
      else if (this.entriesLeft === 0 || this.skipsLeft === 0) this.enter(this.queue + 1);
      else {
        this.entriesLeft--;
        const slot = low.poll(this.queue);
        if (slot < 0) continue;
        if (this.context.isPassive(slot)) {
          this.redundancy.refresh(slot);
          low.enqueue(slot, false);
          continue;
        }
        const outcome = map.isGroup(slot) ? this.groups.orderFor(slot) : this.orderFor(slot);
        if (outcome === 'ordered') this.blocksLeft--;
        else this.skipsLeft--;
        low.enqueue(slot, outcome === 'no target');
        left -= PLACEMENT_COST;
      }
    }
  }

  private enter(queue: number): void {
    this.queue = queue;
    this.entriesLeft = this.active ? this.context.low.waiting(queue) : 0;
    this.skipsLeft = MAX_SKIPS;
  }

  /** Orders copies again that did not arrive in time. */
  expire(): void {
    const { config, pending, pulls, map } = this.context;
    for (const slot of pulls.withdraw()) this.redundancy.refresh(slot);
    for (const slot of pending.expire(this.context.nowMs, config.pendingTimeoutMs)) {
      if (!map.inUse(slot)) continue;
      pulls.failed(slot);
      this.redundancy.refresh(slot);
    }
  }

  /** If a lost datanode had to make or to receive copies, other datanodes do it now. */
  abandon(datanode: Datanode): void {
    const { map, pending } = this.context;
    for (const slot of pending.abandon(datanode)) if (map.inUse(slot)) this.redundancy.refresh(slot);
  }

  private orderFor(slot: number): Outcome {
    const { map, pending, pulls, placement, low, table, config } = this.context;
    const source = map.stateOf(slot) === BlockState.COMPLETE ? this.source(slot, low.priorityAt(slot)) : undefined;
    if (source === undefined) return 'waits';
    const live = this.redundancy.liveStorages(slot, true);
    const expected = map.replicationOf(slot);
    this.counts.count(map, table, slot);
    const serving = this.counts.wanted(expected, config.maintenanceMinReplication);
    const onTheWay = pending.targetsOf(slot);
    const spread = this.redundancy.spread(slot);
    const missingRacks = placement.missingRacks(spread, expected);
    const wanted = live.length < serving ? serving - live.length - onTheWay.length : missingRacks;
    if (wanted <= 0) return 'waits';
    if (live.length < serving && this.counts.corrupt > 0 && pulls.orderRepair(slot)) {
      this.redundancy.refresh(slot);
      return 'ordered';
    }
    const targets = this.targets(slot, source, live, onTheWay, wanted);
    if (targets.length === 0) {
      if (this.counts.corrupt === 0 || (live.length < serving && pulls.mayRepair(slot))) return 'no target';
      // An outdated replica may have been kept for a repair that is no longer possible.
      this.redundancy.refresh(slot);
      if (live.length >= SPARE_REPLICAS) this.makeRoom(slot);
      return 'no target';
    }
    if (live.length >= serving && placement.missingRacks([...spread, ...targets], expected) >= missingRacks)
      return 'no target';
    // Otherwise the block would count a new replica that it will not get.
    assert(
      targets.every((target) => map.find(slot, target.index) < 0),
      'the target of a reconstruction already has a replica',
    );
    // Ordering adds the targets to `onTheWay`.
    const isEnough = live.length + onTheWay.length + targets.length >= serving;
    if (!pulls.orderCopies(slot, targets)) {
      source.transfers.push({ block: map.blockOf(slot), targets });
      pending.add(slot, targets, this.context.nowMs, source);
    }
    for (const target of targets) target.datanode.addScheduled(target.type);
    if (isEnough) low.set(slot, Priority.NONE);
    return 'ordered';
  }

  /**
   * There is no datanode for another replica. If one of them has a damaged replica of the block, that one is deleted, and
   * the next copy goes there. In HDFS such a block never gets its replicas back, for example a block with three replicas
   * on three datanodes.
   */
  private makeRoom(slot: number): void {
    const { map, table, suspects } = this.context;
    if (!mayDeleteCorrupt(this.context, slot)) return;
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const flags = map.flagsAt(slot, ref);
      if ((flags & (CORRUPT | EXCESS)) !== CORRUPT || (isSuspect(flags) && !suspects.isCertain(slot))) continue;
      const datanode = table.get(map.storageAt(slot, ref))?.datanode;
      if (datanode?.inService !== true) continue;
      orderDeletion(this.context, slot, ref, datanode);
      return;
    }
  }

  private targets(
    slot: number,
    source: Datanode,
    live: readonly Storage[],
    onTheWay: readonly Storage[],
    wanted: number,
  ): Storage[] {
    const { map, table, placement } = this.context;
    const excluded = onTheWay.map((storage) => storage.datanode);
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const storage = table.get(map.storageAt(slot, ref));
      if (storage !== undefined) excluded.push(storage.datanode);
    }
    const request = {
      blockId: map.idOf(slot),
      replicas: wanted,
      writer: { datanode: source, rackPath: source.rack.path },
      chosen: live,
      excluded,
      favored: [],
      blockSizeBytes: map.lengthOf(slot),
      policy: this.context.policyOf(map.inodeOf(slot)),
      newBlock: false,
      avoidLocalNode: false,
      avoidLocalRack: false,
    };
    return placement.chooseTargets(request, this.context.nowMs);
  }

  /**
   * Chooses the datanode to copy from: a random one below its limit of streams. For the most endangered blocks the hard
   * limit applies. Decommissioned datanodes may have been switched off, so they are only used when there are no others, not
   * even busy ones (chooseSourceDatanodes).
   */
  private source(slot: number, level: number): Datanode | undefined {
    const { map, table, config, random } = this.context;
    const limit = level === Priority.HIGHEST ? config.replicationStreamsHardLimit : config.maxReplicationStreams;
    let chosen: Datanode | undefined;
    let last: Datanode | undefined;
    let seen = 0;
    let hasOthers = false;
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const index = map.storageAt(slot, ref);
      const bits = (table.bits[index] as number) & SERVICE_MASK;
      const flags = map.flagsAt(slot, ref);
      if ((flags & NOT_GOOD) !== 0 || (bits & ALIVE) === 0 || (bits & IN_MAINTENANCE) !== 0) continue;
      const datanode = (table.get(index) as Storage).datanode;
      if ((bits & DECOMMISSIONED) !== 0) {
        last = datanode;
        continue;
      }
      hasOthers = true;
      const streams = bits === ALIVE ? limit : config.replicationStreamsHardLimit;
      if (datanode.transfers.length >= streams) continue;
      seen++;
      if (chosen === undefined || random.below(seen) === 0) chosen = datanode;
    }
    return chosen ?? (hasOthers ? undefined : last);
  }
}
