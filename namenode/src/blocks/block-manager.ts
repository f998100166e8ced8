import { IdToIntMap } from '@rfs/base/collections';
import type { BlockId, GenerationStamp, InodeId } from '@rfs/base/ids';
import { countNonEmptyDataBlocks, owningBlockId, type Redundancy } from '@rfs/protocol/erasure-coding';
import type { GenerationStampRange, NamespaceBlockListener, StorageRef } from '../namespace/index.js';
import { BlockMapSerializer } from './block-map-serializer.js';
import type { BlockChangesDuringLoad } from './block-map-updater.js';
import { BlockMapUpdater } from './block-map-updater.js';
import { DatanodeCommandDispatcher } from './command-dispatcher.js';
import type { BlockManagerConfig } from './config.js';
import type { StoragePolicyLookup } from './context.js';
import { BlockManagerContext } from './context.js';
import { DatanodeMessageHandler } from './datanode-message-handler.js';
import { ClientLocator } from './datanodes/client-locator.js';
import type { Datanode, DatanodeStorageInfo, InternalBlockLocation } from './datanodes/datanode.js';
import { DatanodeManager } from './datanodes/datanode-manager.js';
import type { ReaderLocation, Topology } from './datanodes/topology.js';
import { FederatedBlockPool } from './federation/federated-block-pool.js';
import { ReplicaLocationHints } from './federation/location-hints.js';
import { countBlockIndices, InternalBlockCounts } from './health/internal-block-counts.js';
import { ReplicaCounts } from './health/replica-counts.js';
import { UNUSABLE_REPLICA_MASK } from './map/block-map.js';
import type { BlockManagerFederationView } from './namenode-status.js';
import { ParityScan } from './parity-scan/parity-scan.js';
import { BlockManagerPeriodicTasks } from './periodic-tasks.js';
import type { PlacementPolicy, PlacementRequest } from './placement/index.js';
import type { BalancerBlocksRequest } from './queries/block-listing.js';
import { BalancerBlockListing } from './queries/block-listing.js';
import type { BlockLocations, LocationPurpose } from './queries/block-locator.js';
import { BlockLocator } from './queries/block-locator.js';
import type { BlockInspection } from './queries/inspection.js';
import { inspectBlock } from './queries/inspection.js';
import { ReplicaLocationScan } from './queries/location-scan.js';
import { BlockLossEvidence } from './queries/loss-evidence.js';
import type { MetaSaveBlock } from './queries/metasave-scan.js';
import { scanForMetaSave } from './queries/metasave-scan.js';
import { findNewerStampReplicas, hasNewerStampReplica, type NewerStampReplicas } from './queries/newer-replicas.js';
import { scanBlocksUnreadableIfStopped } from './queries/ok-to-stop-scan.js';
import { clusterStats } from './queries/stats.js';
import { BlockRecovery } from './recovery/block-recovery.js';
import type { ExpectedLocations } from './recovery/expected-locations.js';
import { DatanodeAdminManager } from './redundancy/datanode-admin-manager.js';
import { LostStorageSweeper } from './redundancy/lost-storage-sweeper.js';
import { RedundancyMonitor } from './redundancy/redundancy-monitor.js';
import { ReconstructionScheduler } from './repair/reconstruction-scheduler.js';
import { BlockReportLeaseManager } from './reports/block-report-lease-manager.js';
import { FullReportProcessor } from './reports/full-report-processor.js';
import { ReplicaReportWatchers } from './reports/replica-watchers.js';
import { ReplicaReportProcessor } from './reports/report-processor.js';
import { SafeMode } from './safe-mode.js';
import type { BlockRef, ClusterStats, DatanodeReportKind, RandomSource, ReplicaReportWatcher } from './types.js';
import { BlockState } from './types.js';

/**
 * Manages a namenode's blocks, replicas and datanodes, separately from the namespace. The block manager has no side
 * effects: callers pass the time in monotonic ms, and random numbers come from the given RandomSource. It starts as a
 * follower whose block map is being rebuilt.
 */
