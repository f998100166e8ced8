import { IdMap } from '@rfs/base/collections';
import type { BlockId, GenerationStamp, InodeId } from '@rfs/base/ids';
import { owningBlockId, type Redundancy, usedDataUnits } from '@rfs/protocol/erasure-coding';
import type { NamespaceEvents, StampRange, StorageRef } from '../namespace/index.js';
import type { EarlyChanges } from './block-map-updater.js';
import { BlockMapUpdater } from './block-map-updater.js';
import type { BlockManagerConfig } from './config.js';
import type { PolicyOf } from './context.js';
import { BlockContext } from './context.js';
import type { Datanode, InternalBlockLocation, Storage } from './datanodes/datanode.js';
import { DatanodeManager } from './datanodes/datanode-manager.js';
import type { ReaderLocation, Topology } from './datanodes/topology.js';
import type { FederationFacts } from './federation/federation-facts.js';
import { LocationHints } from './federation/location-hints.js';
import { SharedPool } from './federation/shared-pool.js';
import { countUnits, InternalBlockCounts } from './groups/internal-block-counts.js';
import { NOT_GOOD } from './map/block-map.js';
import { PeriodicTasks } from './periodic-tasks.js';
import type { PlacementPolicy, PlacementRequest } from './placement/index.js';
import type { ListingRequest } from './queries/block-listing.js';
import { BlockListing } from './queries/block-listing.js';
import type { BlockInspection } from './queries/inspection.js';
import { inspect } from './queries/inspection.js';
import { LocationScan } from './queries/location-scan.js';
import type { BlockLocations } from './queries/locations.js';
import { Locations } from './queries/locations.js';
import type { MetaSaveBlock } from './queries/metasave-scan.js';
import { scanForMetaSave } from './queries/metasave-scan.js';
import { hasNewerReplica, type NewerReplicas, newerReplicas } from './queries/newer-replicas.js';
import { clusterStats } from './queries/stats.js';
import { scanEndangered } from './queries/stop-scan.js';
import { BlockRecovery } from './redundancy/block-recovery.js';
import { CommandDispatcher } from './redundancy/command-dispatcher.js';
import { ReplicaCounts } from './redundancy/counts.js';
import { DatanodeAdminManager } from './redundancy/datanode-admin-manager.js';
import type { ExpectedLocations } from './redundancy/expected-locations.js';
import { LostStorageSweeper } from './redundancy/lost-storage-sweeper.js';
import { ReconstructionScheduler } from './redundancy/reconstruction-scheduler.js';
import { RedundancyMonitor } from './redundancy/redundancy-monitor.js';
import { BlockReportLeaseManager } from './reports/block-report-lease-manager.js';
import { DatanodeHandler } from './reports/datanode-handler.js';
import { FullReportProcessor } from './reports/full-report-processor.js';
import { ReportProcessor } from './reports/report-processor.js';
import { Watchers } from './reports/watchers.js';
import { SafeMode } from './safe-mode.js';
import type { BlockRef, ClusterStats, DatanodeReportKind, RandomSource, ReplicaWatcher } from './types.js';
import { BlockState } from './types.js';

/**
 * The blocks, replicas and datanodes of a namenode, separate from the namespace. It has no side effects: the caller
 * passes every time in monotonic ms, and random numbers come from the given Chance. It starts as a follower whose block
 * map is being rebuilt.
 */
export class BlockManager {
  /** Receives the events of the applied log. */
  readonly events: NamespaceEvents;
  readonly topology: Topology;
  readonly safeMode: SafeMode;
  readonly watchers = new Watchers();
  readonly datanodes: DatanodeManager;
  /** Receives the messages of datanodes. */
  readonly datanodeHandler: DatanodeHandler;
  readonly pool: SharedPool;
  private readonly context: BlockContext;
  private readonly redundancy: RedundancyMonitor;
  private readonly reportProcessor: ReportProcessor;
  private readonly reports: FullReportProcessor;
  private readonly sweeper: LostStorageSweeper;
  private readonly work: ReconstructionScheduler;
  private readonly recovery: BlockRecovery;
  private readonly located: Locations;
  private readonly adminManager: DatanodeAdminManager;
  private readonly tasks: PeriodicTasks;
  private readonly updater: BlockMapUpdater;
  private readonly counts = new ReplicaCounts();
  private readonly units = new InternalBlockCounts();

