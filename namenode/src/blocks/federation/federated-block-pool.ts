import type { BlockId } from '@rfs/base/ids';
import { owningBlockId } from '@rfs/protocol/erasure-coding';
import type { ReplicaRef, StorageRef } from '../../namespace/index.js';
import type { BlockManagerContext } from '../context.js';
import type { MovedReplicaCheckBatch } from '../datanodes/commands.js';
import type { Datanode } from '../datanodes/datanode.js';
import type { DatanodeManager } from '../datanodes/datanode-manager.js';
import { scheduleOrphanDeletion } from '../deletion/replica-deleter.js';
import type { DatanodeAdminManager } from '../redundancy/datanode-admin-manager.js';
import type { OrphanReplicaCandidate, OrphanReplicaCandidates } from '../reports/orphan-replicas.js';
import type { SafeMode } from '../safe-mode.js';
import type { ImportedBlockTracker } from './imported-block-tracker.js';
import type { ReplicaLocationHints } from './location-hints.js';
import { ReplicaOwnershipResponseBuilder } from './replica-ownership.js';

/** A running datanode that another nameservice knows is expected to register here within this many heartbeats. */
const REGISTRATION_HEARTBEATS = 5;
const MAX_AWAITED = 65_536;

interface PoolDeps {
  readonly datanodes: DatanodeManager;
  readonly adminManager: DatanodeAdminManager;
  readonly imports: ImportedBlockTracker;
  readonly hints: ReplicaLocationHints;
  readonly safeMode: SafeMode;
}

/** The block manager's interface to the other nameservices that share its block pool. */
export class FederatedBlockPool {
  readonly orphans: OrphanReplicaCandidates;
  private readonly context: BlockManagerContext;
  private readonly deps: PoolDeps;
  /** The time at which each unknown storage was first referenced, by storage id. */
  private readonly awaited = new Map<string, number>();

  constructor(context: BlockManagerContext, deps: PoolDeps) {
    this.context = context;
    this.deps = deps;
    this.orphans = context.orphans;
  }

  /** True if this node is the leader and has adopted all imported blocks. Only then are its responses authoritative. */
  get isSettled(): boolean {
    return this.context.populating && !this.deps.imports.isAdopting;
  }

  /** False while the block map is being loaded. */
  get hasAllBlocks(): boolean {
    return !this.context.rebuilding;
  }

  /** True if the block of this replica is in the map, regardless of which nameservice owns the block. */
  has(replica: BlockId): boolean {
    return this.context.map.slotOf(owningBlockId(replica)) >= 0;
  }

  /**
   * Queues the deletion of an orphaned replica. Every nameservice must have reported, in the same epoch, that it does
   * not have the block (docs/explanation/deletions.md).
   */
  deleteOrphan({ datanode, id, stamp }: OrphanReplicaCandidate): void {
    const { context } = this;
    if (context.populating && !context.rebuilding && datanode.alive && !this.has(id))
      scheduleOrphanDeletion(context, id, stamp, datanode);
  }

  /** The location hints that accompany a block to another nameservice. */
  hintsOf(block: BlockId): ReplicaRef[] {
    return this.deps.hints.of(block);
  }

  /** The number of blocks from other nameservices whose replicas the datanodes have not confirmed yet. */
  get unconfirmedBlocks(): number {
    return this.context.checks.unconfirmedBlocks;
  }

  /** The next batch of replica checks for a datanode. Undefined while the log is replayed at startup. */
  checksOf(datanode: Datanode): MovedReplicaCheckBatch | undefined {
    const { checks, rebuilding, nowMs } = this.context;
    return rebuilding ? undefined : checks.batchOf(datanode, nowMs);
  }

  /** @inheritdoc ReplicaLocationHints */
  rechecked(datanode: Datanode, batchId: number | undefined, absent: readonly BlockId[]): void {
    this.deps.hints.rechecked(datanode, batchId, absent);
  }

  /** Starts the ownership response to a report; undefined without federation. */
  ownership(): ReplicaOwnershipResponseBuilder | undefined {
    return this.context.federation && new ReplicaOwnershipResponseBuilder(this.context, this.deps.safeMode);
  }

  knows({ datanodeUuid, storageId }: StorageRef): boolean {
    return this.deps.datanodes.storage(datanodeUuid, storageId) !== undefined;
  }

  /** True while a storage that this node does not know will probably be registered soon. */
  awaits({ storageId }: StorageRef, nowMs: number): boolean {
    if (this.awaited.size >= MAX_AWAITED) this.awaited.clear();
    const sinceMs = this.awaited.get(storageId) ?? nowMs;
    this.awaited.set(storageId, sinceMs);
    return nowMs - sinceMs < REGISTRATION_HEARTBEATS * this.context.config.heartbeatIntervalMs;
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
    const { checks, federation } = this.context;
    if (datanode.adminState === 'DECOMMISSIONED' || datanode.adminState === 'IN_MAINTENANCE') return true;
    const isHandingOver = federation?.isEvicting === true || (datanode.alive && checks.has(datanode));
    return !isHandingOver && this.deps.adminManager.isReleased(datanode);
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
