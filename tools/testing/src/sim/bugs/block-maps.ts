import type { IncrementalReportEntry } from '@rfs/namenode/blocks';
import {
  datanodeAdminManagerOf,
  earlyBlockReportsOf,
  reconstructionSchedulerOf,
  replicaTrackerOf,
  reportProcessorOf,
  savedLocationsOf,
} from '../members/internals.js';
import type { SimMember } from '../world/types.js';

/**
 * Never marks storages as stale after a change of leader. So it ignores deletions that another leader may have ordered.
 */
export function neverMarkStoragesStaleBug({ running }: SimMember): void {
  const blocks = running?.server?.blocks;
  if (blocks !== undefined) blocks.datanodes.markAllStale = () => {};
}

/** Takes a report from a saved replica map for a verified one, as an Apache namenode would. */
export function trustSavedReplicaMapsBug({ running }: SimMember): void {
  const handler = running?.server?.blocks.datanodeHandler;
  if (handler === undefined) return;
  const take = handler.fullReport.bind(handler);
  handler.fullReport = (uuid, reports, ...rest) =>
    take(
      uuid,
      reports.map((report) => ({ ...report, isUnverified: false })),
      ...rest,
    );
}

/** Takes the hashes of a storage whose replicas it knows for equal. */
export function trustStorageHashesBug({ running }: SimMember): void {
  const blocks = running?.server?.blocks;
  if (blocks === undefined) return;
  const { datanodeHandler: handler, datanodes } = blocks;
  const compare = handler.compareHashes.bind(handler);
  handler.compareHashes = (uuid, reports, ...rest) =>
    compare(
      uuid,
      reports.map(({ storage, hashes }) => ({
        storage,
        hashes: datanodes.storage(uuid, storage.id)?.buckets?.hashes ?? hashes,
      })),
      ...rest,
    );
}

/** Treats the replicas of matching buckets as not reported. */
export function dropMatchingReportBucketsBug({ running }: SimMember): void {
  const blocks = running?.server?.blocks;
  if (blocks !== undefined) replicaTrackerOf(blocks).touchUnlisted = () => {};
}

/** Does not add the saved locations that a storage has confirmed. */
export function dropSavedLocationsBug({ running }: SimMember): void {
  const blocks = running?.server?.blocks;
  if (blocks !== undefined) savedLocationsOf(blocks).readerOf = () => () => 0;
}

/** Drops reports about blocks that this replica’s log does not have yet. */
export function dropEarlyReportsBug({ running }: SimMember): void {
  const blocks = running?.server?.blocks;
  if (blocks !== undefined) earlyBlockReportsOf(blocks).add = () => true;
}

/** Treats every block on a leaving datanode as sufficiently replicated elsewhere. */
export function decommissionWithoutCopyingBug({ running }: SimMember): void {
  const blocks = running?.server?.blocks;
  if (blocks !== undefined) datanodeAdminManagerOf(blocks).isSufficient = () => true;
}

/** Ends a round of repair at the first block for which there is no target. */
export function stopAtUnplaceableBlockBug({ running }: SimMember): void {
  const blocks = running?.server?.blocks;
  if (blocks === undefined) return;
  const work = reconstructionSchedulerOf(blocks);
  const plan = work.plan.bind(work);
  work.plan = (slot) => {
    const outcome = plan(slot);
    if (outcome === 'no target') work.blocksLeft = 0;
    return outcome;
  };
}

/** Gives a block up when all its replicas are damaged, as HDFS does. */
export function abandonDamagedBlockBug({ running }: SimMember): void {
  const blocks = running?.server?.blocks;
  if (blocks !== undefined) reconstructionSchedulerOf(blocks).deps.pulls.planLastResort = () => undefined;
}

/** Takes no datanode's word that a replica is no longer cached. */
export function ignoreUncacheReportsBug({ running }: SimMember): void {
  const blocks = running?.server?.blocks;
  if (blocks === undefined) return;
  const { datanodeHandler: handler, datanodes } = blocks;
  const take = handler.cacheReport.bind(handler);
  handler.cacheReport = (uuid, ids) => take(uuid, [...(datanodes.get(uuid)?.cache.reported ?? []), ...ids]);
}

/** Never has a whole replica finalized that a power loss has left in `rbw`. */
export function neverFinalizeReplicaBug({ running }: SimMember): void {
  const blocks = running?.server?.blocks;
  if (blocks !== undefined) reportProcessorOf(blocks).unfinalized = () => {};
}

/** Expects only the storages that are in the block map, as HDFS does. */
export function forgetAbsentStoragesBug({ running }: SimMember): void {
  const knownStorages = running?.server?.services.clients.knownStorages;
  if (knownStorages !== undefined) knownStorages.visitAll = function* () {};
}

/** A follower ignores the reports of deleted replicas. */
export function ignoreDeletionReportsBug({ running }: SimMember): void {
  const handler = running?.server?.blocks.datanodeHandler;
  if (handler === undefined) return;
  const take = handler.incrementalReport.bind(handler);
  const isDelivered = ({ status }: IncrementalReportEntry): boolean =>
    status !== 'DELETED' || running!.replicator.leading;
  handler.incrementalReport = (uuid, storage, entries, nowMs) =>
    take(uuid, storage, entries.filter(isDelivered), nowMs);
}

/** Never takes back that a datanode is silent. */
export function staySilentBug({ running }: SimMember): void {
  const topology = running?.server?.blocks.topology;
  if (topology === undefined) return;
  const setSilent = topology.setSilent.bind(topology);
  topology.setSilent = (datanode, isSilent) => setSilent(datanode, isSilent || datanode.isSilent);
}