  /** @param policyOf returns the storage policy of a file; by default all files are HOT */
  constructor(config: BlockManagerConfig, random: RandomSource, policyOf?: PolicyOf, placement?: PlacementPolicy) {
    const context = new BlockContext(config, random, policyOf, placement);
    context.rebuilding = true;
    this.context = context;
    this.topology = context.topology;
    this.safeMode = new SafeMode(config, context.future);
    this.redundancy = new RedundancyMonitor(context);
    this.sweeper = new LostStorageSweeper(context, this.redundancy);
    this.work = new ReconstructionScheduler(context, this.redundancy);
    this.reportProcessor = new ReportProcessor(context, this.redundancy, this.watchers);
    this.reports = new FullReportProcessor(context, this.reportProcessor);
    const leases = new BlockReportLeaseManager(
      random.fork('report-leases'),
      config.maxReportLeases,
      config.reportLeaseMs,
    );
    this.datanodes = new DatanodeManager(context, {
      indexLost: (index) => this.sweeper.add(index, context.table.get(index)?.replicaCount === 0),
      datanodeLost: (datanode) => {
        leases.release(datanode);
        if (context.populating) this.work.abandon(datanode);
      },
    });
    this.recovery = new BlockRecovery(context, this.datanodes);
    this.located = new Locations(context, this.recovery);
    const { redundancy, sweeper, work, reports, reportProcessor, safeMode, recovery, datanodes } = this;
    const hints = new LocationHints(context, { datanodes, redundancy, reports, reportProcessor });
    this.updater = new BlockMapUpdater(context, redundancy, reportProcessor, datanodes, recovery, hints);
    this.events = this.updater;
    this.adminManager = new DatanodeAdminManager(context, { datanodes, redundancy, sweeper, recovery });
    const { adminManager } = this;
    this.pool = new SharedPool(context, { datanodes, adminManager, imports: this.updater.imports, hints, safeMode });
    const dispatcher = new CommandDispatcher(context, redundancy, recovery);
    const receivers = { datanodes, leases, adminManager, dispatcher, reports, reportProcessor, safeMode };
    this.datanodeHandler = new DatanodeHandler(context, receivers);
    const parts = { redundancy, sweeper, adminManager, work, reports, reportProcessor, safeMode, pool: this.pool };
    this.tasks = new PeriodicTasks(context, datanodes, parts);
  }

  get placement(): PlacementPolicy {
    return this.context.placement;
  }

  /** @inheritdoc BlockContext */
  get deletedBytes(): number {
    return this.context.deletedBytes;
  }

  /** About `count` blocks will be restored. The result is kept up to date until `endRestoring`. */
  beginRestoring(count: number): EarlyChanges {
    this.context.map.reserve(count);
    this.updater.early = { blocks: new IdMap(), receivers: new Set() };
    return this.updater.early;
  }

  /** Adds a block from the store to the map. Its values must be those after the last event. */
  restore(
    block: BlockId,
    inode: InodeId,
    stamp: GenerationStamp,
    lengthBytes: number,
    redundancy: Redundancy,
    state: BlockState,
    expected: readonly StorageRef[],
  ): void {
    this.updater.restore(block, inode, stamp, lengthBytes, redundancy, state, expected);
  }

  endRestoring(): void {
    this.updater.early = undefined;
  }

  /** The map contains all blocks. `lastStamp` is the highest generation stamp that the namespace has given out. */
  endRebuild(lastStamp: GenerationStamp): void {
    this.updater.observeStamp(lastStamp);
    this.context.rebuilding = false;
    this.tasks.reprocessAll();
    this.tasks.updatePopulating();
  }

