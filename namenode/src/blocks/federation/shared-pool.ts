import type { BlockId } from '@rfs/base/ids';
import { owningBlockId } from '@rfs/protocol/erasure-coding';
import type { ReplicaRef, StorageRef } from '../../namespace/index.js';
import type { BlockContext } from '../context.js';
import type { CheckBatch } from '../datanodes/commands.js';
import type { Datanode } from '../datanodes/datanode.js';
import type { DatanodeManager } from '../datanodes/datanode-manager.js';
import type { DatanodeAdminManager } from '../redundancy/datanode-admin-manager.js';
import { orderOrphanDeletion } from '../redundancy/deletion.js';
import type { SafeMode } from '../safe-mode.js';
import type { Imports } from './imports.js';
import type { LocationHints } from './location-hints.js';
import type { OrphanCandidate, Orphans } from './orphans.js';
import { Ownership } from './ownership.js';

/** A datanode that another nameservice knows registers here within so many heartbeats, if it runs. */
const REGISTRATION_HEARTBEATS = 5;
const MAX_AWAITED = 65_536;

interface PoolDeps {
  readonly datanodes: DatanodeManager;
  readonly adminManager: DatanodeAdminManager;
  readonly imports: Imports;
  readonly hints: LocationHints;
  readonly safeMode: SafeMode;
}

/** The side of a block manager that faces the other nameservices of its block pool. */
export class SharedPool {
  readonly orphans: Orphans;
  private readonly context: BlockContext;
  private readonly deps: PoolDeps;
  /** By id, when a storage that this node does not know was first named. */
  private readonly awaited = new Map<string, number>();

  constructor(context: BlockContext, deps: PoolDeps) {
    this.context = context;
    this.deps = deps;
    this.orphans = context.orphans;
  }

  /** True when this node leads, and has looked at all blocks that it has got from others. Only then do its answers count. */
  get isSettled(): boolean {
    return this.context.populating && !this.deps.imports.isAdopting;
  }

  /** False while the block map is being loaded. */
  get hasAllBlocks(): boolean {
    return !this.context.rebuilding;
  }

  /** True if the block of this replica is in the map, whoever owns it. */
  has(replica: BlockId): boolean {
    return this.context.map.slotOf(owningBlockId(replica)) >= 0;
  }

  /**
   * Orders a deletion. Every nameservice must have denied having the block, under one epoch
   * (docs/explanation/deletions.md).
   */
  deleteOrphan({ datanode, id, stamp }: OrphanCandidate): void {
    const { context } = this;
    if (context.populating && !context.rebuilding && datanode.alive && !this.has(id))
      orderOrphanDeletion(context, id, stamp, datanode);
  }

  /** The replicas that go with a block to another nameservice. */
  hintsOf(block: BlockId): ReplicaRef[] {
    return this.deps.hints.of(block);
  }

  /** The number of blocks from other nameservices whose replicas the datanodes have not confirmed yet. */
  get unconfirmedBlocks(): number {
    return this.context.checks.unconfirmedBlocks;
  }

  /** The replicas with a new owner that a datanode must be told about. None while the log is replayed after a start. */
  checksOf(datanode: Datanode): CheckBatch | undefined {
    const { checks, rebuilding, nowMs } = this.context;
    return rebuilding ? undefined : checks.batchOf(datanode, nowMs);
  }

  /** @inheritdoc LocationHints */
  rechecked(datanode: Datanode, batchId: number | undefined, absent: readonly BlockId[]): void {
    this.deps.hints.rechecked(datanode, batchId, absent);
  }

  /** Begins the answer to a report; undefined with one nameservice. */
  ownership(): Ownership | undefined {
    return this.context.federation && new Ownership(this.context, this.deps.safeMode);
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

  /** The datanodes that are leaving service, and wait only for the other nameservices. */
  released(): Datanode[] {
    return this.deps.adminManager.released();
  }

  /**
   * True when the datanode has left service here, or no block of this nameservice keeps it from that. Until a replica of a
   * block that has moved is released, its new owner may not know that it needs the datanode.
   */
  allowsLeaving(datanode: Datanode): boolean {
    const { checks, federation } = this.context;
    if (datanode.adminState === 'DECOMMISSIONED' || datanode.adminState === 'IN_MAINTENANCE') return true;
    const isHandingOver = federation?.isEvicting === true || (datanode.alive && checks.has(datanode));
    return !isHandingOver && this.deps.adminManager.isReleased(datanode);
  }

  /** Every nameservice has allowed the datanode to leave, under one epoch. */
  finishLeaving(datanode: Datanode): void {
    this.deps.adminManager.finish(datanode);
  }

  /** Does sliced work. Returns the rest of the budget. */
  step(budget: number): number {
    return this.deps.hints.step(this.deps.imports.step(budget));
  }
}
