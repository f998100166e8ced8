import { assert } from '@rfs/base/assert';
import { IdToIntMap, RecentMap } from '@rfs/base/collections';
import { type BlockId, type GenerationStamp, idToText } from '@rfs/base/ids';
import { owningBlockId } from '@rfs/protocol/erasure-coding';
import type { BlockManagerConfig } from '../config.js';
import type { Datanode, DatanodeStorageInfo } from '../datanodes/datanode.js';
import { ReplicaDeletionReason } from '../datanodes/invalidate-blocks.js';
import { ReplicaCounts } from '../health/replica-counts.js';
import type { ReplicaDigestComparer } from '../health/replica-digest-comparer.js';
import { isSuspectReplica, type SuspectReplicas } from '../health/suspect-replicas.js';
import { type BlockMap, REPLICA_CORRUPT, REPLICA_EXCESS } from '../map/block-map.js';
import type { IssuedStamps } from '../map/issued-stamps.js';
import type { BlockMapReplicaUpdater } from '../map/replica-updater.js';
import { BlockSlotSet } from '../map/slot-collections.js';
import type { NamenodeStatus } from '../namenode-status.js';
import { type BlockRef, BlockState } from '../types.js';
import { isInternalBlockRedundant } from './surplus-internal-blocks.js';

/** Between one and two times this many removed blocks are remembered, in at most 50 MB off the heap. */
const REMOVED_BLOCKS = 1_000_000;

/** Limits the number of outdated queue entries that are skipped for one heartbeat response. */
const ENTRIES_PER_COMMAND = 4;

interface Deps {
  readonly config: BlockManagerConfig;
  readonly status: NamenodeStatus;
  readonly stamps: IssuedStamps;
  readonly map: BlockMap;
  readonly replicas: BlockMapReplicaUpdater;
  readonly digests: ReplicaDigestComparer;
  readonly suspects: SuspectReplicas;
}

/** Queues every deletion of a replica, and asserts that it is safe. `tools/testing/checks` allows no other file to do so. */
export class ReplicaDeleter {
  /** The bytes of all replicas whose deletion this node has queued, excluding those of unknown blocks. */
  deletedBytes = 0;
  /** The blocks of the files that fsck is deleting or replacing. */
  private readonly trashedOnRemoval = new BlockSlotSet();
  /**
   * The blocks that the log has removed most recently. Their replicas can be reported afterwards: by a pipeline or a copy
   * that was still running, by a datanode that was down, or because a deletion command was lost with its leader.
   */
  private readonly removed = new RecentMap<BlockId, number>(REMOVED_BLOCKS, () => new IdToIntMap());
  private readonly counts = new ReplicaCounts();
  private readonly deps: Deps;

  constructor(deps: Deps) {
    this.deps = deps;
    deps.map.onRemove((slot) => this.trashedOnRemoval.set(slot, false));
  }

  /** Sends the replicas to the replica trash if the block is removed. */
  trashOnRemoval(slot: number): void {
    this.trashedOnRemoval.set(slot, true);
  }

  /** Records that a committed entry is removing the block, so that replicas that are reported later bypass the trash. */
  rememberRemoval(slot: number): void {
    if (!this.trashedOnRemoval.has(slot)) this.removed.set(this.deps.map.idOf(slot), 0);
  }

  /**
   * Queues the deletion of an excess or corrupt replica. Stops the node if the replica is still needed: the
   * caller must have checked that (docs/contributing/deletions.md). Does nothing while the block's replicas are only
   * hints.
   */
  deleteSurplus(slot: number, ref: number): void {
    const { map, replicas, status } = this.deps;
    if (map.isHinted(slot)) return;
    const { datanode } = map.storageOf(slot, ref) as DatanodeStorageInfo;
    const id = map.replicaIdAt(slot, ref);
    replicas.setFlags(slot, ref, map.flagsAt(slot, ref) | REPLICA_EXCESS);
    assert(status.populating, `a namenode that does not know all replicas deletes one of blk_${idToText(id)}`);
    assert(this.isRedundant(slot, ref), `the replica of blk_${idToText(id)} on ${datanode.name} is needed`);
    datanode.invalidates.push(id, replicas.stampAt(slot, ref), ReplicaDeletionReason.SURPLUS);
    this.deletedBytes += map.internalLength(slot, map.blockIndexAt(slot, ref));
  }

  /**
   * Queues a deletion again, because the datanode still has the replica. Stops the node unless the replica is already
   * marked for deletion. Whether the replica is still dispensable is checked when the command is sent.
   */
  repeat(slot: number, ref: number, stamp: GenerationStamp, datanode: Datanode): void {
    const { map, status } = this.deps;
    const id = map.replicaIdAt(slot, ref);
    assert(status.populating, `a namenode that does not know all replicas deletes one of blk_${idToText(id)}`);
    assert(
      (map.flagsAt(slot, ref) & REPLICA_EXCESS) !== 0,
      `the replica of blk_${idToText(id)} on ${datanode.name} was not marked for deletion`,
    );
    datanode.invalidates.push(id, stamp, ReplicaDeletionReason.SURPLUS);
  }

  /** Queues the deletion of a replica whose block a committed entry is removing. */
  deleteOfRemovedBlock(slot: number, ref: number, datanode: Datanode): void {
    const { map, replicas } = this.deps;
    this.deletedBytes += map.internalLength(slot, map.blockIndexAt(slot, ref));
    const reason = this.trashedOnRemoval.has(slot) ? ReplicaDeletionReason.FSCK : ReplicaDeletionReason.REMOVED;
    datanode.invalidates.push(map.replicaIdAt(slot, ref), replicas.stampAt(slot, ref), reason);
  }

