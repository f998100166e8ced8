import type { StoredBlock } from './stored-blocks.js';

/**
 * The space used by replicas, excluding checksums. Physical bytes are logical bytes minus the compression and
 * deduplication savings.
 */
export interface StorageUsage {
  /** What all replicas would take as plain files. Quotas count this. */
  logicalBytes: number;
  /**
   * The actual disk usage of the replicas. A shared data file is divided among its replicas, so the figures of two
   * paths add up.
   */
  physicalBytes: number;
  savedByCompressionBytes: number;
  savedByDedupBytes: number;
  /** Replicas that no datanode has described. They are in none of the sums. */
  unknownReplicas: number;
}

export function emptyStorageUsage(): StorageUsage {
  return { logicalBytes: 0, physicalBytes: 0, savedByCompressionBytes: 0, savedByDedupBytes: 0, unknownReplicas: 0 };
}

/** Adds the replicas of a block. The sums may have fractions. */
export function addBlockStorageUsage(usage: StorageUsage, { replicas, holders }: StoredBlock): void {
  usage.unknownReplicas += holders.length - replicas.length;
  for (const { length, storedBytes, links } of replicas.map(({ stored }) => stored)) {
    usage.logicalBytes += length;
    usage.physicalBytes += storedBytes / links;
    usage.savedByCompressionBytes += (length - storedBytes) / links;
    usage.savedByDedupBytes += length - length / links;
  }
}
