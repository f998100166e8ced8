import { isFailure } from '@rfs/base/failure';
import type { BlockId } from '@rfs/base/ids';
import { owningBlockId } from '@rfs/protocol/erasure-coding';
import { deletionDispatcherOf, internalBlockCountsOf } from '../members/internals.js';
import type { SimMember } from '../world/types.js';

/**
 * Leaves a source out of each order, as HDFS did with busy ones. The datanode takes its internal block for lost
 * (HDFS-14768).
 */
export function omitReconstructionSourceBug({ running }: SimMember): void {
  const service = running?.server?.services.datanodes;
  if (service === undefined) return;
  const heartbeat = service.heartbeat.bind(service);
  service.heartbeat = (request, address) => {
    const response = heartbeat(request, address);
    for (const { blkECReconstructionCmd: command } of isFailure(response) ? [] : response.cmds) {
      for (const task of command?.blockECReconstructioninfo ?? []) {
        const sourceDnInfos = { datanodes: task.sourceDnInfos.datanodes.slice(1) };
        Object.assign(task, { sourceDnInfos, liveBlockIndices: task.liveBlockIndices.slice(1) });
      }
    }
    return response;
  };
}

/** Takes the second copy of an internal block for one that is lost. */
export function countInternalBlockTwiceBug({ running }: SimMember): void {
  const blocks = running?.server?.blocks;
  if (blocks === undefined) return;
  const counts = internalBlockCountsOf(blocks);
  const count = counts.count.bind(counts);
  counts.count = (map, slot) => {
    count(map, slot);
    const lost = counts.wanted & ~counts.live;
    if (counts.duplicated === 0 || lost === 0) return;
    counts.live |= lost & -lost;
    counts.duplicated = 0;
  };
}

/** When a group has too many replicas, deletes any of them, as if they were copies of each other. */
export function deleteAnyInternalBlockBug({ running }: SimMember): void {
  const blocks = running?.server?.blocks;
  if (blocks === undefined) return;
  const dispatcher = deletionDispatcherOf(blocks);
  const isStillInvalid = dispatcher.isStillInvalid.bind(dispatcher);
  const chosen = new Set<number>();
  dispatcher.isStillInvalid = (datanode, id) => {
    if (chosen.delete(id)) return true;
    if (!isStillInvalid(datanode, id)) return false;
    const group = blocks.inspect(owningBlockId(id as BlockId));
    const other = group?.replicas.find((replica) => replica.good && replica.id !== id);
    if (group === undefined || other === undefined) return true;
    chosen.add(other.id);
    other.storage.datanode.invalidates.push(other.id, group.stamp);
    return false;
  };
}
