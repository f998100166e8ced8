import type { InodeId } from '@rfs/base/ids';
import type { GenerationStampRange } from '../namespace/index.js';
import { HOT_STORAGE_POLICY, type StoragePolicy } from '../namespace/index.js';
import { type BlockManagerConfig, MISSED_HEARTBEATS } from './config.js';
import type { Datanode, DatanodeStorageInfo } from './datanodes/datanode.js';
import { StorageTable } from './datanodes/storage-table.js';
import { Topology } from './datanodes/topology.js';
import { ReplicaIncidentHistory } from './health/incident-history.js';
import { ParityMismatches } from './health/parity-mismatches.js';
import { ReplicaDigestComparer } from './health/replica-digest-comparer.js';
import { SuspectReplicas } from './health/suspect-replicas.js';
import { BlockMap } from './map/block-map.js';
import { BlockMapReplicaUpdater } from './map/replica-updater.js';
import { BlockSlotSet } from './map/slot-set.js';
import type { BlockUnderConstruction } from './map/under-construction.js';
import type { BlockManagerFederationView } from './namenode-status.js';
import { PLACEMENT_POLICIES, type PlacementPolicy } from './placement/index.js';
import { LowRedundancyBlocks } from './repair/low-redundancy-blocks.js';
import { PendingReconstruction } from './repair/pending-reconstruction.js';
import { RepairBacklog } from './repair/repair-backlog.js';
import { BlockRepairTasks } from './repair/repair-tasks.js';
import { ReplicaPullScheduler } from './repair/replica-pull-scheduler.js';
import { FutureStampReplicas } from './reports/future-replicas.js';
import { MovedReplicaChecks } from './reports/moved-replica-checks.js';
import { OrphanReplicaCandidates } from './reports/orphan-replicas.js';
import { RecentIncrementalReports } from './reports/recent-reports.js';
import { SavedReplicaLocations } from './reports/saved-locations.js';
import type { RandomSource } from './types.js';

/** Returns the storage policy of a file. Called when replicas are added or deleted, so no policy is cached here. */
export type StoragePolicyLookup = (owner: InodeId) => StoragePolicy;

/**
 * The state shared by the components of the block manager. BlockManager creates it, and the components change it only
 * through their methods.
 */
export class BlockManagerContext {
  readonly config: BlockManagerConfig;
  readonly random: RandomSource;
  readonly topology = new Topology();
  readonly table = new StorageTable();
  readonly map = new BlockMap();
  readonly replicas: BlockMapReplicaUpdater;
  readonly saved: SavedReplicaLocations;
  /** The blocks that are not complete, by slot. */
  readonly open = new Map<number, BlockUnderConstruction>();
  readonly digests: ReplicaDigestComparer;
  readonly parity = new ParityMismatches(this.map);
  /** The complete block groups that would not survive the loss of one rack. */
  readonly rackDependent = new BlockSlotSet();
  /** The blocks of the files that fsck is deleting or replacing. */
  readonly trashedOnRemoval = new BlockSlotSet();
  readonly suspects: SuspectReplicas;
  readonly history = new ReplicaIncidentHistory();
  readonly low = new LowRedundancyBlocks(this.map);
  readonly pending = new PendingReconstruction();
  readonly backlog = new RepairBacklog(this.map);
  readonly repairs: BlockRepairTasks = new BlockRepairTasks(this);
  readonly pulls: ReplicaPullScheduler = new ReplicaPullScheduler(this);
  readonly future: FutureStampReplicas = new FutureStampReplicas(this);
  readonly orphans: OrphanReplicaCandidates = new OrphanReplicaCandidates(this);
  readonly checks = new MovedReplicaChecks(this.map);
  readonly recent = new RecentIncrementalReports();
  private readonly placements: Readonly<Record<BlockManagerConfig['placementPolicy'], PlacementPolicy>>;
  readonly policyOf: StoragePolicyLookup;
  /**
   * True while this node is the leader. Only the leader treats replicas of unknown blocks as orphans and sends
   * commands.
   */
  leader = false;
  /** True while the namespace may be wrong. Deletions stay queued. */
  suspendsDeletions = false;
  /** True while the map is being loaded from the store, so that an unknown block may still be added. */
  rebuilding = false;
  /**
   * True if this node leads and has left the startup safe mode, so it checks and repairs redundancy
   * (isPopulatingReplQueues).
   */
  populating = false;
  /** The bytes of all replicas whose deletion this node has queued, excluding those of unknown blocks. */
  deletedBytes = 0;
  /** The most recent time passed by a caller, in monotonic ms. */
  nowMs = 0;
  /** The time since which this node has been able to receive heartbeats. Earlier missed heartbeats do not count. */
  listeningSinceMs = Number.NEGATIVE_INFINITY;
  /** The highest generation stamp that the applied log has issued. */
  maxStamp = 0;
  /** The stamps up to `maxStamp` that restores have skipped. Only the lost log can have issued them. */
  skippedStamps: readonly GenerationStampRange[] = [];
  /** Undefined while no other nameservice shares the datanodes. */
  federation: BlockManagerFederationView | undefined;

