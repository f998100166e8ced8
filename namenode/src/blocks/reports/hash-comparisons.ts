import { ReportBucketHashes, type ReportBucketSet } from '@rfs/protocol/block-reports';
import type { DatanodeStorageInfo } from '../datanodes/datanode.js';
import type { BlockMap } from '../map/block-map.js';
import type { NamenodeStatus } from '../namenode-status.js';
import type { DatanodeRegistration } from '../types.js';
import type { SavedBlockMapStorage, SavedReplicaLocations } from './saved-locations.js';

const EMPTY = new ReportBucketHashes();

/** The result of comparing the hashes of a storage, and the conditions under which it holds. */
interface Comparison {
  readonly differing: ReportBucketSet;
  /** Defined if the hashes were compared with the saved map, and not with the present one. */
  readonly saved: SavedBlockMapStorage | undefined;
  readonly leaseId: number;
  readonly registration: DatanodeRegistration;
  readonly index: number;
  /** Undefined unless the hashes postdate the last call of `outdate`. */
  readonly freshIn: number | undefined;
}

interface Deps {
  readonly status: NamenodeStatus;
  readonly map: BlockMap;
  readonly saved: SavedReplicaLocations;
}

/**
 * Compares the bucket hashes of storages with the block map, and keeps the results until the differing buckets are
 * listed. A hash matches only if processing the bucket's list at that moment would have changed nothing. The first
 * report after a planned restart is compared with the saved locations instead.
 */
export class BlockReportHashComparisons {
  private readonly deps: Deps;
  private readonly byStorage = new WeakMap<DatanodeStorageInfo, Comparison>();
  /** The number of calls of `outdate`. */
  private period = 0;

  constructor(deps: Deps) {
    this.deps = deps;
  }

  /** Returns the buckets that the storage must list; undefined for all. */
  compare(storage: DatanodeStorageInfo, hashes: ReportBucketHashes, leaseId: number): ReportBucketSet | undefined {
    const saved = this.deps.saved.storages.get(storage.id);
    if (saved === undefined && !this.isComparable(storage)) return undefined;
    const differing = hashes.differences((saved ?? storage.buckets)?.hashes ?? EMPTY);
    const freshIn = storage.heartbeatSinceTakeover ? this.period : undefined;
    const { index, datanode } = storage;
    this.byStorage.set(storage, { differing, saved, leaseId, registration: datanode.registration, index, freshIn });
    return differing;
  }

  /** True if a list of these buckets completes the storage's last comparison. */
  isCompletedBy(storage: DatanodeStorageInfo, listed: ReportBucketSet, leaseId: number): boolean {
    const comparison = this.byStorage.get(storage);
    return (
      comparison?.leaseId === leaseId &&
      comparison.registration === storage.datanode.registration &&
      comparison.index === storage.index &&
      comparison.saved === this.deps.saved.storages.get(storage.id) &&
      listed.includes(comparison.differing)
    );
  }

  /** Ends the storage's comparison, because a report has arrived. Undefined if there is none. */
  take(
    storage: DatanodeStorageInfo,
  ): { readonly isFresh: boolean; readonly saved: SavedBlockMapStorage | undefined } | undefined {
    const comparison = this.byStorage.get(storage);
    this.byStorage.delete(storage);
    this.deps.saved.storageReported(storage.id);
    return comparison && { isFresh: comparison.freshIn === this.period, saved: comparison.saved };
  }

  /** Keeps the comparisons so far from clearing the stale flag of their storages. */
  outdate(): void {
    this.period++;
  }

  private isComparable(storage: DatanodeStorageInfo): boolean {
    const { map, status } = this.deps;
    // An earlier report is still queued, or was malformed.
    if (storage.deletedSinceMark !== undefined || storage.epochCounts[storage.epoch] !== storage.replicaCount)
      return false;
    // The response must disown the replicas of blocks that are in the map, but belong to another nameservice.
    if (status.federation !== undefined && (status.federation.isEvicting || map.importedCount > 0)) return false;
    return !storage.needsList;
  }
}