  /**
   * Queues the deletion of a replica whose block belongs to no file. Stops the node unless the block is known to be gone:
   * the map is complete, and the log has issued this generation stamp. In a federation another log may have issued the
   * stamp, and the caller must have queried all nameservices. The replica goes to the trash unless this node has seen
   * the removal of its block.
   */
  deleteOrphan(id: BlockId, stamp: GenerationStamp, datanode: Datanode): void {
    const { status, map, stamps } = this.deps;
    assert(
      status.populating && !status.rebuilding,
      `a namenode that does not know all blocks deletes blk_${idToText(id)}`,
    );
    assert(
      map.slotOf(owningBlockId(id)) < 0 && (status.federation !== undefined || !stamps.isUnissued(stamp)),
      `blk_${idToText(id)}_${stamp} is not an orphan`,
    );
    const wasRemoved = this.removed.get(owningBlockId(id)) !== undefined;
    datanode.invalidates.push(id, stamp, wasRemoved ? ReplicaDeletionReason.REMOVED : ReplicaDeletionReason.UNKNOWN);
  }

  /** Takes the deletions for one heartbeat response from the datanode's queue. */
  poll(datanode: Datanode): { removed: BlockRef[]; trashed: BlockRef[] } {
    const queue = datanode.invalidates;
    assert(queue.size === 0 || this.deps.status.populating, 'deletions have outlived the leadership that ordered them');
    const removed: BlockRef[] = [];
    const trashed: BlockRef[] = [];
    const { config, status } = this.deps;
    const limit = status.suspendsDeletions || status.nowMs < config.deletesFromMs ? 0 : config.invalidateLimit;
    const maxExamined = Math.min(queue.size, limit * ENTRIES_PER_COMMAND);
    for (
      let examined = 0;
      examined < maxExamined && removed.length + trashed.length < limit && queue.shift();
      examined++
    ) {
      const { id, stamp, reason } = queue;
      const toTrash = reason === ReplicaDeletionReason.UNKNOWN || reason === ReplicaDeletionReason.FSCK;
      if (reason === ReplicaDeletionReason.SURPLUS && this.mustWait(id)) queue.push(id, stamp, reason);
      else if (this.isStillInvalid(datanode, id, reason))
        (toTrash ? trashed : removed).push({ id, stamp, lengthBytes: 0 });
    }
    return { removed, trashed };
  }

  /** True while the block may be moving to another nameservice, or has a replica that is not confirmed. */
  private mustWait(id: BlockId): boolean {
    const { map, status } = this.deps;
    if (status.federation === undefined) return false;
    const slot = map.slotOf(owningBlockId(id));
    return status.federation.isExporting || (slot >= 0 && map.isHinted(slot));
  }

  /** Revalidates a deletion just before it is sent. An excess replica that is needed again is kept. */
  private isStillInvalid(datanode: Datanode, id: BlockId, reason: ReplicaDeletionReason): boolean {
    const { map, status } = this.deps;
    const slot = map.slotOf(owningBlockId(id));
    // The block of an excess replica may have moved to another nameservice. If the block was removed, another deletion
    // is queued.
    if (slot < 0) return reason !== ReplicaDeletionReason.SURPLUS;
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      if (map.table.owners[map.storageAt(slot, ref)] !== datanode.index || map.replicaIdAt(slot, ref) !== id) continue;
      const flags = map.flagsAt(slot, ref);
      if ((flags & REPLICA_EXCESS) === 0) return false;
      if (!map.isPassive(slot, status) && this.isRedundant(slot, ref)) return true;
      this.keep(slot, ref, flags & ~REPLICA_EXCESS);
      return false;
    }
    return false;
  }

  /**
   * Clears the EXCESS flags, which would hide good replicas, because queued deletions are dropped when leadership ends.
   * On a follower, also clears reported corruption, because only the leader can have a replica verified.
   */
  cancel(slot: number): void {
    const { map, status } = this.deps;
    for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
      const flags = map.flagsAt(slot, ref) & ~REPLICA_EXCESS;
      this.keep(slot, ref, !status.leader && isSuspectReplica(flags) ? flags & ~REPLICA_CORRUPT : flags);
    }
  }

  /** Sets the flags of a replica that stays. Its verification has ended while it was chosen for deletion, and resumes. */
  private keep(slot: number, ref: number, flags: number): void {
    this.deps.replicas.setFlags(slot, ref, flags);
    if (isSuspectReplica(flags)) this.deps.suspects.addIfAbsent(slot);
  }

  /**
   * True when the block does not need a replica that is marked EXCESS. To lose a good replica, the block must still have
   * its full replication, on storages that have reported to this leader, and these replicas must not differ.
   */
  private isRedundant(slot: number, ref: number): boolean {
    const { map, digests } = this.deps;
    if (map.isGroup(slot)) return isInternalBlockRedundant(map, slot, ref);
    if ((map.flagsAt(slot, ref) & REPLICA_CORRUPT) !== 0) return this.mayDeleteCorrupt(slot);
    if (map.stateOf(slot) !== BlockState.COMPLETE || digests.disputeOf(slot) !== undefined) return false;
    this.counts.count(map, slot);
    return this.counts.live - this.counts.liveStale >= Math.max(1, map.replicationOf(slot));
  }

  /**
   * True when the block has its minimum of good, readable replicas, and all its storages have reported to this leader.
   */
  mayDeleteCorrupt(slot: number): boolean {
    const { map, config } = this.deps;
    if (map.stateOf(slot) !== BlockState.COMPLETE) return false;
    this.counts.count(map, slot);
    return (
      this.counts.stale === 0 &&
      this.counts.usable >= Math.max(1, Math.min(config.minReplication, map.replicationOf(slot)))
    );
  }
}