  /**
   * The state was replaced without events. Removes up to `count` blocks, and all datanodes. Returns true when no block
   * is left.
   */
  forget(count: number): boolean {
    this.safeMode.reenter();
    this.datanodes.forget();
    return this.updater.forget(count);
  }

  get isFederated(): boolean {
    return this.context.federation !== undefined;
  }

  /** From now on other nameservices share the datanodes. A follower may learn this after it has got reports of their blocks. */
  federate(federation: FederationFacts): void {
    this.context.federation = federation;
    this.context.future.forget();
    Object.assign(this.reportProcessor.messages.highest, { id: 0, stamp: 0 });
    this.tasks.reprocessAll();
  }

  /** The highest numbers of replicas that were reported before the log had created their blocks. */
  get highestPending(): { readonly id: number; readonly stamp: number } {
    return this.reportProcessor.messages.highest;
  }

  /**
   * The namespace has given out a stamp. Reports with higher stamps are about blocks that this node does not know yet.
   */
  observeStamp(stamp: GenerationStamp): void {
    this.updater.observeStamp(stamp);
  }

  /** The stamps that restores have skipped. They do not count as issued. */
  setSkippedStamps(ranges: readonly StampRange[]): void {
    this.context.skippedStamps = ranges;
  }

  /**
   * This node has become the leader and has applied the first entry of its term, or it no longer leads. A new leader
   * does not assume that storages have only what they last reported. It deletes excess replicas only after a storage
   * has reported again.
   */
  setLeader(leader: boolean, nowMs: number): void {
    this.context.nowMs = nowMs;
    if (leader === this.context.leader) return;
    this.context.leader = leader;
    if (leader) {
      this.datanodes.markAllStale();
      this.reports.outdate();
      this.tasks.reprocessAll();
      this.recovery.disown();
    }
    this.tasks.updatePopulating();
  }

  /**
   * Until now this node could not receive heartbeats: it was not running, was paused, or was cut off. The silence of
   * datanodes is counted from now on.
   */
  resetHeartbeatExpiry(nowMs: number): void {
    this.context.nowMs = nowMs;
    this.context.listeningSinceMs = nowMs;
  }

  /** True when more datanodes will probably send heartbeats soon. Then there will be more to choose from. */
  expectsDatanodes(nowMs: number): boolean {
    return this.datanodes.expectsMore(nowMs);
  }

  /** Starts to decommission the datanode, or takes it back into service. Repeating the same order changes nothing. */
  setDecommissioning(datanode: Datanode, leave: boolean, nowMs: number): void {
    this.context.nowMs = nowMs;
    if (leave) this.adminManager.startDecommission(datanode);
    else this.adminManager.stop(datanode);
  }

  /** Puts the datanode into maintenance until `untilMs` (monotonic). It is expected back with its replicas. */
  setMaintenance(datanode: Datanode, untilMs: number, nowMs: number): void {
    this.context.nowMs = nowMs;
    this.adminManager.startMaintenance(datanode, untilMs);
  }

  /** The datanode must not belong to the cluster, so it counts as dead at once. */
  expel(datanode: Datanode): void {
    this.datanodes.expel(datanode);
  }

  /**
   * A client or datanode found wrong data in a replica. `by` is its address. An internal block has its own id. Unknown
   * replicas are ignored.
   */
  reportBadBlock(block: BlockRef, uuid: string, storageId: string, by = ''): void {
    const datanode = this.datanodes.get(uuid);
    const storage = datanode?.storage(storageId);
    if (storage !== undefined) this.reportProcessor.markCorrupt(storage, block, by);
    else for (const candidate of datanode?.storages ?? []) this.reportProcessor.markCorrupt(candidate, block, by);
  }

  /** Chooses storages for a new block or for more replicas. Returns fewer than requested when there are no more. */
  chooseTargets(request: PlacementRequest, nowMs: number): Storage[] {
    this.context.nowMs = nowMs;
    return this.placement.chooseTargets(request, nowMs);
  }

  /** The location of a reader or writer: a datanode on its host if there is one, and its rack. */
  locate(ip: string, hostName: string): ReaderLocation {
    return this.datanodes.locate(ip, hostName);
  }

