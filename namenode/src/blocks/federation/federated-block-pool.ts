import type { BlockId } from '@rfs/base/ids';
import { owningBlockId } from '@rfs/protocol/erasure-coding';
import type { ReplicaRef, StorageRef } from '../../namespace/index.js';
import type { BlockManagerConfig } from '../config.js';
import type { MovedReplicaCheckBatch } from '../datanodes/commands.js';
import type { Datanode } from '../datanodes/datanode.js';
import type { DatanodeManager } from '../datanodes/datanode-manager.js';
import type { ReplicaDeleter } from '../deletion/replica-deleter.js';
import type { BlockMap } from '../map/block-map.js';
import type { NamenodeStatus } from '../namenode-status.js';
import type { DatanodeAdminManager } from '../redundancy/datanode-admin-manager.js';
import type { MovedReplicaChecks } from '../reports/moved-replica-checks.js';
import type { OrphanReplicaCandidate, OrphanReplicaCandidates } from '../reports/orphan-replicas.js';
import type { SafeMode } from '../safe-mode.js';
import type { ImportedBlockTracker } from './imported-block-tracker.js';
import type { ReplicaLocationHints } from './location-hints.js';
import { ReplicaOwnershipResponseBuilder } from './replica-ownership.js';

/** A running datanode that another nameservice knows is expected to register here within this many heartbeats. */
const REGISTRATION_HEARTBEATS = 5;
const MAX_AWAITED = 65_536;

interface Deps {
  readonly config: BlockManagerConfig;
  readonly status: NamenodeStatus;
  readonly datanodes: DatanodeManager;
  readonly map: BlockMap;
  readonly deleter: ReplicaDeleter;
  readonly adminManager: DatanodeAdminManager;
  readonly orphans: OrphanReplicaCandidates;
  readonly checks: MovedReplicaChecks;
  readonly safeMode: SafeMode;
  readonly hints: ReplicaLocationHints;
  readonly imports: ImportedBlockTracker;
}

/** The block manager's interface to the other nameservices that share its block pool. */
export class FederatedBlockPool {
  readonly orphans: OrphanReplicaCandidates;
  private readonly deps: Deps;
  /** The time at which each unknown storage was first referenced, by storage id. */
  private readonly awaited = new Map<string, number>();

  constructor(deps: Deps) {
    this.deps = deps;
    this.orphans = deps.orphans;
  }

  /** True if this node is the leader and has adopted all imported blocks. Only then are its responses authoritative. */
  get isSettled(): boolean {
    return this.deps.status.populating && !this.deps.imports.isAdopting;
  }

  /** False while the block map is being loaded. */
  get hasAllBlocks(): boolean {
    return !this.deps.status.rebuilding;
  }

  /** True if the block of this replica is in the map, regardless of which nameservice owns the block. */
  has(replica: BlockId): boolean {
    return this.deps.map.slotOf(owningBlockId(replica)) >= 0;
  }

  /**
   * Queues the deletion of an orphaned replica. Every nameservice must have reported, in the same epoch, that it does
   * not have the block (docs/contributing/deletions.md).
   */
  deleteOrphan({ datanode, id, stamp }: OrphanReplicaCandidate): void {
    const { status, deleter } = this.deps;
    if (status.populating && !status.rebuilding && datanode.alive && !this.has(id))
      deleter.deleteOrphan(id, stamp, datanode);
  }

  /** The location hints that accompany a block to another nameservice. */
  hintsOf(block: BlockId): ReplicaRef[] {
    return this.deps.hints.of(block);
  }

  /** The number of blocks from other nameservices whose replicas the datanodes have not confirmed yet. */
  get unconfirmedBlocks(): number {
    return this.deps.checks.unconfirmedBlocks;
  }

  /** The next batch of replica checks for a datanode. Undefined while the log is replayed at startup. */
  checksOf(datanode: Datanode): MovedReplicaCheckBatch | undefined {
    const { checks, status } = this.deps;
    return status.rebuilding ? undefined : checks.batchOf(datanode, status.nowMs);
  }

  /** @inheritdoc ReplicaLocationHints */
  rechecked(datanode: Datanode, batchId: number | undefined, absent: readonly BlockId[]): void {
    this.deps.hints.rechecked(datanode, batchId, absent);
  }

  /** Starts the ownership response to a report; undefined without federation. */
  ownership(): ReplicaOwnershipResponseBuilder | undefined {
    return this.deps.status.federation && new ReplicaOwnershipResponseBuilder(this.deps);
  }

  knows({ datanodeUuid, storageId }: StorageRef): boolean {
    return this.deps.datanodes.storage(datanodeUuid, storageId) !== undefined;
  }

  /** True while a storage that this node does not know will probably be registered soon. */
  awaits({ storageId }: StorageRef, nowMs: number): boolean {
    if (this.awaited.size >= MAX_AWAITED) this.awaited.clear();
    const sinceMs = this.awaited.get(storageId) ?? nowMs;
    this.awaited.set(storageId, sinceMs);
    return nowMs - sinceMs < REGISTRATION_HEARTBEATS * this.deps.config.heartbeatIntervalMs;
  }

  /** The datanodes that are leaving service, and that wait only for the other nameservices. */
  released(): Datanode[] {
    return this.deps.adminManager.released();
  }

  /**
   * True if the datanode has left service here, or if no block of this nameservice prevents it from leaving. Until the
   * replicas of a moved block are released, the destination nameservice may not know that it needs the datanode.
   */
  allowsLeaving(datanode: Datanode): boolean {
    const { checks, status, adminManager } = this.deps;
    if (datanode.adminState === 'DECOMMISSIONED' || datanode.adminState === 'IN_MAINTENANCE') return true;
    const isHandingOver = status.federation?.isEvicting === true || (datanode.alive && checks.has(datanode));
    return !isHandingOver && adminManager.isReleased(datanode);
  }

  /** Takes the datanode out of service, after every nameservice has allowed that in the same epoch. */
  finishLeaving(datanode: Datanode): void {
    this.deps.adminManager.finish(datanode);
  }

  /** Runs a slice of incremental work. Returns the remaining budget. */
  step(budget: number): number {
    return this.deps.hints.step(this.deps.imports.step(budget));
  }
}
