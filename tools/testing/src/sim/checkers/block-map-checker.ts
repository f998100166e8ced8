import type { BlockId } from '@rfs/base/ids';
import { owningBlockId } from '@rfs/protocol/erasure-coding';
import type { SimNamenodeServices, SimWorld } from '../world/types.js';

/**
 * Describes a difference between a namenode's block map and the disks, in a cluster at rest. The map must have each
 * replica of its blocks as a good one, under its ID and storage, and no other entry of any kind.
 */
export function findBlockMapMismatch(
  { datanodes, history }: SimWorld,
  { name, blocks }: SimNamenodeServices,
): string | undefined {
  // The map may or may not have the replicas of blocks that nobody completes.
  const isComplete = (id: BlockId): boolean => history.blocks.byId.get(owningBlockId(id))?.state === 'complete';
  for (const { id: datanode, replicas, volume } of datanodes) {
    const storage = blocks.datanodes.get(datanode.datanodeUuid)?.storages.find(({ id }) => id === volume.storageId);
    if (storage === undefined) return `${name} does not know ${volume.storageId}`;
    const stored = ([...replicas.keys()] as BlockId[]).filter((id) => blocks.inspect(owningBlockId(id)) !== undefined);
    const isMapped = (id: BlockId): boolean =>
      blocks.inspect(owningBlockId(id))!.replicas.some((one) => one.id === id && one.storage === storage && one.good);
    const unknown = stored.find((id) => isComplete(id) && !isMapped(id));
    if (unknown !== undefined) return `${name} has no good replica ${unknown} on ${storage.id}`;
    if (storage.replicaCount > stored.length)
      return `${name} has ${storage.replicaCount} replicas on ${storage.id}, and the disk has ${stored.length}`;
  }
  return undefined;
}