export class BlockManager {
  /** Receives the events of the applied log. */
  readonly events: NamespaceBlockListener;
  readonly topology: Topology;
  readonly safeMode: SafeMode;
  readonly watchers = new ReplicaReportWatchers();
  readonly datanodes: DatanodeManager;
  readonly clients: ClientLocator;
  /** Receives the messages of datanodes. */
  readonly datanodeHandler: DatanodeMessageHandler;
  readonly pool: FederatedBlockPool;
  readonly evidence: BlockLossEvidence;
  readonly savedMap: BlockMapSerializer;
  readonly parityScan: ParityScan;
  private readonly context: BlockManagerContext;
  private readonly redundancy: RedundancyMonitor;
  private readonly reportProcessor: ReplicaReportProcessor;
  private readonly reports: FullReportProcessor;
  private readonly sweeper: LostStorageSweeper;
  private readonly work: ReconstructionScheduler;
  private readonly recovery: BlockRecovery;
  private readonly located: BlockLocator;
  private readonly adminManager: DatanodeAdminManager;
  private readonly tasks: BlockManagerPeriodicTasks;
  private readonly updater: BlockMapUpdater;
  private readonly counts = new ReplicaCounts();
  private readonly internalBlocks = new InternalBlockCounts();

  /** @param policyOf returns the storage policy of a file; by default all files are HOT */
  constructor(
    config: BlockManagerConfig,
    random: RandomSource,
    policyOf?: StoragePolicyLookup,
    placement?: PlacementPolicy,
  ) {
    const context = new BlockManagerContext(config, random, policyOf, placement);
    context.rebuilding = true;
    this.context = context;
    this.topology = context.topology;
    this.safeMode = new SafeMode(config, context.future);
    this.redundancy = new RedundancyMonitor(context);
    this.sweeper = new LostStorageSweeper(context, this.redundancy);
    this.work = new ReconstructionScheduler(context, this.redundancy);
    this.reportProcessor = new ReplicaReportProcessor(context, this.redundancy, this.watchers);
    this.evidence = new BlockLossEvidence(context, this.reportProcessor.messages);
    this.reports = new FullReportProcessor(context, this.reportProcessor);
    const leases = new BlockReportLeaseManager(random.fork('report-leases'), config);
    this.datanodes = new DatanodeManager(context, {
      indexLost: (index) => this.sweeper.add(index, context.table.get(index)?.replicaCount === 0),
      datanodeLost: (datanode) => {
        leases.release(datanode);
        if (context.populating) this.work.abandon(datanode);
      },
    });
    this.recovery = new BlockRecovery(context, this.datanodes);
    this.clients = new ClientLocator(this.context, this.datanodes);
    this.located = new BlockLocator(context, this.recovery);
    const { redundancy, sweeper, work, reports, reportProcessor, safeMode, recovery, datanodes } = this;
    const hints = new ReplicaLocationHints(context, { datanodes, redundancy, reports, reportProcessor });
    this.updater = new BlockMapUpdater(context, redundancy, reportProcessor, datanodes, recovery, hints);
    this.events = this.updater;
    this.savedMap = new BlockMapSerializer(context, this.updater);
    this.adminManager = new DatanodeAdminManager(context, { datanodes, redundancy, sweeper, recovery });
    const { adminManager } = this;
    this.pool = new FederatedBlockPool(context, {
      datanodes,
      adminManager,
      imports: this.updater.imports,
      hints,
      safeMode,
    });
    const dispatcher = new DatanodeCommandDispatcher(context, redundancy, recovery);
    const receivers = { datanodes, leases, adminManager, dispatcher, reports, reportProcessor, safeMode };
    this.datanodeHandler = new DatanodeMessageHandler(context, receivers);
    this.parityScan = new ParityScan(context, datanodes);
    const { pool, parityScan } = this;
    const deps = { redundancy, sweeper, adminManager, work, reports, reportProcessor, safeMode, pool, parityScan };
    this.tasks = new BlockManagerPeriodicTasks(context, datanodes, deps);
  }

