import { Failure } from '@rfs/base/failure';
import { MAX_STORAGE_ID_LENGTH } from '@rfs/base/ids';
import type { DatanodeRegistration, StorageDescription } from '../types.js';
import type { Datanode } from './datanode.js';
import type { DatanodeManager } from './datanode-manager.js';
import type { DatanodeLiveness } from './liveness.js';
import { MAX_STORAGES, type StorageTable } from './storage-table.js';

/** The maximum number of datanodes, live or dead. */
const MAX_DATANODES = 65_535;
const MAX_STORAGES_PER_DATANODE = 1024;

interface Deps {
  readonly table: StorageTable;
  readonly liveness: DatanodeLiveness;
  readonly datanodes: DatanodeManager;
}

/**
 * Refuses (REFUSED) a registration whose datanode uuid belongs to a running datanode at another address. Otherwise the
 * two would alternate, and the reports of each would remove the replicas of the other. A datanode that has really moved
 * is accepted as soon as its old address is stale, or at once after a clean shutdown.
 */
export function checkDatanodeUuidConflict(
  deps: Deps,
  { uuid, ipAddr, xferPort }: DatanodeRegistration,
): Failure | undefined {
  const { datanodes } = deps;
  const known = datanodes.get(uuid);
  if (known === undefined) {
    const fits = datanodes.size < MAX_DATANODES || datanodes.atAddress(ipAddr, xferPort) !== undefined;
    return fits ? undefined : refused(`The namenode has reached its limit of ${MAX_DATANODES} datanodes.`);
  }
  if (datanodes.isRegistered(uuid, ipAddr, xferPort) || !deps.liveness.isRunning(known)) return undefined;
  return refused(
    `The datanode at ${known.name} has the same datanode uuid ${uuid}. If this datanode has just moved from there, it ` +
      'will be accepted in a few seconds. If its data directories are copies, empty them and start it again.',
  );
}

/**
 * Refuses (REFUSED) the storages in a message of a datanode, if one is listed twice, belongs to another running
 * datanode, or is beyond a limit. A disk that is known twice would make its replicas appear to be excess.
 */
export function checkReportedStorages(
  deps: Deps,
  datanode: Datanode,
  storages: readonly StorageDescription[],
): Failure | undefined {
  // PERF: a heartbeat usually lists the same storages as the previous one.
  const own = datanode.storages;
  if (storages.every(({ id, health }, i) => own[i]?.id === id && own[i].health === health)) return undefined;
  const { table } = deps;
  const seen = new Set<string>();
  let added = 0;
  let renumbered = 0;
  for (const { id, health } of storages) {
    if (id === '' || id.length > MAX_STORAGE_ID_LENGTH)
      return refused(`A storage id must have 1 to ${MAX_STORAGE_ID_LENGTH} characters. Check the VERSION files.`);
    if (seen.has(id))
      return refused(`Two data directories have the storage id ${id}. Remove one from dfs.datanode.data.dir.`);
    seen.add(id);
    const known = table.withId(id);
    const isOwn = known?.datanode === datanode;
    if (known !== undefined && !isOwn && deps.liveness.isRunning(known.datanode)) {
      return refused(
        `The datanode at ${known.datanode.name} has the same storage id ${id}. If both use one disk, remove it from ` +
          'dfs.datanode.data.dir of one of them. If the directory is a copy, empty it.',
      );
    }
    if (!isOwn) added++;
    if (health === 'FAILED' && !(isOwn && known.health === 'FAILED')) renumbered++;
  }
  if (added > 0 && datanode.storages.length + added > MAX_STORAGES_PER_DATANODE) {
    return refused(
      `A datanode may have at most ${MAX_STORAGES_PER_DATANODE} storages. Configure fewer data directories.`,
    );
  }
  if (added + renumbered <= table.available) return undefined;
  return refused(
    `The cluster has reached its limit of ${MAX_STORAGES} storages. Remove datanodes or data directories.`,
  );
}

function refused(message: string): Failure {
  return new Failure('REFUSED', message);
}