  /** Undefined for a block that is not in the map. */
  locations(block: BlockId, reader: ReaderLocation | undefined, listsShort = false): BlockLocations | undefined {
    return this.located.of(block, reader, listsShort);
  }

  /**
   * True when enough finalized replicas with exactly this stamp and length are known. Used by complete() and
   * addBlock(). A block group needs as many different internal blocks as a reader does.
   */
  isMinimallyReplicated(block: BlockId, stamp: GenerationStamp, lengthBytes: number): boolean {
    const { context } = this;
    const { map, open, config } = context;
    const slot = map.slotOf(block);
    if (slot < 0) return false;
    const policy = map.codingOf(slot);
    const minimum = policy === undefined ? config.minReplication : usedDataUnits(policy, lengthBytes);
    const construction = open.get(slot);
    if (construction === undefined) {
      return map.stampOf(slot) === stamp && map.lengthOf(slot) === lengthBytes && this.liveReplicas(block) >= minimum;
    }
    let good = 0;
    let units = 0;
    for (const replica of construction.reported) {
      if (!replica.finalized || replica.stamp !== stamp || !replica.storage.datanode.alive) continue;
      if (replica.lengthBytes !== map.unitLength(slot, replica.unit, lengthBytes)) continue;
      const ref = context.refOf(slot, replica.storage, replica.unit);
      if (ref < 0 || (map.flagsAt(slot, ref) & NOT_GOOD) !== 0) continue;
      good++;
      if (replica.lengthBytes > 0) units |= 1 << replica.unit;
    }
    return (policy === undefined ? good : countUnits(units)) >= minimum;
  }

  /**
   * True when a block that its client has committed still waits for its minimum of replicas. While the map is being
   * filled, it is true when there may be such a block.
   */
  get awaitsReplicas(): boolean {
    const { map, rebuilding } = this.context;
    return rebuilding || map.count(BlockState.COMMITTED) > 0;
  }

  /** Everything that is known about a block, for operators; undefined for a block that is not in the map. */
  inspect(block: BlockId): BlockInspection | undefined {
    return inspect(this.context, block);
  }

  newerReplicas(block: BlockId): NewerReplicas | undefined {
    return newerReplicas(this.context, this.reportProcessor.messages, block);
  }

  hasNewerReplica(block: BlockId): boolean {
    return hasNewerReplica(this.context, this.reportProcessor.messages, block);
  }

  /** Finds the replicas of many blocks. `known` has the volumes that the receiver of the answers knows. */
  scanLocations(blocks: Float64Array, known: Map<number, Storage>): LocationScan {
    return new LocationScan(this.context, blocks, known);
  }

  /** The first eight bytes of the block's BLAKE3 digest in hexadecimal; undefined when no datanode has reported it. */
  digestOf(block: BlockId): string | undefined {
    return this.context.digests.textOf(this.context.map.slotOf(block));
  }

  list(request: ListingRequest): BlockListing {
    return new BlockListing(this.context, request);
  }

  /** The file that the block or internal block belongs to; undefined for a block that is not in the map. */
  ownerOf(block: BlockId): InodeId | undefined {
    const { map } = this.context;
    const slot = map.slotOf(owningBlockId(block));
    return slot < 0 ? undefined : map.inodeOf(slot);
  }

  get blockCount(): number {
    return this.context.map.size;
  }

  get missingBlocks(): number {
    return this.context.low.missingCount;
  }

  /** True when this node leads and has checked every block. Until then the counts of missing blocks are too low. */
  get hasCheckedAllBlocks(): boolean {
    return this.isPopulatingQueues && this.redundancy.scan >= this.context.map.highSlot;
  }

  /** True when this node leads and the startup safe mode is over (isPopulatingReplQueues). */
  get isPopulatingQueues(): boolean {
    return this.context.populating && !this.safeMode.startup;
  }