  /** True while the namespace may be wrong, so that it is no proof for the deletion of a replica. */
  get suspendsDeletions(): boolean {
    return this.context.suspendsDeletions;
  }

  set suspendsDeletions(suspends: boolean) {
    this.context.suspendsDeletions = suspends;
  }

  get placement(): PlacementPolicy {
    return this.context.placement;
  }

  /** @inheritdoc BlockManagerContext */
  get deletedBytes(): number {
    return this.context.deletedBytes;
  }

  /** Prepares the map for loading about `count` blocks from the store. The result is updated until `endRestoring`. */
  beginRestoring(count: number): BlockChangesDuringLoad {
    this.context.map.reserve(count);
    this.updater.early = { blocks: new IdToIntMap(), receivers: new Set() };
    return this.updater.early;
  }

  /** Adds a block from the store to the map. The arguments must reflect the last event. */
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

  /** Marks the block map as complete. `lastStamp` is the highest generation stamp that the namespace has issued. */
  endRebuild(lastStamp: GenerationStamp): void {
    this.updater.observeStamp(lastStamp);
    this.context.rebuilding = false;
    this.tasks.reprocessAll();
    this.tasks.updatePopulating();
  }

  /**
   * Clears the map after the state was replaced without events. Each call removes all datanodes and up to `count`
   * blocks. Returns true when no block is left.
   */
  forget(count: number): boolean {
    this.safeMode.reenter();
    this.datanodes.forget();
    return this.updater.forget(count);
  }

  get isFederated(): boolean {
    return this.context.federation !== undefined;
  }

  /**
   * Enables federation: other nameservices share the datanodes from now on. A follower may learn this only after it has
   * received reports of their blocks.
   */
  federate(federation: BlockManagerFederationView): void {
    this.context.federation = federation;
    this.context.future.forget();
    Object.assign(this.reportProcessor.messages.highest, { id: 0, stamp: 0 });
    this.tasks.reprocessAll();
  }

  /**
   * The highest block id and generation stamp among the replicas that were reported before the log created their
   * blocks.
   */
  get highestPending(): { readonly id: number; readonly stamp: number } {
    return this.reportProcessor.messages.highest;
  }

  /**
   * Records an issued generation stamp. Reports with higher stamps refer to blocks that this node does not know yet.
   */
  observeStamp(stamp: GenerationStamp): void {
    this.updater.observeStamp(stamp);
  }

  /** Sets the generation stamps that restores have skipped, which do not count as issued. */
  setSkippedStamps(ranges: readonly GenerationStampRange[]): void {
    this.context.skippedStamps = ranges;
  }

  /**
   * Called when this node starts to serve as the leader (it has applied the first entry of its term) or stops leading.
   * A new leader marks all storages as stale, and deletes excess replicas only after their storages have reported
   * again.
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
      this.reportProcessor.markDeferredCorrupt();
    }
    this.tasks.updatePopulating();
  }

  /**
   * Restarts the heartbeat expiry of all datanodes, after a period in which this node could not receive heartbeats
   * because it was stopped, paused or partitioned.
   */
  resetHeartbeatExpiry(nowMs: number): void {
    this.context.nowMs = nowMs;
    this.context.listeningSinceMs = nowMs;
  }

  /** True if additional datanodes will probably send heartbeats soon and become available for placement. */
  expectsDatanodes(nowMs: number): boolean {
    return this.datanodes.expectsMore(nowMs);
  }

  /** Starts decommissioning the datanode, or returns it to service. Idempotent. */
  setDecommissioning(datanode: Datanode, leave: boolean, nowMs: number): void {
    this.context.nowMs = nowMs;
    if (leave) this.adminManager.startDecommission(datanode);
    else this.adminManager.stop(datanode);
  }

