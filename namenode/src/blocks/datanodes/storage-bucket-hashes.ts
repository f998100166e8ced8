import { REPORT_BUCKET_COUNT, ReportBucketHashes } from '@rfs/protocol/block-reports';

/** A summary of the replicas that the block map has on one storage. `BlockMapReplicaUpdater` maintains it. */
export class StorageBucketHashes {
  readonly hashes = new ReportBucketHashes();
  /** The number of replicas in each bucket. */
  readonly counts = new Int32Array(REPORT_BUCKET_COUNT);
  /**
   * The epoch of a replica is the sum of its own two bits and the offset of its bucket. So a matching hash gives all
   * replicas of a bucket the report's epoch in one step.
   */
  readonly epochOffsets = new Uint8Array(REPORT_BUCKET_COUNT);
  /** The number of good replicas of complete replicated blocks whose digest is unknown. */
  missingDigestCount = 0;
}
