import { maxOf, minOf } from '@rfs/base/collections';
import type { BlockId } from '@rfs/base/ids';
import type { DatanodeStorageInfo } from '../datanodes/datanode.js';
import type { BlockMap } from '../map/block-map.js';
import type { IssuedStamps } from '../map/issued-stamps.js';
import type { BlockMapReplicaUpdater, MismatchedReplica } from '../map/replica-updater.js';
import { MAX_STAMP_GAP } from '../reports/future-replicas.js';
import type { PendingDatanodeMessages } from '../reports/pending-messages.js';
import { type BlockRef, BlockState, ReplicaState } from '../types.js';

/** The newest version of a block that live datanodes have. Its length is that of the shortest replica. */
export interface NewerStampReplicas extends BlockRef {
  readonly storages: readonly DatanodeStorageInfo[];
}

interface Deps {
  readonly stamps: IssuedStamps;
  readonly map: BlockMap;
  readonly replicas: BlockMapReplicaUpdater;
  readonly messages: PendingDatanodeMessages;
}

/**
 * After a restore, the replicas of a block that was appended to or truncated since have a newer generation stamp than
 * the namespace. Undefined if there are none, or if a replica of the namespace's version is left.
 */
export function findNewerStampReplicas(
  { map, replicas, stamps, messages }: Deps,
  id: BlockId,
): NewerStampReplicas | undefined {
  const slot = map.slotOf(id);
  if (slot < 0 || map.isGroup(slot) || map.stateOf(slot) !== BlockState.COMPLETE) return undefined;
  const known = new Map<DatanodeStorageInfo, MismatchedReplica>();
  for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref)) {
    const storage = map.storageOf(slot, ref);
    if (storage?.datanode.alive !== true) continue;
    const replica = replicas.mismatchAt(slot, ref);
    if (replica === undefined) return undefined;
    known.set(storage, replica);
  }
  // Reports of stamps that the log had not issued are still queued.
  for (const message of messages.peek(id)) {
    const { storage, storageIndex, state } = message;
    if (map.table.get(storageIndex) !== storage || !storage.datanode.alive) continue;
    if (state === undefined || state === ReplicaState.TEMPORARY) known.delete(storage);
    else known.set(storage, message);
  }
  const usable = [...known].filter(
    ([, { stamp, lengthBytes }]) => lengthBytes > 0 && stamp < stamps.highest + MAX_STAMP_GAP,
  );
  const stamp = maxOf(usable.map(([, replica]) => replica.stamp)) as BlockRef['stamp'];
  if (stamp <= map.stampOf(slot)) return undefined;
  const newest = usable.filter(([, replica]) => replica.stamp === stamp);
  const lengthBytes = minOf(newest.map(([, replica]) => replica.lengthBytes));
  return { id, stamp, lengthBytes, storages: newest.map(([storage]) => storage) };
}

/** True if any datanode has reported the block with a newer generation stamp than the namespace has. */
export function hasNewerStampReplica({ map, replicas, messages }: Deps, id: BlockId): boolean {
  const slot = map.slotOf(id);
  if (slot < 0) return false;
  const stamp = map.stampOf(slot);
  for (let ref = map.first(slot); ref >= 0; ref = map.next(slot, ref))
    if (replicas.stampAt(slot, ref) > stamp) return true;
  return messages.peek(id).some((message) => message.state !== undefined && message.stamp > stamp);
}