  /**
   * Puts the datanode into maintenance until `untilMs` (monotonic). The datanode is expected to return with its
   * replicas.
   */
  setMaintenance(datanode: Datanode, untilMs: number, nowMs: number): void {
    this.context.nowMs = nowMs;
    this.adminManager.startMaintenance(datanode, untilMs);
  }

  /** Marks a datanode that is not allowed in the cluster as dead immediately. */
  expel(datanode: Datanode): void {
    this.datanodes.expel(datanode);
  }

  /**
   * Records that a client or datanode, at the address `by`, found a corrupt replica. An internal block is identified by
   * its own id. Unknown replicas are ignored.
   */
  reportBadBlock(block: BlockRef, uuid: string, storageId: string, by = ''): void {
    const datanode = this.datanodes.get(uuid);
    const storage = datanode?.storage(storageId);
    if (storage !== undefined) this.reportProcessor.markCorrupt(storage, block, by);
    else if (datanode !== undefined) this.reportProcessor.markCorruptOnDatanode(datanode, block, by);
  }

  /**
   * Chooses storages for a new block or for additional replicas. Returns fewer than requested if too few are available.
   */
  chooseTargets(request: PlacementRequest, nowMs: number): DatanodeStorageInfo[] {
    this.context.nowMs = nowMs;
    return this.placement.chooseTargets(request, nowMs);
  }

  /** Returns the locations of a block; undefined if the block is not in the map. */
  locations(
    block: BlockId,
    reader: ReaderLocation | undefined,
    purpose: LocationPurpose = 'list',
  ): BlockLocations | undefined {
    return this.located.of(block, reader, purpose);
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
    const minimum = policy === undefined ? config.minReplication : countNonEmptyDataBlocks(policy, lengthBytes);
    const construction = open.get(slot);
    if (construction === undefined) {
      return map.stampOf(slot) === stamp && map.lengthOf(slot) === lengthBytes && this.liveReplicas(block) >= minimum;
    }
    let good = 0;
    let internalBlocks = 0;
    for (const replica of construction.reported) {
      if (!replica.finalized || replica.stamp !== stamp || !replica.storage.datanode.alive) continue;
      if (replica.lengthBytes !== map.internalLength(slot, replica.blockIndex, lengthBytes)) continue;
      const ref = context.refOf(slot, replica.storage, replica.blockIndex);
      if (ref < 0 || (map.flagsAt(slot, ref) & UNUSABLE_REPLICA_MASK) !== 0) continue;
      good++;
      if (replica.lengthBytes > 0) internalBlocks |= 1 << replica.blockIndex;
    }
    return (policy === undefined ? good : countBlockIndices(internalBlocks)) >= minimum;
  }

  /**
   * True if a committed block has not yet reached its minimum replication. Always true while the map is being rebuilt.
   */
  get awaitsReplicas(): boolean {
    const { map, rebuilding } = this.context;
    return rebuilding || map.count(BlockState.COMMITTED) > 0;
  }

  /** Everything that is known about a block, for operators; undefined for a block that is not in the map. */
  inspect(block: BlockId): BlockInspection | undefined {
    return inspectBlock(this.context, block);
  }

  newerReplicas(block: BlockId): NewerStampReplicas | undefined {
    return findNewerStampReplicas(this.context, this.reportProcessor.messages, block);
  }

  hasNewerReplica(block: BlockId): boolean {
    return hasNewerStampReplica(this.context, this.reportProcessor.messages, block);
  }

  /** If this node later deletes the replicas because the block was removed, they go to the replica trash. */
  trashOnRemoval(block: BlockId): void {
    const slot = this.context.map.slotOf(block);
    if (slot >= 0) this.context.trashedOnRemoval.set(slot, true);
  }

  /** Finds the replicas of many blocks. `known` has the volumes that the receiver of the results already knows. */
  scanLocations(blocks: Float64Array, known: Map<number, DatanodeStorageInfo>): ReplicaLocationScan {
    return new ReplicaLocationScan(this.context, blocks, known);
  }

