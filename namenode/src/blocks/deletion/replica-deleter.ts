import { assert } from '@rfs/base/assert';
import { type BlockId, type GenerationStamp, idToText } from '@rfs/base/ids';
import { owningBlockId } from '@rfs/protocol/erasure-coding';
import type { BlockManagerContext } from '../context.js';
import type { Datanode } from '../datanodes/datanode.js';
import { ReplicaDeletionReason } from '../datanodes/invalidate-blocks.js';
import { ReplicaCounts } from '../health/replica-counts.js';
import { REPLICA_CORRUPT, REPLICA_EXCESS } from '../map/block-map.js';
import { BlockState } from '../types.js';
import { isInternalBlockRedundant } from './surplus-internal-blocks.js';

// Every replica deletion is queued in this file. `tools/testing/checks` enforces this rule.

const counts = new ReplicaCounts();

/**
 * Queues the deletion of an excess or corrupt replica on `datanode`. Stops the node if the replica is still needed: the
 * caller must have checked that (docs/explanation/deletions.md). Does nothing while the block's replicas are only
 * hints.
 */
export function scheduleReplicaDeletion(
  context: BlockManagerContext,
  slot: number,
  ref: number,
  datanode: Datanode,
): void {
  const { map, replicas } = context;
  if (map.isHinted(slot)) return;
  const id = map.replicaIdAt(slot, ref);
  replicas.setFlags(slot, ref, map.flagsAt(slot, ref) | REPLICA_EXCESS);
  assert(context.populating, `a namenode that does not know all replicas deletes one of blk_${idToText(id)}`);
  assert(isReplicaRedundant(context, slot, ref), `the replica of blk_${idToText(id)} on ${datanode.name} is needed`);
  datanode.invalidates.push(id, replicas.stampAt(slot, ref), ReplicaDeletionReason.SURPLUS);
  context.deletedBytes += map.internalLength(slot, map.blockIndexAt(slot, ref));
}

/**
 * Queues a deletion again, because the datanode still has the replica. Stops the node unless the replica is already
 * marked for deletion. Whether the replica is still dispensable is checked when the command is sent.
 */
export function repeatReplicaDeletion(
  context: BlockManagerContext,
  slot: number,
  ref: number,
  stamp: GenerationStamp,
  datanode: Datanode,
): void {
  const id = context.map.replicaIdAt(slot, ref);
  assert(context.populating, `a namenode that does not know all replicas deletes one of blk_${idToText(id)}`);
  assert(
    (context.map.flagsAt(slot, ref) & REPLICA_EXCESS) !== 0,
    `the replica of blk_${idToText(id)} on ${datanode.name} was not marked for deletion`,
  );
  datanode.invalidates.push(id, stamp, ReplicaDeletionReason.SURPLUS);
}

/** Queues the deletion of a replica whose block a committed entry is removing. */
export function scheduleRemovedBlockDeletion(
  context: BlockManagerContext,
  slot: number,
  ref: number,
  datanode: Datanode,
): void {
  const { map, replicas } = context;
  context.deletedBytes += map.internalLength(slot, map.blockIndexAt(slot, ref));
  const reason = context.trashedOnRemoval.has(slot) ? ReplicaDeletionReason.FSCK : ReplicaDeletionReason.REMOVED;
  datanode.invalidates.push(map.replicaIdAt(slot, ref), replicas.stampAt(slot, ref), reason);
}

/**
 * Queues the deletion of a replica whose block belongs to no file. Stops the node unless the block is known to be gone:
 * the map is complete, and the log has issued this generation stamp. In a federation another log may have issued the
 * stamp, and the caller must have queried all nameservices.
 */
export function scheduleOrphanDeletion(
  context: BlockManagerContext,
  id: BlockId,
  stamp: GenerationStamp,
  datanode: Datanode,
): void {
  assert(
    context.populating && !context.rebuilding,
    `a namenode that does not know all blocks deletes blk_${idToText(id)}`,
  );
  assert(
    context.map.slotOf(owningBlockId(id)) < 0 && (context.federation !== undefined || !context.isUnissued(stamp)),
    `blk_${idToText(id)}_${stamp} is not an orphan`,
  );
  datanode.invalidates.push(id, stamp, ReplicaDeletionReason.UNKNOWN);
}

/**
 * True when the block does not need a replica that is marked EXCESS. To lose a good replica, the block must still have
 * its full replication, on storages that have reported to this leader, and these replicas must not differ.
 */
export function isReplicaRedundant(context: BlockManagerContext, slot: number, ref: number): boolean {
  const { map, table, digests } = context;
  if (map.isGroup(slot)) return isInternalBlockRedundant(context, slot, ref);
  if ((map.flagsAt(slot, ref) & REPLICA_CORRUPT) !== 0) return mayDeleteCorruptReplicas(context, slot);
  if (map.stateOf(slot) !== BlockState.COMPLETE || digests.disputeOf(slot) !== undefined) return false;
  counts.count(map, table, slot);
  return counts.live - counts.liveStale >= Math.max(1, map.replicationOf(slot));
}

/**
 * True when the block has its minimum of good, readable replicas, and all its storages have reported to this leader.
 */
export function mayDeleteCorruptReplicas({ map, table, config }: BlockManagerContext, slot: number): boolean {
  if (map.stateOf(slot) !== BlockState.COMPLETE) return false;
  counts.count(map, table, slot);
  return counts.stale === 0 && counts.usable >= Math.max(1, Math.min(config.minReplication, map.replicationOf(slot)));
}