  constructor(
    config: BlockManagerConfig,
    random: RandomSource,
    policyOf: StoragePolicyLookup = () => HOT_STORAGE_POLICY,
    placement?: PlacementPolicy,
  ) {
    this.config = config;
    this.random = random;
    this.policyOf = policyOf;
    this.replicas = new BlockMapReplicaUpdater(this.map, this.table, config.bucketRangeBits);
    this.saved = new SavedReplicaLocations(this.map, config.bucketRangeBits);
    this.digests = new ReplicaDigestComparer(this.replicas);
    this.suspects = new SuspectReplicas(this.replicas);
    const forPlacement = random.fork('placement');
    const make = (name: BlockManagerConfig['placementPolicy']): PlacementPolicy =>
      placement ?? new PLACEMENT_POLICIES[name](this.topology, forPlacement, config);
    this.placements = { default: make('default'), ring: make('ring') };
  }

  /** The currently configured placement policy. */
  get placement(): PlacementPolicy {
    return this.placements[this.config.placementPolicy];
  }

  /** True for a block that another nameservice manages, because its file is being imported or has been exported. */
  isPassive(slot: number): boolean {
    const { map, federation, populating } = this;
    if (map.isImported(slot)) return true;
    return populating && federation?.isEvicting === true && federation.isHidden(map.inodeOf(slot)) !== false;
  }

  /**
   * False for a generation stamp issued by another nameservice. Such a stamp implies nothing about this nameservice's
   * log.
   */
  isOwnStamp(stamp: number): boolean {
    return this.federation === undefined || this.federation.issues(stamp);
  }

  /**
   * True when the datanode is alive, has not announced a shutdown, and has not missed its last heartbeats. In doubt, as
   * after a pause of this node, a datanode is neither running nor silent.
   */
  isRunning(datanode: Datanode): boolean {
    const silenceMs = MISSED_HEARTBEATS * this.config.heartbeatIntervalMs;
    return datanode.alive && !datanode.isShuttingDown && !datanode.isStale(this.nowMs, silenceMs);
  }

  /** True if a replica of the block has been pending so briefly that its report may still be in flight. */
  expectsReport(slot: number): boolean {
    const { pending, nowMs, config } = this;
    return (
      pending.countOf(slot) > 0 && nowMs - pending.sinceMsOf(slot) < MISSED_HEARTBEATS * config.heartbeatIntervalMs
    );
  }

  /**
   * True if the applied log has not issued this stamp: it has not reached the stamp yet, or a restore has skipped it.
   */
  isUnissued(stamp: number): boolean {
    if (stamp > this.maxStamp) return true;
    // PERF: this runs for every reported replica, and even an empty loop needs an iterator.
    return this.skippedStamps.length > 0 && this.isSkipped(stamp);
  }

  private isSkipped(stamp: number): boolean {
    for (const { after, last } of this.skippedStamps) if (stamp > after && stamp <= last) return this.isOwnStamp(stamp);
    return false;
  }

  /**
   * The ref of the storage's replica of internal block `blockIndex` of the block at `slot`, or -1. Use this method for stored
   * references to storages, which may have been lost in the meantime.
   */
  refOf(slot: number, storage: DatanodeStorageInfo, blockIndex: number): number {
    return this.table.has(storage) ? this.map.find(slot, storage.index, blockIndex) : -1;
  }
}