  /** The first eight bytes of the block's BLAKE3 digest in hexadecimal; undefined when no datanode has reported it. */
  digestOf(block: BlockId): string | undefined {
    return this.context.digests.textOf(this.context.map.slotOf(block));
  }

  list(request: BalancerBlocksRequest): BalancerBlockListing {
    return new BalancerBlockListing(this.context, request);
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

  /** True when this node leads and has checked every block. Before that, the counts of missing blocks are too low. */
  get hasCheckedAllBlocks(): boolean {
    return this.isPopulatingQueues && this.redundancy.scan >= this.context.map.highSlot;
  }

  /** Like `hasCheckedAllBlocks`, but also false while the blocks of a lost storage are being checked. */
  get knowsAllMissingBlocks(): boolean {
    return this.hasCheckedAllBlocks && !this.sweeper.active;
  }

  /** True when this node leads and the startup safe mode has ended (isPopulatingReplQueues). */
  get isPopulatingQueues(): boolean {
    return this.context.populating && !this.safeMode.startup;
  }

  /**
   * Checks `count` slots of the map from `from` on (0 at first). Calls `visit` with each block that has no good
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

  /** Like `scanMissing`, but finds the blocks that metaSave lists: those with pending work or corrupt replicas. */
  scanForMetaSave(from: number, count: number, visit: (block: MetaSaveBlock) => void): number {
    return scanForMetaSave(this.context, this.redundancy.postponed, from, count, visit);
  }

  /** Like `scanMissing`, but finds the blocks that would become unreadable if these datanodes stopped now. */
  scanAtRisk(stopping: ReadonlySet<Datanode>, from: number, count: number, visit: (owner: InodeId) => void): number {
    return scanBlocksUnreadableIfStopped(this.context, stopping, from, count, visit);
  }

  /** The number of live replicas; for a block group, the number of distinct live internal blocks. */
  liveReplicas(block: BlockId): number {
    const { map, table } = this.context;
    const slot = map.slotOf(block);
    if (slot < 0) return 0;
    if (map.isGroup(slot)) return countBlockIndices(this.internalBlocks.count(this.context, slot).live);
    this.counts.count(map, table, slot);
    return this.counts.live;
  }

  /** Live storages that should have a replica of a block under construction. */
  recoveryLocations(block: BlockId): InternalBlockLocation[] {
    const slot = this.context.map.slotOf(block);
    const construction = slot < 0 ? undefined : this.context.open.get(slot);
    return construction === undefined ? [] : this.recovery.internalBlocks(slot, construction);
  }

  /** The datanodes that may have data of an incomplete block, in addition to those that have reported it. */
  expectedLocations(block: BlockId): ExpectedLocations {
    return this.recovery.expectedLocations(block);
  }

  /** True while datanodes may be running a recovery of the block that this leader started. */
  isRecovering(block: BlockId, nowMs: number): boolean {
    return this.recovery.isUnderWay(block, nowMs);
  }

  /** The files whose block recovery must be restarted, because it failed or was started by another leader. */
  recoveriesToRepeat(nowMs: number): InodeId[] {
    this.context.nowMs = nowMs;
    return this.recovery.toRepeat(nowMs);
  }

  /** Calls `watcher` for every finalized replica of the block, until `unwatch` is called. */
  watch(block: BlockId, watcher: ReplicaReportWatcher): void {
    this.watchers.add(block, watcher);
  }

  unwatch(block: BlockId, watcher: ReplicaReportWatcher): void {
    this.watchers.remove(block, watcher);
  }

  /**
   * Runs about `budget` entries of incremental work (reports, lost storages, scans). Must be called frequently. Returns
   * true if work remains.
   */
  tick(nowMs: number, budget: number): boolean {
    this.context.nowMs = nowMs;
    return this.tasks.tick(budget) || (this.reports.waiting > 0 && !this.context.rebuilding);
  }

  /**
   * Applies setSafeMode ENTER or LEAVE. Not called for entries that are replayed at startup, because LEAVE also ends
   * the startup safe mode.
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
