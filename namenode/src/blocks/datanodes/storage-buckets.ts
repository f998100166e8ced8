import { BUCKET_COUNT, BucketHashes } from '@rfs/protocol/block-reports';

/** A summary of the replicas that the block map has on one storage. `Replicas` maintains it. */
export class StorageBuckets {
  readonly hashes = new BucketHashes();
  /** The number of replicas in each bucket. */
  readonly counts = new Int32Array(BUCKET_COUNT);
  /**
   * The epoch of a replica is the sum of its own two bits and the offset of its bucket. So a matching hash gives all
   * replicas of a bucket the report's epoch in one step.
   */
  readonly epochOffsets = new Uint8Array(BUCKET_COUNT);
  /** The number of good replicas of complete replicated blocks whose digest is unknown. */
  missingDigestCount = 0;
}
