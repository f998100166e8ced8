import { maxOf } from '@rfs/base/collections';
import type { Datanode, DatanodeStorageInfo, Rack } from '../datanodes/datanode.js';
import type { StorageType } from '../types.js';
import type { ExcessReplicaChoiceRequest } from './policy.js';

/**
 * Chooses replicas to delete. A rack only loses its last replica when the other racks also have only one. The hinted
 * replica is deleted first, if that keeps the number of racks. After that, `pick` chooses among the remaining deletable
 * replicas (BlockPlacementPolicyDefault.chooseReplicasToDelete).
 */
export function chooseReplicasToDelete(
  request: ExcessReplicaChoiceRequest,
  pick: (
    deletable: readonly DatanodeStorageInfo[],
    left: readonly DatanodeStorageInfo[],
  ) => DatanodeStorageInfo | undefined,
): DatanodeStorageInfo[] {
  const left = [...request.candidates];
  const types = [...request.excessTypes];
  const deleted: DatanodeStorageInfo[] = [];
  let hinted = request.hint === undefined || request.hint === request.added ? undefined : find(left, request.hint);
  const added = request.added === undefined ? undefined : find(left, request.added);
  while (left.length > request.keep) {
    const choice =
      hinted !== undefined && types.includes(hinted.type) && keepsRacks(left, hinted, added)
        ? hinted
        : pick(deletable(left, types), left);
    hinted = undefined;
    if (choice === undefined) break;
    left.splice(left.indexOf(choice), 1);
    types.splice(types.indexOf(choice.type), 1);
    deleted.push(choice);
  }
  return deleted;
}

function find(storages: readonly DatanodeStorageInfo[], datanode: Datanode): DatanodeStorageInfo | undefined {
  return storages.find((storage) => storage.datanode === datanode);
}

/** How many of the storages are on the rack. */
export function countStoragesOnRack(storages: readonly DatanodeStorageInfo[], rack: Rack): number {
  let count = 0;
  for (const storage of storages) if (storage.datanode.rack === rack) count++;
  return count;
}

/** The candidates on the racks that have the most storages of `all`. */
export function storagesOnMostCrowdedRacks(
  candidates: readonly DatanodeStorageInfo[],
  all: readonly DatanodeStorageInfo[],
): DatanodeStorageInfo[] {
  const counts = candidates.map(({ datanode }) => countStoragesOnRack(all, datanode.rack));
  const most = maxOf(counts);
  return candidates.filter((_, i) => counts[i] === most);
}

function keepsRacks(
  left: readonly DatanodeStorageInfo[],
  hinted: DatanodeStorageInfo,
  added: DatanodeStorageInfo | undefined,
): boolean {
  if (countStoragesOnRack(left, hinted.datanode.rack) > 1) return true;
  return added !== undefined && countStoragesOnRack(left, added.datanode.rack) === 1;
}

function deletable(left: readonly DatanodeStorageInfo[], types: readonly StorageType[]): DatanodeStorageInfo[] {
  const racks = new Set(left.map((storage) => storage.datanode.rack));
  const shared = left.filter((storage) => countStoragesOnRack(left, storage.datanode.rack) > 1);
  return (racks.size === 2 && shared.length > 0 ? shared : left).filter(({ type }) => types.includes(type));
}

/**
 * HDFS's choice: the datanode with the oldest heartbeat before `silentSinceMs`, or else the storage with the least free
 * space.
 */
export function stalestOrFullestStorage(
  storages: readonly DatanodeStorageInfo[],
  silentSinceMs: number,
): DatanodeStorageInfo | undefined {
  let oldest: DatanodeStorageInfo | undefined;
  let oldestMs = silentSinceMs;
  let fullest: DatanodeStorageInfo | undefined;
  for (const storage of storages) {
    if (storage.datanode.lastUpdateMs < oldestMs) {
      oldestMs = storage.datanode.lastUpdateMs;
      oldest = storage;
    }
    if (fullest === undefined || storage.remainingBytes < fullest.remainingBytes) fullest = storage;
  }
  return oldest ?? fullest;
}