  /**
   * Checks `count` slots of the map from `from` on (0 at first). Calls `visit` with each block without any good
   * replica, and its owner, until `visit` returns false. Returns the slot where the next call continues, or -1 at the
   * end. A slot stays valid for later calls, but blocks that are added in between may be missed.
   */
  scanMissing(from: number, count: number, visit: (owner: InodeId, block: BlockId) => boolean): number {
    const { map, low } = this.context;
    const end = Math.min(map.highSlot, from + count);
    for (let slot = from; slot < end; slot++) {
      if (!map.inUse(slot) || !low.isMissing(slot)) continue;
      if (!visit(map.inodeOf(slot), map.idOf(slot))) return slot + 1;
    }
    return end < map.highSlot ? end : -1;
  }

  /** Like `scanMissing`, but finds blocks that wait for something. */
  scanForMetaSave(from: number, count: number, visit: (block: MetaSaveBlock) => void): number {
    return scanForMetaSave(this.context, this.redundancy.postponed, from, count, visit);
  }

  /** Like `scanMissing`, but finds the blocks that would become unreadable if these datanodes stopped now. */
  scanEndangered(
    stopping: ReadonlySet<Datanode>,
    from: number,
    count: number,
    visit: (owner: InodeId) => void,
  ): number {
    return scanEndangered(this.context, stopping, from, count, visit);
  }

  /** For a block group, the number of different internal blocks. */
  liveReplicas(block: BlockId): number {
    const { map, table } = this.context;
    const slot = map.slotOf(block);
    if (slot < 0) return 0;
    if (map.isGroup(slot)) return countUnits(this.units.count(this.context, slot).live);
    this.counts.count(map, table, slot);
    return this.counts.live;
  }

  /** Live storages that should have a replica of a block under construction. */
  recoveryLocations(block: BlockId): InternalBlockLocation[] {
    const slot = this.context.map.slotOf(block);
    const construction = slot < 0 ? undefined : this.context.open.get(slot);
    return construction === undefined ? [] : this.recovery.units(slot, construction);
  }

  /** The datanodes that may have data of an incomplete block, in addition to those that have reported it. */
  expectedLocations(block: BlockId): ExpectedLocations {
    return this.recovery.expectedLocations(block);
  }

  /** True while datanodes may be working on a recovery of the block that this leader has ordered. */
  isRecovering(block: BlockId, nowMs: number): boolean {
    return this.recovery.isUnderWay(block, nowMs);
  }

  /** Files with a recovery that has failed, or that another leader has ordered. It must be ordered again. */
  recoveriesToRepeat(nowMs: number): InodeId[] {
    this.context.nowMs = nowMs;
    return this.recovery.toRepeat(nowMs);
  }

  /** Calls `watcher` for every finalized replica of the block, until it is removed. */
  watch(block: BlockId, watcher: ReplicaWatcher): void {
    this.watchers.add(block, watcher);
  }

  unwatch(block: BlockId, watcher: ReplicaWatcher): void {
    this.watchers.remove(block, watcher);
  }

  /**
   * Must be called often. Does sliced work (reports, lost storages, scans) for about `budget` entries. Returns true
   * while more is left.
   */
  tick(nowMs: number, budget: number): boolean {
    this.context.nowMs = nowMs;
    return this.tasks.tick(budget) || (this.reports.waiting > 0 && !this.context.rebuilding);
  }

  /**
   * setSafeMode ENTER or LEAVE was applied. Not for entries that are replayed at a start, because LEAVE also ends the
   * startup safe mode.
   */
  setManualSafeMode(on: boolean): void {
    this.safeMode.setManual(on);
    this.tasks.updatePopulating();
  }

  safeModeTip(nowMs: number): string {
    return this.safeMode.tip(this.tasks.facts(), nowMs);
  }

  datanodeReport(kind: DatanodeReportKind): Datanode[] {
    return this.datanodes.report(kind);
  }

  stats(nowMs: number): ClusterStats {
    return clusterStats(this.context, this.datanodes, this.redundancy, this.reportProcessor.messages.count, nowMs);
  }

  mapBytes(): number {
    return this.context.map.byteLength();
  }
}
