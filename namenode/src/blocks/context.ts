import type { InodeId } from '@rfs/base/ids';
import type { StampRange } from '../namespace/index.js';
import { HOT, type StoragePolicy } from '../namespace/index.js';
import type { BlockManagerConfig } from './config.js';
import type { Datanode, Storage } from './datanodes/datanode.js';
import { StorageTable } from './datanodes/storage-table.js';
import { Topology } from './datanodes/topology.js';
import { Digests } from './digests.js';
import type { FederationFacts } from './federation/federation-facts.js';
import { Orphans } from './federation/orphans.js';
import { RecentReports } from './federation/recent-reports.js';
import { ReplicaChecks } from './federation/replica-checks.js';
import { ParityMismatches } from './groups/parity-mismatches.js';
import { BlockMap } from './map/block-map.js';
import { Replicas } from './map/replicas.js';
import { SlotSet } from './map/slot-set.js';
import type { UnderConstruction } from './map/under-construction.js';
import { PLACEMENT_POLICIES, type PlacementPolicy } from './placement/index.js';
import { IncidentHistory } from './redundancy/incident-history.js';
import { LowRedundancyBlocks } from './redundancy/low-redundancy-blocks.js';
import { PendingReconstruction } from './redundancy/pending-reconstruction.js';
import { Pulls } from './redundancy/pulls.js';
import { SuspectReplicas } from './redundancy/suspect-replicas.js';
import { FutureReplicas } from './reports/future-replicas.js';
import type { RandomSource } from './types.js';

/** After this many heartbeat intervals of silence, a datanode no longer counts as running. */
const MISSED_HEARTBEATS = 2;

/**
 * Returns the storage policy of a file. It is called when replicas are added or deleted, so no policy is cached here.
 */
export type PolicyOf = (owner: InodeId) => StoragePolicy;

/**
 * The data that the parts of the block manager share. The facade creates it, and the parts only change it through their
 * methods.
 */
export class BlockContext {
  readonly config: BlockManagerConfig;
  readonly random: RandomSource;
  readonly topology = new Topology();
  readonly table = new StorageTable();
  readonly map = new BlockMap();
  readonly replicas = new Replicas(this.map, this.table);
  /** The blocks that are not complete, by slot. */
  readonly open = new Map<number, UnderConstruction>();
  readonly digests = new Digests(this.replicas);
  readonly parity = new ParityMismatches(this.map);
  /** The complete block groups of which one rack holds more internal blocks than they can lose. */
  readonly rackDependent = new SlotSet();
  readonly suspects = new SuspectReplicas(this.replicas);
  readonly history = new IncidentHistory();
  readonly low = new LowRedundancyBlocks(this.map);
  readonly pending = new PendingReconstruction();
  readonly pulls: Pulls = new Pulls(this);
  readonly future: FutureReplicas = new FutureReplicas(this);
  readonly orphans: Orphans = new Orphans(this);
  readonly checks = new ReplicaChecks(this.map);
  readonly recent = new RecentReports();
  private readonly placements: Readonly<Record<BlockManagerConfig['placementPolicy'], PlacementPolicy>>;
  readonly policyOf: PolicyOf;
  /**
   * True while this node leads. Only then do reports about unknown blocks mean orphans, and only then do datanodes
   * follow orders.
   */
  leader = false;
  /** The map is being filled from the store, so a block that is not in it may still be added. */
  rebuilding = false;
  /**
   * This node leads and is out of the startup safe mode, so it checks and repairs redundancy (isPopulatingReplQueues).
   */
  populating = false;
  /** The bytes of all replicas whose deletion this node has queued, without those of unknown blocks. */
  deletedBytes = 0;
  /** The latest time that a call has passed, in monotonic ms. */
  nowMs = 0;
  /** The time since when this node can receive heartbeats. Silence before that is not the fault of the datanodes. */
  listeningSinceMs = Number.NEGATIVE_INFINITY;
  /** The highest generation stamp that the applied log has given out. */
  maxStamp = 0;
  /** The stamps up to `maxStamp` that restores have skipped. Only the lost log can have issued them. */
  skippedStamps: readonly StampRange[] = [];
  /** Undefined while no other nameservice shares the datanodes. */
  federation: FederationFacts | undefined;

  constructor(
    config: BlockManagerConfig,
    random: RandomSource,
    policyOf: PolicyOf = () => HOT,
    placement?: PlacementPolicy,
  ) {
    this.config = config;
    this.random = random;
    this.policyOf = policyOf;
    const forPlacement = random.fork('placement');
    const make = (name: BlockManagerConfig['placementPolicy']): PlacementPolicy =>
      placement ?? new PLACEMENT_POLICIES[name](this.topology, forPlacement, config);
    this.placements = { default: make('default'), ring: make('ring') };
  }

  /** The policy that the settings name now. */
  get placement(): PlacementPolicy {
    return this.placements[this.config.placementPolicy];
  }

  /** True for a block that another nameservice looks after: its file is being imported, or was given away. */
  isPassive(slot: number): boolean {
    const { map, federation, populating } = this;
    if (map.isImported(slot)) return true;
    return populating && federation?.isEvicting === true && federation.isHidden(map.inodeOf(slot)) !== false;
  }

  /** False for a generation stamp of another nameservice. It says nothing about the log of this one. */
  isOwnStamp(stamp: number): boolean {
    return this.federation === undefined || this.federation.issues(stamp);
  }

  /** True when the datanode is alive, has not announced its stop, and has not missed its last heartbeats. */
  isRunning(datanode: Datanode): boolean {
    const silenceMs = MISSED_HEARTBEATS * this.config.heartbeatIntervalMs;
    return datanode.alive && !datanode.isShuttingDown && !datanode.isStale(this.nowMs, silenceMs);
  }

  /** True if the applied log has not issued this stamp: it has not reached the stamp yet, or a restore has skipped it. */
  isUnissued(stamp: number): boolean {
    if (stamp > this.maxStamp) return true;
    for (const { after, last } of this.skippedStamps) if (stamp > after && stamp <= last) return this.isOwnStamp(stamp);
    return false;
  }

  /**
   * The ref of a storage's replica of `unit` in the list of the block at `slot`; -1 when it has none. Use this for storages that
   * were remembered, because they may have been lost since.
   */
  refOf(slot: number, storage: Storage, unit: number): number {
    return this.table.has(storage) ? this.map.find(slot, storage.index, unit) : -1;
  }
}
